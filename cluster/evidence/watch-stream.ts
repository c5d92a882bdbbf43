// cluster/evidence/watch-stream.ts: follows the ids on one stream of watches, for all kinds of clients. It says which watches a response
// is for, and records each response that is for none. etcd: rpc.proto, service Watch; serverWatchStream.recvLoop and sendLoop.

import type {ResponseProblem, UnexpectedResponse} from '../../history/unexpected-response.ts';
import type {WatchRequest, WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {isSince} from '../../server-core/release/release.ts';
import {NO_WATCH} from '../../server-core/watch/watcher.ts';
import type {WatchRecording} from './record-watch.ts';
import type {Recorder} from './recorder.ts';

type WatchId = WatchResponse['watchId'];
type ResponseKind = 'events' | 'progress' | 'compacted' | 'cancelled';

/** A watch whose creation has no response yet. */
interface Asked {
  /** Undefined: it is not recorded. */
  readonly recording: WatchRecording | undefined;
  readonly allowsFragments: boolean;
  /** 0: the server chooses one. */
  readonly chosenId: WatchId;
  /** What the client has cancelled since. It may know the id, because it has chosen it. */
  readonly cancelled: WatchId[];
}

interface Created {
  /** Its id in the record. */
  readonly watch: number | undefined;
  readonly allowsFragments: boolean;
  /** The client has asked for its end, and the member has not confirmed that yet. */
  isCancelled: boolean;
  /** How the member has ended it. */
  end?: ResponseKind;
}

/** A creation that the member has accepted or rejected. */
export interface Creation {
  readonly recording: WatchRecording | undefined;
  /** `ambiguous`: later responses may be for another owner of the id. `cancelled`: the client no longer wants it. */
  readonly outcome: 'open' | 'cancelled' | 'ambiguous' | 'rejected';
}

export const kindOfResponse = ({compactRevision, canceled, events}: WatchResponse): ResponseKind =>
  compactRevision !== 0 ? 'compacted' : canceled ? 'cancelled' : events.length > 0 ? 'events' : 'progress';

export class WatchStream {
  private readonly recorder: Recorder;
  private readonly member: string;
  /** Requests are answered in order. */
  private readonly asked: Asked[] = [];
  private readonly ids = new Map<WatchId, Created | 'ambiguous'>();
  /** The recorded watches that neither side has ended. */
  private readonly open = new Map<WatchId, WatchRecording>();

  constructor(recorder: Recorder, member: string) {
    this.recorder = recorder;
    this.member = member;
  }

  /** The recorded watches that still wait for responses. */
  get waiting(): WatchRecording[] {
    return [...this.asked.flatMap(({recording}) => recording ?? []), ...this.open.values()];
  }

  /** `recording`: of the watch that the request creates. Returns the open watch that it cancels. */
  sent({create, cancel}: WatchRequest, recording: WatchRecording | undefined): WatchRecording | undefined {
    if (create !== undefined)
      this.asked.push({recording, allowsFragments: create.fragment, chosenId: create.watchId, cancelled: []});
    if (create !== undefined || cancel === undefined) return undefined;
    const {watchId} = cancel;
    for (const {cancelled} of this.asked) cancelled.push(watchId);
    const known = this.ids.get(watchId);
    if (typeof known === 'object') known.isCancelled = true;
    return this.close(watchId);
  }

  /** Takes a response with `created`. Undefined: there was no request. */
  created({watchId, canceled, header, events}: WatchResponse): Creation | undefined {
    const asked = this.asked.shift();
    if (asked === undefined) return void this.report('unrequested');
    const {recording, allowsFragments, chosenId, cancelled} = asked;
    const watch = recording?.id;
    if (events.length > 0) this.report('misplaced-events', {watch});
    // The id in a rejection can be that of another watch, and those of grpc-proxy have no header.
    if (canceled) return {recording, outcome: 'rejected'};
    if (header === undefined) this.report('no-header', {watch});
    if (chosenId !== 0 && watchId !== chosenId && this.takesIds) this.report('other-watch-id', {watch});
    const known = this.ids.get(watchId);
    if (typeof known === 'object' && known.end === undefined && !known.isCancelled)
      this.report('watch-id-in-use', {watch});
    // sendLoop keeps the last events of a cancelled watch, and sends them to the next watch with its id.
    if (known !== undefined || watchId === NO_WATCH) {
      this.ids.set(watchId, 'ambiguous');
      return {recording, outcome: 'ambiguous'};
    }
    const isCancelled = cancelled.includes(watchId);
    this.ids.set(watchId, {watch, allowsFragments, isCancelled});
    if (recording !== undefined && !isCancelled) this.open.set(watchId, recording);
    return {recording, outcome: isCancelled ? 'cancelled' : 'open'};
  }

  /** Takes any other response. Returns the open, recorded watches that it is for. */
  received(response: WatchResponse): WatchRecording[] {
    const {watchId, header, events, fragment} = response;
    const kind = kindOfResponse(response);
    const known = this.ids.get(watchId);
    if (header === undefined && kind !== 'cancelled') this.report('no-header');
    if (known === 'ambiguous') return [];
    if (known === undefined) {
      if (watchId === NO_WATCH && kind === 'progress') return [...this.open.values()];
      this.report('unknown-watch');
      return [];
    }
    const {watch, end, isCancelled} = known;
    // A compacted watch exists until its client cancels it, so that confirmation follows its end.
    const isConfirmation = kind === 'cancelled' && isCancelled;
    if (isConfirmation) known.isCancelled = false;
    else if (end !== undefined) this.report('after-end', {watch, end, next: kind});
    if (fragment && !known.allowsFragments) this.report('fragment', {watch});
    const isEnd = kind === 'compacted' || kind === 'cancelled';
    if (isEnd && events.length > 0) this.report('misplaced-events', {watch});
    if (isEnd) known.end ??= kind;
    const recording = isEnd ? this.close(watchId) : this.open.get(watchId);
    return recording === undefined ? [] : [recording];
  }

  /** Earlier releases ignore the field. */
  private get takesIds(): boolean {
    const {oldestRelease} = this.recorder;
    return oldestRelease !== undefined && isSince(oldestRelease, '3.4.0');
  }

  private close(id: WatchId): WatchRecording | undefined {
    const recording = this.open.get(id);
    this.open.delete(id);
    return recording;
  }

  private report(problem: ResponseProblem, facts: Pick<UnexpectedResponse, 'watch' | 'end' | 'next'> = {}): void {
    this.recorder.unexpected(this.member, {method: 'Watch/Watch', problem, ...facts});
  }
}
