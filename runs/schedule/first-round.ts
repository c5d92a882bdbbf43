// runs/schedule/first-round.ts: whether the scenarios that have not run must now come before all other work.
// A campaign passes only if each has run once. The weights alone would give them a fifth of a short campaign.
import type {ResultLine} from '../output/result-line.ts';
import type {Lane} from './lane.ts';

/** The time of the whole campaign, with its earlier attempts. */
export interface CampaignTime {
  readonly limitSeconds: number;
  readonly usedSeconds: () => number;
}

/**
 * The first runs are planned for this part of the time. The rest is for a long run of another source. A smaller part would
 * keep the search, which finds the most, from the first minutes of a night.
 */
const PART_OF_TIME = 0.85;
/** The work of a scenario is only a guess until it has run. */
const MARGIN = 2;

export class FirstRound {
  private readonly time: CampaignTime;
  private endedWork = 0;
  private runSeconds = 0;

  constructor(time: CampaignTime) {
    this.time = time;
  }

  learn({work = 0, seconds}: ResultLine): void {
    this.endedWork += work;
    this.runSeconds += seconds;
  }

  /** `waiting`: the lanes that must run and have not begun. */
  isUrgent(waiting: readonly Lane[]): boolean {
    const {limitSeconds, usedSeconds} = this.time;
    // The speed of the machine is not known yet.
    if (this.endedWork === 0) return true;
    const {ofAll, ofLongest} = this.secondsFor(waiting);
    return usedSeconds() + MARGIN * (ofAll + ofLongest) > PART_OF_TIME * limitSeconds;
  }

  /** The one that would end after all the others even if it began now. On one thread, there is none. */
  longestIfLate(waiting: readonly Lane[]): Lane | undefined {
    const {ofAll, ofLongest} = this.secondsFor(waiting);
    return ofLongest > ofAll ? waiting.toSorted((a, b) => b.workPerRun - a.workPerRun)[0] : undefined;
  }

  private secondsFor(waiting: readonly Lane[]): {readonly ofAll: number; readonly ofLongest: number} {
    const works = waiting.map(({workPerRun}) => workPerRun);
    // All threads share the runs, but the longest one has only its own thread.
    // On one thread, the time of the runs is the better measure: the start and the first causes do not come again.
    const sharedSeconds = Math.min(this.time.usedSeconds(), this.runSeconds);
    const ofAll = (works.reduce((sum, work) => sum + work, 0) * sharedSeconds) / this.endedWork;
    return {ofAll, ofLongest: (Math.max(0, ...works) * this.runSeconds) / this.endedWork};
  }
}
