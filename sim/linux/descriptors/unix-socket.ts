// sim/linux/descriptors/unix-socket.ts: a socket of the family AF_UNIX. A machine has one process, so both ends are in it. unix(7).
import {Fifo} from '../../../base/fifo.ts';
import {E} from '../calls/abi.ts';
import {Descriptor, POLL, type ReadResult} from './descriptor.ts';

/** net.core.wmem_default */
const BUFFER_BYTES = 212_992;

export class UnixSocket extends Descriptor {
  /** False: it is for datagrams. */
  readonly isStream: boolean;
  /** Empty: it has none. An abstract one begins with a zero byte. */
  name = '';
  other: UnixSocket | undefined;
  /** Connections that wait; undefined: it does not listen. */
  private backlog: Fifo<UnixSocket> | undefined;
  private readonly unread: Uint8Array[] = [];
  private unreadBytes = 0;
  private hasShutDown = false;
  private isReset = false;
  isClosed = false;

  constructor(isStream: boolean) {
    super();
    this.isStream = isStream;
  }

  static pair(one = new UnixSocket(true)): [UnixSocket, UnixSocket] {
    const other = new UnixSocket(true);
    [one.other, other.other] = [other, one];
    return [one, other];
  }

  listen(): number {
    if (this.name === '' || this.other !== undefined) return E.INVAL;
    this.backlog ??= new Fifo();
    return 0;
  }

  connectTo(listener: UnixSocket | undefined): number {
    if (listener?.backlog === undefined || listener.isClosed) return E.CONNREFUSED;
    if (!this.isStream) return E.PROTOTYPE;
    const [, accepted] = UnixSocket.pair(this);
    accepted.name = listener.name;
    listener.backlog.push(accepted);
    listener.notify();
    this.notify();
    return 0;
  }

  accept(): UnixSocket | undefined {
    return this.backlog?.shift();
  }

  override read(bytesMax: number): ReadResult {
    const {other, unread} = this;
    if (other === undefined) return E.NOTCONN;
    if (unread.length === 0 && this.isReset) {
      this.isReset = false;
      return E.CONNRESET;
    }
    if (unread.length === 0) return other.hasShutDown ? 0 : E.AGAIN;
    const all = Buffer.concat(unread.splice(0));
    if (all.length > bytesMax) unread.push(all.subarray(bytesMax));
    this.unreadBytes = Math.max(0, all.length - bytesMax);
    other.notify();
    return all.subarray(0, bytesMax);
  }

  override write(bytes: Uint8Array): number {
    const {other} = this;
    if (other === undefined) return E.NOTCONN;
    if (this.hasShutDown || other.isClosed) return E.PIPE;
    const taken = bytes.subarray(0, BUFFER_BYTES - other.unreadBytes);
    if (taken.length === 0) return bytes.length === 0 ? 0 : E.AGAIN;
    other.unread.push(taken);
    other.unreadBytes += taken.length;
    other.notify();
    return taken.length;
  }

  shutDownWriting(): void {
    this.hasShutDown = true;
    this.other?.notify();
  }

  override readiness(): number {
    const {other, backlog} = this;
    if (backlog !== undefined) return backlog.length > 0 ? POLL.IN : 0;
    if (other === undefined) return POLL.OUT | POLL.HUP;
    const input = (this.unread.length > 0 ? POLL.IN : 0) | (other.hasShutDown ? POLL.IN | POLL.RDHUP : 0);
    return input | (other.isClosed ? POLL.OUT | POLL.HUP : other.unreadBytes < BUFFER_BYTES ? POLL.OUT : 0);
  }

  override close(): void {
    super.close();
    this.isClosed = true;
    if (this.other !== undefined && this.unread.length > 0) this.other.isReset = true;
    this.shutDownWriting();
    for (let waiting = this.accept(); waiting !== undefined; waiting = this.accept()) waiting.close();
  }
}
