// commands/upgrade/earlier-releases.ts: most clusters are older than their release, and what the earlier minor wrote can
// stop the next one. So unless the inputs show the history, a route must also pass for a cluster that was upgraded before.

import type {Allowed} from '../../deployment/steps/setting.ts';
import {usualIn, valuesIn} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {releaseOfMinorBefore} from '../../server-core/release/released.ts';
import type {SearchResult} from './data-search.ts';
import {explore} from './explore.ts';
import type {Runs} from './runs.ts';
import type {Problem} from './solve.ts';
import {onRouteOf, solve, withHiddenProblems} from './solve.ts';
import {conditionOf} from './words.ts';

/** The newest patch of the minor before. Empty up to 3.0, and if that minor is not known. */
export function minorBefore(release: string): string[] {
  const before = releaseOfMinorBefore(release);
  return before === undefined ? [] : [before];
}

/** An earlier release acts only through what it has left on the disks. Everything else was tried without it. */
const pastsIn = (allowed: Allowed): Allowed => ({
  members: [usualIn(allowed).members],
  use: valuesIn(allowed, 'use').includes('health') ? ['plain', 'health'] : ['plain'],
  first: ['follower'],
  trouble: ['none'],
});

/** `known`: the solution for a cluster that was created on the first release of the route. */
export async function withEarlierReleases(upgrade: Upgrade, known: SearchResult, runs: Runs): Promise<SearchResult> {
  const {earlier = [], now = upgrade.route[0]?.release ?? ''} = upgrade;
  const [cameFrom] = earlier;
  if (cameFrom === undefined || known.route === undefined) return known;
  const past = earlier.map((release) => ({release}));
  // Workarounds with a condition would hide problems from the clusters that do not need them.
  const isNeededByAll = known.problems.some(({condition, workaround}) => condition === undefined && workaround?.route);
  const older: Upgrade = {
    ...upgrade,
    route: [...past, ...(isNeededByAll ? known.route : upgrade.route)],
    now,
    isPastAssumed: true,
  };
  const knownWays = isNeededByAll ? [] : known.problems.flatMap(({cause, foundOn}) => (foundOn ? [] : cause.ways));
  const routeOfKnown = [...past, ...known.route];
  const found = await runs.limitedTo(pastsIn(runs.allowed), async () => {
    const {causes, settings} = await explore(older, runs, knownWays);
    return {...(await solve(older, causes, runs, known.route === upgrade.route ? [] : [routeOfKnown])), settings};
  });
  const sum = (name: keyof SearchResult['settings']): number => known.settings[name] + found.settings[name];
  const settings = {all: sum('all'), run: sum('run'), ok: sum('ok')};
  if (found.problems.length === 0) return {...known, settings};
  const inAnswer = (problem: Problem): Problem => {
    const {cause, workaround, foundOn = older.route} = problem;
    const conditions = new Set(cause.ways.map((way) => conditionOf(way, {...older, route: foundOn})));
    return {
      ...onRouteOf(upgrade, problem, older.route, past.length),
      foundOn,
      cameFrom,
      condition: [...conditions].join(', or if '),
      workaround:
        workaround?.route === undefined ? workaround : {...workaround, route: workaround.route.slice(past.length)},
    };
  };
  const problems = [...known.problems, ...found.problems.map(inAnswer)];
  return {...(await withHiddenProblems(upgrade, {problems, route: found.route?.slice(past.length)}, runs)), settings};
}
