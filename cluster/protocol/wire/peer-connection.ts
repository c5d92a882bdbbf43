// cluster/protocol/wire/peer-connection.ts: the raft messages in the bytes of a connection to etcd's peer port. A member dials
// each peer for two endless responses, `message` and `msgapp`. It posts single messages while those are down, and
// snapshots always. etcd: rafthttp (msg_codec.go, msgappv2_codec.go, pipeline.go, snapshot_sender.go).
import {NO_MEMBER} from '../../../base/ids.ts';
import {decodeEntry, decodeMessage} from '../../../server-core/raftpb/codec.ts';
import {draftMessage, type Entry, type Message} from '../../../server-core/raftpb/types.ts';
import {ByteQueue, ProtocolError} from './byte-queue.ts';
import {MessageReader} from './http1.ts';

/** Yields how many bytes it needs next, or a message that is complete. */
type Format<Result = void> = Generator<number | Message, Result, Uint8Array>;

const TLS_HANDSHAKE = 0x16;
/** The kinds of frame in the stream `msgapp`. */
const [KEEP_ALIVE, NEXT_ENTRIES, WHOLE_MESSAGE] = [0, 1, 2];

function* number(): Format<number> {
  const bytes = yield 8;
  let value = 0;
  for (let at = 0; at < bytes.length; at++) value = value * 256 + (bytes[at] as number);
  return value;
}

function* sized(): Format<Uint8Array> {
  return yield yield* number();
}

function* messageStream(): Format {
  for (;;) {
    const message = decodeMessage(yield* sized());
    // A heartbeat to nobody only keeps the connection alive.
    if (message.to !== NO_MEMBER) yield message;
  }
}

/** An append that continues the previous one has only its entries and the commit index. */
function* appendStream(): Format {
  let last: Message | undefined;
  for (;;) {
    const [kind] = yield 1;
    if (kind === KEEP_ALIVE) continue;
    if (kind === WHOLE_MESSAGE) last = decodeMessage(yield* sized());
    else if (kind === NEXT_ENTRIES && last !== undefined) {
      const entries: Entry[] = [];
      for (let count = yield* number(); count > 0; count--) entries.push(decodeEntry(yield* sized()));
      const {to, from, term} = last;
      const index: number = last.index + last.entries.length;
      last = {...draftMessage('MsgApp', to), from, term, logTerm: term, index, entries, commit: yield* number()};
    } else throw new ProtocolError(`a stream of appends has an unexpected frame of kind ${kind}`);
    yield last;
  }
}

function* postedMessage(length: number): Format {
  yield decodeMessage(yield length);
}

/** The database follows the message. */
function* postedSnapshot(): Format {
  yield decodeMessage(yield* sized());
}

/** Feeds a body to its format. What follows the end of the format is dropped. */
class Body {
  private readonly format: Format;
  private readonly unread = new ByteQueue();
  private step: IteratorResult<number | Message, void>;

  constructor(format: Format) {
    this.format = format;
    this.step = format.next();
  }

  read(parts: readonly Uint8Array[]): Message[] {
    const {format, unread} = this;
    const messages: Message[] = [];
    if (this.step.done !== true) for (const part of parts) unread.push(part);
    while (this.step.done !== true) {
      const {value} = this.step;
      if (typeof value !== 'number') {
        messages.push(value);
        this.step = format.next();
      } else if (value <= unread.length) this.step = format.next(unread.take(value));
      else break;
    }
    return messages;
  }
}

/**
 * Both methods take the bytes in any portions, and return the messages that they complete. They throw ProtocolError or
 * WireError if the connection cannot be read, as with TLS. Go sends the next request only after the last response.
 */
export class PeerConnection {
  private request = new MessageReader(undefined);
  private posted: Body | undefined;
  private stream: {readonly response: MessageReader; readonly body: Body} | undefined;
  private isNew = true;
  /** Up to 3.4, the peer port also serves gRPC. */
  private isHttp2 = false;

  fromDialer(bytes: Uint8Array): Message[] {
    if (bytes.length === 0 || this.isHttp2) return [];
    if (this.isNew && bytes[0] === TLS_HANDSHAKE) throw new ProtocolError('the connection uses TLS');
    this.isNew = false;
    if (this.request.isComplete) [this.request, this.posted] = [new MessageReader(undefined), undefined];
    const hadHead = this.request.head !== undefined;
    const parts = this.request.readBody(bytes);
    if (!hadHead && this.request.head !== undefined) this.route(this.request);
    return this.posted?.read(parts) ?? [];
  }

  fromListener(bytes: Uint8Array): Message[] {
    if (bytes.length === 0 || this.stream === undefined) return [];
    const {response, body} = this.stream;
    const parts = response.readBody(bytes);
    return response.head?.status === 200 ? body.read(parts) : [];
  }

  private route({firstLine, head}: MessageReader): void {
    const [method = '', path = ''] = firstLine.split(' ');
    const streamOf = (format: Format) => ({response: new MessageReader(method), body: new Body(format)});
    this.isHttp2 = method === 'PRI';
    this.stream = undefined;
    if (path.startsWith('/raft/stream/message/')) this.stream = streamOf(messageStream());
    else if (path.startsWith('/raft/stream/msgapp/')) this.stream = streamOf(appendStream());
    else if (method !== 'POST') return;
    else if (path === '/raft/snapshot') this.posted = new Body(postedSnapshot());
    else if (path === '/raft') {
      const length = head?.headers.get('content-length');
      if (length === undefined) throw new ProtocolError('a posted message has no length');
      this.posted = new Body(postedMessage(Number(length)));
    }
  }
}
