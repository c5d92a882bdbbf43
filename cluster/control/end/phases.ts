// cluster/control/end/phases.ts: how code that drives a run from outside waits. It is a generator, so that the virtual and the real clock can both run it.
import type {ClusterPort} from '../../port.ts';

export const LOOK_EVERY_US = 50_000;

export interface Wait {
  /** Microseconds of the run. */
  readonly untilUs: number;
  /** A clock that can check this after each event may end the wait as soon as it holds. */
  readonly unless?: (() => boolean) | undefined;
}

/** Each wait returns true, or false if the run has ended before. */
export type Phases<T = void> = Generator<Wait, T, boolean>;

export type WaitEnd = 'met' | 'late' | 'run-ended';

export interface WaitOptions {
  readonly limitUs: number;
  /** The condition costs too much to check it after each event. */
  readonly isCostly?: boolean;
}

/** Waits until the condition has held once: clients that never rest leave only moments in which a cluster is idle. */
export function* waitUntil(
  port: Pick<ClusterPort, 'nowUs'>,
  holds: () => boolean,
  {limitUs, isCostly = false}: WaitOptions,
): Phases<WaitEnd> {
  const deadlineUs = port.nowUs() + limitUs;
  let hasHeld = false;
  const isMet = (): boolean => {
    hasHeld ||= holds();
    return hasHeld;
  };
  while (!isMet()) {
    if (port.nowUs() >= deadlineUs) return 'late';
    if (!(yield {untilUs: port.nowUs() + LOOK_EVERY_US, unless: isCostly ? undefined : isMet})) return 'run-ended';
  }
  return 'met';
}
