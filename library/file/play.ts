// library/file/play.ts: executes the steps of a case file through the same methods that a TypeScript case calls.
import {isDeepStrictEqual} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import type {DiscoveryState} from '../../cluster/setup/states.ts';
import {DEADLINE_EXCEEDED} from '../../server-core/rpctypes/grpc-errors.ts';
import type {Step} from '../api/case.ts';
import type {CallOptions, Client, KeepAlive, Watch, WatchStream} from '../api/client.ts';
import type * as api from '../api/cluster.ts';
import type {Duration} from '../api/duration.ts';
import type {FaultSpec} from '../api/faults.ts';
import type {DataCopy, Snapshot, StartOptions} from '../api/member.ts';
import {toUs} from '../run/duration.ts';
import {ForeignCall, MemberExited} from '../run/errors.ts';
import {EtcdError} from '../run/etcd-error.ts';
import {Member} from '../run/member.ts';
import {RPC_VERBS} from '../run/rpcs.ts';
import type {Context} from '../run/simulate.ts';
import {placeOf, setPlace} from '../run/source-place.ts';
import {verbOf} from './case-file.ts';

/** A step did not return what it was expected to. */
class ExpectationFailed extends Error {
  override readonly name = 'ExpectationFailed';
}

type Values = Map<string, unknown>;
type Args = Readonly<Record<string, unknown>>;

/** Executes steps in order; returns the answers that they named with `as`. `clients`: users and tokens by name. */
export async function play(
  context: api.Context,
  steps: readonly Step[],
  clients: Readonly<Record<string, api.ClientOptions>> = {},
): Promise<Record<string, unknown>> {
  const player = new Player(context as Context, clients);
  for (const [index, step] of steps.entries()) {
    try {
      await player.run(step, `step ${index + 1}`);
    } catch (error) {
      setPlace(error, placeOf(step));
      throw error;
    }
  }
  (context as Context).cluster.driver.step = undefined;
  player.checkBackground();
  return Object.fromEntries(player.values);
}

class Player {
  readonly values: Values = new Map();
  private readonly context: Context;
  private readonly declared: Readonly<Record<string, api.ClientOptions>>;
  private readonly clients = new Map<string, Client>();
  private readonly background = new Map<string, Promise<unknown>>();
  /** Waits that a timeout has ended, by what they read and by verb. The next such step continues them, so that no message is lost. */
  private readonly waits = new Map<unknown, Map<string, Promise<unknown>>>();
  /** In a step in the background that nothing waits for. */
  private mistake: InputError | undefined;

  constructor(context: Context, declared: Readonly<Record<string, api.ClientOptions>>) {
    this.context = context;
    this.declared = declared;
  }

  async run(step: Step, number: string): Promise<void> {
    if (typeof step['repeat'] === 'number') return this.repeat(step, number);
    const verb = verbOf(step, number);
    const place = `${number} (${verb})`;
    const {cluster} = this.context;
    cluster.driver.step = place;
    if (step['at'] !== undefined) {
      const waitUs = toUs(step['at'] as Duration, place) - cluster.port.nowUs();
      if (waitUs > 0) await cluster.time.sleep(waitUs);
    }
    if (step['background'] === true) {
      const running = this.execute(step, verb, place);
      running.catch((error: unknown) => {
        // `await` reports what etcd answered.
        setPlace(error, placeOf(step));
        if (error instanceof InputError) this.mistake ??= error;
      });
      this.background.set(String(step['as'] ?? verb), running);
      return;
    }
    const within = step['within'] as Duration | undefined;
    if (within === undefined) await this.execute(step, verb, place);
    else await cluster.eventually(() => this.execute(step, verb, place).then(() => true), {within});
  }

  /** Throws InputError for a mistake in a step that ran in the background. */
  checkBackground(): void {
    if (this.mistake !== undefined) throw this.mistake;
  }

  /** Until the step fails with that text, or the given number of times. */
  private async repeat(step: Step, number: string): Promise<void> {
    const {repeat, until} = step as {readonly repeat: number; readonly until?: string};
    for (let i = 0; i < repeat; i++) {
      try {
        await this.run(step['step'] as Step, number);
      } catch (error) {
        if (until !== undefined && error instanceof Error && error.message.includes(until)) return;
        throw error;
      }
    }
    if (until !== undefined) throw new ExpectationFailed(`${number}: repeated ${repeat} times without '${until}'`);
  }

  private async execute(step: Step, verb: string, place: string): Promise<void> {
    const expected = this.fill(step['expect']);
    const wantedError = errorIn(expected);
    let answer: unknown;
    try {
      answer = await this.call(step, verb, this.fill(step[verb]));
    } catch (error) {
      const isOfEtcd = error instanceof EtcdError || error instanceof MemberExited;
      if (error instanceof InputError && !(error instanceof ForeignCall)) {
        throw new InputError(`${place}: ${error.message}`);
      }
      if (wantedError === undefined || !isOfEtcd)
        throw isOfEtcd ? new ExpectationFailed(`${place}: ${error.message}`, {cause: error}) : error;
      if (error.message.includes(wantedError)) return;
      throw new ExpectationFailed(`${place}: rejected with '${error.message}', expected '${wantedError}'`);
    }
    if (wantedError !== undefined)
      throw new ExpectationFailed(`${place}: accepted, expected the error '${wantedError}'`);
    const difference = expected === undefined ? undefined : differenceIn(answer, expected, 'answer');
    if (difference !== undefined) throw new ExpectationFailed(`${place}: ${difference}`);
    const name = step['as'];
    if (typeof name === 'string') this.values.set(name, answer);
  }

  private async call(step: Step, verb: string, args: unknown): Promise<unknown> {
    const {cluster} = this.context;
    const options = (typeof args === 'object' && args !== null ? args : {}) as Args;
    const wait = WAITS[verb];
    if (wait !== undefined) return this.wait(args, verb, wait, step['timeout'] as Duration | undefined);
    if (RPC_VERBS.has(verb) || Object.hasOwn(CLIENT_VERBS, verb) || verb === 'setEndpoints')
      return this.callClient(step, verb, args);
    const unused = CALL_MODIFIERS.find((name) => step[name] !== undefined);
    if (unused !== undefined) throw new InputError(`${unused} is for the calls of a client; remove it`);
    const heldVerb = HELD_VERBS[verb];
    if (heldVerb !== undefined) return heldVerb(args, options);
    const memberVerb = MEMBER_VERBS[verb];
    if (memberVerb !== undefined) {
      const isMember = typeof args === 'string' || args instanceof Member;
      const {member, ...rest} = isMember ? {member: args} : options;
      return memberVerb(await this.member(member), rest);
    }
    switch (verb) {
      case 'sleep':
        return cluster.sleep(args as Duration);
      case 'await': {
        const running = this.background.get(String(args));
        if (running === undefined) throw new InputError(`await: no step in the background is named '${String(args)}'`);
        return running;
      }
      case 'reached': {
        const {state, on, ...rest} = options;
        return cluster.reached(
          state as api.AwaitedState,
          on === undefined ? rest : {...rest, on: await this.member(on)},
        );
      }
      case 'discoveryService':
        return cluster.discoveryService(args as DiscoveryState);
      case 'leader': {
        const not = options['not'] === undefined ? undefined : await this.member(options['not']);
        return cluster.leader(not === undefined ? {} : {not});
      }
      case 'fault':
        return cluster.fault(options as unknown as FaultSpec);
      case 'traffic':
        return cluster.traffic(options);
      case 'chaos':
        return cluster.chaos(options);
      case 'healthy':
        return cluster.healthy();
      case 'expectLoss':
        return cluster.expectLoss();
      case 'addMember': {
        const {name, through, ...rest} = options;
        const asked = through === undefined ? {} : {through: await this.member(through)};
        return cluster.addMember(String(name), {...(rest as StartOptions), ...asked});
      }
      case 'restore': {
        const {from, ...rest} = options;
        return cluster.restore(from as Snapshot, rest as unknown as Parameters<typeof cluster.restore>[1]);
      }
      case 'migrate':
        return cluster.migrate(options);
      case 'restoreBackup': {
        const {from, ...rest} = options;
        return cluster.restoreBackup(from as DataCopy, rest as unknown as api.RestoreBackupOptions);
      }
      default:
        throw new InputError(`there is no verb '${verb}'`);
    }
  }

  private async wait(
    source: unknown,
    verb: string,
    begin: (source: unknown) => Promise<unknown>,
    timeout: Duration | undefined,
  ): Promise<unknown> {
    const open = this.waits.getOrInsertComputed(source, () => new Map<string, Promise<unknown>>());
    const waited = open.get(verb) ?? begin(source);
    open.delete(verb);
    if (timeout === undefined) return waited;
    const first = await Promise.race([
      waited,
      this.context.cluster.time.sleep(toUs(timeout, 'sleep')).then(() => LATE),
    ]);
    if (first !== LATE) return first;
    open.set(verb, waited);
    throw new EtcdError(DEADLINE_EXCEEDED.code, DEADLINE_EXCEEDED.message, 'none');
  }

  private async callClient(step: Step, verb: string, args: unknown): Promise<unknown> {
    const plain = await this.clientFor(step);
    const given = CALL_MODIFIERS.filter((name) => step[name] !== undefined).map((name) => [name, step[name]]);
    const client = given.length === 0 ? plain : plain.with(Object.fromEntries(given));
    if (verb === 'setEndpoints')
      return client.setEndpoints(await Promise.all((args as readonly unknown[]).map((one) => this.member(one))));
    const options = (args ?? {}) as Args;
    const {key, ...rest} = options;
    const own = CLIENT_VERBS[verb];
    if (own !== undefined) return own(client, rest, key as string);
    return (client as unknown as Record<string, (fields: Args) => Promise<unknown>>)[verb]?.(options);
  }

  private async clientFor(step: Step): Promise<Client> {
    const {cluster, client} = this.context;
    const name = step['client'];
    const on = step['on'] === undefined ? undefined : await this.member(this.fill(step['on']));
    if (name === undefined) return on?.client ?? client;
    const declared = this.declared[String(name)];
    if (declared === undefined) throw new InputError(`client '${String(name)}' is not declared under clients`);
    const key = `${String(name)}@${on?.name ?? ''}`;
    const known = this.clients.get(key);
    if (known !== undefined) return known;
    const options = this.fill(declared) as api.ClientOptions;
    const opened = cluster.client(on === undefined ? options : {...options, members: [on]});
    this.clients.set(key, opened);
    return opened;
  }

  /** m2, leader, follower, 'follower 2', or a member that an earlier step named. */
  private member(target: unknown): Promise<Member> {
    return this.context.cluster.find(target instanceof Member ? target : String(target));
  }

  /** Replaces references by the values that they name. */
  private fill(value: unknown): unknown {
    if (typeof value === 'string' && /^\$[A-Za-z_]/.test(value)) return this.lookUp(value);
    if (Array.isArray(value)) return value.map((one) => this.fill(one));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, this.fill(one)]));
  }

  private lookUp(reference: string): unknown {
    const [name = '', ...path] = reference.slice(1).split('.');
    if (!this.values.has(name)) throw new InputError(`${reference}: no earlier step has 'as: ${name}'`);
    let value = this.values.get(name);
    for (const part of path) {
      value = (value as Record<string, unknown> | undefined)?.[part];
      if (value === undefined) throw new ExpectationFailed(`${reference}: the answer has no '${part}'`);
    }
    return value;
  }
}

const MEMBER_VERBS: Readonly<Record<string, (member: Member, options: Args) => Promise<unknown>>> = {
  start: (member, options) => member.start(options as StartOptions),
  restart: (member, options) => member.restart(options as StartOptions),
  stop: (member) => member.stop(),
  kill: (member) => member.kill(),
  pause: (member) => member.pause(),
  resume: (member) => member.resume(),
  powerOff: (member) => member.powerOff(),
  stepClock: (member, {by}) => member.stepClock(by as Duration),
  exited: (member, {message}) => member.exited(message as string | undefined),
  promote: (member) => member.promote(),
  remove: (member) => member.remove(),
  wipe: (member) => member.wipe(),
  damageValue: (member, {value}) => member.damageValue(String(value)),
  removeFile: async (member, {path}) => member.files.remove(String(path)),
  setPermissions: async (member, {permissions}) => member.files.setPermissions(Number(permissions)),
  restoreMember: (member, {from, ...rest}) => member.restore(from as Snapshot, rest),
  snapshot: (member) => member.snapshot(),
  backup: (member, options) => member.backup(options),
  http: (member, {path, ...rest}) => member.http(String(path), rest),
  member: async (member) => member,
  id: (member) => member.id(),
  copyData: (member) => member.copyData(),
  putData: (member, {copy}) => member.putData(copy as DataCopy),
};

const CALL_MODIFIERS: readonly (keyof CallOptions)[] = ['requireLeader', 'timeout'];

/** Verbs of Client that are not made from the table of RPCs. */
const CLIENT_VERBS: Readonly<Record<string, (client: Client, options: Args, key: string) => unknown>> = {
  put: (client, {value = '', valueSize = 0, ...rest}, key) =>
    client.put(key, (value as string).padEnd(Number(valueSize), 'x'), rest),
  get: (client, options, key) => client.get(key, options),
  delete: (client, options, key) => client.delete(key, options),
  txn: (client, options) => client.txn(options),
  watch: (client, options, key) => client.watch(key, options),
  watchResponses: (client, options, key) => client.watchResponses(key, options),
  watchStream: (client) => client.watchStream(),
  requestProgress: (client, {stream}) =>
    stream === undefined ? client.requestProgress() : held<WatchStream>(stream, 'createWatch').requestProgress(),
  rangeStream: (client, options, key) => client.rangeStream(key, options),
  observe: (client, {name}) => client.observe(String(name)),
  healthWatch: (client, {service = ''}) => client.healthWatch(String(service)),
  keepAlive: (client, {id}) => client.keepAlive(String(id)),
  keepAliveOnce: (client, {id}) => client.keepAliveOnce(String(id)),
  // Steps have no objects that keep a session alive: the lock is on a lease that the case has.
  lock: (client, options) => client.lockAcquire(options),
};

/** Verbs that act on the result of an earlier step. */
const HELD_VERBS: Readonly<Record<string, (named: unknown, options: Args) => void>> = {
  createWatch: (_, {stream, key, ...rest}) => held<WatchStream>(stream, 'createWatch').createWatch(String(key), rest),
  cancelWatch: (_, {stream, watchId}) => held<WatchStream>(stream, 'cancelWatch').cancelWatch(Number(watchId)),
  end: (named) => ('cancel' in Object(named) ? (named as Watch).cancel() : held<api.Fault>(named, 'stop').stop()),
  pauseTraffic: (named) => held<api.Traffic>(named, 'pause').pause(),
  resumeTraffic: (named) => held<api.Traffic>(named, 'resume').resume(),
};

/** Verbs that wait for the result of an earlier step. */
const WAITS: Readonly<Record<string, (named: unknown) => Promise<unknown>>> = {
  nextEvent: async (named) => (await held<Watch>(named, 'next').next()).value,
  nextProgress: (named) => held<Watch>(named, 'nextProgress').nextProgress(),
  created: (named) => held<Watch>(named, 'created').created(),
  ended: (named) => held<KeepAlive>(named, 'ended').ended,
};
const LATE = Symbol('late');

/** Throws InputError if a reference is to another kind of result. */
function held<T>(named: unknown, part: keyof T & string): T {
  if (part in Object(named) && !(named instanceof Member)) return named as T;
  throw new InputError(`the reference names a result that has no ${part}(); use the \`as\` of another step`);
}

function errorIn(expected: unknown): string | undefined {
  const error = (expected as {error?: unknown} | undefined)?.error;
  return typeof error === 'string' ? error : undefined;
}

const COMPARISONS: Readonly<Record<string, (value: number, wanted: number) => boolean>> = {
  '>': (value, wanted) => value > wanted,
  '>=': (value, wanted) => value >= wanted,
  '<': (value, wanted) => value < wanted,
  '<=': (value, wanted) => value <= wanted,
};

/** The first part of the answer that is not as expected; fields that are not named may have any value. */
function differenceIn(answer: unknown, expected: unknown, path: string): string | undefined {
  if (typeof expected !== 'object' || expected === null) {
    if (isDeepStrictEqual(answer, expected)) return undefined;
    return `${path} is ${JSON.stringify(answer)}, expected ${JSON.stringify(expected)}`;
  }
  for (const [key, wanted] of Object.entries(expected)) {
    const compare = COMPARISONS[key];
    if (compare === undefined) {
      const found = differenceIn((answer as Args | undefined)?.[key], wanted, `${path}.${key}`);
      if (found !== undefined) return found;
    } else if (!compare(Number(answer), Number(wanted))) {
      return `${path} is ${String(answer)}, expected ${key} ${String(wanted)}`;
    }
  }
  return undefined;
}
