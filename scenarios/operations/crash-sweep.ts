// scenarios/operations/crash-sweep.ts: one member after the other crashes at each failpoint, or gets an error in its work. Each time the operator sends
// what leads there, so one run reaches them all.
import type {DiskCall} from '../../cluster/faults/file-roles.ts';
import type {Step} from '../../cluster/steps/steps.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {FAILPOINT_NAMES, FAILPOINTS_WITH_ERROR} from '../../server-core/release/failpoints.ts';
import {wait} from './chain-steps.ts';
import type {Script, StepFault} from './script.ts';
import {burst, failpoint, named, send} from './script.ts';

/** A member reaches the failpoint within this time after the request. It is down for the rest of it. */
const REACH_US = 150_000;
/** The same after its start, if it needs a snapshot. */
const START_US = 500_000;
/** From a start until the member listens. A client that comes too early waits for a second. */
const LISTEN_US = 50_000;
/** In the other cases a follower crashes, which costs no election. */
const LEADER_ONE_IN = 6;

/** What leads a member to a failpoint. */
interface Way {
  /** Absent: any. */
  readonly role?: 'leader' | 'follower';
  readonly prepare?: (script: Script, member: string) => void;
  readonly steps: (script: Script, member: string) => Step[];
  readonly us?: number;
}

const writes: Way = {steps: ({leader}) => [burst(leader)[0]]};
const commits: Way = {
  steps: ({leader}, member) => [send('put', leader, {count: 6}), wait(10_000), send('hash', member)],
};
const defragments: Way = {steps: ({leader}, member) => [send('put', leader, {count: 6}), send('defragment', member)]};
const compacts: Way = {
  // More than one batch, but so few that the compaction ends in time.
  prepare: (script) => script.add({kind: 'compact', physical: true}, ...burst(script.leader)),
  steps: ({leader}) => [send('compact', leader), send('put', leader, {count: 3})],
  us: 2 * REACH_US,
};
const starts: Way = {
  role: 'follower',
  prepare: (script, member) => script.leaveBehind(member),
  steps: (_, member) => [{kind: 'start', member}],
  us: START_US,
};
const leases: Way = {role: 'leader', steps: (_, member) => [send('lease', member)]};
const forwardedLeases: Way = {role: 'leader', steps: (script, member) => [send('lease', script.other(member))]};

/** Undefined: no step leads there. */
const WAYS: Readonly<Record<FailpointName, Way | undefined>> = {
  raftBeforeLeaderSend: {...writes, role: 'leader'},
  raftBeforeSaveSnap: starts,
  raftAfterSaveSnap: starts,
  raftBeforeSave: writes,
  raftAfterSave: writes,
  raftBeforeApplySnap: starts,
  raftAfterApplySnap: starts,
  raftAfterWALRelease: starts,
  raftBeforeFollowerSend: {...writes, role: 'follower'},
  raftBeforeAdvance: writes,
  raftBeforeWALSaveSnaphot: writes,
  walBeforeSync: writes,
  walAfterSync: writes,
  beforeApplyOneEntryNormal: writes,
  beforeApplyOneConfChange: {steps: ({leader}) => [send('update-member', leader)]},
  applyBeforeOpenSnapshot: starts,
  applyAfterOpenSnapshot: starts,
  beforePublishing: starts,
  beforeStartDBTxn: commits,
  afterStartDBTxn: commits,
  commitBeforePreCommitHook: commits,
  commitAfterPreCommitHook: commits,
  beforeCommit: commits,
  afterCommit: commits,
  beforeWritebackBuf: writes,
  afterWritebackBuf: writes,
  defragOpenFileError: defragments,
  defragBeforeCopy: defragments,
  defragdbFail: defragments,
  defragBeforeRename: defragments,
  compactBeforeCommitScheduledCompact: compacts,
  compactAfterCommitScheduledCompact: compacts,
  compactAfterAcquiredBatchTxLock: compacts,
  compactBeforeSetFinishedCompact: compacts,
  compactAfterSetFinishedCompact: compacts,
  compactBeforeCommitBatch: compacts,
  compactAfterCommitBatch: compacts,
  beforeCheckpointInLeaseRenew: leases,
  beforeLookupWhenLeaseTimeToLive: leases,
  beforeServeHTTPLeaseRenew: forwardedLeases,
  beforeLookupWhenForwardLeaseTimeToLive: forwardedLeases,
  beforeSendWatchResponse: {
    steps: ({leader}, member) => [send('watch', member, {us: REACH_US}), send('put', leader, {count: 6})],
    us: 2 * REACH_US,
  },
  beforeRangeStreamChunk: undefined,
};

function meet(script: Script, name: string, way: Way, faultOf: (member: string, us: number) => StepFault): void {
  const {role = script.random.below(LEADER_ONE_IN) === 0 ? 'leader' : 'follower', us = REACH_US} = way;
  const member = role === 'leader' ? script.leader : script.other(script.leader);
  way.prepare?.(script, member);
  script.addWith(name, [faultOf(member, us)], ...way.steps(script, member), wait(us + LISTEN_US));
  script.examine(member);
}

/** Calls for the new file of a defragmentation. */
const COPY_CALLS: readonly DiskCall[] = ['open', 'write', 'fsync', 'rename'];

export function sweepCrashes(script: Script): void {
  const {random} = script;
  for (const name of random.shuffle(FAILPOINT_NAMES)) {
    const way = WAYS[name];
    const how = random.pick(['kill', 'power-off'] as const);
    if (way !== undefined) meet(script, name, way, (member, us) => failpoint(name, named(member), us, {how}));
  }
  // Last, because older releases have known bugs here, which end the run.
  const call = random.pick(COPY_CALLS);
  meet(script, 'disk-error', defragments, (member, durationUs) => {
    return {kind: 'disk-error', target: named(member), durationUs, file: 'db', call, oneIn: 1};
  });
  for (const name of random.shuffle(FAILPOINTS_WITH_ERROR)) {
    meet(script, name, defragments, (member, us) => failpoint(name, named(member), us, {how: 'error'}));
    script.add({kind: 'defragment', member: script.leader});
  }
}
