// cluster/engines/real/real-host.ts: fibers in real time. Through cluster/protocol/wire, the simulation's model of clientv3 talks
// to real etcd servers unchanged: retries, balancing, resumed watches and kept leases included.

import {IGNORE_ACTS} from '../../../base/act.ts';
import {assert} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber, FiberEnd, FiberHandle, Task, Wait} from '../../../base/env/fiber.ts';
import {until} from '../../../base/env/fiber.ts';
import type {Connection} from '../../../base/env/network.ts';
import {NetworkError} from '../../../base/env/network.ts';
import {Promised} from '../../../base/env/sync.ts';
import type {Random} from '../../../base/random.ts';
import type {Host} from '../../port.ts';
import {type PayloadTap, withWireProtocols} from '../../protocol/wire/wire-network.ts';
import {dialTcp} from './tcp-connection.ts';

const nowUs = (): number => Math.floor(performance.now() * 1000);

/** One fiber under way. */
class RealTask<T> implements Task {
  readonly end = new Promised<FiberEnd<T>>();
  private isQueued = false;
  private isOver = false;
  private readonly host: RealHost;
  private readonly fiber: Fiber<T>;

  constructor(host: RealHost, fiber: Fiber<T>) {
    this.host = host;
    this.fiber = fiber;
  }

  wake(): void {
    if (this.isQueued || this.isOver) return;
    this.isQueued = true;
    setImmediate(() => this.run());
  }

  wakeAt(us: number): void {
    this.host.wakeLater(this, Math.max(0, Math.ceil((us - nowUs()) / 1000)));
  }

  private run(): void {
    this.isQueued = false;
    if (this.isOver || this.host.isStopped) return;
    let result: IteratorResult<Wait, T>;
    try {
      result = this.fiber.next();
    } catch (error) {
      this.isOver = true;
      this.host.failed(error);
      return;
    }
    if (result.done !== true) {
      result.value.park(this);
      return;
    }
    this.isOver = true;
    this.end.resolve({kind: 'returned', value: result.value});
  }

  cancel(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.fiber.return(undefined as T);
    this.end.resolve({kind: 'cancelled'});
  }
}

export interface RealHostOptions {
  readonly name: string;
  readonly random: Random;
  /** Where this host reaches that address. */
  readonly addressOf: (address: string) => Promise<string>;
  /** No gRPC is served there: it is a member of 2.x, or another port than the one for clients. */
  readonly isHttpOnly: (address: string) => boolean;
  readonly tapOf?: (address: string) => PayloadTap;
  /** For calls that have none. */
  readonly tokenFor?: (address: string) => string | undefined;
  /** An error left a fiber. */
  readonly failed: (error: unknown) => void;
}

/** A machine outside the cluster: it calls etcd and has no disk. */
export class RealHost implements Host {
  readonly name: string;
  isStopped = false;
  private readonly env: Env;
  private readonly timers = new Set<NodeJS.Timeout>();
  private readonly connections = new Set<Connection>();
  private readonly options: RealHostOptions;

  constructor(options: RealHostOptions) {
    const {name, random} = options;
    this.name = name;
    this.options = options;
    const unused = (what: string) => (): never => assert(false, `a real client has no ${what}`) as never;
    this.env = {
      name,
      random,
      clock: {monotonicUs: nowUs, wallUs: () => Date.now() * 1000},
      network: {
        host: name,
        listen: () => {
          throw new NetworkError('refused', 'clients do not listen');
        },
        dial: (address, timeoutUs) => this.dial(address, timeoutUs),
      },
      disk: new Proxy({}, {get: unused('disk')}) as Env['disk'],
      trace: {enabled: false, event: () => undefined, act: IGNORE_ACTS, mark: () => undefined},
      failpoints: {armed: false, hit: unused('failpoints')},
      choose: (countMax) => random.below(countMax),
      spawn: (_name, fiber) => this.run(fiber),
    };
  }

  spawn(_name: string, program: (env: Env) => Fiber<void>): void {
    this.run(program(withWireProtocols(this.env, this.options.isHttpOnly, this.options.tapOf, this.options.tokenFor)));
  }

  private run<T>(fiber: Fiber<T>): FiberHandle<T> {
    const task = new RealTask(this, fiber);
    task.wake();
    return {name: this.name, ended: task.end, cancel: () => task.cancel()};
  }

  private *dial(address: string, timeoutUs: number): Fiber<Connection> {
    const found = new Promised<string>();
    this.options.addressOf(address).then((actual) => found.resolve(actual), this.options.failed);
    const actual = yield* until(found);
    const connection = yield* dialTcp(actual, timeoutUs);
    for (const old of this.connections) if (old.ending !== undefined) this.connections.delete(old);
    this.connections.add(connection);
    return connection;
  }

  wakeLater(task: Task, ms: number): void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      task.wake();
    }, ms);
    this.timers.add(timer);
  }

  /** An error left a fiber: a failure of the tester. */
  failed(error: unknown): void {
    this.options.failed(error);
  }

  /** Nothing of it runs from now on. Its connections stay open, so members do not cancel its requests. */
  stop(): void {
    this.isStopped = true;
    for (const timer of this.timers) clearTimeout(timer);
  }

  /** Stops it and closes its connections. */
  close(): void {
    this.stop();
    for (const connection of this.connections) connection.close();
  }
}
