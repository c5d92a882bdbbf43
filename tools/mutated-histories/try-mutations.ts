// tools/mutated-histories/try-mutations.ts: records clean runs, changes each of them in every way, and counts what the checks find.
import {Random} from '../../base/random.ts';
import {checkHistory} from '../../checkers/check-history.ts';
import {checkRun} from '../../checkers/check-run.ts';
import {withLeaseEnds} from '../../checkers/kv/lease-ends.ts';
import {isOpenWrite, narrowByPersistedOrder} from '../../checkers/kv/persisted-order.ts';
import {checkByRevision} from '../../checkers/linearizable/revision.ts';
import {isEffective} from '../../checkers/models/etcd-kv.ts';
import type {ReplayStore} from '../../checkers/models/replay-store.ts';
import {evidenceOf} from '../../checkers/run-evidence.ts';
import {fromAppliedWrites} from '../../history/applied-writes.ts';
import type {Operation} from '../../history/operation.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type VerdictKind, verdictOf} from '../../history/verdict.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import {ALARM_MUTATIONS} from './alarms.ts';
import {COMPACTION_MUTATIONS} from './compaction.ts';
import {KV_MUTATIONS} from './kv.ts';
import {LEGAL_MUTATIONS} from './legal.ts';
import type {Mutation, WritableRecord} from './mutation.ts';
import {WATCH_MUTATIONS} from './watch.ts';

export const MUTATIONS: readonly Mutation[] = [
  ...KV_MUTATIONS,
  ...COMPACTION_MUTATIONS,
  ...ALARM_MUTATIONS,
  ...WATCH_MUTATIONS,
  ...LEGAL_MUTATIONS,
];

/** One row of the result. */
export interface MutationCount {
  readonly name: string;
  readonly isLegal: boolean;
  /** Changed histories: one for each run that has a place for the change. */
  tried: number;
  /** Reported as a violation by the checks of a run. */
  foundByRun: number;
  /** Reported as a violation by `etcdsim check`, from the file. */
  foundByCheck: number;
  /** The same for a file that has only what clients can record. */
  foundByClients: number;
  /** Such files with the verdict `unknown`: too many writes have no response. They are neither found nor wrong. */
  undecidedByClients: number;
  /** Seeds of the runs in which a column is wrong: an illegal change was missed, or a legal one was reported. */
  readonly wrongSeeds: number[];
}

/** Only compactions or the final states of members prove these. */
const NEEDS_MEMBERS: ReadonlySet<string> = new Set([
  'write: acknowledged, but lost',
  'compaction: a compacted revision is read',
  'compaction: the requested revision is removed, too',
  // Another client may have deleted the keys by a write without a response.
  'lease: expired before its TTL',
  'lease: its keys are never deleted',
  // Members write for clients that use locks and elections.
  'lock: two owners',
  'lock: for a session that has ended',
  'election: two leaders',
  'election: a value of another candidate',
  'election: the last candidate leads',
  'write: one member has another value at the end',
  'snapshot: without the last write',
  'space: a request is rejected without reason',
  'watch: compacted without a compaction',
  'watch: previous pair missing',
  'watch: all previous pairs missing',
]);

/** Without the log, a write without a response can explain these, or hide the pair that it has replaced. */
const NEEDS_ALL_RESPONSES: ReadonlySet<string> = new Set([
  'write: rejected, but it took effect',
  'watch: header revision from the future',
  'watch: another previous pair',
]);

/** Without the log, the default budget takes minutes for each change of a run with many timeouts. */
const CLIENT_STEPS_MAX = 50_000;

/** Scenarios in turn: each has faults of another kind. */
const SCENARIOS = ['healthy', 'crash-restart', 'partition-leader', 'swarm'] as const;

/** Watches of all kinds, and two compactions: one before most watches begin, one while they receive events. */
const OVERRIDES: readonly PlanOverride[] = [
  {path: 'cluster.flags', value: {}},
  {path: 'traffic.watcherCount', value: 6},
  {path: 'traffic.valueSizeBytes', value: 8},
  // Each change copies the record, and these would make it megabytes long.
  {path: 'traffic.workloads.largeWriters', value: 0},
  {path: 'traffic.workloads.quotaFillers', value: 0},
  {
    path: 'steps',
    value: [
      {kind: 'wait-healthy'},
      {kind: 'wait', us: 2_000_000},
      {kind: 'compact', physical: false},
      {kind: 'wait', us: 4_000_000},
      {kind: 'compact', physical: true},
    ],
  },
];

/** The clean run of a seed, without the log of its cluster: no change concerns that, and it is the largest part of a record. */
export function recordRun(seed: number): RunRecord {
  const scenario = SCENARIOS[seed % SCENARIOS.length] ?? 'healthy';
  const {cluster: _, ...record} = runScenario(scenario, {seed, overrides: OVERRIDES});
  return record;
}

/** Applies every mutation to a clean run and adds the results to `counts`. */
export function tryMutations(
  record: RunRecord,
  counts: Map<string, MutationCount>,
  mutations: readonly Mutation[] = MUTATIONS,
): void {
  const {store, writers} = historyOf(record);
  const random = Random.fromSeed(record.seed);
  const hasOpenWrite = record.operations.some(isOpenWrite);
  const needsMembers = (name: string) => NEEDS_MEMBERS.has(name) || (hasOpenWrite && NEEDS_ALL_RESPONSES.has(name));
  for (const {name, isLegal, change} of mutations) {
    const copy = structuredClone(record) as WritableRecord;
    const subject = {record: copy, store, writers, random: random.stream(name)};
    let count = counts.get(name);
    if (count === undefined) {
      count = {
        name,
        isLegal,
        tried: 0,
        foundByRun: 0,
        foundByCheck: 0,
        foundByClients: 0,
        undecidedByClients: 0,
        wrongSeeds: [],
      };
      counts.set(name, count);
    }
    if (!change(subject)) continue;
    const changed = copy as RunRecord;
    const byRun = verdictOf(checkRun(evidenceOf(changed))) === 'violation';
    const byCheck = verdictOfFile(changed) === 'violation';
    const clientVerdict = verdictOfFile(ofClients(changed), CLIENT_STEPS_MAX);
    const byClients = clientVerdict === 'violation';
    const isUndecided = clientVerdict === 'unknown';
    count.tried++;
    if (byRun) count.foundByRun++;
    if (byCheck) count.foundByCheck++;
    if (byClients) count.foundByClients++;
    if (isUndecided) count.undecidedByClients++;
    const isWrong = (found: boolean) => found === isLegal;
    if (isWrong(byRun) || isWrong(byCheck) || (isWrong(byClients) && !isUndecided && !needsMembers(name)))
      count.wrongSeeds.push(record.seed);
  }
}

/** What clients can record. */
function ofClients(record: RunRecord): RunRecord {
  const {applied: _, compactions: __, authEntries: ___, alarmChanges: ____, ...rest} = record;
  const {databaseRooms: _____, finalStates: ______, ...seen} = rest;
  return seen;
}

const verdictOfFile = (record: RunRecord, budget?: number): VerdictKind =>
  checkHistory(encodeRunRecord(record), {place: 'run.json', budget}).verdict;

/** All revisions of the store, and the operations that made them. */
function historyOf({operations: sent, leases, applied = []}: RunRecord): {
  readonly store: ReplayStore;
  readonly writers: ReadonlyMap<number, Operation>;
} {
  const operations = withLeaseEnds({operations: sent, leases});
  const complete = narrowByPersistedOrder(operations, fromAppliedWrites(applied, sent)) ?? operations;
  const order = checkByRevision(complete, {stepsMax: 1_000_000});
  if (order.kind !== 'ok') throw new Error('a clean run has an order that explains it');
  const writers = new Map<number, Operation>();
  for (const operation of complete) {
    const {outcome} = operation;
    if (outcome.kind === 'ok' && isEffective(outcome.response)) writers.set(outcome.response.revision, operation);
  }
  return {store: order.store, writers};
}
