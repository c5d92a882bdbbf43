// scenarios/run-scenario.ts: from a scenario and a seed to a run record: draws the plan, changes it as the user wants, runs it.

import {hashText} from '../base/digest.ts';
import {InputError, OptionError} from '../base/input-error.ts';
import {hasUsers} from '../cluster/clients/traffic/users.ts';
import {clientOf, type Engine, engineOf, releasesWithBinary} from '../history/engine.ts';
import type {PlanOverride} from '../history/overrides.ts';
import {buildsIn, hasNoExemptions, planFileIn, settingsIn} from '../history/overrides.ts';
import type {RunRecord} from '../history/run-record.ts';
import {hasFlagNamed} from '../server-core/release/flags.ts';
import {normalizeRelease} from '../server-core/release/released.ts';
import {hasAudit} from './audits.ts';
import {ALL_SCENARIOS} from './catalog.ts';
import {normalizeHistory} from './operations/histories.ts';
import {withBinaryFlags, withoutLackedFlags} from './plan/binary-flags.ts';
import {applyOverrides} from './plan/overrides.ts';
import type {Plan} from './plan/plan.ts';
import {parsePlan, planSchema, releasesOf} from './plan/plan.ts';
import {runPlan} from './plan/run-plan.ts';
import {missingTool} from './plan/setup-problem.ts';
import type {DrawChoice, Scenario} from './scenario.ts';
import {findScenario} from './scenario.ts';
import {constrained} from './search/constraints.ts';
import {drawPlan, withinMemory} from './search/draw.ts';
import {withFlags} from './search/draw-flags.ts';
import {withSituations} from './search/draw-situations.ts';
import {withOwnClients, withWorkloads} from './search/draw-workloads.ts';
import {withRaceStalls} from './search/race-stalls.ts';
import {besideDrawnTls} from './search/space/tls.ts';

export interface RunScenarioOptions {
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly overrides?: readonly PlanOverride[];
}

/**
 * Returns the plan of a seed with the overrides; with a plan of the user among them, that plan. Throws InputError for an unknown scenario and
 * for overrides that do not fit.
 */
export function planOf(
  scenarioName: string,
  {
    seed,
    overrides: given = [],
    through,
    redrawn,
    stretchCount,
  }: RunScenarioOptions & Pick<DrawChoice, 'through' | 'redrawn' | 'stretchCount'>,
): Plan {
  const overrides = settingsIn(given);
  const own = planFileIn(given);
  const builds = buildsIn(given);
  const prepare = builds === undefined ? (plan: unknown) => plan : withBinaryFlags;
  if (own !== undefined) return applyOverrides(parsePlan(prepare(own.plan), own.file), overrides, undefined, prepare);
  const scenario = findScenario(ALL_SCENARIOS, scenarioName);
  const {choice: chosen, rest} = splitOverrides(overrides);
  const engine = engineOf({overrides: given});
  const binaries = releasesWithBinary(engine) ?? [];
  const choice = withBinaries(scenario, chosen, engine);
  const isRateFixed = rest.some(({path}) => path === 'traffic' || path === 'traffic.operationsPerSecond');
  // Equal seeds draw different clusters, traffic and flags in each scenario: a campaign over all scenarios sees more of them.
  const seedOfPlan = hashText(`${scenario.name}:${seed}`);
  const exemptions = !hasNoExemptions(rest);
  const draw = (from: DrawChoice) => {
    const ofComplete = scenario.isComplete === true ? {engine, exemptions, through, redrawn, stretchCount} : {};
    const drawn = drawPlan(scenario.plansFor({...from, turn: seed, ...ofComplete}), seedOfPlan);
    if (clientOf(engine) !== undefined)
      return applyOverrides(besideProgram(withOwnClients(drawn)), rest, undefined, prepare);
    const busy = scenario.hasPlainTraffic === true ? withOwnClients(drawn) : withWorkloads(drawn, seedOfPlan);
    const used = hasUsers(drawn.traffic) ? busy : withoutSlowLogins(busy, engine);
    const fitting = hasAudit(used) || scenario.fitsEngine === true ? withoutLackedFlags(used, {}, builds) : used;
    const adapt = isRateFixed ? undefined : withinMemory;
    const changed = besideDrawnTls(fitting, rest, (plan) => applyOverrides(plan, rest, adapt, prepare));
    // The user's settings can forbid some of the drawn moves, but the user's own moves stay.
    if (changed.subset !== undefined && !rest.some(({path}) => /^(faults|requests)\b/.test(path)))
      return withRaceStalls(constrained(changed), Object.values(builds ?? {}));
    // Audits draw their own flags, and have no faults.
    if (hasAudit(changed) || scenario.isComplete === true) return changed;
    const fixed = new Set(rest.map(({path}) => path));
    const given = new Set(overrides.map(({path}) => path));
    const isFixed = (path: string) => given.has(path) || given.has(path.split('.')[0] ?? path);
    const rare = withSituations(changed, seedOfPlan, {isFixed});
    return withoutLackedFlags(
      withFlags(rare, seedOfPlan, fixed),
      {...changed.cluster.flags, ...changed.cluster.binaryFlags},
      builds,
    );
  };
  const plan = draw(choice);
  const hasBinaries = binaries.length === 0 || releasesOf(plan).every((release) => binaries.includes(release));
  const isRunnable = hasBinaries && (builds === undefined || missingTool(plan, builds) === undefined);
  // A drawn history may begin with an older release, which is not among the given ones, or with a restore.
  return isRunnable || chosen.history !== undefined || plan.history === 'fresh'
    ? plan
    : draw({...choice, history: 'fresh'});
}

/**
 * A binary without --bcrypt-cost needs a tenth of a CPU second for each login, and no virtual time, so one run with users
 * can take minutes. There, only the scenarios that are about users have them.
 */
function withoutSlowLogins(plan: Plan, {clock, program}: Engine): Plan {
  const isSlow = clock === 'virtual' && program === 'binary';
  if (!isSlow || releasesOf(plan).every((release) => hasFlagNamed(release, 'bcrypt-cost'))) return plan;
  const {users: _, ...workloads} = plan.traffic.workloads;
  return {...plan, traffic: {...plan.traffic, workloads}};
}

/**
 * The user's program must not fail because of our clients. So its plans get no random workloads and flags, which enable
 * authentication, fill the quota or lower limits, and our clients delete only their own keys.
 */
const besideProgram = ({traffic, requests: _, ...plan}: Plan): Plan => ({
  ...plan,
  traffic: {...traffic, weights: {...traffic.weights, get: Math.max(1, traffic.weights.get), deleteRange: 0}},
});

/**
 * Without --release and --path, a run on real binaries goes up through the given ones, or down if it is a downgrade. A
 * scenario for one release gets the newest that it can have, because older binaries are there for upgrades.
 */
function withBinaries(scenario: Scenario, choice: DrawChoice, engine: Engine): DrawChoice {
  const releases = releasesWithBinary(engine) ?? [];
  if (releases.length === 0 || (choice.release ?? choice.path) !== undefined) return choice;
  const through = {...choice, path: releases};
  const problem = problemOf(scenario, through);
  if (problem === undefined) return through;
  const newestFirst = releases.toReversed();
  const others =
    scenario.changesRelease === true
      ? [newestFirst, newestFirst.slice(0, 2)].map((path) => ({...choice, path}))
      : newestFirst.map((release) => ({...choice, release}));
  const fitting = others.find((one) => problemOf(scenario, one) === undefined);
  if (fitting !== undefined) return fitting;
  // Drawing it says why it does not fit.
  if (scenario.changesRelease !== true && releases.length === 1) return {...choice, release: releases[0]};
  const place = `${engine.clock === 'real' ? '--real-time' : '--binary'}: the path`;
  throw problem instanceof OptionError && problem.option === '--path' ? problem.named(place) : problem;
}

/** Why the scenario cannot take this choice; undefined: it can. */
function problemOf(scenario: Scenario, choice: DrawChoice): InputError | undefined {
  try {
    scenario.plansFor(choice);
    return undefined;
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
}

/**
 * Settings that the rest of a plan depends on are fixed before it is drawn: a plan for ten minutes has faults for ten minutes, and one for a
 * lone member has no faults on followers. All others change what was drawn. So do values that do not fit, to be reported with the rest.
 */
function splitOverrides(overrides: readonly PlanOverride[]): {
  readonly choice: DrawChoice;
  readonly rest: readonly PlanOverride[];
} {
  let choice: DrawChoice = {};
  const rest: PlanOverride[] = [];
  for (const override of overrides) {
    const fixed = choiceOf(override);
    if (fixed === undefined) rest.push(override);
    else choice = {...choice, ...fixed};
  }
  return {choice, rest};
}

const {cluster, safetyUs} = planSchema.shape;

function choiceOf({path, value}: PlanOverride): DrawChoice | undefined {
  switch (path) {
    case 'path':
      return {path: pathOf(value)};
    case 'history':
      return {history: normalizeHistory(String(value))};
    case 'safetyUs': {
      const {success, data} = safetyUs.safeParse(value);
      return success ? {safetyUs: data} : undefined;
    }
    case 'cluster.memberCount': {
      const {success, data} = cluster.shape.memberCount.safeParse(value);
      return success ? {memberCount: data} : undefined;
    }
    case 'cluster.release': {
      const {success, data} = cluster.shape.release.safeParse(value);
      return success ? {release: data} : undefined;
    }
    default:
      return undefined;
  }
}

/** `3.4.23,3.5.16` or a JSON list of releases. */
function pathOf(value: unknown): string[] {
  const parts: readonly unknown[] = Array.isArray(value) ? value : String(value).split(',');
  return parts.map((part) => normalizeRelease(String(part)));
}

/** Runs one seed and judges it. */
export function runScenario(scenarioName: string, options: RunScenarioOptions): RunRecord {
  const plan = planOf(scenarioName, options);
  const {seed, plant, overrides} = options;
  return runPlan(plan, {seed, plant, overrides}).record;
}
