// commands/serve/front/valve.ts: a stream in front of a socket that can stop reading. Node answers pings of HTTP/2 by itself, so a paused member would look alive.
import type {Socket} from 'node:net';
import {Duplex} from 'node:stream';

export class Valve extends Duplex {
  private readonly socket: Socket;
  private isOpen = true;
  private isWanted = false;
  /** May change what the client sends, or hold it back. */
  rewrite = (chunk: Buffer): Buffer => chunk;

  constructor(socket: Socket) {
    super({allowHalfOpen: false});
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => {
      this.isWanted = this.push(this.rewrite(chunk));
      if (!this.isWanted) socket.pause();
    });
    // It never ends or fails, but only closes: otherwise Node's HTTP/2 can write at a moment at which that ends the process.
    socket.on('close', () => this.destroy());
    socket.pause();
  }

  setOpen(isOpen: boolean): void {
    this.isOpen = isOpen;
    if (!isOpen) this.socket.pause();
    else if (this.isWanted) this.socket.resume();
  }

  override _read(): void {
    this.isWanted = true;
    if (this.isOpen) this.socket.resume();
  }

  override _writev(chunks: {chunk: Buffer}[], done: (error?: Error | null) => void): void {
    this.socket.write(Buffer.concat(chunks.map(({chunk}) => chunk)), () => done());
  }

  override _final(done: () => void): void {
    this.socket.end(() => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.socket.destroy();
    done(error);
  }
}
