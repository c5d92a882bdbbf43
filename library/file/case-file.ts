// library/file/case-file.ts: cases as data, in YAML or JSON: a cluster, a list of steps, and what each step must return.
// A step is one method call written down: one verb with its arguments, and modifiers. The verbs are the methods of Client, Member and
// Cluster; those of RPCs come from the table of RPCs, with the fields of its messages. This table gives types, checks and the JSON Schema.

import {z} from 'zod';
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {meantName} from '../../base/nearest.ts';
import {issuesFor} from '../../base/parse-memory.ts';
import {printable} from '../../base/printable.ts';
import {LINK_FAULTS} from '../../cluster/control/faults/fault-scope.ts';
import {AWAITED_STATE_NAMES} from '../../cluster/evidence/awaited-states.ts';
import {MEMBERS_MAX} from '../../cluster/setup/limits.ts';
import {inputSchemaOf, problemsOf} from '../../cluster/setup/problems.ts';
import {exemptionsSchema} from '../../history/exemptions.ts';
import {INTERMEDIARIES} from '../../history/through.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type {Step} from '../api/case.ts';
import {FAULT_KINDS} from '../run/faults.ts';
import {RPC_VERBS} from '../run/rpcs.ts';
import {TRAFFIC_REQUESTS} from '../run/traffic.ts';

/** `$lease.id`: a part of an earlier answer that a step named with `as`. */
const reference = z
  .string()
  .regex(/^\$[A-Za-z_]\w*(\.\w+)*$/)
  .meta({examples: ['$lease.id']});
const orReference = <T extends z.ZodType>(schema: T) => z.union([schema, reference]);

const text = z.string();
const count = orReference(z.int().min(0));
const durationText = z
  .string()
  .regex(/^\d+(\.\d+)?(us|ms|s|m|h)$/)
  .meta({examples: ['250us', '20ms', '5s', '2m', '1h']});
const duration = z.union([z.int().min(0), durationText]);
/** Forward or back. */
const shift = z.union([
  duration,
  z
    .string()
    .regex(/^-\d+(\.\d+)?(us|ms|s|m|h)$/)
    .meta({examples: ['-10s']}),
]);
const release = z
  .string()
  .regex(/^v?\d+\.\d+(\.\d+)?([-+][\w.+-]+)?$/)
  .meta({examples: ['3.5.16']});
const flags = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));
/** m2, leader, follower, 'follower 2', or $old. */
const member = z
  .string()
  .min(1)
  .meta({examples: ['m2', 'leader']});

const keyRange = {prefix: z.boolean().optional(), fromKey: z.boolean().optional(), rangeEnd: text.optional()};
const putArgs = {
  key: text,
  value: text.optional(),
  /** Size of a value that does not matter, in bytes. */
  valueSize: z.int().min(0).max(10_000_000).optional(),
  lease: text.optional(),
  prevKv: z.boolean().optional(),
  ignoreValue: z.boolean().optional(),
  ignoreLease: z.boolean().optional(),
};
const getArgs = {
  key: text,
  ...keyRange,
  revision: count.optional(),
  limit: count.optional(),
  serializable: z.boolean().optional(),
  keysOnly: z.boolean().optional(),
  countOnly: z.boolean().optional(),
  sortOrder: z.enum(['none', 'ascend', 'descend']).optional(),
  sortTarget: z.enum(['key', 'version', 'create', 'mod', 'value']).optional(),
  minModRevision: count.optional(),
  maxModRevision: count.optional(),
  minCreateRevision: count.optional(),
  maxCreateRevision: count.optional(),
};
const deleteArgs = {key: text, ...keyRange, prevKv: z.boolean().optional()};

const watchArgs = {
  key: text,
  ...keyRange,
  startRevision: count.optional(),
  prevKv: z.boolean().optional(),
  progressNotify: z.boolean().optional(),
  filters: z.array(z.enum(['no-put', 'no-delete'])).optional(),
  fragment: z.boolean().optional(),
};
const requireLeader = z.boolean().optional();
const watchId = orReference(z.int());

const op: z.ZodType<unknown> = z.lazy(() =>
  z.union([
    z.strictObject({put: z.strictObject(putArgs)}),
    z.strictObject({get: z.strictObject(getArgs)}),
    z.strictObject({delete: z.strictObject(deleteArgs)}),
    z.strictObject({txn: z.strictObject(txnArgs)}),
  ]),
);
const condition = z.strictObject({
  key: text,
  ...keyRange,
  is: z.enum(['equal', 'not-equal', 'greater', 'less']).optional(),
  value: text.optional(),
  version: count.optional(),
  create: count.optional(),
  mod: count.optional(),
  lease: text.optional(),
});
const txnArgs = {if: z.array(condition).optional(), then: z.array(op).optional(), else: z.array(op).optional()};

const startArgs = {
  release: release.optional(),
  flags: flags.optional(),
  initialCluster: z.array(z.strictObject({name: text, peerUrl: text})).optional(),
  initialClusterState: z.enum(['new', 'existing']).optional(),
  forceNewCluster: z.boolean().optional(),
  wait: z.boolean().optional(),
};
/** A verb of Member: the member alone, or with options. */
const onMember = (options: z.ZodRawShape = {}) => z.union([member, z.strictObject({member, ...options})]);

/** One kind of fault with its settings, whom it hits, and how long it lasts. */
const fault = z.discriminatedUnion(
  'kind',
  Object.entries(FAULT_KINDS).map(([kind, settings]) =>
    z.strictObject({
      kind: z.literal(kind),
      on: z.union([member, z.array(member)]).optional(),
      ...(LINK_FAULTS.includes(kind) ? {from: z.union([member, z.array(member)]).optional()} : {}),
      for: duration.optional(),
      ...settings,
    }),
  ) as unknown as [z.ZodObject<{kind: z.ZodLiteral<string>}>],
);

/** Verbs with arguments of their own. */
const OWN_VERBS = {
  put: z.strictObject(putArgs),
  get: z.strictObject(getArgs),
  delete: z.strictObject(deleteArgs),
  txn: z.strictObject(txnArgs),
  /** Stays open until the case ends. The general checks judge what it receives. */
  watch: z.strictObject({...watchArgs, requireLeader}),
  watchResponses: z.strictObject({...watchArgs, requireLeader, watchId: watchId.optional()}),
  watchStream: z.strictObject({}),
  createWatch: z.strictObject({stream: reference, ...watchArgs, watchId: watchId.optional()}),
  cancelWatch: z.strictObject({stream: reference, watchId}),
  /** For the watches of the client, or of one stream. */
  requestProgress: z.strictObject({stream: reference.optional()}),
  rangeStream: z.strictObject(getArgs),
  observe: z.strictObject({name: text}),
  healthWatch: z.strictObject({service: text.optional()}),
  /** The next event of a watch, or the next message of a stream, that a step named with `as`. */
  nextEvent: reference,
  nextProgress: reference,
  created: reference,
  keepAlive: z.strictObject({id: text}),
  keepAliveOnce: z.strictObject({id: text}),
  /** Why the renewal of a lease has ended. */
  ended: reference,
  setEndpoints: z.array(member).min(1),
  /** Ends a watch, a stream, a renewal, a fault, traffic or chaos. */
  end: reference,
  pauseTraffic: reference,
  resumeTraffic: reference,
  reached: z.strictObject({state: z.enum(AWAITED_STATE_NAMES), on: member.optional(), within: duration.optional()}),
  discoveryService: z.enum(['up', 'down', 'hanging', 'ended']),
  sleep: duration,
  leader: z.strictObject({not: member.optional()}),
  healthy: z.strictObject({}),
  start: onMember(startArgs),
  restart: onMember(startArgs),
  stop: onMember(),
  kill: onMember(),
  pause: onMember(),
  resume: onMember(),
  powerOff: onMember(),
  stepClock: z.strictObject({member, by: shift}),
  fault,
  /** Random clients until the case ends. */
  traffic: z.strictObject({
    clients: z.int().min(1).max(1_000).optional(),
    keys: z.int().min(1).max(100_000).optional(),
    rate: z.number().min(0).optional(),
    valueSize: z.int().min(0).max(1_000_000).optional(),
    timeout: duration.optional(),
    weights: z
      .strictObject(Object.fromEntries(TRAFFIC_REQUESTS.map((name) => [name, z.int().min(0).optional()])))
      .optional(),
  }),
  /** Random faults until the case ends. */
  chaos: z.strictObject({
    kinds: z.array(z.enum(Object.keys(FAULT_KINDS) as [string, ...string[]])).optional(),
    every: duration.optional(),
  }),
  /** Its value is the member: `$new.peerUrl`. */
  member,
  /** The id of a member, for memberUpdate and others. */
  id: onMember(),
  exited: onMember({message: text.optional()}),
  addMember: z.strictObject({name: text, learner: z.boolean().optional(), through: member.optional(), ...startArgs}),
  promote: onMember(),
  remove: onMember(),
  wipe: onMember(),
  damageValue: z.strictObject({member, value: text}),
  removeFile: z.strictObject({member, path: text.min(1)}),
  setPermissions: z.strictObject({member, permissions: z.int().min(0).max(0o777)}),
  copyData: onMember(),
  putData: z.strictObject({member, copy: reference}),
  expectLoss: z.strictObject({}),
  snapshot: onMember(),
  /** A request over HTTP, for the v2 API or the JSON gateway. */
  http: z.strictObject({
    member,
    path: text,
    method: text.optional(),
    body: text.optional(),
    port: count.optional(),
    user: text.optional(),
    headers: z.record(text, text).optional(),
  }),
  /** `etcdctl migrate` on all members: copies the keys of the v2 API to the v3 store. */
  migrate: z.strictObject({noTtl: z.boolean().optional()}),
  /** `etcdctl backup`, for data of the v2 API. */
  backup: onMember({withV3: z.boolean().optional()}),
  /** A new cluster of one member from a backup. */
  restoreBackup: z.strictObject({from: reference, member: text, release: release.optional()}),
  restore: z.strictObject({
    /** One snapshot for all members, or one for each. */
    from: z.union([reference, z.record(z.string(), reference)]),
    members: z.array(text).min(1),
    release: release.optional(),
    bumpRevision: count.optional(),
    markCompacted: z.boolean().optional(),
  }),
  /** `member.restore()`. */
  restoreMember: z.strictObject({
    member,
    from: reference,
    members: z.array(text).min(1).optional(),
    token: text.optional(),
    release: release.optional(),
    bumpRevision: count.optional(),
    markCompacted: z.boolean().optional(),
  }),
  /** Waits for a step that ran in the background. */
  await: text,
} as const;

/** The schema of a request by its zero value: every field is optional and has the type of its zero. */
function requestSchema(zero: object): z.ZodType {
  const fields = Object.entries(zero).map(([name, value]): [string, z.ZodType] => {
    if (name === 'ttl') return [name, z.union([z.number(), durationText, reference]).optional()];
    if (typeof value === 'number') return [name, orReference(z.number()).optional()];
    if (typeof value === 'boolean') return [name, z.boolean().optional()];
    if (typeof value === 'string') return [name, z.string().optional()];
    return [name, z.unknown().optional()];
  });
  return z.strictObject(Object.fromEntries(fields));
}

const rpcVerbs = [...RPC_VERBS]
  .filter(([verb]) => !(verb in OWN_VERBS))
  .flatMap(([verb, method]) =>
    (verb === 'lockAcquire' ? ['lock', verb] : [verb]).map((name): [string, z.ZodType] => [
      name,
      requestSchema(RPCS[method].request.make()),
    ]),
  );

/** Arguments of every verb. */
export const VERBS: Readonly<Record<string, z.ZodType>> = {...OWN_VERBS, ...Object.fromEntries(rpcVerbs)};

/** What may stand next to a verb. */
const MODIFIERS = {
  on: member
    .optional()
    .describe(
      "The member that receives the call: m2, leader, follower, 'follower 2', $old. Default: any, with retries",
    ),
  client: text.optional().describe('A client that is declared under `clients`'),
  requireLeader: requireLeader.describe('A member without a leader rejects the call, or ends its stream'),
  timeout: duration
    .optional()
    .describe('Limit for a call, or for the wait of nextEvent, nextProgress, created and ended'),
  as: z
    .string()
    .regex(/^[A-Za-z_]\w*$/)
    .optional()
    .describe('Keeps the response under this name; later steps use parts of it, as in $lease.id'),
  expect: z
    .unknown()
    .optional()
    .describe("A part of the response; {error: text} for a rejected call; {'>': 5} and {length: 2} compare"),
  within: duration.optional().describe('Repeats the step until the expectation holds, at most for this time'),
  at: duration.optional().describe('Not before this moment of the run'),
  background: z.boolean().optional().describe('Does not wait for the response; `await` does later'),
};

const repeat = {
  repeat: z.int().min(1).max(1_000_000).describe('Executes `step` this number of times'),
  until: text.optional().describe('Stops when the step fails with this text, which it must'),
};

/** For the published schema: one object with every verb, so that editors complete and explain them. checkCaseFile() requires exactly one. */
const step = z.strictObject({
  ...Object.fromEntries(Object.entries(VERBS).map(([verb, args]) => [verb, args.optional()])),
  ...MODIFIERS,
  repeat: repeat.repeat.optional(),
  until: repeat.until,
  get step() {
    return step.optional();
  },
}) as z.ZodType;

/** A step chooses the member with `on`, or several with `setEndpoints`. */
export const declaredClient = z.strictObject({
  name: text.optional(),
  password: text.optional(),
  token: text.optional(),
  timeout: duration.optional(),
  release: release.optional(),
  requireLeader,
  dialTimeout: duration.optional(),
  autoSyncInterval: duration.optional(),
  keepAlive: z
    .strictObject({time: duration, timeout: duration, permitWithoutStream: z.boolean().optional()})
    .optional(),
});

export const caseFileSchema = z.strictObject({
  title: z.string().min(1),
  cluster: z
    .strictObject({
      members: z.int().min(1).max(MEMBERS_MAX).optional(),
      release: z.union([release, z.record(z.string(), release)]).optional(),
      flags: flags.optional(),
      through: z
        .union([z.enum(INTERMEDIARIES), z.strictObject({program: z.enum(INTERMEDIARIES), flags: flags.optional()})])
        .optional()
        .describe("With --binary: the clients connect through etcd's Go client, or through one of its proxies"),
      seed: z.int().min(0).optional(),
    })
    .optional(),
  clients: z
    .record(z.string(), declaredClient)
    .optional()
    .describe('Clients with a user, a token or other options of cluster.client(), by name'),
  appliesTo: text
    .optional()
    .describe('The releases in which the case makes sense, for example 3.4-3.6, or 3.4- for all from 3.4 on'),
  brokenIn: text.optional().describe('The case must fail in exactly these releases: 3.4.34+, 3.5.16+, 3.6'),
  brokenAs: text.optional().describe('Part of the failure in those releases'),
  notSimulated: z.strictObject({releases: text, why: text}).optional(),
  endsBroken: text.optional().describe('Why the cluster makes no progress at the end, although a quorum runs'),
  exemptions: exemptionsSchema
    .optional()
    .describe('false: the checks tolerate no known bug; {panic-after-removal: false} switches off one exemption'),
  accept: z.array(z.strictObject({check: text, why: text})).optional(),
  steps: z.array(step).min(1),
});

/** A case as it is written in a file. */
export interface CaseFile extends Omit<z.infer<typeof caseFileSchema>, 'steps'> {
  readonly steps: readonly Step[];
}

const MODIFIER_NAMES: readonly string[] = Object.keys(MODIFIERS);

/** The verb of a step. Throws InputError if there is none or more than one. */
export function verbOf(one: Step, place: string): string {
  const verbs = Object.keys(one).filter((name) => !MODIFIER_NAMES.includes(name));
  const [verb] = verbs;
  if (verb === undefined) throw new InputError(`${place}: a step needs a verb, for example put: {key: a, value: b}`);
  if (verbs.length > 1) throw new InputError(`${place}: one verb for each step, not ${verbs.join(' and ')}`);
  return verb;
}

/** Checks a parsed file. All mistakes are in the message of the InputError, each with its place. */
export function checkCaseFile(json: unknown, place: string, placeOfStep = (_step: unknown) => place): CaseFile {
  const problems = problemsIn(json, place, placeOfStep);
  if (problems.length > 0) throw new InputError(problems.join('\n'));
  return json as CaseFile;
}

function problemsIn(json: unknown, place: string, placeOfStep: (step: unknown) => string): string[] {
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    return [`${place}: a case is an object with title and steps`];
  const {steps = []} = json as {steps?: unknown};
  const problems = mistakesIn(HEAD, json, place);
  if (!Array.isArray(steps) || steps.length === 0)
    return [...problems, `${place}: steps: a case needs at least one step`];
  // Checked one by one: a union of all verbs could only say that none fits.
  let callCount = 0;
  for (const [index, one] of steps.entries()) {
    if (problems.length >= PROBLEMS_SHOWN)
      return [...problems, `${place}: steps from ${index + 1} on were not checked`];
    problems.push(...stepProblems(one, `${placeOfStep(one)}: step ${index + 1}`));
    if (problems.length > 0) continue;
    callCount += callCountMinOf(one as Step);
    if (callCount > LIMITS.caseCalls.value)
      return [
        `${place}: step ${index + 1}: more than the limit of ${limitText('caseCalls')} actions in a case; repeat less`,
      ];
  }
  return problems;
}

/** How often a step acts on the cluster at least. Only requests count here; the driver counts all actions while the case runs. */
function callCountMinOf(one: Step): number {
  const {repeat: count, until, step: inner} = one as {repeat?: number; until?: string; step: Step};
  if (count !== undefined) return (until === undefined ? count : 1) * callCountMinOf(inner);
  return Object.keys(one).some((name) => RPC_VERBS.has(name) || KEY_VERBS.includes(name)) ? 1 : 0;
}

const KEY_VERBS = ['put', 'get', 'delete', 'txn'];
/** A generated file can have one mistake in every step. */
const PROBLEMS_SHOWN = 50;
// Schemas are made once: zod compiles each at its first use.
const HEAD = caseFileSchema.extend({steps: z.unknown().optional()});
const REPEAT = z.strictObject({...repeat, step: z.unknown().optional()});
const STEPS = new Map<string, z.ZodType>();

function stepProblems(one: unknown, place: string): string[] {
  if (typeof one !== 'object' || one === null) return [`${place}: a step is an object`];
  if ('repeat' in one) {
    const {step: inner} = one as {step?: unknown};
    return [...mistakesIn(REPEAT, one, place), ...stepProblems(inner, `${place}: repeated step`)];
  }
  let verb: string;
  try {
    verb = verbOf(one as Step, place);
  } catch (error) {
    if (error instanceof InputError) return [error.message];
    throw error;
  }
  const args = Object.hasOwn(VERBS, verb) ? VERBS[verb] : undefined;
  if (args === undefined) return [`${place}: there is no verb '${printable(verb)}'; ${adviceForVerb(verb)}`];
  const schema = STEPS.getOrInsertComputed(verb, () => z.strictObject({[verb]: args, ...MODIFIERS}));
  return mistakesIn(schema, one, place);
}

function adviceForVerb(name: string): string {
  const verb = meantName(name, Object.keys(VERBS));
  const kind = meantName(name, Object.keys(FAULT_KINDS));
  if (kind !== undefined && (verb === undefined || kind === name))
    return `to inject this fault, write fault: {kind: ${kind}, on: leader}`;
  return verb === undefined ? 'docs/cases.md lists the verbs' : `nearest: ${verb}`;
}

/** Every mistake in a part of the file, each with its place. */
function mistakesIn(schema: z.ZodType, value: unknown, place: string): string[] {
  const {success, error} = schema.safeParse(value, issuesFor(value));
  if (success) return [];
  const problems = problemsOf(error.issues, inputSchemaOf(schema), value);
  return problems.map(({at, message}) => `${place}: ${at === '' ? '' : `${at}: `}${message}`);
}
