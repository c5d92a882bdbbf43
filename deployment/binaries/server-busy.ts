// deployment/binaries/server-busy.ts: failures of a download that may pass, and how it is repeated.
import {setTimeout as sleep} from 'node:timers/promises';
import {InputError} from '../../base/input-error.ts';

export class ServerBusy extends InputError {
  /** From the header Retry-After; not a number if the server has sent none. */
  readonly waitSeconds: number;

  constructor(message: string, waitSeconds = Number.NaN) {
    super(message);
    this.waitSeconds = waitSeconds;
  }
}

/** Before each further attempt, as parts of the longest pause. */
const PAUSES = [1 / 30, 1 / 10, 1 / 3];

export async function whileBusy(
  attempt: () => Promise<void>,
  pauseMsMax: number,
  warn: (line: string) => void,
): Promise<void> {
  for (const part of PAUSES) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof ServerBusy)) throw error;
      const pauseMs = Math.min(pauseMsMax, Math.max(part * pauseMsMax, 1000 * error.waitSeconds || 0));
      warn(`The server is busy or the connection broke. The download is repeated in ${Math.ceil(pauseMs / 1000)} s.`);
      await sleep(pauseMs);
    }
  }
  return attempt();
}
