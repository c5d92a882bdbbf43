// upgrade/workaround.ts: the first change of an upgrade with which it passes. Nothing is recommended that was not run.
import type {Cause} from './explore.ts';
import {isPossible} from './explore.ts';
import type {Alternative} from './route.ts';
import {alternativesFrom} from './route.ts';
import type {Runs, Upgrade} from './runs.ts';
import type {Setting} from './setting.ts';
import {usualIn} from './setting.ts';

/** What avoids a problem: another route, or another order; undefined: nothing that was tried. */
export async function workaroundFor(upgrade: Upgrade, {ways}: Cause, runs: Runs): Promise<Alternative | undefined> {
  const [{failure}] = ways;
  const settings = ways.map(({setting}) => setting);
  for (const alternative of alternativesFrom(upgrade.now, upgrade.route, failure.stage)) {
    if (await passes({...upgrade, route: alternative.route}, settings, runs)) return alternative;
  }
  const {route, by} = upgrade;
  if (by === 'in-place' || !(await passes({...upgrade, by: 'in-place'}, settings, runs))) return undefined;
  return {route, by: 'in-place', advice: 'Keep the machines, and replace only their binaries (--by in-place)'};
}

/** Some problems need a coincidence, so one run that passes proves little. */
const SEEDS = 4;

/** Does the upgrade pass in all these settings, and in the usual one? */
export async function passes(upgrade: Upgrade, settings: readonly Setting[], runs: Runs): Promise<boolean> {
  const all = [...settings, usualIn(runs.allowed)].filter((setting) => isPossible(setting, upgrade));
  const seeds = Array.from({length: Math.max(SEEDS, runs.seeds)}, (_, i) => runs.firstSeed + i);
  return runs.allPass(
    upgrade,
    seeds.flatMap((seed) => all.map((setting) => ({setting, seed}))),
  );
}
