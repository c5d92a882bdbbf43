// cluster/engines/binary/watchdog.ts: makes sure that real etcd processes never outlive the command, however it ends. A shell in its
// own session has the reading end of a pipe and the list of process ids. When the pipe closes, because we closed it or
// because we were killed without cleaning up (SIGKILL, out of memory), it kills the processes on the list and removes
// the folder. Then it exits. A normal end, an error, SIGINT and SIGTERM use `close` too.

import {type ChildProcess, spawn} from 'node:child_process';
import {rmSync} from 'node:fs';
import type {Writable} from 'node:stream';
import {assert} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';

// +pid: guard it. -pid: it has ended, and another process may reuse its number. The number of a process group is -pid.
const SCRIPT = `
pids=" "
while read -r line; do
  pid=\${line#?}
  case $line in
    +*) pids="$pids$pid " ;;
    -*) pids="\${pids%% $pid *} \${pids#* $pid }" ;;
  esac
done
for pid in $pids; do kill -9 "$pid" 2>/dev/null; done
rm -rf -- "$1"
`;

const SIGNALS = {SIGINT: 130, SIGTERM: 143, SIGHUP: 129} as const;

export interface Watchdog {
  /** Guards a process. Call it right after the process was started. */
  guard(child: ChildProcess): void;
  /** Guards a process that was started with `detached`, and all its child processes: they stay guarded when it ends. */
  guardGroup(child: ChildProcess): void;
  /** Until the result is called, SIGINT goes to the listener and ends nothing. */
  divertInterrupts(listener: () => void): () => void;
  /** Kills every guarded process and removes the folder. May be called more than once. */
  close(): void;
}

/** Starts the shell alone: it removes the folder when this process has ended. Undefined where it cannot start, as on Windows. */
export function startRemover(folder: string, shellPath = '/bin/sh'): Writable | undefined {
  const shell = spawn(shellPath, ['-c', SCRIPT, 'etcdsim-watchdog', folder], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  shell.on('error', () => undefined); // it comes later; the missing id shows the failure now
  if (shell.pid === undefined) return undefined;
  shell.unref();
  const pipe = shell.stdin;
  pipe.on('error', () => undefined); // the shell was killed: our own clean-up remains
  (pipe as unknown as {unref?: () => void}).unref?.();
  return pipe;
}

/** Guards processes and the folder they work in. Throws InputError where the shell cannot start, as on Windows. */
export function startWatchdog(folder: string, shellPath = '/bin/sh'): Watchdog {
  const pipe = startRemover(folder, shellPath);
  if (pipe === undefined) {
    rmSync(folder, {recursive: true, force: true});
    throw new InputError(
      `real etcd binaries need ${shellPath}, which cannot be started; use Linux or WSL, or run without --real-time`,
    );
  }
  const alive = new Set<ChildProcess>();
  const groups = new Set<number>();
  let closed = false;
  let onInterrupt: (() => void) | undefined;

  const close = (): void => {
    if (closed) return;
    closed = true;
    process.off('exit', close);
    for (const [signal, handler] of handlers) process.off(signal, handler);
    for (const child of alive) child.kill('SIGKILL');
    for (const pid of groups) killGroup(pid);
    pipe.end();
    rmSync(folder, {recursive: true, force: true, maxRetries: 5});
  };
  const handlers = Object.entries(SIGNALS).map(([signal, code]) => {
    const handler = (): void => {
      if (signal === 'SIGINT' && onInterrupt !== undefined) return onInterrupt();
      close();
      process.exit(code);
    };
    process.on(signal, handler);
    return [signal, handler] as const;
  });
  process.on('exit', close);

  return {
    guard(child) {
      const {pid} = child;
      if (pid === undefined) return; // it never started; its error event has the reason
      assert(!closed, 'the watchdog is closed', {pid});
      alive.add(child);
      pipe.write(`+${pid}\n`);
      child.once('exit', () => {
        alive.delete(child);
        if (!closed) pipe.write(`-${pid}\n`);
      });
    },
    guardGroup({pid}) {
      if (pid === undefined) return;
      assert(!closed, 'the watchdog is closed', {pid});
      groups.add(pid);
      pipe.write(`+-${pid}\n`);
    },
    divertInterrupts(listener) {
      onInterrupt = listener;
      return () => {
        onInterrupt = undefined;
      };
    },
    close,
  };
}

/** Its number belongs to the group as long as any process of it runs; without one there is nothing to kill. */
function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // all have ended
  }
}
