// cluster/engines/model/model-etcd.ts: the model of etcd on one machine, over all its processes. Nothing else starts it.
import {DiskFault} from '../../../base/env/disk.ts';
import {isSimulatedFailure, ProgramPanic} from '../../../base/env/program-panic.ts';
import type {FindingPlace} from '../../../history/verdict.ts';
import type {AnyServer} from '../../../server-core/api/etcd-program.ts';
import {memberProgram} from '../../../server-core/api/etcd-program.ts';
import {etcd0Program} from '../../../server-core/api/etcd0-program.ts';
import {ServerEnded} from '../../../server-core/membership/process-end.ts';
import type {ServerConfig} from '../../../server-core/server/config.ts';
import {EtcdServer} from '../../../server-core/server/server.ts';
import type {Etcd0Config} from '../../../server-core/server-v0/config.ts';
import type {Etcd0Server} from '../../../server-core/server-v0/server.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {lastWordsOf, memberFailure} from '../../control/members/process-failure.ts';
import type {MemberEnd} from '../../port.ts';

/** How far a member is. */
interface RaftProgress {
  readonly isLeader: boolean;
  readonly term: number;
  readonly committed: number;
  readonly applied: number;
}

export class ModelEtcd {
  readonly machine: Machine;
  /** The server that runs now; undefined while it is down or still reads its files, and for 0.4. */
  running: AnyServer | undefined;
  /** The same for 0.4. */
  private old: Etcd0Server | undefined;
  /** The process is a proxy that serves clients. */
  private isProxy = false;
  /** The binary that ran last, or runs now. */
  release: string | undefined;

  constructor(machine: Machine) {
    this.machine = machine;
  }

  /** The server if it has the v3 API: 3.0 and later. */
  get server(): EtcdServer | undefined {
    return this.running instanceof EtcdServer ? this.running : undefined;
  }

  get isUp(): boolean {
    return this.machine.process !== undefined;
  }

  /** Does it answer clients? */
  get isServing(): boolean {
    const {running, old} = this;
    if (this.isProxy) return true;
    return running === undefined ? old?.published.ready() === true : isCapable(running) && running.published.ready();
  }

  /** Undefined while there is no server, and for a standby of 0.4. */
  get progress(): RaftProgress | undefined {
    const {running, old} = this;
    if (running !== undefined) {
      const {role, term, committed} = running.raft.node;
      return {isLeader: role === 'leader', term, committed, applied: running.appliedIndex};
    }
    const raft = old?.member?.raft;
    if (raft === undefined) return undefined;
    const {commitIndex} = raft.log;
    return {isLeader: raft.isLeader, term: raft.term, committed: commitIndex, applied: commitIndex};
  }

  /** Starts a process; none may be running. */
  start(config: ServerConfig | Etcd0Config): void {
    this.release = config.release;
    this.machine.start(`etcd ${config.release}`, (env) =>
      'heartbeatMs' in config
        ? etcd0Program(env, config, (server) => {
            this.old = server;
          })
        : memberProgram(
            env,
            config,
            (server) => {
              this.running = server;
            },
            () => {
              this.isProxy = true;
            },
          ),
    );
  }

  /** SIGTERM: a running server stops in order, one that still reads its files exits immediately. */
  terminate(): void {
    const server = this.running ?? this.old;
    if (server === undefined) this.machine.kill('SIGTERM');
    else server.stop();
  }

  /** Must be called when the process has ended; says why it did. */
  ended(end: ProcessEnd, place: FindingPlace): MemberEnd {
    const hadStarted = this.isProxy || (this.running ?? this.old) !== undefined;
    [this.running, this.old, this.isProxy] = [undefined, undefined, false];
    const {how, message} = end;
    if (end.how !== 'panic') return {how, message, hadStarted};
    return {
      how,
      message,
      hadStarted,
      lastWords: lastWordsOf(end),
      ...(end.error instanceof ProgramPanic ? {sentence: end.error.text} : {}),
      cause: causeOf(end.error, this.machine),
      finding: memberFailure(this.machine.name, this.release, end, place),
    };
  }
}

/** Up to 3.1, a member that has published itself rejects calls until the cluster has a version of 3.x. One in a cluster of 2.x serves the v2 API. */
function isCapable({behaviours, cluster}: AnyServer): boolean {
  return behaviours.opensApiAtOnce || !behaviours.hasDatabase || cluster.version !== undefined;
}

function causeOf(error: unknown, {disk}: Machine): NonNullable<MemberEnd['cause']> {
  // etcd notices damaged data at many places, each with a message of its own.
  if (disk.hasLied && isSimulatedFailure(error)) return 'disk';
  if (error instanceof ServerEnded) return 'refusal';
  if (error instanceof DiskFault) return 'disk';
  return isSimulatedFailure(error) ? 'crash' : 'tester';
}
