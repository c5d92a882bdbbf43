// runs/results/spent-time.ts: where the time of a campaign's threads has gone, for its report.
import type {SpentTime} from '../../reports/campaign/spent-time.ts';
import {usualWorkOf} from '../baseline/change/rare-functions.ts';
import type {Manifest} from '../output/manifest.ts';
import {sourceOf} from '../schedule/weights.ts';
import type {Tally} from './tally.ts';

/** Undefined: it is not known, as for `run`, and for shards of etcdsim 0.6 and older. */
export function spentTimeOf({spec, spent, seconds: elapsed}: Manifest, {scenarios}: Tally): SpentTime | undefined {
  if (spent === undefined) return undefined;
  const sources = new Map(spec.targets.map((target) => [target.scenario, sourceOf(target, spec)]));
  const {all, ...beside} = spent;
  const seconds: SpentTime['seconds'] = beside;
  for (const row of scenarios) {
    const source = sources.get(row.scenario) ?? 'scenarios';
    seconds[source] = (seconds[source] ?? 0) + row.seconds;
  }
  seconds.rest = Math.max(0, all - Object.values(seconds).reduce((sum, one) => sum + one, 0));
  const own = scenarios.filter(({scenario}) => sources.get(scenario) === 'scenarios');
  const workOf = (rows: typeof own): number =>
    rows.reduce((sum, row) => sum + usualWorkOf('scenarios', row.scenario), 0);
  const done = workOf(own.filter(({runCount}) => runCount > 0));
  return {seconds, ...(done > 0 && done < workOf(own) && {secondsForAll: Math.round((elapsed * workOf(own)) / done)})};
}
