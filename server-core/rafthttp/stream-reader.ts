// server-core/rafthttp/stream-reader.ts: the receiving end of one stream from one peer. etcd: rafthttp/stream.go,
// streamReader. It connects to the peer, requests the stream and passes messages to raft; ten attempts a second at
// most. Forwarded proposals have a separate queue, because they may have to wait for a leader.

import type {Fiber, FiberHandle} from '../../base/env/fiber.ts';
import {after, select, sleepUs} from '../../base/env/fiber.ts';
import type {PeerMeasures} from '../../base/env/measures.ts';
import {measuresOf} from '../../base/env/measures.ts';
import type {Connection} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import type {Channel} from '../../base/env/sync.ts';
import type {MemberId} from '../../base/ids.ts';
import type {Message} from '../raftpb/types.ts';
import type {StreamKind} from './payloads.ts';
import {frameOf, payloadOf, streamedSizeOf} from './payloads.ts';
import type {PeerStatus} from './peer-status.ts';
import type {TransportContext} from './raft-port.ts';
import {headerTo} from './raft-port.ts';
import {CONNECTION_TIMEOUT_US} from './stream-writer.ts';

/** DialRetryFrequency. */
const DIAL_EVERY_US = 100_000;
/** statusErrorInterval and statusMonitoringInterval. */
const FIRST_PROBE_US = 5_000_000;
const PROBE_EVERY_US = 30_000_000;

export interface StreamReaderOptions {
  readonly peer: MemberId;
  /** 'host:port' of the peer, as it is when dialling. */
  readonly address: () => string;
  readonly stream: StreamKind;
  readonly status: PeerStatus;
  readonly proposals: Channel<Message>;
}

export class StreamReader {
  private readonly context: TransportContext;
  private readonly options: StreamReaderOptions;
  private readonly measures: PeerMeasures;
  private lastFrameUs = 0;
  private nextProbeUs: number;

  constructor(context: TransportContext, options: StreamReaderOptions) {
    this.context = context;
    this.options = options;
    this.measures = measuresOf(context.env).peer(options.peer);
    this.nextProbeUs = context.env.clock.monotonicUs() + FIRST_PROBE_US;
  }

  /** The reader's loop. */
  *run(): Fiber<never> {
    const {clock} = this.context.env;
    for (;;) {
      const startedUs = clock.monotonicUs();
      const connection = yield* this.dial();
      if (connection === undefined) this.options.status.deactivate();
      else yield* this.readUntilItEnds(connection);
      const nextUs = startedUs + DIAL_EVERY_US;
      if (clock.monotonicUs() < nextUs) yield* sleepUs(clock, nextUs - clock.monotonicUs());
    }
  }

  private *dial(): Fiber<Connection | undefined> {
    const {env, dialTimeoutUs, raft} = this.context;
    const {peer, address, stream} = this.options;
    let connection: Connection | undefined;
    try {
      connection = yield* env.network.dial(address(), dialTimeoutUs);
      const header = headerTo(this.context, peer);
      connection.trySend(frameOf({kind: 'stream-request', stream, header}, 0));
      const reply = yield* select(env, {frame: connection.receive, timeout: after(env.clock, CONNECTION_TIMEOUT_US)});
      const payload = reply.kind === 'frame' && reply.value !== undefined ? payloadOf(reply.value) : undefined;
      if (payload?.kind === 'status' && payload.status === 200) return connection;
      if (payload?.kind === 'status' && payload.status === 410) raft.memberRemoved();
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
    }
    connection?.close();
    return undefined;
  }

  private *readUntilItEnds(connection: Connection): Fiber<void> {
    const {env} = this.context;
    const {receive} = connection;
    this.options.status.activate();
    this.lastFrameUs = env.clock.monotonicUs();
    const watchdog: FiberHandle<void> = env.spawn('stream-watchdog', this.closeWhenSilent(connection));
    for (;;) {
      while (!receive.ready()) yield receive;
      const frame = receive.take();
      if (frame === undefined) break;
      this.lastFrameUs = env.clock.monotonicUs();
      const payload = payloadOf(frame);
      if (payload.kind === 'raft') {
        this.measures.receivedBytes += streamedSizeOf(frame);
        this.deliver(payload.message);
      } else if (this.lastFrameUs >= this.nextProbeUs) this.probe(connection);
    }
    watchdog.cancel();
    if (connection.ending === 'reset') this.options.status.deactivate();
    connection.close();
  }

  /** etcd has two probers for each peer, with requests of their own. Here each of the two streams takes the time of its connection. */
  private probe({roundTripUs}: Connection): void {
    this.nextProbeUs = this.lastFrameUs + PROBE_EVERY_US;
    if (roundTripUs !== undefined) this.measures.roundTrips.observe(roundTripUs);
  }

  private deliver(message: Message): void {
    if (message.type !== 'MsgProp') this.context.raft.process(message);
    else if (!this.options.proposals.trySend(message)) this.context.env.trace.mark('rafthttp: proposal queue full');
  }

  /** The read timeout of the connection: a healthy peer sends a link heartbeat three times in it. */
  private *closeWhenSilent(connection: Connection): Fiber<void> {
    const {clock, trace} = this.context.env;
    for (;;) {
      const dueUs = this.lastFrameUs + CONNECTION_TIMEOUT_US;
      const nowUs = clock.monotonicUs();
      if (nowUs >= dueUs) break;
      yield* sleepUs(clock, dueUs - nowUs);
    }
    trace.mark('rafthttp: stream timed out');
    connection.reset();
  }
}
