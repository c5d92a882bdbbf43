// cluster/probes/experiments/streams.ts: collects what the streams of one experiment deliver.
import type {Env} from '../../../base/env/env.ts';
import {after, condition, type Fiber, Signal, select, until} from '../../../base/env/fiber.ts';
import type {ClientStream, StreamEvent} from '../../../server-core/client/client-stream.ts';
import type {WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import type {CallOf} from '../../clients/requests/request-schema.ts';
import type {Results} from './outcome.ts';

const WATCH = 'Watch/Watch';

interface OpenStream {
  readonly name: string;
  readonly rpc: string;
  readonly member: string;
  readonly events: StreamEvent[];
  /** Messages that were sent, and those that answer one. */
  sentCount: number;
  answerCount: number;
}

const isAnswer = (rpc: string, event: StreamEvent): boolean =>
  rpc !== WATCH || event.kind !== 'message' || (event.message as WatchResponse).events.length === 0;

const newStream = ({rpc, stream}: CallOf<'send'>, member: string): OpenStream => ({
  name: `stream ${stream} of ${rpc}`,
  rpc,
  member,
  events: [],
  sentCount: 0,
  answerCount: 0,
});

export class Streams {
  private readonly env: Env;
  private readonly open = new Map<ClientStream, OpenStream>();
  private readonly unopened: OpenStream[] = [];
  private readonly delivered = new Signal();
  private eventCount = 0;

  constructor(env: Env) {
    this.env = env;
  }

  sent(stream: ClientStream, call: CallOf<'send'>, member: string): void {
    const one = this.open.get(stream) ?? newStream(call, member);
    if (!this.open.has(stream)) this.env.spawn('stream', this.read(stream, one));
    this.open.set(stream, one);
    one.sentCount++;
  }

  /** The member was down. */
  missed(call: CallOf<'send'>, member: string): void {
    this.unopened.push({...newStream(call, member), events: [{kind: 'broken'}]});
  }

  /** Waits until the member has answered all messages, although not every kind gets an answer. */
  *answered(member: string, limitUs: number): Fiber<void> {
    const {env} = this;
    const own = [...this.open.values()].filter((one) => one.member === member);
    const answered = condition(this.delivered, () => own.every((one) => one.answerCount >= one.sentCount));
    yield* select(env, {answered, late: after(env.clock, limitUs)});
    for (const one of own) one.answerCount = Math.max(one.answerCount, one.sentCount);
  }

  private *read(stream: ClientStream, one: OpenStream): Fiber<void> {
    for (let isOpen = true; isOpen;) {
      const event = yield* until(stream.receive);
      isOpen = event.kind === 'message';
      one.events.push(event);
      if (!isOpen) one.answerCount = Number.POSITIVE_INFINITY;
      else if (isAnswer(one.rpc, event)) one.answerCount = Math.min(one.sentCount, one.answerCount + 1);
      else this.eventCount++;
      this.delivered.notify();
    }
  }

  /** Waits until no event has arrived for so long. */
  *settle(us: number): Fiber<void> {
    for (let count = -1; count !== this.eventCount && this.open.size > 0;) {
      count = this.eventCount;
      yield* until(after(this.env.clock, us));
    }
  }

  /** Cancels them. Returns what each has delivered. */
  end(results: Results): {readonly name: string; readonly member: string; readonly result: unknown}[] {
    const all = [...this.open.values(), ...this.unopened].map((one) => ({...one, result: resultOf(one, results)}));
    for (const stream of this.open.keys()) {
      stream.cancel();
      stream.take({kind: 'broken'});
    }
    return all;
  }
}

function resultOf({rpc, events}: OpenStream, results: Results): unknown {
  const messages = events.flatMap((event) => (event.kind === 'message' ? [event.message] : []));
  const last = events.at(-1);
  // What it has missed depends on the moment of the fault. The checks judge what it has received.
  if (last?.kind === 'broken') return results.unanswered;
  if (last?.kind === 'end' && last.failure !== undefined) return results.ofError(last.failure);
  return rpc === WATCH
    ? byWatch(messages as WatchResponse[], results)
    : messages.map((message) => results.ofMessage(rpc, message));
}

/** The order of different watches means nothing, nor do batches. Notifications of progress depend on timing. */
function byWatch(messages: readonly WatchResponse[], results: Results): unknown {
  const watches: Record<string, object[]> = {};
  for (const {watchId, header, created, canceled, compactRevision, cancelReason, events} of messages) {
    const own = [
      ...(created ? [{createdAtRevision: header?.revision}] : []),
      ...events,
      ...(results.isExact && !created && !canceled && events.length === 0 ? [{progress: true}] : []),
      ...(canceled ? [{canceled, compactRevision, cancelReason}] : []),
    ];
    if (own.length > 0) watches[`watch ${watchId}`] = [...(watches[`watch ${watchId}`] ?? []), ...own];
  }
  return results.plain(Object.fromEntries(Object.entries(watches).sort(([a], [b]) => (a < b ? -1 : 1))), WATCH);
}
