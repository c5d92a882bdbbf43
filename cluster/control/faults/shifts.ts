// cluster/control/faults/shifts.ts: by how much the timing of a reproduction is moved when a fix is tried. A change that adds
// a sync or a pause moves the moment of a failure in the same direction with every seed. So a whole plan or case is
// moved against the timers of the members, and each fault by some milliseconds against the rest.
import {Random} from '../../../base/random.ts';

/** The period of etcd's commits, and that in which it serves watchers that lag. */
const TIMERS_US = 100_000;
/** A shift is between one of these and its double. */
const SCALES_US = [500, 1_000, 2_000, 4_000, 8_000];
/** A change adds work more often than it removes some. */
const DIRECTIONS = [-1, 0, 1, 1];

export class Shifts {
  /** Everything comes so much later. */
  readonly startUs: number;
  private readonly random: Random;

  constructor(seed: number) {
    this.random = Random.fromSeed(seed).stream('shifts');
    this.startUs = this.random.below(TIMERS_US);
  }

  /** A time or a duration, moved by the next shift. */
  moved(us: number): number {
    const {random} = this;
    const direction = random.pick(DIRECTIONS);
    const scaleUs = random.pick(SCALES_US);
    return Math.max(0, us + direction * random.between(scaleUs, 2 * scaleUs));
  }
}
