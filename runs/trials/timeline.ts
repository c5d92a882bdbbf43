// runs/trials/timeline.ts: the order of the builds that the table of trials names.
import type {TestedBuild} from '../baseline/change/change.ts';
import type {CampaignSpec} from '../spec.ts';
import {idOf, LONG_AGO} from './trial.ts';

const indexIn = (builds: readonly TestedBuild[], id: string): number => builds.map(idOf).indexOf(id);

export class Timeline {
  /** The oldest first. */
  readonly builds: readonly TestedBuild[];
  /** The id of this campaign's build, or LONG_AGO if it is no night. */
  readonly tonight: string;
  /** The oldest build with which tonight's is compared. A bug that it has is old. Undefined: there is none. */
  readonly horizon: string | undefined;

  /** `stored`: those of the state, the oldest first. They lack a build that was made only for a comparison. */
  constructor(stored: readonly TestedBuild[], {past}: Pick<CampaignSpec, 'past'>) {
    const builds = [...stored];
    let newer: TestedBuild | undefined;
    const compared = past === undefined ? [] : [past.build, ...past.earlier];
    for (const build of compared.filter((one, at) => indexIn(compared, idOf(one)) === at)) {
      const at = indexIn(builds, idOf(build));
      // A build comes again if its successor is reverted.
      const isInPlace = newer !== undefined && at >= 0 && at < indexIn(builds, idOf(newer));
      // One that did not build has had no version and no hash.
      if (isInPlace && builds[at]?.version !== build.version) builds[at] = build;
      if (!isInPlace && at >= 0) builds.splice(at, 1);
      if (!isInPlace) builds.splice(newer === undefined ? builds.length : indexIn(builds, idOf(newer)), 0, build);
      newer = build;
    }
    this.builds = builds;
    this.tonight = past === undefined ? LONG_AGO : idOf(past.build);
    this.horizon = past?.earlier.map(idOf).at(-1);
  }

  /** Greater for a later build. One that nothing names counts as the latest, so that it makes no bug old. */
  positionOf(build: string): number {
    if (build === LONG_AGO) return -1;
    const at = indexIn(this.builds, build);
    return at < 0 ? this.builds.length : at;
  }

  isBefore(build: string, other: string): boolean {
    return this.positionOf(build) < this.positionOf(other);
  }

  nameOf(build: string): TestedBuild | undefined {
    return this.builds[this.positionOf(build)];
  }
}
