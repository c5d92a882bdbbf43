// cluster/control/members/status-client.ts: the client that asks one member for its status. With authentication, that needs a
// token. A learner rejects every login, but accepts a token that a voter has issued.
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {CallContext} from '../../../server-core/client/call-context.ts';
import {type CallResult, Client, type ClientOptions} from '../../../server-core/client/client.ts';
import type {AuthenticateRequest} from '../../../server-core/etcdserverpb/auth-messages.ts';
import {NOT_FOR_LEARNER} from '../../../server-core/rpctypes/by-release.ts';

export class StatusClient extends Client {
  private readonly leaderAddress: () => string | undefined;

  constructor(env: Env, options: ClientOptions, leaderAddress: () => string | undefined) {
    super(env, options);
    this.leaderAddress = leaderAddress;
  }

  protected override *authenticate(request: AuthenticateRequest, context: CallContext): Fiber<CallResult> {
    const result = yield* super.authenticate(request, context);
    const isLearner = result.kind === 'error' && result.message === NOT_FOR_LEARNER;
    const address = isLearner ? this.leaderAddress() : undefined;
    if (address === undefined) return result;
    const other = new Client(this.env, {endpoints: [address], requestTimeoutUs: this.options.requestTimeoutUs});
    other.start();
    const login = yield* other.call({method: '/etcdserverpb.Auth/Authenticate', request, within: context});
    other.close();
    return login;
  }
}
