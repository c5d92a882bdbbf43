// cluster/outside/history-watches.ts: the watches on one stream of a real client. One id on one stream is one watch: the member is judged, and not
// how its client resumes. etcd: rpc.proto, service Watch; clientv3, watchGRPCStream.dispatchEvent.
import {FIRST_PROGRAM_CLIENT} from '../../history/program-log.ts';
import type {WatchFilter, WatchLogRequest} from '../../history/watch-log.ts';
import type {CallError} from '../../server-core/client/client.ts';
import type {WatchEvent} from '../../server-core/client/watcher.ts';
import type {WatchCreateRequest, WatchRequest, WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {knownFieldsOf} from '../../server-core/mvcc/known-fields.ts';
import {NO_WATCH} from '../../server-core/watch/watcher.ts';
import type {Caller} from '../evidence/record-call.ts';
import {recordWatchEvent, startRecording, type WatchRecording} from '../evidence/record-watch.ts';

type WatchId = WatchResponse['watchId'];

/** A watch whose creation has no response yet. */
interface Asked {
  readonly recording: WatchRecording;
  /** What the client has cancelled since. It may know the id, because it has chosen it. */
  readonly cancelled: WatchId[];
}

export class RecordedWatches {
  private readonly caller: Caller;
  private readonly member: string;
  private readonly all: WatchRecording[];
  /** Requests are answered in order. */
  private readonly asked: Asked[] = [];
  private readonly open = new Map<WatchId, WatchRecording>();
  private readonly used = new Set<WatchId>();

  /** `all`: the watches of the run. */
  constructor(caller: Caller, member: string, all: WatchRecording[]) {
    this.caller = caller;
    this.member = member;
    this.all = all;
  }

  sent(message: object): void {
    const {create, cancel} = message as WatchRequest;
    const {recorder, client, user} = this.caller;
    if (create !== undefined) {
      const request = loggedRequest(create, recorder.releaseOf(this.member));
      const recording = startRecording({watches: this.all, nowUs: recorder.now}, client, user, request);
      recording.endpoint = this.member;
      this.asked.push({recording, cancelled: []});
      if (client >= FIRST_PROGRAM_CLIENT) recorder.leftOut.add('open-watches');
    } else if (cancel !== undefined) {
      // From now on, the member need not send anything for this watch.
      this.close(cancel.watchId, CANCELLED);
      for (const {cancelled} of this.asked) cancelled.push(cancel.watchId);
    }
  }

  received(message: object): void {
    const response = message as WatchResponse;
    const {header, watchId, compactRevision, events} = response;
    if (header === undefined) return;
    if (response.created) this.created(response, header);
    else if (compactRevision !== 0)
      this.close(watchId, {kind: 'ended', end: {kind: 'compacted', compactRevision, header}});
    else if (response.canceled) this.close(watchId, failure(response.cancelReason));
    else if (events.length > 0) this.add(this.open.get(watchId), {kind: 'events', header, events}, response.fragment);
    else {
      const isForAll = watchId === NO_WATCH && !this.used.has(NO_WATCH);
      for (const recording of isForAll ? this.open.values() : [this.open.get(watchId)])
        this.add(recording, {kind: 'progress', header});
    }
  }

  ended(error: CallError | undefined): void {
    const end = error === undefined ? CANCELLED : failure(error.message);
    for (const recording of [...this.asked.map((one) => one.recording), ...this.open.values()])
      this.add(recording, end);
  }

  private created(
    {watchId, canceled, cancelReason}: WatchResponse,
    header: NonNullable<WatchResponse['header']>,
  ): void {
    const asked = this.asked.shift();
    if (asked === undefined) return;
    const {recording} = asked;
    // The id in a rejection can be that of another watch.
    if (canceled) return this.add(recording, failure(cancelReason));
    this.add(recording, {
      kind: 'created',
      endpoint: this.member,
      header,
      startRevision: recording.request.startRevision ?? 0,
    });
    // Responses have only the id, so they may be for its other owner.
    const isAmbiguous = watchId === NO_WATCH || this.used.has(watchId);
    this.used.add(watchId);
    if (isAmbiguous) this.caller.recorder.leftOut.add('reused-watch-ids');
    if (isAmbiguous || asked.cancelled.includes(watchId)) this.add(recording, CANCELLED);
    else this.open.set(watchId, recording);
  }

  private close(id: WatchId, end: WatchEvent): void {
    this.add(this.open.get(id), end);
    this.open.delete(id);
  }

  private add(recording: WatchRecording | undefined, event: WatchEvent, isFragment = false): void {
    // The end of the run also closes watches.
    if (recording === undefined || recording.closedUs !== undefined) return;
    recordWatchEvent(recording, event, this.caller.recorder.now());
    const {entries} = recording;
    const last = entries.at(-1);
    if (isFragment && last?.kind === 'events') entries[entries.length - 1] = {...last, fragment: true};
  }
}

const CANCELLED: WatchEvent = {kind: 'ended', end: {kind: 'cancelled'}};

const failure = (message: string): WatchEvent => ({kind: 'ended', end: {kind: 'failed', code: 'Canceled', message}});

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
