// commands/upgrade/on-binaries/run-routes.ts: the routes and failures of an answer, on real binaries in the virtual world.

import type {UpgradeAnswer} from '../answer.ts';
import {wantedOfProblems} from '../check-on-real.ts';
import type {WalkFailure} from '../failure.ts';
import type {DataSetting} from '../on-data.ts';
import type {Upgrade} from '../runs.ts';
import {usualIn} from '../setting.ts';
import type {BinaryWorld} from '../walk.ts';
import {failureOf} from '../walk.ts';
import type {BinaryRun} from './binary-run.ts';

/** A seed gives another schedule than on the model, so a failure of the model gets several chances. */
const SEEDS_OF_PROBLEM = 3;

export interface UserBinaries {
  readonly releases: readonly string[];
  readonly worldOf: (upgrade: Upgrade) => BinaryWorld;
  /** Before each route. */
  readonly onRun: (number: number, count: number) => void;
}

interface Wanted extends Pick<BinaryRun, 'kind' | 'problemIndex'> {
  readonly upgrade: Upgrade;
  readonly setting: DataSetting;
}

function wantedRuns(answer: UpgradeAnswer): Wanted[] {
  const {upgrade, recommended, allowed} = answer;
  const setting = usualIn(allowed);
  const isOther = recommended !== undefined && JSON.stringify(recommended) !== JSON.stringify(upgrade.route);
  return [
    {kind: 'requested', upgrade, setting},
    ...(isOther ? [{kind: 'recommended', upgrade: {...upgrade, route: recommended}, setting} as const] : []),
    ...wantedOfProblems(answer).map((one, problemIndex) => ({kind: 'problem', ...one, problemIndex}) as const),
  ];
}

export async function runRoutes(answer: UpgradeAnswer, binaries: UserBinaries): Promise<BinaryRun[]> {
  const wanted = wantedRuns(answer);
  const runs: BinaryRun[] = [];
  const known = new Map<string, WalkFailure | undefined>();
  const run = async ({upgrade, setting}: Wanted, seed: number): Promise<WalkFailure | undefined> => {
    const key = JSON.stringify([upgrade.route, upgrade.keepsFlags, setting, seed]);
    if (!known.has(key))
      known.set(key, await failureOf({...upgrade, setting}, {seed, binaries: binaries.worldOf(upgrade)}));
    return known.get(key);
  };
  for (const one of wanted) {
    const {kind, problemIndex, upgrade} = one;
    const releases = upgrade.route.map(({release}) => release);
    const missing = releases.filter((release) => !binaries.releases.includes(release));
    binaries.onRun(runs.length + 1, wanted.length);
    const seedCount = missing.length > 0 ? 0 : kind === 'problem' ? SEEDS_OF_PROBLEM : 1;
    let failure: WalkFailure | undefined;
    for (let seed = 1; seed <= seedCount && failure === undefined; seed++) failure = await run(one, seed);
    runs.push({kind, problemIndex, releases, missing, failure});
  }
  return runs;
}
