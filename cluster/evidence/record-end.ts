// cluster/evidence/record-end.ts: what only the run itself can see of its end, in the form in which a run record stores it: applied writes,
// compactions, final states. `etcdsim check` judges a record by the same evidence as the run.
import {toAppliedWrites} from '../../history/applied-writes.ts';
import type {AuthEntry} from '../../history/auth-log.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import type {Compaction, Generation, RunRecord, StoreState} from '../../history/run-record.ts';
import type {AlarmChange, DatabaseRoom} from '../../history/space-log.ts';
import type {FinalState} from './final-state.ts';

/** What is known of the store in one generation of the cluster. */
export interface LoggedGeneration {
  readonly sinceUs: number;
  /** Undefined: it had no leader yet. */
  readonly initial: StoreState | undefined;
  /** Every write request that changed the store, in log order; undefined: not known. */
  readonly writes: readonly KvStep[] | undefined;
  /** In place of `writes`: all write requests of the committed log. */
  readonly committed?: readonly KvStep[] | undefined;
  /** Undefined: not known. */
  readonly compactions: readonly Compaction[] | undefined;
  readonly authEntries: readonly AuthEntry[];
  readonly alarmChanges: readonly AlarmChange[];
}

export interface EndOfRun {
  readonly operations: readonly Operation[];
  /** At least one. */
  readonly generations: readonly LoggedGeneration[];
  /** Of the members that are up. */
  readonly finalStates: readonly FinalState[];
  /** All members have applied every committed entry. A member that lags may lack acknowledged writes, so its state proves nothing. */
  readonly isIdle: boolean;
  /** Undefined: not known. */
  readonly databaseRooms?: readonly DatabaseRoom[];
}

/** The end of a run for its record. */
export function recordEnd({
  operations,
  generations,
  finalStates,
  isIdle,
  databaseRooms,
}: EndOfRun): Generation & Pick<RunRecord, 'earlier' | 'finalStates' | 'databaseRooms'> {
  const recorded = generations.map((generation) => recordGeneration(generation, operations));
  const earlier = recorded.slice(0, -1).map((one, i) => ({untilUs: generations[i + 1]?.sinceUs ?? 0, ...one}));
  return {
    ...(earlier.length === 0 ? {} : {earlier}),
    ...recorded.at(-1),
    ...(databaseRooms === undefined ? {} : {databaseRooms}),
    ...(isIdle ? {finalStates: groupEqual(finalStates)} : {}),
  };
}

function recordGeneration(
  {initial, writes, committed, compactions, authEntries, alarmChanges}: LoggedGeneration,
  operations: readonly Operation[],
): Generation {
  // A store is created empty, at revision 1.
  const isNew = initial === undefined || (initial.revision <= 1 && initial.kvs.length === 0);
  return {
    ...(isNew ? {} : {initial}),
    ...(writes === undefined ? {} : {applied: toAppliedWrites(writes, operations)}),
    ...(committed && {committed: toAppliedWrites(committed, operations).filter((id) => typeof id === 'number')}),
    ...(compactions === undefined ? {} : {compactions}),
    ...(authEntries.length === 0 ? {} : {authEntries}),
    ...(alarmChanges.length === 0 ? {} : {alarmChanges}),
  };
}

/** Members usually end with equal states: each is stored once. */
function groupEqual(states: readonly FinalState[]): NonNullable<RunRecord['finalStates']> {
  if (states.length === 1) return states.map(({member, revision, kvs}) => ({members: [member], revision, kvs}));
  const groups = new Map<string, {members: string[]; revision: number; kvs: FinalState['kvs']}>();
  for (const {member, revision, kvs} of states) {
    const text = JSON.stringify([revision, kvs]);
    const group = groups.get(text);
    if (group === undefined) groups.set(text, {members: [member], revision, kvs});
    else group.members.push(member);
  }
  return [...groups.values()];
}
