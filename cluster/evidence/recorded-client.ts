// cluster/evidence/recorded-client.ts: a simulated client whose calls are recorded (record-call.ts): those of a case, and those of the locks and
// elections that it uses.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {type CallOutcome, TOKEN_OWNER} from '../../history/call-log.ts';
import type {CallContext} from '../../server-core/client/call-context.ts';
import type {Call, CallResult, ClientOptions} from '../../server-core/client/client.ts';
import {Client} from '../../server-core/client/client.ts';
import {ClientStream} from '../../server-core/client/client-stream.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {AuthenticateRequest} from '../../server-core/etcdserverpb/auth-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {RpcError} from '../../server-core/rpctypes/error.ts';
import {readSnapshot} from '../protocol/etcdctl/commands.ts';
import {recordSnapshot} from './received-snapshot.ts';
import {type Caller, callOutcomeOf, logCall, RecordedRenewals, recordCall, recordMemberWrites} from './record-call.ts';
import {RecordedWatcher} from './recorded-watcher.ts';
import type {Recorder} from './recorder.ts';
import {whenCalled} from './server-writes.ts';
import {memberAt} from './translate.ts';

/** Calls that contain the password of a user, and succeed only if it is the current one from then on. */
const WITH_PASSWORD: readonly Method[] = [
  '/etcdserverpb.Auth/UserAdd',
  '/etcdserverpb.Auth/UserChangePassword',
  '/etcdserverpb.Auth/Authenticate',
];

/** How often a held call looks whether it can start. */
const HELD_US = 50_000;

/** As the history names the user of a client; undefined: it has none. */
export const userNameOf = ({user, token}: Pick<ClientOptions, 'user' | 'token'>): string | undefined =>
  user?.name ?? (token === undefined ? undefined : TOKEN_OWNER);

export class RecordedClient extends Client {
  /** A client that gets other endpoints can belong to another history. */
  recorder: Recorder;
  private readonly index: number;
  private readonly isHeld: () => boolean;

  /** `index`: the client's number in the history. While `isHeld`, calls wait before they are sent. */
  constructor(
    env: Env,
    options: ClientOptions,
    recorder: Recorder,
    index: number,
    isHeld: () => boolean = () => false,
  ) {
    super(env, options);
    this.recorder = recorder;
    this.index = index;
    this.isHeld = isHeld;
  }

  override *login(): Fiber<RpcError | undefined> {
    const failure = yield* super.login();
    // While authentication is disabled, any password succeeds.
    if (failure === undefined && this.options.user?.name === 'root') this.recorder.root ??= this.options.user;
    return failure;
  }

  protected override *authenticate(request: AuthenticateRequest, context: CallContext): Fiber<CallResult> {
    const logged = this.log('Auth/Authenticate', request);
    const result = yield* super.authenticate(request, context);
    logged(callOutcomeOf(result));
    return result;
  }

  override *call(call: Call): Fiber<CallResult> {
    while (this.isHeld()) yield* sleepUs(this.env.clock, HELD_US);
    const returned = recordCall(this.caller, call);
    const result = yield* super.call(call);
    returned(result);
    if (WITH_PASSWORD.includes(call.method)) this.seenPassword(call.request as User, result);
    return result;
  }

  /** Its watches share streams with each other, but not with those of another watcher. */
  newWatcher(): RecordedWatcher {
    return new RecordedWatcher(this, this.recorder);
  }

  private get caller(): Caller {
    return {recorder: this.recorder, client: this.index, user: userNameOf(this.options)};
  }

  /** A token can become invalid while its owner waits for a lock. The member then writes the same again. */
  protected override repeatsWithNewToken({method, request}: Call): void {
    this.env.trace.mark(`client: ${method} repeated with a new token`);
    recordMemberWrites(this.caller, whenCalled(method, request), this.recorder.now());
  }

  /** Reads a snapshot and records what it holds. */
  *saveSnapshot(): Fiber<void> {
    const returned = recordSnapshot(this.caller);
    returned(yield* readSnapshot(this.env, this, this.contextOf({})));
  }

  /** Records a call that is no operation on keys. Returns what records its result. */
  log(method: string, request: object): (outcome: CallOutcome) => void {
    return logCall(this.caller, method, request);
  }

  private seenPassword({name, password}: User, result: CallResult): void {
    if (name !== 'root' || password === '') return;
    if (result.kind === 'ok') this.recorder.root = {name, password};
    // If only the response was lost, a second attempt fails with "already exists", and so no call ever succeeds.
    else if (result.effect === 'unknown') this.recorder.root ??= {name, password};
  }

  override *openStream(
    method: Method,
    requiresLeader: boolean,
    context: CallContext,
    windowBytes?: number,
  ): Fiber<ClientStream | RpcError> {
    const stream = yield* super.openStream(method, requiresLeader, context, windowBytes);
    if (method !== '/etcdserverpb.Lease/LeaseKeepAlive' || !(stream instanceof ClientStream)) return stream;
    stream.observer = new RecordedRenewals(this.recorder, memberAt(stream.address));
    return stream;
  }
}
