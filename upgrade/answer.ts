// upgrade/answer.ts: "is this upgrade safe?": explores an upgrade and finds a workaround for each problem.
import type {ClusterFacts} from './cluster-facts.ts';
import type {Cause, Deciding, Exploration, Failed} from './explore.ts';
import {explore, possibleSettings} from './explore.ts';
import type {FlagStep} from './flags.ts';
import {decisiveFlags, flagStep} from './flags.ts';
import type {Alternative, Stage} from './route.ts';
import {mergedRoute, stagesFrom} from './route.ts';
import type {RunsOptions, Upgrade} from './runs.ts';
import {Runs, unchanged} from './runs.ts';
import type {Allowed} from './setting.ts';
import {PROPERTY_NAMES, usualIn, valuesIn} from './setting.ts';
import type {ClusterState} from './states.ts';
import type {Section} from './steps.ts';
import {stepsOf} from './steps.ts';
import {avoidanceOf, conditionOf, flagAdvice, problemOf} from './words.ts';
import {passes, workaroundFor} from './workaround.ts';

/** `not-safe-if`: only clusters with a certain property have the problem. `undecided`: no problem was found, but some runs have no result, or a flag is not simulated. */
export type Safety = 'no-problem-found' | 'not-safe-if' | 'not-safe' | 'undecided';

export interface Problem {
  readonly cause: Cause;
  /** Undefined: every cluster has the problem. */
  readonly condition: string | undefined;
  /** What goes wrong, as a sentence without a period. */
  readonly what: string;
  /** The flags to change, if the release rejects those of the one before it. */
  readonly flags?: FlagStep;
  /** What was tried and helps; undefined: nothing did. */
  readonly workaround: (Partial<Pick<Alternative, 'route' | 'by'>> & {readonly advice: string}) | undefined;
}

export interface UpgradeAnswer {
  readonly safety: Safety;
  readonly upgrade: Upgrade;
  /** What the user's inputs show about the cluster. */
  readonly facts?: ClusterFacts;
  /** What the user wanted to know about. */
  readonly allowed: Allowed;
  /** The most serious one first. */
  readonly problems: readonly Problem[];
  /** What is wrong before the first member is upgraded. */
  readonly states?: readonly ClusterState[];
  /** The route with all workarounds, if it passes with every problem found; undefined: some problem remains. */
  readonly recommended: readonly Stage[] | undefined;
  /** What an operator does on the recommended route. */
  readonly steps: readonly Section[] | undefined;
  readonly settings: Exploration['settings'];
  /** Why some runs have no result. */
  readonly undecided: readonly string[];
  /** Flags of the user that change what clients or members observe, and that no run had. */
  readonly unsimulatedFlags?: readonly string[];
  readonly runCount: number;
}

/** Runs the upgrade in all settings. */
export async function answerUpgrade(upgrade: Upgrade, options: RunsOptions): Promise<UpgradeAnswer> {
  // Data directories are read from open files when they are needed; these cannot be sent to a thread.
  const runs = new Runs(upgrade.data === undefined ? options : {...options, threadCount: 1});
  try {
    return await answerWith(upgrade, runs);
  } finally {
    await runs.close();
  }
}

async function answerWith(upgrade: Upgrade, runs: Runs): Promise<UpgradeAnswer> {
  const {allowed, undecided} = runs;
  const problems = await flagProblems(upgrade, runs);
  const {causes, settings} = await explore(upgrade, runs);
  for (const cause of [...causes].sort((a, b) => bySeverity(a, b, upgrade))) {
    const byAdvice = new Map<string, Problem>();
    for (const part of partsOf(cause)) {
      const [way] = part.ways;
      const route = await workaroundFor(upgrade, part, runs);
      const advice = avoidanceOf(way, upgrade);
      const workaround = route ?? (advice === undefined ? undefined : {advice});
      const key = workaround?.advice ?? '';
      const whole = joined(byAdvice.get(key)?.cause, part);
      byAdvice.set(key, {
        cause: whole,
        condition: conditionOf(whole.ways[0], upgrade),
        what: problemOf(whole, upgrade),
        workaround,
      });
    }
    problems.push(...byAdvice.values());
  }
  const recommended = await recommendedRoute(upgrade, problems, runs);
  const [first] = stagesFrom(upgrade.route, upgrade.now);
  const unsimulatedFlags = first === undefined ? [] : decisiveFlags(first.release, upgrade.flags);
  const safety = safetyOf(problems, [...undecided, ...unsimulatedFlags]);
  const steps = recommended === undefined ? undefined : stepsOf(recommended, upgrade);
  return {
    safety,
    upgrade,
    ...(upgrade.facts === undefined ? {} : {facts: upgrade.facts}),
    allowed,
    problems,
    recommended,
    steps,
    settings,
    undecided,
    unsimulatedFlags,
    runCount: runs.count,
  };
}

/** Flags that a release rejects. All other runs change them on the way, so that they show what else is wrong. */
async function flagProblems({data: _data, ...upgrade}: Upgrade, runs: Runs): Promise<Problem[]> {
  const {route, flags, now} = upgrade;
  const [setting = usualIn(runs.allowed)] = possibleSettings(upgrade, runs.allowed);
  const problems: Problem[] = [];
  const stages = stagesFrom(route, now);
  for (const [i, {release}] of stages.entries()) {
    const before = stages[i - 1];
    const step = before === undefined ? undefined : flagStep(before.release, release, flags);
    if (before === undefined || step === undefined) continue;
    const hop = unchanged(upgrade, step);
    const failure = await runs.failureOf(hop, setting);
    if (failure?.exit === undefined) continue;
    const changed = await runs.failureOf({...upgrade, route: hop.route}, setting);
    const deciding = Object.fromEntries(PROPERTY_NAMES.map((name) => [name, valuesIn(runs.allowed, name)]));
    const way = {
      setting,
      seed: runs.firstSeed,
      failure,
      deciding: deciding as unknown as Deciding,
      conditions: [],
      similar: [],
    };
    const cause: Cause = {ids: [], isProven: false, ways: [way]};
    problems.push({
      cause,
      condition: undefined,
      what: problemOf(cause, hop),
      flags: step,
      workaround: changed?.exit?.message === failure.exit.message ? undefined : {advice: flagAdvice(step)},
    });
  }
  return problems;
}

function safetyOf(problems: readonly Problem[], undecided: readonly string[]): Safety {
  if (problems.length === 0) return undecided.length === 0 ? 'no-problem-found' : 'undecided';
  return problems.some(({condition}) => condition === undefined) ? 'not-safe' : 'not-safe-if';
}

/** All workarounds together. What can be avoided during the upgrade needs no other route. */
async function recommendedRoute(
  upgrade: Upgrade,
  problems: readonly Problem[],
  runs: Runs,
): Promise<readonly Stage[] | undefined> {
  if (problems.some(({workaround}) => workaround === undefined || workaround.by !== undefined)) return undefined;
  const routes = problems.flatMap(({workaround}) => (workaround?.route === undefined ? [] : [workaround.route]));
  if (routes.length === 0) return upgrade.route;
  const route = mergedRoute(upgrade.route, routes);
  const settings = problems
    .filter(({workaround}) => workaround?.route !== undefined)
    .flatMap(({cause}) => cause.ways.map(({setting}) => setting));
  return (await passes({...upgrade, route}, settings, runs)) ? route : undefined;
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
