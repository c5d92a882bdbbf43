// library/run/connection.ts: one client of a case on a machine of its own: server-core's model of clientv3, called with promises.
// Every input into the world passes through here or through the port, so this is also where the journal is written.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import {RecordedClient, userNameOf} from '../../cluster/evidence/recorded-client.ts';
import type {RecordedWatcher} from '../../cluster/evidence/recorded-watcher.ts';
import type {ClusterHistory, Host, Signal} from '../../cluster/port.ts';
import type {Call, CallResult, Client, ClientOptions} from '../../server-core/client/client.ts';
import {LeaseClient} from '../../server-core/client/lease-client.ts';
import type {RecipeClient} from '../../server-core/client/recipe-calls.ts';
import type {ClientRoutes} from './client-routes.ts';
import {EtcdError} from './etcd-error.ts';
import type {Stage} from './time.ts';

/**
 * A machine that lost its power and runs again rejects old connections when it gets the next probe. Pings of gRPC do what the
 * system does for the connections of a program in Go. Go: net.Dialer.KeepAlive, 9 probes every 15 s.
 */
const PROBES = {keepAlive: {timeUs: 15_000_000, timeoutUs: 135_000_000, permitWithoutStream: false}};

/** Programs that run until the case cancels them. */
const ENDLESS = ['watch', 'keep-alive'];

export type ConnectionOptions = ClientOptions;

interface ClientStage extends Stage {
  readonly routes: ClientRoutes;
}

export interface ClientParts extends RecipeClient {
  readonly client: RecordedClient;
  readonly watcher: RecordedWatcher;
}

export class Connection {
  readonly index: number;
  /** As the history names its user. */
  readonly user: string | undefined;
  private readonly stage: ClientStage;
  readonly host: Host;
  private readonly firstEndpoints: readonly string[];
  private readonly made = new Promised<ClientParts>();
  private isLoggedIn = false;

  /** `index` counts clients from 0 and becomes the client's number in the history. */
  constructor(stage: ClientStage, index: number, options: ConnectionOptions) {
    this.stage = stage;
    this.index = index;
    this.firstEndpoints = options.endpoints;
    this.user = userNameOf(options);
    this.host = stage.port.host(`c${index + 1}`);
    const {made} = this;
    this.host.spawn('connect', (env) => this.connect(env, options, made));
  }

  /** 'host:port' of the members that it uses. */
  get endpoints(): readonly string[] {
    const now = this.made.ready() ? this.made.take().client.endpoints : [];
    return now.length === 0 ? this.firstEndpoints : now;
  }

  get history(): ClusterHistory {
    return this.stage.routes.historyAt(this.endpoints[0]);
  }

  setEndpoints(endpoints: readonly string[]): Promise<void> {
    const {recorder} = this.stage.routes.historyAt(endpoints[0]);
    // biome-ignore lint/correctness/useYield: nothing to wait for
    return this.run('set endpoints', function* ({client, watcher}) {
      client.setEndpoints(endpoints);
      client.recorder = recorder;
      watcher.recorder = recorder;
    });
  }

  private *connect(env: Env, options: ConnectionOptions, made: Promised<ClientParts>): Fiber<void> {
    const {recorder} = this.history;
    const client = new RecordedClient(env, {...PROBES, ...options}, recorder, this.index);
    client.start();
    this.isLoggedIn = (yield* client.login()) === undefined;
    made.resolve({client, watcher: client.newWatcher(), leases: new LeaseClient(client)});
  }

  /** Like a program that makes its client again if that failed: an election can end the first login. Throws EtcdError. */
  private *login(client: Client): Fiber<void> {
    if (this.isLoggedIn) return;
    const failure = yield* client.login();
    if (failure !== undefined) throw new EtcdError(failure.code, failure.message, 'none');
    this.isLoggedIn = true;
  }

  /** Runs a fiber on the client's machine; an error that it throws rejects the promise. */
  run<T>(name: string, program: (parts: ClientParts, env: Env) => Fiber<T>): Promise<T> {
    const {promise, resolve, reject} = this.stage.time.defer<T>(ENDLESS.includes(name) ? 'background' : undefined);
    const {made} = this;
    const self = this;
    this.host.spawn(name, function* (env): Fiber<void> {
      try {
        const parts = yield* until(made);
        yield* self.login(parts.client);
        resolve(yield* program(parts, env));
      } catch (error) {
        self.stage.time.thrown(error);
        reject(error);
      }
    });
    return promise;
  }

  /** What the signal does to the process of this client. SIGKILL: no lease is renewed any more, and no watch continues. */
  signal(signal: Signal): void {
    this.host.setPaused?.(signal === 'SIGSTOP');
    if (signal !== 'SIGKILL') return;
    const {made} = this;
    this.host.spawn('kill', function* () {
      (yield* until(made)).client.close();
    });
  }

  /** One unary call. Throws EtcdError. */
  call(call: Call): Promise<object> {
    return this.ask(call.method, ({client}) => client.call(call));
  }

  /** The response that the program gets. Throws EtcdError. */
  async ask(name: string, program: (parts: ClientParts) => Fiber<CallResult>): Promise<object> {
    const result = await this.run(name, program);
    if (result.kind === 'error') throw new EtcdError(result.code, result.message, result.effect);
    return result.response;
  }
}
