// library/run/streams.ts: streams without clientv3: every message as it arrives, as clients in other languages see it.
import {hostOf} from '../../base/address.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import {Channel} from '../../base/env/sync.ts';
import {GIVEN_UP, type RecordedRpc, recordRpc} from '../../cluster/clients/outside/history-calls.ts';
import type {ClusterHistory} from '../../cluster/port.ts';
import type {CallError, Client} from '../../server-core/client/client.ts';
import {ClientStream} from '../../server-core/client/client-stream.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {WatchCreateRequest, WatchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import type {WatchResponse} from '../api/kv.ts';
import type {CallSettings} from '../journal/inputs.ts';
import type {Connection} from './connection.ts';
import {EtcdError} from './etcd-error.ts';
import {Inbox} from './inbox.ts';
import {mapStrings, toText} from './text.ts';
import type {CaseTime} from './time.ts';

export const WATCH: Method = '/etcdserverpb.Watch/Watch';
const BROKEN: CallError = {kind: 'error', code: 'Unavailable', message: 'the connection broke', effect: 'unknown'};

/** Records a stream for the checks, as that of a real client is. */
export class StreamRecord {
  private readonly connection: Connection;
  private readonly history: ClusterHistory;
  private recorded: RecordedRpc | undefined;

  constructor(connection: Connection) {
    this.connection = connection;
    this.history = connection.history;
  }

  follow(stream: ClientStream, method: Method): void {
    const {index: client, user} = this.connection;
    const {recorder, watches} = this.history;
    this.recorded = recordRpc({recorder, client, user}, hostOf(stream.address), method, watches);
    stream.observer = {sent: (one) => this.recorded?.sent(one), received: (one) => this.recorded?.received(one)};
  }

  /** Nothing is demanded of the stream from now on. */
  end(failure: CallError | undefined): void {
    this.recorded?.ended(failure);
    this.recorded = undefined;
  }
}

/** Sends one create request on a stream of its own. The stream stays open until the end of the run, or until etcd ends it. */
export function openWatchStream(
  connection: Connection,
  time: CaseTime,
  record: StreamRecord,
  {create, requiresLeader = false}: CallSettings & {readonly create: WatchCreateRequest},
): Inbox<WatchResponse> {
  const inbox = new Inbox<WatchResponse>(time);
  const request: WatchRequest = {create, cancel: undefined, progress: undefined};
  const received = connection.run('watch stream', function* ({client}) {
    const stream = yield* open(client, WATCH, requiresLeader);
    record.follow(stream, WATCH);
    stream.send(request);
    const failure = yield* receiveAll(stream, inbox);
    record.end(failure);
    return failure;
  });
  finishWith(received, inbox);
  return inbox;
}

interface StreamStart extends CallSettings {
  readonly method: Method;
  /** The only one; absent: the case sends any number. */
  readonly request?: object;
}

/** A stream of any RPC. */
export class CaseStream {
  readonly inbox: Inbox<object>;
  private readonly outbox = new Channel<object | 'cancel'>(Number.MAX_SAFE_INTEGER);
  private readonly record: StreamRecord;

  constructor(connection: Connection, time: CaseTime, record: StreamRecord, start: StreamStart) {
    this.inbox = new Inbox(time);
    this.record = record;
    finishWith(
      connection.run('stream', ({client}, env) => this.run(client, env, start)),
      this.inbox,
    );
  }

  send(message: object): void {
    this.outbox.trySend(message);
  }

  cancel(): void {
    this.outbox.trySend('cancel');
    this.inbox.finish('closed');
  }

  private *run(
    client: Client,
    env: Env,
    {method, request, requiresLeader = false}: StreamStart,
  ): Fiber<CallError | undefined> {
    const stream = yield* open(client, method, requiresLeader);
    this.record.follow(stream, method);
    if (request !== undefined) {
      stream.send(request);
      stream.halfClose();
    }
    const sender = env.spawn('stream requests', this.sendAll(stream));
    const failure = yield* receiveAll(stream, this.inbox);
    sender.cancel();
    this.record.end(failure);
    return failure;
  }

  private *sendAll(stream: ClientStream): Fiber<void> {
    for (;;) {
      const next = this.outbox.tryReceive();
      if (next === 'cancel') break;
      if (next === undefined) yield this.outbox.receive;
      else stream.send(next);
    }
    stream.cancel();
    this.record.end(GIVEN_UP);
  }
}

/** Throws EtcdError. */
function* open(client: Client, method: Method, requiresLeader: boolean): Fiber<ClientStream> {
  const stream = yield* client.openStream(method, requiresLeader, client.contextOf({timeoutUs: 'none'}));
  if (stream instanceof ClientStream) return stream;
  throw new EtcdError(stream.code, stream.message, 'none');
}

/** Returns the error with which the stream has ended. */
function* receiveAll<T>(stream: ClientStream, inbox: Inbox<T>): Fiber<CallError | undefined> {
  for (;;) {
    const event = yield* until(stream.receive);
    if (event.kind === 'broken') return BROKEN;
    if (event.kind === 'end') return event.failure && {...event.failure, effect: 'none'};
    if (!inbox.hasEnded) inbox.deliver(mapStrings(event.message as T, toText));
  }
}

function finishWith<T>(received: Promise<CallError | undefined>, inbox: Inbox<T>): void {
  received.then(
    (failure) => inbox.finish(failure === undefined ? 'closed' : new EtcdError(failure.code, failure.message, 'none')),
    (error: unknown) => inbox.finish(error instanceof EtcdError ? error : 'closed'),
  );
}
