// server-core/api/call-counts.ts: the calls of a member by method and result. etcd: the interceptors of go-grpc-prometheus.

import type {MonotonicClock} from '../../base/env/fiber.ts';
import {Histogram} from '../../base/histogram.ts';
import type {GrpcCode} from '../rpctypes/code.ts';
import type {Method} from './payloads.ts';

/** Prometheus: DefBuckets. */
const LIMITS_US = [5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000].map((ms) => ms * 1000);

export class MethodCounts {
  started = 0;
  succeeded = 0;
  readonly failed = new Map<GrpcCode, number>();
  readonly durations = new Histogram(LIMITS_US);
}

export class CallCounts {
  readonly methods = new Map<Method, MethodCounts>();
  /** Only with --metrics=extensive. */
  private readonly clock: MonotonicClock | undefined;

  constructor(clock: MonotonicClock | undefined) {
    this.clock = clock;
  }

  /** Returns the time for end(). */
  start(method: Method): number {
    this.of(method).started++;
    return this.clock?.monotonicUs() ?? 0;
  }

  end(method: Method, startedUs: number, code: GrpcCode | undefined): void {
    const counts = this.of(method);
    if (code === undefined) counts.succeeded++;
    else counts.failed.set(code, (counts.failed.get(code) ?? 0) + 1);
    if (this.clock !== undefined) counts.durations.observe(this.clock.monotonicUs() - startedUs);
  }

  private of(method: Method): MethodCounts {
    let counts = this.methods.get(method);
    if (counts === undefined) {
      counts = new MethodCounts();
      this.methods.set(method, counts);
    }
    return counts;
  }
}
