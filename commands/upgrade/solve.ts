// commands/upgrade/solve.ts: from the causes of an exploration to one route that passes. One problem can hide the next, so the search continues
// until the route with all workarounds passes for every past.
import {must} from '../../base/assert.ts';
import type {FlagStep} from '../../deployment/steps/flags.ts';
import type {Alternative, Stage} from '../../deployment/steps/route.ts';
import {mergedRoute, stageIn} from '../../deployment/steps/route.ts';
import {isPast, PROPERTIES, usualIn} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import type {Cause, Failed, Occurrence} from './explore.ts';
import {attribute, isExplained, possibleSettings} from './explore.ts';
import {luckOf} from './luck.ts';
import type {Runs} from './runs.ts';
import {avoidableIn, avoidanceOf, conditionOf, problemOf} from './words.ts';
import {attemptsFor, workaroundFor} from './workaround.ts';

export interface Problem {
  readonly cause: Cause;
  /** Undefined: every cluster has the problem. */
  readonly condition: string | undefined;
  /** What goes wrong, as a sentence without a period. */
  readonly what: string;
  /** The flags to change, if the release rejects those of the one before it. */
  readonly flags?: FlagStep;
  /** Only a cluster that ran this earlier release has it. `foundOn` begins with it. */
  readonly cameFrom?: string;
  /** The same cluster also passes, with another order of its members or another timing. */
  readonly needsBadLuck?: true;
  /** The route on which it was found, if that is not the route of the upgrade: an earlier problem hides it there, or it has `cameFrom`. */
  readonly foundOn?: readonly Stage[];
  /** What was tried and helps; undefined: nothing did. */
  readonly workaround: (Partial<Pick<Alternative, 'route' | 'by' | 'first'>> & {readonly advice: string}) | undefined;
}

interface Solution {
  readonly problems: readonly Problem[];
  /** With all workarounds; undefined: some problem remains. */
  readonly route: readonly Stage[] | undefined;
}

/** How many problems can be behind each other. Each changes the route, so the search would end without this limit, too. */
const HIDDEN_MAX = 8;

/** `needed`: routes with the workarounds of another search. */
export async function solve(
  upgrade: Upgrade,
  causes: readonly Cause[],
  runs: Runs,
  needed: readonly (readonly Stage[])[] = [],
): Promise<Solution> {
  const problems: Problem[] = [];
  for (const cause of [...causes].sort((a, b) => bySeverity(a, b, upgrade)))
    problems.push(...(await problemsOf(upgrade, cause, runs)));
  // The first problem is the headline, which must not have a condition if the usual cluster fails.
  problems.sort((a, b) => Number(a.condition !== undefined) - Number(b.condition !== undefined));
  return withHiddenProblems(upgrade, {problems, route: routeWith(upgrade.route, problems, needed)}, runs);
}

/** Runs the route with all workarounds, and adds what fails on it. */
export async function withHiddenProblems(upgrade: Upgrade, solution: Solution, runs: Runs): Promise<Solution> {
  const problems = [...solution.problems];
  let {route} = solution;
  for (let round = 0; route !== undefined && route !== upgrade.route; round++) {
    const changed: Upgrade = {...upgrade, route};
    const failed = await remainingOn(changed, problems, runs);
    if (failed === undefined) break;
    const found: Cause[] = [];
    await attribute(changed, failed, runs, found);
    const hidden = await problemsOf(changed, must(found[0], 'a failed run has a cause'), runs);
    // Only clusters that need the changed route meet it.
    const conditions = problems.filter(({workaround}) => workaround?.route !== undefined).map((one) => one.condition);
    const before = conditions.includes(undefined) ? undefined : [...new Set(conditions)].join(', or if ');
    for (const problem of hidden)
      problems.push({...onRouteOf(upgrade, problem, changed.route), condition: problem.condition ?? before});
    route = round < HIDDEN_MAX ? routeWith(route, hidden) : undefined;
  }
  return {problems, route};
}

/** One problem for each workaround that the cause needs. */
async function problemsOf(upgrade: Upgrade, cause: Cause, runs: Runs): Promise<Problem[]> {
  const byWorkaround = new Map<string, Problem>();
  for (const part of partsOf(cause)) {
    const [way] = part.ways;
    const alternative = await workaroundFor(upgrade, part, runs);
    const advice = avoidanceOf(way, upgrade);
    const workaround = alternative ?? (advice === undefined ? undefined : {advice});
    const avoided = avoidableIn(way);
    const key = JSON.stringify(
      alternative ? [alternative.route, alternative.by] : [avoided, avoided && way.failure.stage],
    );
    const whole = joined(byWorkaround.get(key)?.cause, part);
    const condition = conditionOf(whole.ways[0], upgrade);
    const orders = (runs.allowed.first ?? PROPERTIES.first).map((first) => ({...way.setting, first}));
    byWorkaround.set(key, {
      cause: whole,
      ...(condition === undefined ? await luckOf(upgrade, way, orders, runs) : {condition}),
      what: problemOf(whole, upgrade),
      workaround,
    });
  }
  return [...byWorkaround.values()];
}

/** All workarounds together. What can be avoided during the upgrade needs no other route. */
function routeWith(
  route: readonly Stage[],
  problems: readonly Problem[],
  needed: readonly (readonly Stage[])[] = [],
): readonly Stage[] | undefined {
  if (problems.some(({workaround}) => workaround === undefined || workaround.by !== undefined)) return undefined;
  const routes = problems.flatMap(({workaround}) => (workaround?.route === undefined ? [] : [workaround.route]));
  return routes.length + needed.length === 0 ? route : mergedRoute(route, [...routes, ...needed]);
}

/** A run of the changed upgrade that fails: in the settings of its problems, or with any past that the cluster can have. */
function remainingOn(changed: Upgrade, problems: readonly Problem[], runs: Runs): Promise<Failed | undefined> {
  const waysOf = (hasRoute: boolean): Occurrence[] =>
    problems.filter(({workaround}) => (workaround?.route !== undefined) === hasRoute).flatMap(({cause}) => cause.ways);
  const usual = usualIn(runs.allowed);
  const pasts = possibleSettings(changed, runs.allowed).filter((setting) => isPast(setting, usual));
  const attempts = [
    ...attemptsFor(changed, waysOf(true), runs),
    ...pasts.flatMap((setting) => Array.from({length: runs.seeds}, (_, i) => ({setting, seed: runs.firstSeed + i}))),
  ];
  const avoided = waysOf(false);
  return runs.firstFailed(
    changed,
    attempts.filter(({setting}) => !avoided.some((way) => isExplained(setting, way))),
  );
}

/** The stages in an answer are those of the user's route. `earlierCount`: how many releases `foundOn` has in front of it. */
export function onRouteOf({route}: Upgrade, problem: Problem, foundOn: readonly Stage[], earlierCount = 0): Problem {
  const moved = <T extends Failed>(failed: T): T => ({
    ...failed,
    failure: {
      ...failed.failure,
      stage: stageIn(route, foundOn.slice(earlierCount), failed.failure.stage - earlierCount),
    },
  });
  const movedWay = (way: Occurrence): Occurrence => ({...moved(way), similar: way.similar.map(moved)});
  const [first, ...others] = problem.cause.ways;
  return {...problem, foundOn, cause: {...problem.cause, ways: [movedWay(first), ...others.map(movedWay)]}};
}

/** One cause for each value of the property that decides first: what helps one cluster may be useless for another. */
function partsOf(cause: Cause): Cause[] {
  const parts = new Map<string, Cause>();
  for (const way of cause.ways) {
    const [property] = way.conditions;
    if (property === undefined) return [cause];
    for (const failed of [way, ...way.similar]) {
      const value = failed.setting[property];
      const key = `${property} ${value}`;
      const known = parts.get(key);
      const hasValue = ({setting}: Failed): boolean => setting[property] === value;
      const deciding = {...way.deciding, [property]: [value]};
      const own = {...way, ...failed, deciding, similar: way.similar.filter(hasValue)};
      if (known === undefined) parts.set(key, {...cause, ways: [own]});
      else if (hasValue(way) && !known.ways.some(({setting}) => setting === way.setting))
        parts.set(key, {...known, ways: [...known.ways, own]});
    }
  }
  return [...parts.values()];
}

/** Two parts of one cause with the same workaround. If they have other conditions, those of the first are the simplest. */
function joined(first: Cause | undefined, second: Cause): Cause {
  if (first === undefined) return second;
  const [way, ...others] = first.ways;
  const [more, ...rest] = second.ways;
  if (way.conditions.join() !== more.conditions.join()) return {...first, ways: [way, ...others, ...second.ways]};
  const [property = 'members'] = way.conditions;
  const deciding = {...way.deciding, [property]: [...way.deciding[property], ...more.deciding[property]]};
  const similar = [...way.similar, more, ...more.similar];
  return {...first, ways: [{...way, deciding, similar}, ...others, ...rest]};
}

/** What stops members comes first, then what cannot be avoided any more, then what needs fewer properties. */
function bySeverity(one: Cause, other: Cause, upgrade: Upgrade): number {
  const firstIf = (has: (cause: Cause) => boolean): number => Number(has(other)) - Number(has(one));
  const stopsMembers = ({ways: [way, ...others]}: Cause): boolean =>
    [way, ...way.similar, ...others].some(({failure}) => failure.exit !== undefined);
  const isUnavoidable = ({ways: [way]}: Cause): boolean => avoidanceOf(way, upgrade) === undefined;
  return (
    firstIf(stopsMembers) || firstIf(isUnavoidable) || one.ways[0].conditions.length - other.ways[0].conditions.length
  );
}
