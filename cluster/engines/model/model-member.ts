// cluster/engines/model/model-member.ts: one member of the model over all its processes: whose files it has, and what is recorded and logged of it.

import {must} from '../../../base/assert.ts';
import {lastLines} from '../../../server-core/server/last-lines.ts';
import type {LogLine, MemberLog} from '../../../server-core/server/member-log.ts';
import type {ServerObserver} from '../../../server-core/server/observer.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {DATA_DIR} from '../../control/members/member-program.ts';
import type {AwaitedStates} from '../../evidence/awaited-states.ts';
import type {ClusterRecording} from '../../evidence/cluster-recording.ts';
import {DurableLog, promisesDurability} from '../../evidence/durable-log.ts';
import type {LogLineage} from '../../evidence/log-lineages.ts';
import {raftWatch, type StoreHistory} from '../../evidence/raft-watch.ts';
import type {Recorder} from '../../evidence/recorder.ts';
import type {StepRecording} from '../../evidence/step-recording.ts';
import type {StartSpec} from '../../port.ts';
import {configOfFlags} from '../../setup/start-flags.ts';
import {ModelEtcd} from './model-etcd.ts';
import type {SimulatedOptions} from './simulated-options.ts';

const WAL_DIR = `${DATA_DIR}/member/wal`;

/** Where the steps of a process are recorded. */
interface Recordings {
  readonly recorder: Recorder;
  readonly nowUs: () => number;
  readonly recording: ClusterRecording;
  readonly states: AwaitedStates;
  readonly trace: {mark(name: string): void};
  readonly steps: StepRecording | undefined;
}

export class ModelMember {
  readonly name: string;
  readonly etcd: ModelEtcd;
  /** Raft's invariants follow a member by this name; emptying its disk makes it another member. */
  private identity: string;
  private identityCount = 1;
  /** The raft log to which its files belong. After a restore, the files of the other machines still belong to the old one. */
  lineage: LogLineage | undefined;
  /** Of the files that it has now. */
  store: StoreHistory = {isExact: false, replayedTo: 0};
  /** Writes the last lines of its process, if its log is read. */
  private logEnd: ((end: ProcessEnd, hadStarted: boolean) => void) | undefined;

  constructor(machine: Machine) {
    this.name = machine.name;
    this.identity = machine.name;
    this.etcd = new ModelEtcd(machine);
  }

  /** The files belong to another member from now on. Terms and votes of the old one do not bind it. */
  renew(): void {
    if (this.lineage === undefined) return;
    this.identity = `${this.name}#${++this.identityCount}`;
    this.store = {isExact: false, replayedTo: 0};
    this.lineage = undefined;
  }

  /** Its process has ended. */
  ended(end: ProcessEnd, hadStarted: boolean): void {
    this.logEnd?.(end, hadStarted);
  }

  /** Records what one process does, for the checks. */
  observer(
    {release, flags}: StartSpec,
    {recorder, nowUs, recording, states, steps, trace}: Recordings,
  ): ServerObserver {
    const {name, identity, etcd, lineage, store} = this;
    const {disk} = etcd.machine;
    const observer = raftWatch({
      member: name,
      identity,
      ...must(lineage, 'a member that starts has a log'),
      recorder,
      nowUs,
      release,
      store,
      hasLyingDisk: () => disk.hasLied,
      ...(promisesDurability(flags) && {
        durableLog: ({term, vote, committed: commit, lastIndex}) =>
          new DurableLog(disk, WAL_DIR, {term, vote, commit, lastIndex}),
      }),
      server: () => etcd.server,
      applied: (index) => recording.applied(name, index, etcd.running),
    });
    const followed = states.follow(name, markingReplacements(observer, trace));
    const monotonicUs = () => etcd.machine.clock.monotonicUs();
    return steps?.follow(name, followed, {now: nowUs, monotonicUs, server: () => etcd.server, lineage}) ?? followed;
  }

  /** The log of one process; undefined if it is not read. */
  log({release, flags}: StartSpec, log: SimulatedOptions['log'], nowUs: () => number): MemberLog | undefined {
    if (log === undefined) return undefined;
    let latest: LogLine | string | undefined;
    const write = (line: LogLine | string): void => {
      latest = line;
      const wallUs = this.etcd.machine.clock.wallUs();
      log({member: this.name, release, flags, atUs: nowUs(), wallUs, line});
    };
    this.logEnd = (end, hadStarted) => {
      if (end.how !== 'panic') return;
      // Settings of a plan are flags here, but not those that the server reads itself.
      const config = {release, flags: configOfFlags(release, flags).flags ?? {}};
      for (const line of lastLines(end.error, {config, hadStarted, latest})) write(line);
    };
    return write;
  }
}

/** Raft itself has no access to the trace. */
function markingReplacements(observer: ServerObserver, trace: Recordings['trace']): ServerObserver {
  let lastIndex = 0;
  return {
    ...observer,
    stepped: (raft, appliedIndex, changedFrom) => {
      if (changedFrom > 0 && changedFrom <= lastIndex) trace.mark('raft: entries replaced');
      lastIndex = raft.lastIndex;
      observer.stepped(raft, appliedIndex, changedFrom);
    },
  };
}
