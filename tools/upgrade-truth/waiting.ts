// tools/upgrade-truth/waiting.ts: waits for real members, longer on a busy machine, and the two ways in which a trial goes wrong.
import {availableParallelism, loadavg} from 'node:os';
import {setTimeout as sleep} from 'node:timers/promises';

/** Real servers did something wrong. */
export class RealFailure extends Error {
  readonly kind: 'exit' | 'timeout' | 'data' | 'users' | 'v2-keys' | 'members' | 'command';

  constructor(kind: RealFailure['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

/** The tool cannot continue, which says nothing about etcd or the answer. */
export class CannotGoOn extends Error {}

const PAUSE_MS = 150;
const PAUSE_MS_MAX = 1000;

export interface Wait {
  /** Throws if there is no point in waiting. */
  readonly watch: () => void;
  /** On a machine with a core for each process. */
  readonly seconds?: number;
}

/** Repeats the attempt until it does not throw. In the end, a RealFailure of the attempt is thrown as it is, and any other error as a timeout. */
export async function eventually<T>(what: string, attempt: () => Promise<T>, {watch, seconds = 30}: Wait): Promise<T> {
  for (let [leftMs, pauseMs] = [seconds * 1000, PAUSE_MS]; ; pauseMs = Math.min(pauseMs * 1.3, PAUSE_MS_MAX)) {
    const start = performance.now();
    try {
      return await attempt();
    } catch (error) {
      watch();
      if (error instanceof CannotGoOn) throw error;
      if (leftMs < 0)
        throw error instanceof RealFailure ? error : new RealFailure('timeout', `${what}: ${(error as Error).message}`);
    }
    await sleep(pauseMs);
    leftMs -= (performance.now() - start) * Math.min(1, availableParallelism() / (loadavg()[0] || 1));
  }
}
