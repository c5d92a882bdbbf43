// server-core/raft/read-index.ts: reads that wait for a quorum to confirm that the leader still leads. The context of
// its request identifies a read, and is sent with heartbeats. A quorum's answer to one read confirms all that came
// before it. Thesis 6.4; etcd: read_only.go of v3.6.0 (v3.7.0 counts positions instead of contexts).
import {equalBytes} from '../../base/byte-string.ts';
import type {MemberId} from '../../base/ids.ts';
import type {Message} from '../raftpb/types.ts';

/** Has the same effect as none. */
const NO_CONTEXT = new Uint8Array(0);

/** One read: its request, the commit index when it came, and who has confirmed the leader since. */
export interface UnconfirmedRead {
  readonly request: Message;
  readonly index: number;
  readonly acks: Map<MemberId, boolean>;
}

/** The context of a ReadIndex request; undefined where it has none. */
export function requestContextOf(request: Message): Uint8Array | undefined {
  return request.entries[0]?.data;
}

/** The reads of one leadership, in the order of their coming; dropped with it. A member has one at a time, so there are few. */
export class UnconfirmedReads {
  private reads: UnconfirmedRead[] = [];
  /** By requesting member: the context of its last confirmed read. */
  private readonly confirmed = new Map<MemberId, Uint8Array | undefined>();

  /** Adds a read at this commit index; one with the same context as another is ignored. */
  add(index: number, request: Message): void {
    if (this.placeOf(requestContextOf(request)) >= 0) return;
    this.reads.push({request, index, acks: new Map<MemberId, boolean>()});
  }

  /** A member confirmed the read with this context; all who did, or undefined if there is no such read. */
  acknowledge(from: MemberId, context: Uint8Array | undefined): ReadonlyMap<MemberId, boolean> | undefined {
    const place = this.placeOf(context);
    if (place < 0) return undefined;
    const read = this.reads[place];
    read?.acks.set(from, true);
    return read?.acks;
  }

  /** Takes out the read with this context and all that came before it. */
  takeConfirmed(context: Uint8Array | undefined): UnconfirmedRead[] {
    const taken = this.reads.splice(0, this.placeOf(context) + 1);
    for (const {request} of taken) this.confirmed.set(request.from, requestContextOf(request));
    return taken;
  }

  /**
   * The first read that waits before a request which was confirmed once already, and came again with the same context. Responses to its first round
   * of heartbeats then confirm that read, although they are older (etcd issue 20418).
   */
  beforeRepeated(context: Uint8Array): UnconfirmedRead | undefined {
    const place = this.reads.length > 1 ? this.placeOf(context) : -1;
    const from = place > 0 ? this.reads[place]?.request.from : undefined;
    const earlier = from === undefined ? undefined : this.confirmed.get(from);
    return earlier !== undefined && equalBytes(earlier, context) ? this.reads[0] : undefined;
  }

  /** The context that confirms all reads; undefined if no read is waiting. */
  latestContext(): Uint8Array | undefined {
    const last = this.reads.at(-1);
    return last && requestContextOf(last.request);
  }

  /** -1: there is no such read. */
  private placeOf(context: Uint8Array = NO_CONTEXT): number {
    return this.reads.findIndex(({request}) => equalBytes(requestContextOf(request) ?? NO_CONTEXT, context));
  }
}
