// cluster/clients/intermediary/own-renewals.ts: the keep-alives that an intermediary sends by itself. No caller sees them, but the
// checks must know them, because a lease lasts longer with each. etcd: lessor.KeepAlive in clientv3, leaseProxyStream.

import type {DriverEvent} from '../../../history/driver-events.ts';
import {INTERMEDIARY_CLIENT} from '../../../history/package-calls.ts';
import type {IntermediaryName} from '../../../history/through.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {Recorder} from '../../evidence/recorder.ts';
import type {GateTap} from '../outside/gate.ts';
import {GIVEN_UP, type RecordedRpc, recordRpc} from '../outside/history-calls.ts';
import {RpcTap} from '../outside/rpc-tap.ts';

const KEEP_ALIVE: Method = '/etcdserverpb.Lease/LeaseKeepAlive';

const UNRECORDED: RecordedRpc = {sent: () => undefined, received: () => undefined, ended: () => undefined};

export class OwnRenewals {
  private readonly recorder: Recorder;
  private readonly program: IntermediaryName;
  /** Those that the driver has reported, and that are open. */
  private readonly streams = new Map<number, RecordedRpc>();

  constructor(recorder: Recorder, program: IntermediaryName) {
    this.recorder = recorder;
    this.program = program;
  }

  /** For its connections to members. A gateway sends nothing by itself, and TLS can hide what the driver sends. */
  tap(): GateTap {
    return new RpcTap({
      rpc: (_, method) => (method === KEEP_ALIVE && this.program === 'grpc-proxy' ? this.record() : UNRECORDED),
      http: () => undefined,
      closed: () => undefined,
    });
  }

  take(event: DriverEvent): void {
    const {streams} = this;
    if (event.event === 'opened' && event.method === KEEP_ALIVE) streams.set(event.stream, this.record());
    if (event.event === 'renewing') streams.get(event.stream)?.sent({id: event.lease});
    if (event.event === 'renewed') streams.get(event.stream)?.received({id: event.lease, ttl: event.ttl});
    if (event.event !== 'ended') return;
    streams.get(event.stream)?.ended(GIVEN_UP);
    streams.delete(event.stream);
  }

  /** The process has ended. */
  end(): void {
    for (const stream of this.streams.values()) stream.ended(GIVEN_UP);
    this.streams.clear();
  }

  private record(): RecordedRpc {
    return recordRpc(
      {recorder: this.recorder, client: INTERMEDIARY_CLIENT, user: undefined},
      this.program,
      KEEP_ALIVE,
      [],
    );
  }
}
