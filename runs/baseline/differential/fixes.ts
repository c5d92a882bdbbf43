// runs/baseline/differential/fixes.ts: whether the baseline breaks a promise where the builds differ, so that the difference is a fix.
// Guarantee: each violation has shown with every seed, and the build has had none that the baseline lacks.

import {HANGS} from '../../../cluster/probes/experiments/outcome.ts';
import {isCrashMessage} from '../../../history/findings/crash-site.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import type {Runner} from '../experiments/judge.ts';
import {violationsOnlyIn} from '../runs/judge-pair.ts';
import {type Difference, isNewCrash} from './differences.ts';
import {draftOf, type Script} from './script.ts';

const SEEDS = [1, 2];

/** Does the baseline crash or hang, where the build answers? */
export const endsFailure = (difference: Difference): boolean => {
  const {build, baseline} = difference;
  const isAnswer = build !== undefined && build !== HANGS && !isNewCrash(difference);
  return isNewCrash({...difference, build: baseline, baseline: build}) || (baseline === HANGS && isAnswer);
};

export function fixedBy(script: Script, build: Runner, baseline: Runner): Finding[] {
  const draft = draftOf(script);
  // The checks do not see all requests of such a script.
  const counts = ({error = ''}: Finding): boolean => draft.failsOnlyByCrash !== true || isCrashMessage(error);
  let fixed: Finding[] | undefined;
  for (const seed of SEEDS) {
    const before = baseline.alone(draft, {seed}).problems.filter(counts);
    if (violationsOnlyIn(before, []).length === 0) return [];
    const {problems, obstacle} = build.alone(draft, {seed});
    if (obstacle !== undefined || violationsOnlyIn(problems.filter(counts), before).length > 0) return [];
    const earlier = fixed?.map(signatureOf);
    fixed = violationsOnlyIn(before, problems).filter((one) => earlier?.includes(signatureOf(one)) ?? true);
    if (fixed.length === 0) break;
  }
  return fixed ?? [];
}
