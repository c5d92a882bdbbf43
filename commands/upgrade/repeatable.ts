// commands/upgrade/repeatable.ts: a failed upgrade as the search for a cause sees it (explain/cause/diagnose.ts).

import type {WalkFailure} from '../../deployment/steps/failure.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import {kindAfterAct} from '../../explain/cause/own-condition.ts';
import type {Repeatable} from '../../explain/cause/repeatable.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';

/** Does this variation of the upgrade have the same failure if these bugs are fixed? */
type FailsWith = (fixes: readonly string[], variation: number) => Promise<boolean>;

export function upgradeRepeatable(route: readonly Stage[], failure: WalkFailure, failsWith: FailsWith): Repeatable {
  return {
    bugs: fixableBugsIn(route.map(({release}) => release)),
    // Other releases are other routes, which the search for a workaround tries.
    releases: [],
    isCheap: false,
    endingOf: async ({fixes = []}, variation) => ((await failsWith(fixes, variation)) ? 'fails' : 'passes'),
    conditionOf: (ids) => {
      // The later bugs of a cause act only once the first is fixed, and each was found with a failure of its own.
      const first = ids.find((id) => failure.acted?.includes(id));
      if (first === undefined) return {kind: 'absent'};
      // Only `upgrade` makes these steps, so the table has none of their failures. The upgrade fails whichever bug is named.
      return {kind: failure.check === 'cluster-life' ? 'occurred' : kindAfterAct(first, failure)};
    },
  };
}
