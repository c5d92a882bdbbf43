// runs/causes/worst-first.ts: which cause gets the time for replays and explanations. The worst come first, and minor
// causes get only a part of what is left.

import {rankOfSeverity} from '../../history/findings/severities.ts';
import type {ReplayTask} from '../state/replay.ts';
import {severityOfCause} from './culprits.ts';
import type {Group} from './found.ts';
import type {Turns} from './turns.ts';

/** A night on a binary has a dozen minor causes. The state keeps explanations, so later nights get to the others. */
const MINOR_EXPLANATIONS_MAX = 2;
/** A replay or an explanation of a minor cause gets at most one of so many parts of the time that is left for such work. */
const PARTS_FOR_MINOR = 4;

/** Into how many parts the time for replays is divided, of which this one gets one. */
export function partsForReplay(task: ReplayTask, later: readonly ReplayTask[]): number {
  const isOfMinor = (one: ReplayTask): boolean => one.severity === 'minor' && one.isRegression !== true;
  const isMinor = isOfMinor(task);
  const rivals = [task, ...later].filter((one) => !one.isResolved && (isMinor || !isOfMinor(one)));
  return Math.max(1, rivals.length) * (isMinor ? PARTS_FOR_MINOR : 1);
}

export interface ExplanationTurn {
  readonly group: Group;
  /** Into how many parts the time for explanations is divided. */
  readonly rivalCount: number;
  /** Call it if the explanation begins. */
  readonly begin: () => void;
}

export class ExplanationOrder {
  private readonly isRegression: (group: Group) => boolean;
  private minorCount = 0;

  constructor(isRegression: (group: Group) => boolean) {
    this.isRegression = isRegression;
  }

  /** `isRationed`: false if there is no time limit, or if a change has brought the causes. */
  turnsOf(waiting: readonly Group[], {expectsCauses = false}: Turns, isRationed: boolean): ExplanationTurn[] {
    const mustWait = isRationed && (expectsCauses || this.minorCount >= MINOR_EXPLANATIONS_MAX);
    // A public bug has its report and its plan already.
    const isMinor = (group: Group): boolean =>
      (severityOfCause(group) === 'minor' || group.publicBug !== undefined) && !this.isRegression(group);
    // A cause without an explanation comes before one whose explanation was cut short.
    const placeOf = (group: Group): number => 2 * Number(isMinor(group)) + Number(group.explanation !== undefined);
    const rankOf = (group: Group): number => (this.isRegression(group) ? -1 : rankOfSeverity(severityOfCause(group)));
    // A short run shrinks in seconds. A long one may take all the time, and a later night may find a shorter one.
    const costOf = ({runs}: Group): number => Math.min(...runs.map(({eventCount}) => eventCount));
    return waiting
      .filter((group) => !(mustWait && isMinor(group)))
      .sort((a, b) => placeOf(a) - placeOf(b) || rankOf(a) - rankOf(b) || costOf(a) - costOf(b))
      .map((group) => {
        const isLimited = isRationed && isMinor(group);
        const rivalCount = isLimited
          ? PARTS_FOR_MINOR
          : waiting.filter((one) => placeOf(one) === placeOf(group)).length;
        const begin = (): void => {
          this.minorCount += Number(isLimited);
        };
        return {group, rivalCount, begin};
      });
  }
}
