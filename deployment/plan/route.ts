// deployment/plan/route.ts: the order of a runbook's steps, as shell/upgrade/next.sh reads it.

/** Where a group of steps is due. */
export type Due =
  /** On any one machine; on each machine; or on each, but only when its member is stopped anyway. */
  | {readonly scope: 'one' | 'each' | 'later'}
  /** On one member after the other. Each runs `release` afterwards. */
  | {readonly scope: 'turn'; readonly release: string};

interface DueSteps {
  readonly due?: Due | undefined;
  readonly steps: readonly {readonly number: string}[];
}

/** A word SCOPE:STEPS:RELEASES for each group. Empty: a group does not say where it is due, so only its operator knows. */
export function routeOf(groups: readonly DueSteps[]): string[] {
  const stages: {readonly due: Due; readonly numbers: string[]}[] = [];
  for (const {due, steps} of groups) {
    if (due === undefined) return [];
    const numbers = steps.map(({number}) => number);
    const last = stages.at(-1);
    // Such steps only check their own machine, so one visit serves for several groups.
    if (due.scope === 'each' && last?.due.scope === 'each') last.numbers.push(...numbers);
    else if (numbers.length > 0) stages.push({due, numbers});
  }
  return stages.map(({due, numbers}, at) => {
    // A member that has had this turn can have had later ones too.
    const releases = stages.slice(at).flatMap((later) => (later.due.scope === 'turn' ? later.due.release : []));
    return [due.scope, numbers.join(' '), due.scope === 'turn' ? [...new Set(releases)].join(' ') : ''].join(':');
  });
}
