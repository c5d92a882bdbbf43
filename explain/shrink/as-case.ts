// explain/shrink/as-case.ts: the inputs of a recorded case as a case file, for a bug report: steps with the verbs that a user would write.
import {isDeepStrictEqual} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {LINK_FAULTS} from '../../cluster/control/faults/fault-scope.ts';
import type {Step} from '../../library/api/case.ts';
import type {CaseFile} from '../../library/file/case-file.ts';
import type {CallSettings, Input} from '../../library/journal/inputs.ts';
import type {KeptEntry} from '../../library/journal/judge-journal.ts';
import type {CasePlan} from '../../library/journal/record.ts';
import type {ConnectionOptions} from '../../library/run/connection.ts';
import {RPC_VERBS} from '../../library/run/rpcs.ts';
import {mapStrings, toText} from '../../library/run/text.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {ENDINGS} from './shrink-journal.ts';

const VERB_OF: ReadonlyMap<string, string> = new Map([...RPC_VERBS].map(([verb, method]) => [method, verb]));
const MEMBER_ADD = '/etcdserverpb.Cluster/MemberAdd';
/** Changes of the member list are rejected until the cluster is ready for them. */
const READY_WITHIN = '10s';
const SIGNALS = {SIGTERM: 'stop', SIGKILL: 'kill', SIGSTOP: 'pause', SIGCONT: 'resume'} as const;

type Of<K extends Input['do']> = Extract<Input, {do: K}>;
type Fields = Readonly<Record<string, unknown>>;

export interface AsCaseOptions {
  readonly plan: Pick<CasePlan, 'title' | 'cluster' | 'world'>;
  readonly seed: number;
  /** The answers that have the ids that the recorded cluster chose, such as `lease12.id`. */
  readonly owners: ReadonlyMap<string, string>;
  /** Each step comes at its recorded time, rounded to this unit. Undefined: after the one before. */
  readonly unitUs: number | undefined;
}

/** Writes the entries down as steps. Throws InputError for an input that case files have no verb for. */
export function asCaseFile(entries: readonly KeptEntry[], options: AsCaseOptions): CaseFile {
  const {plan, seed, unitUs} = options;
  const writer = new StepWriter(options);
  const steps = entries.flatMap((entry, index) => {
    const step = writer.stepOf(entry, entries.slice(index + 1));
    if (step === undefined) return [];
    if (unitUs === undefined) return [step];
    // The recorded case perhaps did not wait for the answer.
    const isCall = ['call', 'save-snapshot'].includes(entry.input.do) && !('memberAdd' in step);
    return [{...step, at: msText(entry.atUs, unitUs), ...(isCall ? {background: true} : {})}];
  });
  // What the steps have started continues until the recorded case ended it.
  const restUs = (entries.at(-1)?.atUs ?? 0) - (entries.findLast(({input}) => !ENDINGS.includes(input.do))?.atUs ?? 0);
  if (unitUs !== undefined && restUs > 0) steps.push({sleep: msText(restUs, unitUs)});
  const releases = [...new Set(Object.values(plan.cluster))];
  const {flags, clients, through} = writer;
  return {
    title: plan.title,
    cluster: {
      members: Object.keys(plan.cluster).length,
      release: releases.length === 1 ? (releases[0] ?? '') : plan.cluster,
      ...(Object.keys(flags).length === 0 ? {} : {flags}),
      ...(through !== undefined && {through}),
      seed,
    },
    ...(plan.world?.exemptions !== undefined && {exemptions: plan.world.exemptions}),
    ...(Object.keys(clients.declared).length === 0 ? {} : {clients: clients.declared}),
    steps,
  };
}

interface Declared {
  readonly name?: string;
  readonly password?: string;
  readonly token?: string;
}

/** The clients of the recorded case, by number, as steps name them. */
class Clients {
  /** Those with a user or a token. */
  readonly declared: Record<string, Declared> = {};
  private readonly modifiers: Fields[] = [];

  /** `memberCount`: of the cluster. */
  add({endpoints, user, token}: ConnectionOptions, memberCount: number): void {
    const [only = ''] = endpoints;
    const on = endpoints.length === 1 && memberCount > 1 ? {on: only.replace(/:\d+$/, '')} : {};
    const options: Declared | undefined = user ?? (token === undefined ? undefined : {token});
    this.modifiers.push(options === undefined ? on : {client: this.nameFor(options, on), ...on});
  }

  /** Each connection logs in by itself, so two of one user need two names, unless they are to different members. */
  private nameFor(given: Declared, on: Fields): string {
    const options = mapStrings(given, toText);
    const {name: first = 'token'} = options;
    for (let number = 1; ; number++) {
      const name = number === 1 ? first : `${first}${number}`;
      const isUsed = this.modifiers.some((one) => isDeepStrictEqual(one, {client: name, ...on}));
      if (isUsed || !isDeepStrictEqual(this.declared[name] ?? options, options)) continue;
      this.declared[name] = options;
      return name;
    }
  }

  /** What a step of this client needs. */
  of(index: number): Fields {
    return this.modifiers[index] ?? {};
  }
}

/** '1247ms', rounded up. */
const msText = (us: number, unitUs = 1_000): string => `${(Math.ceil(us / unitUs) * unitUs) / 1_000}ms`;

class StepWriter {
  /** The flags of the initial members. */
  flags: Readonly<Record<string, string>> = {};
  through: NonNullable<CaseFile['cluster']>['through'];
  readonly clients = new Clients();
  private readonly options: AsCaseOptions;
  /** The release of each member that was started. */
  private readonly running = new Map<string, string>();
  /** Members that the case has stopped. Others that start again had exited by themselves. */
  private readonly stopped = new Set<string>();
  private readonly counts = {fault: 0, copy: 0};
  private readonly written = new Set<KeptEntry>();

  constructor(options: AsCaseOptions) {
    this.options = options;
  }

  stepOf(entry: KeptEntry, later: readonly KeptEntry[]): Step | undefined {
    if (this.written.has(entry)) return undefined;
    const {input} = entry;
    switch (input.do) {
      case 'open-client':
        this.clients.add(input.options, this.running.size);
        return undefined;
      case 'start-intermediary':
        this.through = input.through.flags === undefined ? input.through.program : input.through;
        return undefined;
      case 'add-machine':
      case 'cancel-watch':
      case 'end-fault':
      case 'set-traffic':
      case 'find-leader':
      case 'list-members':
        return undefined;
      case 'wait-healthy':
        return {healthy: {}};
      case 'change-member':
        return this.change(input, later);
      case 'call':
        return this.call(entry, input);
      case 'start':
        if (input.spec.isOther === true) break;
        return this.start(input);
      case 'signal':
        return this.signal(input, later);
      case 'power-off':
        this.stopped.add(input.member);
        return {powerOff: input.member};
      case 'step-clock':
        return {stepClock: {member: input.member, by: `${input.us}us`}};
      case 'begin-fault':
        return this.fault(entry, input, later);
      case 'watch':
        return {watch: brief(mapStrings({...input.request}, toText)), ...this.by(input)};
      case 'request-progress':
        return {requestProgress: {}, ...this.by(input)};
      case 'keep-alive-once':
        return {keepAliveOnce: {id: this.reference(input.lease)}, ...this.by(input)};
      case 'damage-value':
        return {damageValue: {member: input.member, value: input.value}};
      case 'set-permissions':
        return {setPermissions: {member: input.member, permissions: input.permissions}};
      case 'save-snapshot':
        return {snapshot: input.member};
      case 'http': {
        const {do: _do, member: address, ...request} = input;
        const [member, port] = address.split(':');
        return {http: {member, ...request, ...(port === undefined ? {} : {port: Number(port)})}};
      }
      case 'backup':
        return {backup: {member: input.member, withV3: input.spec.withV3}, as: `copy${this.counts.copy++}`};
      case 'copy-data':
        return {copyData: input.member, as: `copy${this.counts.copy++}`};
      case 'put-data':
        return {putData: {member: input.member, copy: `$copy${input.copy}`}};
      case 'start-traffic': {
        const {clients, keys, rate, valueSize, timeoutUs, weights} = input.spec;
        const timeout = timeoutUs === undefined ? {} : {timeout: `${timeoutUs}us`};
        return {traffic: {clients, keys, rate, valueSize, ...timeout, ...(weights && {weights})}};
      }
      case 'remove-file':
        return input.path === '' ? {wipe: input.member} : {removeFile: {member: input.member, path: input.path}};
      default:
    }
    throw new InputError(`case files have no verb for '${input.do}'`);
  }

  /** The client of a step, and the options of its call. */
  private by({client, requiresLeader, timeoutUs}: CallSettings & {readonly client: number}): Fields {
    return {
      ...this.clients.of(client),
      ...(requiresLeader === true ? {requireLeader: true} : {}),
      ...(timeoutUs === undefined ? {} : {timeout: `${timeoutUs}us`}),
    };
  }

  /** With the links and the time that the recorded fault had. */
  private fault(
    {atUs}: KeptEntry,
    {kind, targets, members, durationUs}: Of<'begin-fault'>,
    later: readonly KeptEntry[],
  ) {
    const number = this.counts.fault++;
    const others = members.filter((name) => !targets.includes(name));
    const isLimited =
      LINK_FAULTS.includes(kind.kind) && [...this.running.keys()].some((name) => !members.includes(name));
    const end = later.findIndex(({input}) => input.do === 'end-fault' && input.id === number);
    // A fault that ends last ends with the case.
    const rest = later.slice(end);
    const isLast = rest[0]?.atUs === rest.at(-1)?.atUs && rest.every(({input}) => ENDINGS.includes(input.do));
    const lastingUs = durationUs ?? (end < 0 || isLast ? undefined : (later[end]?.atUs ?? atUs) - atUs);
    return {
      fault: {
        ...kind,
        on: targets,
        ...(isLimited ? {from: others} : {}),
        ...(lastingUs === undefined ? {} : {for: msText(lastingUs, this.options.unitUs)}),
      },
    };
  }

  /** The first start of an initial member belongs to the cluster, and that of a new member to the call that added it. */
  private start({member, spec}: Of<'start'>): Step | undefined {
    const isInitial = !this.running.has(member) && member in this.options.plan.cluster;
    if (isInitial) this.flags = spec.flags;
    const before = this.running.get(member);
    this.running.set(member, spec.release);
    if (isInitial) return undefined;
    const verb = this.stopped.delete(member) ? 'start' : 'restart';
    return {[verb]: before === spec.release ? member : {member, release: spec.release}};
  }

  /** A stop with a start after it is a restart. */
  private signal({member, signal}: Of<'signal'>, later: readonly KeptEntry[]): Step {
    const next = later.find(({input}) => 'member' in input && input.member === member);
    if (signal !== 'SIGTERM' || next?.input.do !== 'start') {
      if (signal === 'SIGTERM' || signal === 'SIGKILL') this.stopped.add(member);
      return {[SIGNALS[signal]]: member};
    }
    this.written.add(next);
    const {release} = next.input.spec;
    const isSame = this.running.get(member) === release;
    this.running.set(member, release);
    return {restart: isSame ? member : {member, release}};
  }

  /** A call, with a name for its answer if later steps may need an id from it. */
  private call({place}: KeptEntry, {method, request, ...caller}: Of<'call'>): Step {
    const isOwn = (text: string): boolean => this.options.owners.get(text) === `lease${place}.id`;
    const fields = mapStrings(request as Fields, (text) => (isOwn(text) ? text : this.reference(toText(text))));
    const by = this.by(caller);
    if (method === MEMBER_ADD) return {memberAdd: brief(fields), within: READY_WITHIN, as: `member${place}`, ...by};
    const name = method === '/etcdserverpb.Lease/LeaseGrant' ? {as: `lease${place}`} : {};
    return {...callStep(method, fields), ...name, ...by};
  }

  /** A member that is added, and its start, are one step. */
  private change({change: {kind, peerUrl}}: Of<'change-member'>, later: readonly KeptEntry[]): Step {
    const name = new URL(peerUrl).hostname;
    if (kind === 'promote' || kind === 'remove') return {[kind]: name};
    const learner = kind === 'add-learner';
    const next = later.find(({input}) => input.do === 'start' && input.member === name);
    if (next?.input.do !== 'start')
      return {memberAdd: brief({peerUrls: [peerUrl], isLearner: learner}), within: READY_WITHIN};
    this.written.add(next);
    const {release} = next.input.spec;
    this.running.set(name, release);
    return {addMember: {name, ...(learner ? {learner} : {}), release}};
  }

  private reference(text: string): string {
    const owner = this.options.owners.get(text);
    return owner === undefined ? text : `$${owner}`;
  }
}

/** A call as a step: its verb, and the fields that a user would write. Throws InputError if case files have no verb for it. */
export function callStep(method: Method, request: object): Step {
  const fields = request as Fields;
  if (method === '/etcdserverpb.KV/Put') return {put: {key: '', ...brief(fields)}};
  if (method === '/etcdserverpb.KV/Txn') return {txn: txnOf(fields)};
  if (method === '/etcdserverpb.Auth/UserAdd') return {userAdd: {...brief(fields), options: fields['options'] ?? null}};
  const verb = VERB_OF.get(method);
  if (verb === undefined) throw new InputError(`case files have no verb for ${method}`);
  return {[verb]: brief(fields)};
}

const NO_ID = '0000000000000000';
/** Enumerations whose zero value has a name. */
const DEFAULTS: Fields = {sortOrder: 'none', sortTarget: 'key'};

/** Without the fields that have their zero value. */
function brief(fields: Fields): Fields {
  const isZero = (name: string, value: unknown): boolean =>
    value === '' || value === 0 || value === false || value === NO_ID || DEFAULTS[name] === value;
  return Object.fromEntries(Object.entries(fields).filter(([name, value]) => !isZero(name, value)));
}

function txnOf({compare, success, failure}: Fields): Fields {
  const parts = {
    if: (compare as readonly Fields[]).map(conditionOf),
    then: (success as readonly Fields[]).map(opOf),
    else: (failure as readonly Fields[]).map(opOf),
  };
  return Object.fromEntries(Object.entries(parts).filter(([, list]) => list.length > 0));
}

const OPS: Readonly<Record<string, string>> = {put: 'put', range: 'get', 'delete-range': 'delete'};

function opOf({kind, request}: Fields): Fields {
  if (kind === 'txn') return {txn: txnOf(request as Fields)};
  const verb = OPS[String(kind)];
  if (verb === undefined) throw new InputError('case files have no empty operation in a transaction');
  return {[verb]: brief(request as Fields)};
}

function conditionOf({key, rangeEnd, result, target, operand}: Fields): Fields {
  const {number = 0, value = '', lease = NO_ID} = (operand ?? {}) as Fields;
  const wanted = target === 'value' ? value : target === 'lease' ? lease : number;
  return {key, ...(rangeEnd ? {rangeEnd} : {}), ...(result === 'equal' ? {} : {is: result}), [String(target)]: wanted};
}
