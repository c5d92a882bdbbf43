// checkers/run-evidence.ts: what the checks of a finished run are given, and how a run record stores it.

import type {AppliedWrite} from '../history/applied-writes.ts';
import {fromAppliedWrites} from '../history/applied-writes.ts';
import type {AuthEntry} from '../history/auth-log.ts';
import type {LoggedCall} from '../history/call-log.ts';
import type {ClusterLog} from '../history/cluster-log.ts';
import {type Exemptions, switchedOff} from '../history/exemptions.ts';
import type {LeaseCheckpoints, LeaseLog} from '../history/lease-log.ts';
import type {ExemptionName} from '../history/left-out.ts';
import type {KvStep, Operation} from '../history/operation.ts';
import type {ProgramLog} from '../history/program-log.ts';
import type {Compaction, EarlierGeneration, RunRecord, StoreState} from '../history/run-record.ts';
import type {AlarmChange, DatabaseRoom} from '../history/space-log.ts';
import type {TimelineEvent} from '../history/timeline.ts';
import type {WatchLog} from '../history/watch-log.ts';
import type {FinalState} from './kv/etcd-history.ts';
import type {Settled} from './watch/completeness.ts';

/** A generation of the cluster that was followed by another one. */
export type EarlierEvidence = Omit<EarlierGeneration, 'applied' | 'committed'> &
  Pick<RunEvidence, 'applied' | 'committed'>;

/** What a later part of a long history must know of the parts before it (history-parts.ts). */
export interface EarlierParts {
  /** Operations and responses of watches from before this time may be missing. */
  readonly sinceUs: number;
  /** The first part had an initial state. */
  readonly beganWithData: boolean;
  /** The successful revocations of leases that are not among the operations any more. */
  readonly revocations: readonly Operation[];
}

/** What is known of a run. Everything but the operations is optional: less evidence means weaker checks, never false findings. */
export interface RunEvidence {
  /** In order of ids. */
  readonly operations: readonly Operation[];
  readonly timeline?: readonly TimelineEvent[] | undefined;
  readonly watches?: readonly WatchLog[] | undefined;
  readonly calls?: readonly LoggedCall[] | undefined;
  /** Absent: keys of leases may disappear at any time. */
  readonly leases?: readonly LeaseLog[] | undefined;
  /** Leases of earlier generations, of which this one may have some. */
  readonly earlierLeases?: readonly LeaseLog[] | undefined;
  /** Absent: a new leader may give all leases their whole time again. */
  readonly leaseCheckpoints?: LeaseCheckpoints | undefined;
  readonly cluster?: ClusterLog | undefined;
  /** Earlier generations of the cluster; `initial`, `applied`, `compactions`, `authEntries`, `alarmChanges`, `finals` and `settled` belong to the last one. */
  readonly earlier?: readonly EarlierEvidence[] | undefined;
  /** The store before the first operation; absent: empty, at revision 1. */
  readonly initial?: StoreState | undefined;
  /** Present: `initial` is not the first state of the cluster, but follows from earlier operations that were checked. */
  readonly earlierParts?: EarlierParts | undefined;
  /** Every write request that changed the store, in log order. */
  readonly applied?: readonly KvStep[] | undefined;
  /** Only without `applied`: the write requests of the committed log, also those that changed nothing. */
  readonly committed?: readonly KvStep[] | undefined;
  readonly compactions?: readonly Compaction[] | undefined;
  /** Changes of users, roles and permissions, in log order. */
  readonly authEntries?: readonly AuthEntry[] | undefined;
  /** Requests that raise or disarm the alarm NOSPACE, in log order. */
  readonly alarmChanges?: readonly AlarmChange[] | undefined;
  /** It is known that no alarm came with `initial`. */
  readonly beginsWithoutAlarm?: boolean | undefined;
  /** Absent: writes may be rejected for want of space at any time. */
  readonly databaseRooms?: readonly DatabaseRoom[] | undefined;
  /** Simple tokens end when they were not used for this time. Absent: not known. */
  readonly tokenTtlUs?: number | undefined;
  /** Some calls went through this client or proxy of etcd. */
  readonly through?: RunRecord['through'];
  readonly firstCallerThrough?: RunRecord['firstCallerThrough'];
  /** Of members that had applied everything. */
  readonly finals?: readonly FinalState[] | undefined;
  readonly settled?: Settled | undefined;
  readonly program?: ProgramLog | undefined;
  /** This known bug is not let pass, to see whether the run shows it; or none is. */
  readonly withoutExcuses?: readonly ExemptionName[] | undefined;
}

/** Did the cluster begin with data, which can have users and leases that no history contains? */
export const beganWithData = ({initial, earlierParts}: Pick<RunEvidence, 'initial' | 'earlierParts'>): boolean =>
  earlierParts?.beganWithData ?? initial !== undefined;

/** The parts of a run record that the checks use. */
export type JudgedRecord = Pick<
  RunRecord,
  | 'operations'
  | 'timeline'
  | 'watches'
  | 'calls'
  | 'leases'
  | 'leaseCheckpoints'
  | 'cluster'
  | 'earlier'
  | 'initial'
  | 'applied'
  | 'committed'
  | 'compactions'
  | 'authEntries'
  | 'alarmChanges'
  | 'databaseRooms'
  | 'tokenTtlUs'
  | 'through'
  | 'firstCallerThrough'
  | 'finalStates'
  | 'settled'
  | 'program'
  | 'differences'
  | 'warnings'
>;

/** The evidence in a run record. */
export function evidenceOf(
  {earlier, applied, committed, finalStates, ...record}: JudgedRecord,
  exemptions: Exemptions = true,
): RunEvidence {
  const stepsOf = (writes: readonly AppliedWrite[] | undefined) =>
    writes && fromAppliedWrites(writes, record.operations);
  return {
    ...record,
    withoutExcuses: switchedOff(exemptions),
    earlier: earlier?.map((generation) => ({
      ...generation,
      applied: stepsOf(generation.applied),
      committed: stepsOf(generation.committed),
    })),
    applied: stepsOf(applied),
    committed: stepsOf(committed),
    finals: finalStates?.flatMap(({members, ...state}) => members.map((member) => ({member, ...state}))),
  };
}
