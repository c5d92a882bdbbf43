// history/run-record.ts: one JSON document with everything about a run; it is enough to replay the run and to judge it again.
// The zod definition below is the only one: the type, the check of a file and the published JSON Schema are derived from it.

import {z} from 'zod';
import type {AppliedWrite} from './applied-writes.ts';
import {type AuthEntry, authEntrySchema} from './auth-log.ts';
import {type LoggedCall, loggedCallSchema} from './call-log.ts';
import {type ClusterLog, clusterLogSchema} from './cluster-log.ts';
import {EXCUSES, type ExcuseName} from './findings/excuses.ts';
import type {Finding} from './findings/finding.ts';
import {type LeaseLog, leaseCheckpointsSchema, leaseIdSchema as leaseId, leaseLogSchema} from './lease-log.ts';
import {leftOutSchema} from './left-out.ts';
import type {KeyValue, KvStep, Operation, StepResponse} from './operation.ts';
import {programLogSchema} from './program-log.ts';
import {placeCodeSchema, situationPartSchema} from './situation-schema.ts';
import {type AlarmChange, alarmChangeSchema, type DatabaseRoom, databaseRoomSchema} from './space-log.ts';
import {SYSTEM_NAMES} from './systems.ts';
import {CLIENT_PACKAGES, INTERMEDIARIES} from './through.ts';
import type {TimelineEvent} from './timeline.ts';
import {stackSchema, timelineEventSchema} from './timeline-schema.ts';
import {keyValueSchema as keyValue, type WatchLog, watchLogSchema} from './watch-log.ts';

export const RUN_RECORD_FORMAT = 'etcdsim-run';
/**
 * The version that is written. In version 2, findings and events have only sentences (history/legacy reads them). Version 1 also lacks `initial`,
 * `applied`, `compactions`, `finalStates` and `settled`. Both are still read.
 */
export const RUN_RECORD_VERSION = 3;

const timeUs = z.int().min(0);
const count = z.int().min(0);
const bytes = z.string();
const optional = <T extends z.ZodType>(schema: T) => schema.optional();

const rangeFields = {
  kind: z.literal('range'),
  key: bytes,
  end: optional(bytes),
  revision: optional(count),
  limit: optional(count),
  countOnly: optional(z.boolean()),
  keysOnly: optional(z.boolean()),
  sortBy: optional(z.enum(['key', 'version', 'create', 'mod', 'value'])),
  order: optional(z.enum(['ascend', 'descend'])),
  minModRevision: optional(z.int()),
  maxModRevision: optional(z.int()),
  minCreateRevision: optional(z.int()),
  maxCreateRevision: optional(z.int()),
};
const putFields = {
  kind: z.literal('put'),
  key: bytes,
  value: bytes,
  prevKv: optional(z.boolean()),
  lease: optional(leaseId),
  ignoreValue: optional(z.boolean()),
  ignoreLease: optional(z.boolean()),
};
const revokeFields = {kind: z.literal('lease-revoke'), lease: leaseId};
const deleteFields = {kind: z.literal('delete-range'), key: bytes, end: optional(bytes), prevKv: optional(z.boolean())};
const compare = z.strictObject({
  key: bytes,
  end: optional(bytes),
  target: z.enum(['version', 'create', 'mod', 'value', 'lease']),
  result: z.enum(['equal', 'not-equal', 'greater', 'less']),
  operand: z.union([z.int(), bytes]),
});
const kvStep: z.ZodType<KvStep> = z.lazy(() => z.discriminatedUnion('kind', stepOptions({})));
const txnFields = {
  kind: z.literal('txn'),
  compare: z.array(compare),
  success: z.array(kvStep),
  failure: z.array(kvStep),
};

function stepOptions<Extra extends z.ZodRawShape>(extra: Extra) {
  return [
    z.strictObject({...rangeFields, ...extra}),
    z.strictObject({...putFields, ...extra}),
    z.strictObject({...deleteFields, ...extra}),
    z.strictObject({...txnFields, ...extra}),
    z.strictObject({...revokeFields, ...extra}),
  ] as const;
}

const kvRequest = z.discriminatedUnion(
  'kind',
  stepOptions({serializable: optional(z.boolean()), streamed: optional(z.boolean())}),
);

const rangeAnswer = {kind: z.literal('range'), kvs: z.array(keyValue), count, more: z.boolean()};
const putAnswer = {kind: z.literal('put'), prevKv: optional(keyValue)};
const deleteAnswer = {kind: z.literal('delete-range'), deleted: count, prevKvs: optional(z.array(keyValue))};
const stepResponse: z.ZodType<StepResponse> = z.lazy(() => z.discriminatedUnion('kind', responseOptions({})));
const txnAnswer = {kind: z.literal('txn'), succeeded: z.boolean(), responses: z.array(stepResponse)};
const revokeAnswer = {kind: z.literal('lease-revoke'), deleted: optional(count)};

function responseOptions<Extra extends z.ZodRawShape>(extra: Extra) {
  return [
    z.strictObject({...rangeAnswer, ...extra}),
    z.strictObject({...putAnswer, ...extra}),
    z.strictObject({...deleteAnswer, ...extra}),
    z.strictObject({...txnAnswer, ...extra}),
    z.strictObject({...revokeAnswer, ...extra}),
  ] as const;
}

const outcome = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('ok'),
    response: z.discriminatedUnion('kind', responseOptions({revision: count, member: z.string()})),
  }),
  z.strictObject({kind: z.literal('error'), error: z.string(), effect: z.enum(['none', 'unknown'])}),
  z.strictObject({kind: z.literal('open')}),
]);

const operation = z.strictObject({
  id: count,
  client: count,
  user: optional(z.string()),
  request: kvRequest,
  callUs: timeUs,
  returnUs: timeUs.optional(),
  outcome,
});

const finding = z.strictObject({
  check: z.string(),
  kind: z.enum(['violation', 'unknown', 'error']),
  message: z.string(),
  atUs: optional(timeUs),
  atEvent: optional(count),
  operations: optional(z.array(count)),
  /** Any name: a later version can have more rules. */
  rule: optional(z.string()),
  excuse: optional(z.enum(Object.keys(EXCUSES) as ExcuseName[])),
  member: optional(z.string()),
  program: optional(z.string()),
  key: optional(z.string()),
  watch: optional(count),
  lease: optional(z.string()),
  revision: optional(z.int()),
  appliedIndex: optional(count),
  untilUs: optional(count),
  user: optional(z.string()),
  brief: optional(z.string()),
  step: optional(z.string()),
  release: optional(z.string()),
  rpc: optional(z.string()),
  expectation: optional(z.string()),
  because: optional(z.string()),
  error: optional(z.string()),
  detail: optional(z.string()),
  reason: optional(z.string()),
  needsNoCertificate: optional(z.boolean()),
  system: optional(z.enum(SYSTEM_NAMES)),
  linearizations: optional(z.array(z.array(count))),
  stack: optional(z.string()),
  accesses: optional(z.array(z.strictObject({kind: z.enum(['read', 'write']), stack: stackSchema}))),
  source: optional(z.string()),
});

const storeState = {revision: count, kvs: z.array(keyValue)};

/** One generation of a cluster. */
const generation = {
  initial: optional(z.strictObject(storeState)),
  applied: optional(z.array(z.union([count, kvStep]))),
  committed: optional(z.array(count)),
  compactions: optional(z.array(z.strictObject({revision: count, atUs: timeUs}))),
  authEntries: optional(z.array(authEntrySchema)),
  alarmChanges: optional(z.array(alarmChangeSchema)),
};

/** A run that repeats a record and differs from it. */
const repeated = z.strictObject({
  reason: z.enum(['other-version', 'changed-record', 'real-members', 'not-deterministic', 'other-machine']),
  recordedBy: z.string(),
  recordedSeed: count,
  recordedDigest: z.string(),
  recordedVerdict: z.enum(['ok', 'violation', 'unknown', 'error']),
  /** The recorded failure: the same seed has it, another seed has it, only another failure was found, or none. Absent: it was not searched. */
  failure: optional(z.enum(['recurs', 'found', 'other', 'not-found'])),
  /** Other seeds that were run. */
  seedsTried: count,
  message: z.string(),
});

export type Repeated = Readonly<z.infer<typeof repeated>>;

const machineFacts = z.strictObject({
  processor: z.string(),
  /** As Linux names them, with spaces between them. */
  features: z.string(),
  kernel: z.string(),
  node: z.string(),
  /** Absent: every program is linked statically. */
  libc: optional(z.string()),
  /** The beginning of the SHA-256 of each tool next to a binary. */
  tools: z.record(z.string(), z.string()),
});

export type MachineFacts = Readonly<z.infer<typeof machineFacts>>;

/** The schema of a run record; `z.toJSONSchema(runRecordSchema)` is what docs/run-record.schema.json holds. */
export const runRecordSchema = z.strictObject({
  format: z.literal(RUN_RECORD_FORMAT),
  formatVersion: z.union([z.literal(1), z.literal(2), z.literal(RUN_RECORD_VERSION)]),
  /** The version of etcdsim that wrote it. */
  codeVersion: z.string(),
  /** The version of the rules that turn the seed into an order of events. Absent: 1. */
  schedule: optional(z.literal([1, 2])),
  scenario: z.string(),
  /** A whole number below 2^53. */
  seed: z.int().min(0),
  /** Names of the servers, in order; lanes of the report. */
  members: z.array(z.string()),
  /** The releases of etcd that the members ran. */
  releases: z.array(z.string()),
  /** The enabled deliberate defect, if any. */
  plant: optional(z.string()),
  /** Changes to the generated plan, by path, as passed with --set. `binary:RELEASE` has the file, sha256 and version of a --binary. Absent if there are none. */
  overrides: optional(z.array(z.strictObject({path: z.string(), value: z.unknown()}))),
  /** The complete plan as generated from the seed and changed; its schema is in scenarios/plan/plan.ts, which checks it on replay. */
  plan: z.record(z.string(), z.unknown()),
  verdict: z.enum(['ok', 'violation', 'unknown', 'error']),
  /** What the checks found, each with `check`, `rule`, `kind`, `message`, and what it is about: `member`, `key`, `watch`, `lease`, `revision`, `step` and so on. */
  findings: z.array(finding),
  /** Where a binary has behaved differently from the model of its release. They do not change the verdict. Absent: nowhere, or not compared. */
  differences: optional(z.array(finding)),
  /** Mistakes that the requests of the user's program show. With `--fail-on warning` they are among the findings instead. Absent: none. */
  warnings: optional(z.array(finding)),
  /** Checks whose findings do not count, each with the reason; absent: none. */
  accept: optional(z.array(z.strictObject({check: z.string(), why: z.string()}))),
  /** What the verdict does not cover: checks that did not apply, traffic that avoids known bugs, known bugs that passed. Absent in older records. */
  leftOut: optional(z.array(leftOutSchema)),
  /** The user's program: `command`, `endedUs`, `exitCode` or `signal`, and its last `output`. Absent: none was started. */
  program: optional(programLogSchema),
  /**
   * Only of a long served run, which was judged in `partCount` parts. `operations`, `watches`, `calls` and `leases` have only what happened around
   * the findings and at the end, with hashes for large values and with shortened lists. The first `inputCount` inputs are in the file `journal`.
   */
  excerpt: optional(z.strictObject({journal: z.string(), inputCount: count, partCount: count})),
  /** The history: requests on keys, with their times and outcomes. */
  operations: z.array(operation),
  /** Starts, stops and roles of members, faults, the phases of the run, and notes: see below. */
  timeline: z.array(timelineEventSchema),
  /** Requests and responses of all watches; absent: there were none, or they were not recorded. */
  watches: optional(z.array(watchLogSchema)),
  /** Calls of clients that are no operation on keys; absent: none, or not recorded. */
  calls: optional(z.array(loggedCallSchema)),
  /** Leases that clients requested; absent: none, or not recorded. */
  leases: optional(z.array(leaseLogSchema)),
  /**
   * What is known of the earlier generations of the cluster, in order. A generation ends when another cluster begins with its data: from a
   * snapshot, or with --force-new-cluster. Writes that the next one does not have are lost on purpose. `initial`, `applied`, `compactions`,
   * `authEntries`, `alarmChanges`, `finalStates` and `settled` of the record are those of the last generation. Absent: there was only one.
   */
  earlier: optional(z.array(z.strictObject({untilUs: timeUs, ...generation}))),
  /** The store before the first operation; absent: empty, at revision 1. */
  initial: generation.initial,
  /** The write requests that changed the store, in log order, by the id of an operation with that request; absent: not recorded. */
  applied: generation.applied,
  /** In place of `applied`: the write requests of the committed log in the same form, also those that changed nothing. */
  committed: generation.committed,
  /** Compactions that took effect, in order; absent: not recorded. */
  compactions: generation.compactions,
  /** Changes of users, roles and permissions in the log, in order; absent: there were none, or they were not recorded. */
  authEntries: generation.authEntries,
  /** Requests in the log that raise or disarm the alarm NOSPACE, in order; absent: there were none, or they were not recorded. */
  alarmChanges: generation.alarmChanges,
  /** How much the databases could grow until their quota, in order of time; absent: not recorded. */
  databaseRooms: optional(z.array(databaseRoomSchema)),
  /** The final state of idle members; each state once, with all members that have it. Absent: the members were not idle, or not recorded. */
  finalStates: optional(z.array(z.strictObject({members: z.array(z.string()), ...storeState}))),
  /** From this time the cluster was idle, and open watches had received everything up to this revision; absent: not awaited. */
  settled: optional(z.strictObject({atUs: timeUs, revision: count})),
  /** The members store the remaining time of leases. Absent: they do not, or it is not known. */
  leaseCheckpoints: optional(leaseCheckpointsSchema),
  /** Simple tokens end when they were not used for this time. Absent: there are no users or no such tokens, or it is not known. */
  tokenTtlUs: optional(timeUs),
  /** Some calls went through this client or proxy of etcd, and are recorded as their callers saw them. */
  through: optional(z.enum(INTERMEDIARIES)),
  /** Who is at fault for a failure through it, if experiments have decided that. Without `program`, a member is. */
  blamed: optional(z.strictObject({program: z.string().optional(), package: z.enum(CLIENT_PACKAGES).optional()})),
  /** Clients with a lower number have reached the members directly. Absent: 5,000, with which listed requests begin. */
  firstCallerThrough: optional(z.int().min(0)),
  /** State changes of the members, and what each held from time to time; absent: not recorded. */
  cluster: optional(clusterLogSchema),
  /** Virtual time, and counts of events, operations and coverage points. */
  statistics: z.strictObject({
    simulatedUs: timeUs,
    eventCount: count,
    operationCount: count,
    operationOkCount: count,
    operationUnknownCount: count,
    /** How often each marked place in the code was reached. */
    marks: z.record(z.string(), count),
    /** What faults met: `partition: leader, appending, put`. Absent in older records. */
    situations: z.array(z.string()).optional(),
    /** What clients and members noticed of faults. Absent in older records. */
    availability: z.strictObject({leaderChangeCount: count, leaderlessUs: timeUs, rejectedCount: count}).optional(),
  }),
  /** 64 bits, 16 hex digits: equal seeds and plans give equal digests. */
  digest: z.string().regex(/^[0-9a-f]{16}$/),
  /** A hash of version, seed, defect, plan, verdict and digest, which shows whether they were edited. Absent in older records. */
  seal: optional(z.string()),
  /** The computer that ran the binaries, for the message if a replay differs. Not in the digest or the seal. Absent for the model, and in older records. */
  machine: optional(machineFacts),
  /** Of a reproduction: how many other seeds have run, how many of them fail in the same way, and what the faults achieve in all of those. */
  rate: optional(
    z.strictObject({
      runCount: count,
      failedCount: count,
      /** `reached` as sentences, for people. */
      situation: z.array(z.string()),
      /** Absent in the records of etcdsim 0.7.0 and earlier, as is `places`. */
      reached: z.array(situationPartSchema).optional(),
      places: z.array(placeCodeSchema).optional(),
    }),
  ),
  /** Absent: the run repeats no record, or is the same as its record. */
  repeated: optional(repeated),
});

type Parsed = z.infer<typeof runRecordSchema>;

/** A compaction that took effect: from this time on, some members reject reads and watches below the revision. */
export interface Compaction {
  readonly revision: number;
  readonly atUs: number;
  /** It took effect between `atUs` and this time; absent: at `atUs`. Run records have the exact time, and robustness reports do not. */
  readonly latestUs?: number;
}

/** All live pairs of a store at a revision, by key. */
export interface StoreState {
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
}

/** What members show of one generation of the cluster. */
export interface Generation {
  readonly initial?: StoreState | undefined;
  readonly applied?: readonly AppliedWrite[] | undefined;
  readonly committed?: readonly number[] | undefined;
  readonly compactions?: readonly Compaction[] | undefined;
  readonly authEntries?: readonly AuthEntry[] | undefined;
  readonly alarmChanges?: readonly AlarmChange[] | undefined;
}

/** A generation that was followed by another one at this time. */
export interface EarlierGeneration extends Generation {
  readonly untilUs: number;
}

/** Parts of the record whose types are declared by hand. */
type Declared =
  | 'operations'
  | 'timeline'
  | 'findings'
  | 'differences'
  | 'warnings'
  | 'watches'
  | 'calls'
  | 'leases'
  | 'cluster'
  | 'earlier'
  | 'initial'
  | 'applied'
  | 'committed'
  | 'compactions'
  | 'authEntries'
  | 'alarmChanges'
  | 'databaseRooms'
  | 'finalStates'
  | 'settled';

/** The run record; its parts have the types of their own files. */
export type RunRecord = Readonly<Omit<Parsed, Declared>> & {
  readonly watches?: readonly WatchLog[] | undefined;
  readonly calls?: readonly LoggedCall[] | undefined;
  readonly leases?: readonly LeaseLog[] | undefined;
  readonly earlier?: readonly EarlierGeneration[] | undefined;
  readonly initial?: StoreState | undefined;
  readonly applied?: readonly AppliedWrite[] | undefined;
  readonly committed?: readonly number[] | undefined;
  readonly compactions?: readonly Compaction[] | undefined;
  readonly authEntries?: readonly AuthEntry[] | undefined;
  readonly alarmChanges?: readonly AlarmChange[] | undefined;
  readonly databaseRooms?: readonly DatabaseRoom[] | undefined;
  readonly finalStates?: readonly (StoreState & {readonly members: readonly string[]})[] | undefined;
  readonly settled?: {readonly atUs: number; readonly revision: number} | undefined;
  readonly cluster?: ClusterLog | undefined;
  readonly operations: readonly Operation[];
  readonly timeline: readonly TimelineEvent[];
  readonly findings: readonly Finding[];
  readonly differences?: readonly Finding[] | undefined;
  readonly warnings?: readonly Finding[] | undefined;
};
