// runs/results/spent-time.ts: where the time of a campaign's threads has gone, for its report.
import type {SpentTime} from '../../reports/campaign/spent-time.ts';
import {usualWorkOf} from '../baseline/change/rare-functions.ts';
import type {Manifest} from '../output/manifest.ts';
import {sourceOf} from '../schedule/policy.ts';
import type {Tally} from './tally.ts';

/** Undefined: it is not known, as for `run`, and for shards of etcdsim 0.6 and older. */
export function spentTimeOf({spec, spent, seconds: elapsed}: Manifest, {scenarios}: Tally): SpentTime | undefined {
  if (spent === undefined) return undefined;
  const sources = new Map(spec.targets.map((target) => [target.scenario, sourceOf(target, spec)]));
  const {all, reproductions, ...beside} = spent;
  const seconds: SpentTime['seconds'] = beside;
  for (const row of scenarios) {
    const source = sources.get(row.scenario) ?? 'scenarios';
    seconds[source] = (seconds[source] ?? 0) + row.seconds;
  }
  const rest = Math.max(0, all - Object.values(seconds).reduce((sum, one) => sum + one, 0));
  if (reproductions !== undefined) seconds.reproductions = Math.min(reproductions, rest);
  seconds.rest = rest - (seconds.reproductions ?? 0);
  // When the time is short, the first runs come before all others, so the missing ones need only their own time.
  const workOf = (countOf: (runCount: number) => number): number =>
    scenarios.reduce((sum, row) => sum + countOf(row.runCount) * usualWorkOf('scenarios', row.scenario), 0);
  const [done, missing] = [workOf((runCount) => runCount), workOf((runCount) => Number(runCount === 0))];
  return {seconds, ...(done > 0 && missing > 0 && {secondsForAll: Math.round((elapsed * (done + missing)) / done)})};
}
