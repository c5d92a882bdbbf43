// commands/serve/front/valve.ts: a stream in front of a socket that can hold back what is written to it, and can stop reading.
// Node answers pings of HTTP/2 by itself, so a paused member would look alive. Requests to such a member are still read, as
// its kernel does, so the history has the time at which they were sent.
import type {Socket} from 'node:net';
import {Duplex} from 'node:stream';
import type {LineFlow} from '../../../cluster/clients/outside/inputs.ts';

/** Above this, the writer waits. Node's HTTP/2 then stops reading. */
const UNSENT_BYTES_MAX = 64 * 1024;

export class Valve extends Duplex {
  /** The client has sent something since the member fell silent. */
  hasUnanswered = false;
  private readonly socket: Socket;
  private flow: LineFlow = 'flowing';
  private isWanted = false;
  private unsent: Buffer[] = [];
  private unsentBytes = 0;
  /** Lets the writer continue. */
  private written: (() => void) | undefined;
  /** May change what the client sends, or hold it back. */
  rewrite = (chunk: Buffer): Buffer => chunk;

  constructor(socket: Socket) {
    super({allowHalfOpen: false});
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => {
      this.hasUnanswered ||= this.flow === 'frozen';
      this.isWanted = this.push(this.rewrite(chunk));
      if (!this.isWanted) socket.pause();
    });
    // It never ends or fails, but only closes: otherwise Node's HTTP/2 can write at a moment at which that ends the process.
    socket.on('close', () => this.destroy());
    socket.pause();
  }

  private get isReading(): boolean {
    return this.flow === 'flowing' || this.flow === 'frozen';
  }

  setFlow(flow: LineFlow): void {
    this.flow = flow;
    if (flow === 'flowing') this.hasUnanswered = false;
    if (!this.isReading) this.socket.pause();
    else if (this.isWanted) this.socket.resume();
    if (flow === 'flowing' && this.unsent.length > 0) this.flush();
  }

  override _read(): void {
    this.isWanted = true;
    if (this.isReading) this.socket.resume();
  }

  override _writev(chunks: {chunk: Buffer}[], done: (error?: Error | null) => void): void {
    const bytes = Buffer.concat(chunks.map(({chunk}) => chunk));
    // While the way to the member is full, its responses can still arrive.
    if (this.flow === 'flowing' || (this.flow === 'full' && this.unsent.length === 0))
      return void this.socket.write(bytes, () => done());
    this.unsent.push(bytes);
    this.unsentBytes += bytes.length;
    if (this.unsentBytes > UNSENT_BYTES_MAX) this.written = done;
    else setImmediate(done);
  }

  private flush(): void {
    const {written} = this;
    this.written = undefined;
    this.unsentBytes = 0;
    this.socket.write(Buffer.concat(this.unsent.splice(0)), () => written?.());
  }

  override _final(done: () => void): void {
    this.socket.end(() => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.socket.destroy();
    done(error);
  }
}
