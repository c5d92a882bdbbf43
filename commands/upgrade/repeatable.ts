// commands/upgrade/repeatable.ts: a failed upgrade as the search for a cause sees it (explain/cause/diagnose.ts).

import type {WalkFailure} from '../../deployment/steps/failure.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import type {Repeatable} from '../../explain/cause/repeatable.ts';
import {ACT_RULES} from '../../scenarios/known-bugs/acts.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';

/** Does this variation of the upgrade have the same failure if these bugs are fixed? */
type FailsWith = (fixes: readonly string[], variation: number) => Promise<boolean>;

export function upgradeRepeatable(
  route: readonly Stage[],
  {acted = []}: WalkFailure,
  failsWith: FailsWith,
): Repeatable {
  return {
    bugs: fixableBugsIn(route.map(({release}) => release)),
    // Other releases are other routes, which the search for a workaround tries.
    releases: [],
    isCheap: false,
    endingOf: async ({fixes = []}, variation) => ((await failsWith(fixes, variation)) ? 'fails' : 'passes'),
    conditionOf: (ids) => {
      if (ids.some((id) => acted.includes(id))) return {kind: 'occurred'};
      return {kind: ids.some((id) => ACT_RULES[id] !== undefined) ? 'absent' : 'no-place'};
    },
  };
}
