// commands/serve/front/front.ts: the real ports of members. It turns what clients send into inputs of the gate, and the gate's outputs into bytes.
// It uses nothing else of the simulation. Guarantee: a client that misbehaves loses its connection at most.

import type {Socket} from 'node:net';
import {InputError} from '../../../base/input-error.ts';
import type {ListenerState, OutsideInput, OutsideOutput} from '../../../cluster/clients/outside/inputs.ts';
import type {ListenerName} from '../../../server-core/server/listeners.ts';
import {limitsOfFlags} from './http2-limits.ts';
import {Line, type LineOwner, type LinePlace} from './line.ts';
import {addressOfUrl, Port} from './port.ts';
import type {TlsSettings} from './tls.ts';

/** Above this sum of unread responses and incomplete requests, the connection with the most is reset. */
const HELD_BYTES_MAX = 256 << 20;
/** More connections are closed at once. */
const LINES_MAX = 10_000;

export interface Listening {
  /** With the port that the system chose for port 0. */
  readonly url: string;
  /** Closes the port and its connections. */
  close(): void;
}

export class Front {
  /** Finds the process that has opened a connection. */
  processOf: LineOwner['processOf'] = () => undefined;
  private readonly lines = new Map<number, Line>();
  private readonly ports = new Set<Port>();
  private readonly states = new Map<string, ListenerState>();
  private readonly owner: LineOwner;
  private readonly heldBytesMax: number;
  private lineCount = 0;
  private heldBytes = 0;
  /** Inputs that arise while an output is handled, and so inside an event of the simulation. */
  private deferred: OutsideInput[] = [];
  private isInEvent = false;

  /** `send` is never called from inside `take`. */
  constructor(send: (input: OutsideInput) => void, heldBytesMax = HELD_BYTES_MAX) {
    this.heldBytesMax = heldBytesMax;
    const flush = () => {
      for (const input of this.deferred.splice(0)) send(input);
    };
    this.owner = {
      send: (input) => {
        if (!this.isInEvent && this.deferred.length === 0) send(input);
        else if (this.deferred.push(input) === 1) process.nextTick(flush);
      },
      processOf: (socket) => this.processOf(socket),
      held: (bytes) => this.held(bytes),
      gone: (line) => {
        if (this.lines.delete(line.c)) this.heldBytes -= line.heldBytes;
      },
    };
  }

  /** For Gate.onOutput. */
  readonly take = (output: OutsideOutput): void => {
    this.isInEvent = true;
    if (output.kind === 'frame') this.lines.get(output.c)?.take(output.payload);
    else if (output.kind === 'flow') this.lines.get(output.c)?.setFlow(output.flow);
    else if (output.kind === 'listener') {
      const {member, listener, state} = output;
      this.states.set(`${member} ${listener}`, state);
      for (const port of this.ports) if (port.member === member && port.listener === listener) port.setState(state);
    }
    this.isInEvent = false;
  };

  /** Opens a URL with the scheme http, https, unix or unixs. `tls` is used only for https and unixs. Throws InputError. */
  async listen(
    member: string,
    listener: ListenerName,
    url: string,
    tls?: TlsSettings,
    limits = limitsOfFlags({}),
  ): Promise<Listening> {
    const address = addressOfUrl(url);
    const isSecure = /^(https|unixs):/.test(url);
    if (isSecure && tls === undefined) {
      const prefix = listener === 'peer' ? 'peer-' : '';
      throw new InputError(`${url} needs --${prefix}cert-file and --${prefix}key-file, or --${prefix}auto-tls`);
    }
    // Loading the parser of certificates takes a tenth of the time of a start.
    const secure = isSecure && tls !== undefined ? new (await import('./tls-server.ts')).TlsServer(tls) : undefined;
    const isSame = (one: Port) =>
      one.member === member && one.listener === listener && JSON.stringify(one.address) === JSON.stringify(address);
    const known = [...this.ports].find(isSame);
    const port = known ?? new Port({member, listener, limits}, address, (socket, place) => this.addLine(socket, place));
    if (isSecure) port.tls = secure;
    else port.isPlain = true;
    if (known === undefined) await port.bind(url);
    this.ports.add(port);
    port.setState(this.states.get(`${member} ${listener}`) ?? 'open');
    return {
      url: address.port === 0 ? url.replace(/:0\/?$/, `:${port.address.port}`) : url,
      close: () => {
        if (this.ports.delete(port)) port.close();
      },
    };
  }

  /** Closes all ports and connections. */
  close(): void {
    for (const port of this.ports) port.close();
    this.ports.clear();
  }

  private addLine(socket: Socket, place: LinePlace): Line | undefined {
    if (this.lines.size >= LINES_MAX) return undefined;
    const line = new Line(this.owner, ++this.lineCount, socket, place);
    this.lines.set(line.c, line);
    return line;
  }

  private held(bytes: number): void {
    const before = this.heldBytes;
    this.heldBytes += bytes;
    // One response of any size must pass.
    if (bytes <= 0 || before <= this.heldBytesMax) return;
    const lines = [...this.lines.values()];
    lines.reduce((worst, line) => (line.heldBytes > worst.heldBytes ? line : worst)).drop('reset');
  }
}
