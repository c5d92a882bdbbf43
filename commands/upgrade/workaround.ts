// commands/upgrade/workaround.ts: the shortest change of an upgrade that avoids one problem. Nothing is recommended that was not run.

import type {Alternative} from '../../deployment/steps/route.ts';
import {alternativesFrom, stageIn} from '../../deployment/steps/route.ts';
import {valuesIn} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import type {Cause, Failed} from './explore.ts';
import {isPossible, isSame} from './explore.ts';
import type {Attempt, Runs} from './runs.ts';

/** What avoids a problem: another route, or another method; undefined: nothing that was tried. Another problem can be behind it. */
export async function workaroundFor(upgrade: Upgrade, cause: Cause, runs: Runs): Promise<Alternative | undefined> {
  const {route, by} = upgrade;
  const [{failure}] = cause.ways;
  const routes = alternativesFrom(upgrade, route, failure.stage);
  const inPlace: Alternative = {
    route,
    by: 'in-place',
    advice: 'Keep the machines, and replace only their binaries (--by in-place)',
  };
  const avoids = async (alternative: Alternative, earliest: number): Promise<boolean> => {
    const changed = {...upgrade, route: alternative.route, by: alternative.by ?? by};
    const remains = async (failed: Failed): Promise<boolean> =>
      stageIn(route, changed.route, failed.failure.stage) < earliest || (await isOf(cause, failed, changed, runs));
    return (await runs.firstFailed(changed, attemptsFor(changed, cause.ways, runs), remains)) === undefined;
  };
  for (const alternative of [...routes, ...(by === 'in-place' ? [] : [inPlace])])
    if (await avoids(alternative, failure.stage + 1)) return alternative;
  // Two problems can stop the same move. Without a known bug, another symptom of the same problem would look the same, except at the start of a member.
  if (cause.ids.length === 0 && failure.exit === undefined) return undefined;
  for (const alternative of routes) if (await avoids(alternative, failure.stage)) return alternative;
  return undefined;
}

/** Does a run of a changed upgrade still fail for this cause? */
async function isOf(
  {ids, ways}: Cause,
  {setting, seed, failure}: Failed,
  changed: Upgrade,
  runs: Runs,
): Promise<boolean> {
  const known = ways.flatMap((way) => [way, ...way.similar]);
  if (known.some((one) => symptomOf(one.failure) === symptomOf(failure))) return true;
  if (ids.length === 0) return false;
  const fixed = await runs.failureOf(changed, setting, {seed, fixes: ids});
  return fixed === undefined || !isSame(fixed, failure);
}

/** Some problems need a coincidence, so one run that passes proves little. */
const SEEDS = 4;

/**
 * The runs that a workaround must pass: those that have failed, also with other seeds, and with each number of writes. What helps depends on
 * the snapshots that a member has: a restart of 3.6 forces one only if it replays the entry that set the cluster version (ForceSnapshot in apply.go).
 */
export function attemptsFor(upgrade: Upgrade, failed: readonly Failed[], runs: Runs): Attempt[] {
  const seeds = Array.from({length: Math.max(SEEDS, runs.seeds)}, (_, i) => runs.firstSeed + i);
  const allWrites = valuesIn(runs.allowed, 'writes') as readonly Failed['setting']['writes'][];
  const attempts = [
    ...failed.map(({setting, seed}) => ({setting, seed})),
    ...failed.flatMap(({setting, seed}) => allWrites.map((writes) => ({setting: {...setting, writes}, seed}))),
    ...seeds.flatMap((seed) => failed.map(({setting}) => ({setting, seed}))),
  ];
  return attempts.filter(({setting}) => isPossible(setting, upgrade));
}
