// commands/serve/control/process-tree.ts: the user's command with all processes that it has started. The command stays in
// the process group of etcdsim, where it has the terminal and gets Ctrl-C, so signals must be sent to each process.
import {spawnSync} from 'node:child_process';
import {readdirSync, readFileSync} from 'node:fs';
import type {Socket} from 'node:net';
import {canFindOwners, socketOwners} from '../../../cluster/engines/real/socket-owners.ts';

/** Each look takes milliseconds. Beyond this, as with a new connection for each request, connections stay separate clients. */
const LOOKS_PER_SECOND_MAX = 30;

export class ProcessTree {
  private readonly root: number;
  private stopped: number[] = [];
  private second = 0;
  private lookCount = 0;

  constructor(root: number) {
    this.root = root;
  }

  setPaused(isPaused: boolean): void {
    for (const pid of this.stopped.splice(0)) signal(pid, 'SIGCONT');
    // A process is stopped before its children are listed, so it cannot start another one in between.
    if (isPaused) this.stopped = descend(this.root, (pid) => signal(pid, 'SIGSTOP'));
  }

  /** The process that has opened this connection to a member. Undefined: that cannot be known, or it is another one. */
  ownerOf({localAddress = '', localPort = 0, remotePort, remoteFamily}: Socket): number | undefined {
    const second = Math.floor(performance.now() / 1_000);
    this.lookCount = second === this.second ? this.lookCount + 1 : 1;
    this.second = second;
    if (!canFindOwners || remotePort === undefined || remoteFamily !== 'IPv4') return undefined;
    if (this.lookCount > LOOKS_PER_SECOND_MAX) return undefined;
    const pids = new Map(descend(this.root).map((pid) => [String(pid), pid]));
    return pids.get(socketOwners(pids, localAddress)(remotePort, localPort));
  }
}

function descend(pid: number, visit?: (pid: number) => void): number[] {
  visit?.(pid);
  return [pid, ...childrenOf(pid).flatMap((child) => descend(child, visit))];
}

function childrenOf(pid: number): number[] {
  return (childrenText(pid).match(/\d+/g) ?? []).map(Number);
}

function childrenText(pid: number): string {
  try {
    const tasks = `/proc/${pid}/task`;
    return readdirSync(tasks)
      .map((task) => readFileSync(`${tasks}/${task}/children`, 'latin1'))
      .join(' ');
  } catch {
    // Not every system has these files, and a thread may have ended.
    return spawnSync('pgrep', ['-P', String(pid)], {encoding: 'latin1'}).stdout ?? '';
  }
}

function signal(pid: number, name: 'SIGSTOP' | 'SIGCONT'): void {
  try {
    process.kill(pid, name);
  } catch {
    // It has ended, or belongs to another user.
  }
}
