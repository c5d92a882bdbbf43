// library/run/sweep-outcomes.ts: the runs of sweep(), with findings whose types are not published.
import {modelOf} from '../../server-core/release/released.ts';
import type {Case, SweepOptions, SweptRun} from '../api/case.ts';
import {releasesIn} from '../file/release-range.ts';
import {releasesFor, whyNotSimulated} from './define-case.ts';
import {type CaseOutcome, isAnnounced, outcomeOf} from './outcome.ts';
import {type CaseRun, runCase} from './simulate.ts';

/** As sweep(), with the findings that count. A list of releases may have ones that the table lacks. */
export async function* sweepOutcomes(
  what: Case,
  {releases, seeds}: Pick<SweepOptions, 'seeds'> & {readonly releases?: string | readonly string[] | undefined},
): AsyncGenerator<SweptRun & CaseOutcome & {readonly run: CaseRun}, void, void> {
  const {options, title} = what;
  const broken = new Set(options.brokenIn === undefined ? [] : releasesIn(options.brokenIn, `${title}: brokenIn`));
  const [first, last] = seeds ?? [options.seed ?? 1, options.seed ?? 1];
  for (const release of typeof releases === 'object' ? releases : releasesFor(what, releases)) {
    for (let seed = first; seed <= last; seed++) {
      const run = await runCase({...options, release, seed}, what.run);
      const outcome = outcomeOf(run, options);
      const why = whyNotSimulated(what, release);
      yield {
        ...outcome,
        release,
        seed,
        run,
        isAnnounced: isAnnounced(outcome, broken.has(modelOf(release)), options),
        ...(why === undefined ? {} : {notSimulated: why}),
      };
    }
  }
}
