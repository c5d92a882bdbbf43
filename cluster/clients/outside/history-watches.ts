// cluster/clients/outside/history-watches.ts: the watches on one stream of a real client. One id on one stream is one watch: the member is judged, and not
// how its client resumes. etcd: rpc.proto, service Watch; clientv3, watchGRPCStream.dispatchEvent.
import {FIRST_PROGRAM_CLIENT} from '../../../history/program-log.ts';
import type {WatchFilter, WatchLogRequest} from '../../../history/watch-log.ts';
import type {CallError} from '../../../server-core/client/client.ts';
import type {WatchEvent} from '../../../server-core/client/watcher.ts';
import type {
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {knownFieldsOf} from '../../../server-core/mvcc/known-fields.ts';
import type {Caller} from '../../evidence/record-call.ts';
import {recordWatchEvent, startRecording, type WatchRecording} from '../../evidence/record-watch.ts';
import {kindOfResponse, WatchStream} from '../../evidence/watch-stream.ts';

export class RecordedWatches {
  private readonly caller: Caller;
  private readonly member: string;
  private readonly all: WatchRecording[];
  private readonly stream: WatchStream;

  /** `all`: the watches of the run. */
  constructor(caller: Caller, member: string, all: WatchRecording[]) {
    this.caller = caller;
    this.member = member;
    this.all = all;
    this.stream = new WatchStream(caller.recorder, member);
  }

  sent(message: object): void {
    const request = message as WatchRequest;
    const cancelled = this.stream.sent(request, request.create && this.start(request.create));
    // From now on, the member need not send anything for this watch.
    this.add(cancelled, CANCELLED);
  }

  received(message: object): void {
    const response = message as WatchResponse;
    if (response.created) return this.created(response);
    const event = eventOf(response);
    for (const recording of this.stream.received(response)) this.add(recording, event, response.fragment);
  }

  ended(error: CallError | undefined): void {
    const end = error === undefined ? CANCELLED : failure(error.message);
    for (const recording of this.stream.waiting) this.add(recording, end);
  }

  private start(create: WatchCreateRequest): WatchRecording {
    const {recorder, client, user} = this.caller;
    const request = loggedRequest(create, recorder.releaseOf(this.member));
    const recording = startRecording({watches: this.all, nowUs: recorder.now}, client, user, request);
    recording.endpoint = this.member;
    if (client >= FIRST_PROGRAM_CLIENT) recorder.leftOut.add('open-watches');
    return recording;
  }

  private created(response: WatchResponse): void {
    const {recording, outcome} = this.stream.created(response) ?? {};
    const {header, cancelReason} = response;
    if (outcome === 'rejected') return this.add(recording, failure(cancelReason));
    const startRevision = recording?.request.startRevision ?? 0;
    if (header !== undefined) this.add(recording, {kind: 'created', endpoint: this.member, header, startRevision});
    if (outcome === 'ambiguous') this.caller.recorder.leftOut.add('reused-watch-ids');
    if (outcome !== 'open') this.add(recording, CANCELLED);
  }

  private add(recording: WatchRecording | undefined, event: WatchEvent | undefined, isFragment = false): void {
    // The end of the run also closes watches.
    if (event === undefined || recording === undefined || recording.closedUs !== undefined) return;
    recordWatchEvent(recording, event, this.caller.recorder.now());
    const {entries} = recording;
    const last = entries.at(-1);
    if (isFragment && last?.kind === 'events') entries[entries.length - 1] = {...last, fragment: true};
  }
}

const CANCELLED: WatchEvent = {kind: 'ended', end: {kind: 'cancelled'}};

const failure = (message: string): WatchEvent => ({kind: 'ended', end: {kind: 'failed', code: 'Canceled', message}});

/** Undefined: it has no header, which the stream has recorded. */
function eventOf(response: WatchResponse): WatchEvent | undefined {
  const {header, compactRevision, events, cancelReason} = response;
  const kind = kindOfResponse(response);
  if (kind === 'cancelled') return failure(cancelReason);
  if (header === undefined) return undefined;
  if (kind === 'compacted') return {kind: 'ended', end: {kind, compactRevision, header}};
  return kind === 'events' ? {kind, header, events} : {kind, header};
}

/** The request as that release reads it. */
export function loggedRequest(create: WatchCreateRequest, release: string | undefined): WatchLogRequest {
  const {key, rangeEnd, startRevision, progressNotify, fragment} = create;
  const {filtersEvents = true, sendsPrevKv = true} = knownFieldsOf(release) ?? {};
  const filters = create.filters.filter((one): one is WatchFilter => filtersEvents && typeof one === 'string');
  return {
    // etcd: recvLoop. The empty key stands for the smallest one.
    key: key === '' ? '\0' : key,
    ...(rangeEnd === '' ? {} : {rangeEnd}),
    ...(startRevision === 0 ? {} : {startRevision}),
    ...(filters.length === 0 ? {} : {filters}),
    ...(create.prevKv && sendsPrevKv ? {prevKv: true} : {}),
    ...(progressNotify ? {progressNotify} : {}),
    ...(fragment ? {fragment} : {}),
  };
}
