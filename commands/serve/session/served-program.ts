// commands/serve/session/served-program.ts: what a served cluster needs from the command around which it is served.
import type {Socket} from 'node:net';

export interface ServedProgram {
  /** SIGSTOP and SIGCONT, for all its processes. */
  setPaused(isPaused: boolean): void;
  /** The number of the process that has opened this connection. Undefined: it is not known. */
  ownerOf(socket: Socket): number | undefined;
}
