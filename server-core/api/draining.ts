// server-core/api/draining.ts: a member that stops lets its clients finish. Observed on real members with an open
// watch: older ones stop immediately; newer ones wait for calls and streams as long as a request may take. etcd:
// Etcd.Close, stopServers (GracefulStop).
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';
import {Cell} from '../../base/env/sync.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import type {OpenCall} from './call-context.ts';
import type {ClientServices} from './client-port.ts';
import type {Method} from './payloads.ts';

/** Does the release wait for open calls and streams when it stops? */
export const waitsForCalls = (release: string): boolean => switchesOf(GRPC_CHANGES, release).waitsForCalls;

/** Services that know how many calls and streams are under way. */
export class DrainableServices implements ClientServices {
  private readonly services: ClientServices;
  private readonly openCount = new Cell(0);

  constructor(services: ClientServices) {
    this.services = services;
  }

  *call(method: Method, request: object, call: OpenCall): Fiber<Answer<object>> {
    this.openCount.set(this.openCount.value + 1);
    try {
      return yield* this.services.call(method, request, call);
    } finally {
      this.openCount.set(this.openCount.value - 1);
    }
  }

  *stream(method: Method, call: OpenCall): Fiber<RpcError | undefined> {
    this.openCount.set(this.openCount.value + 1);
    try {
      return yield* this.services.stream(method, call);
    } finally {
      this.openCount.set(this.openCount.value - 1);
    }
  }

  http(request: Parameters<ClientServices['http']>[0]): ReturnType<ClientServices['http']> {
    return this.services.http(request);
  }

  /** Until nothing is under way, or the time is over. */
  *drain(env: Env, timeoutUs: number): Fiber<void> {
    const idle = this.openCount.satisfies((count) => count === 0);
    const outcome = yield* select(env, {idle, deadline: after(env.clock, timeoutUs)});
    env.trace.mark(outcome.kind === 'idle' ? 'stop: all calls and streams finished' : 'stop: open streams closed');
  }
}
