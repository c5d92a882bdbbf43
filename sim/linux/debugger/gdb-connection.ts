// sim/linux/debugger/gdb-connection.ts: the packets of GDB's remote protocol, on a connection to a debugger that listens on
// loopback. It blocks, because the whole virtual world must wait while the debugger looks.
import {AF, int32s} from '../calls/abi.ts';
import {NR} from '../processors/processors.ts';
import {HostCallError, mapNative, scratch, sys} from '../tracing/native.ts';

const STREAM_CLOEXEC = 0x80001;
const TCP = {level: 6, NODELAY: 1} as const;
const MSG_DONTWAIT = 0x40;
const EAGAIN = 11;
const BUFFER_BYTES = 65_536;
const CTRL_C = '\u0003';

export class GdbConnection {
  /** The debugger has closed it, or has died. */
  isClosed = false;
  private readonly fd: number;
  private readonly buffer = mapNative(BUFFER_BYTES);
  private input = '';

  constructor(port: number) {
    this.fd = sys(NR.socket, AF.INET, STREAM_CLOEXEC, 0);
    const address = Buffer.alloc(16);
    address.set([AF.INET, 0, port >> 8, port & 0xff, 127, 0, 0, 1]);
    this.attempt(() => sys(NR.connect, this.fd, scratch(address).address, address.length));
    sys(NR.setsockopt, this.fd, TCP.level, TCP.NODELAY, scratch(int32s(1)).address, 4);
  }

  /** Undefined: the connection is closed. TCP makes checksums and acknowledgements unnecessary. */
  receive(): string | undefined {
    while (!this.isClosed) {
      const found = /\$([^#]*)#../.exec(this.input);
      if (found === null) {
        this.read(0);
        continue;
      }
      this.input = this.input.slice(found.index + found[0].length);
      return found[1];
    }
    return undefined;
  }

  /** While the process runs. The debugger sends nothing else that needs an answer then. */
  takeInterrupt(): boolean {
    this.read(MSG_DONTWAIT);
    const isInterrupted = this.input.includes(CTRL_C);
    this.input = '';
    return isInterrupted;
  }

  /** `text`: Latin-1. */
  send(text: string): void {
    const checksum = Buffer.from(text, 'latin1').reduce((sum, byte) => (sum + byte) & 0xff, 0);
    this.write(`$${text}#${checksum.toString(16).padStart(2, '0')}`);
  }

  acknowledge(): void {
    this.write('+');
  }

  private write(text: string): void {
    const {address, bytes} = this.buffer;
    for (let at = 0; at < text.length && !this.isClosed;) {
      const length = bytes.write(text.slice(at), 'latin1');
      at += this.attempt(() => sys(NR.write, this.fd, address, length)) ?? 0;
    }
  }

  private read(flags: number): void {
    const {address, bytes} = this.buffer;
    const length = this.attempt(() => sys(NR.recvfrom, this.fd, address, BUFFER_BYTES, flags));
    if (length === 0) this.isClosed = true;
    this.input += bytes.toString('latin1', 0, length ?? 0);
  }

  private attempt(call: () => number): number | undefined {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof HostCallError)) throw error;
      this.isClosed ||= error.errno !== EAGAIN;
      return undefined;
    }
  }
}
