// cli/run/run-command.ts: `etcdsim run`: checks the options, then runs one seed (run-seed.ts) or many (run-seeds.ts).

import {randomInt} from 'node:crypto';
import {statSync} from 'node:fs';
import {dirname} from 'node:path';
import {isCasePath} from '../../base/case-path.ts';
import {requireFolder} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {findPlant} from '../../cluster/plants.ts';
import {requireEmpty} from '../../deployment/files/data-dir-files.ts';
import {requireSameProcessor} from '../../explain/repeat/other-processor.ts';
import {engineOf, MODEL, repeatingOverrides} from '../../history/engine.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {
  binariesIn,
  binaryOverride,
  buildOverridesIn,
  buildsIn,
  choiceOf,
  NO_EXEMPTIONS_OVERRIDE,
  planFileIn,
  programIn,
} from '../../history/overrides.ts';
import type {Repeated, RunRecord} from '../../history/run-record.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import {caseNames, namedCase, releaseOn} from '../../library/file/run-file.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {untestedClientLine} from '../../reports/untested-client.ts';
import {allInOrder} from '../../runs/all.ts';
import {planOrRecord, readPlan} from '../../runs/jobs/plan-file.ts';
import {reportableOverrides, requireReportable} from '../../runs/jobs/robustness-write.ts';
import {requireNoCampaign} from '../../runs/output/claim-folder.ts';
import {readAccepted} from '../../runs/results/accepted-failures.ts';
import {withShippedCases} from '../../runs/shipped-cases.ts';
import type {StopLimits} from '../../runs/stopper.ts';
import {Stopper} from '../../runs/stopper.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {requireRunnable} from '../../scenarios/runnable.ts';
import {exitCodeOf} from '../exit-code.ts';
import {useBinaries} from '../options/binary-option.ts';
import {mayUseDriver, namesSearch, useDrivers} from '../options/driver-option.ts';
import {parseJobs, threadsForRuns} from '../options/jobs.ts';
import {overridesOf, releaseOverride, viewOverride} from '../options/plan-options.ts';
import {inPlaceOf, type ProgramGiven, programOverrides, requireBinaryFor} from '../options/program-option.ts';
import type {PathGiven} from '../options/release-path.ts';
import {withPath} from '../options/release-path.ts';
import {namesAll, scenarioNames, shippedCasesIn} from '../options/scenario-names.ts';
import {selectionOverrides} from '../options/selection-options.ts';
import type {SeedRange} from '../options/values.ts';
import {
  oneSeedNote,
  parseBinary,
  parseCount,
  parseRelease,
  parseSeed,
  parseSeeds,
  parseTimeLimitMs,
} from '../options/values.ts';
import {type WarningsGiven, warningOverrides} from '../options/warning-options.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {recordCommand} from '../records/record-command.ts';
import {repeatAndTell} from '../records/repeat.ts';
import {replayCommand} from '../records/replay-command.ts';
import {calmRun} from './calm-run.ts';
import {reproduceLine} from './reproduce.ts';
import {runSeed} from './run-seed.ts';
import {type NamedRuns, runSeeds} from './run-seeds.ts';

/** The options as commander returns them. */
export interface RunArguments extends PathGiven, ProgramGiven, WarningsGiven {
  readonly seed?: string;
  readonly seeds?: string;
  readonly jobs?: string;
  readonly members?: string;
  readonly release?: string;
  readonly clusterHistory?: string;
  readonly plan?: string;
  readonly realTime?: readonly string[];
  readonly binary?: readonly string[];
  /** No option: what `--binary` has given. */
  readonly builds?: readonly PlanOverride[];
  /** No option: what the words after `--` have given. */
  readonly program?: readonly PlanOverride[];
  readonly failOnDifference?: string;
  readonly failOnRace?: string;
  readonly failOnFinding?: string;
  readonly compare?: boolean;
  readonly asCase?: boolean;
  readonly for?: string;
  readonly exemptions?: boolean;
  readonly set: readonly string[];
  readonly plant?: string;
  readonly time?: string;
  readonly maxFailures?: string;
  readonly accept?: string;
  readonly out?: string;
  readonly junit?: string;
  readonly digests?: boolean;
  readonly twice?: boolean;
  readonly guided?: boolean;
  readonly trace?: boolean;
  readonly json?: boolean;
  readonly robustnessReport?: string;
  readonly explain?: boolean;
  /** No option: the run repeats a record, and differs from it. */
  readonly repeated?: Repeated | undefined;
  readonly isOfRecord?: boolean;
}

const ONE_SIMULATED_RUN =
  'takes one scenario, case file or plan and one seed, without --binary, --real-time or --black-box';

/** Runs and prints; returns the exit code. */
export async function runCommand(names: readonly string[], typed: RunArguments): Promise<number> {
  const program = programOverrides(typed);
  const named = withShippedCases(names);
  const binaries = await useBinaries(typed.binary ?? []);
  const builds = [
    ...(binaries.length > 0 && mayUseDriver(named, typed) ? await useDrivers(binaries) : binaries),
    ...selectionOverrides(typed),
    ...chosenWarnings(typed),
  ];
  const real = [
    ...(typed.realTime ?? []).map((text) => parseBinary(text).release),
    ...Object.keys(buildsIn(builds) ?? {}),
  ];
  const untested = namesSearch(named) ? untestedClientLine(builds) : undefined;
  if (untested !== undefined) console.error(untested);
  const release = typed.release === undefined ? {} : {release: parseRelease(typed.release, real, 'v2-and-v3')};
  return runGiven(named, {...withPath(typed, real), ...release, builds, program});
}

function chosenWarnings(typed: RunArguments): PlanOverride[] {
  const overrides = warningOverrides(typed);
  if (overrides.length > 0 && typed.binary === undefined)
    throw new InputError('--fail-on warning and --accept warning are for Go programs, which need --binary PATH');
  return overrides;
}

/** `given` has whole releases, and a path in the form of `--path`. */
async function runGiven(names: readonly string[], given: RunArguments): Promise<number> {
  const [file = ''] = names;
  const document = names.length === 1 && isCasePath(file) ? planOrRecord(file) : undefined;
  const isOfCase = document?.kind === 'record' && isCasePlan(document.record.plan);
  if (given.robustnessReport !== undefined && (isOfCase || (given.compare ?? given.asCase) === true))
    throw new InputError(`--robustness-report ${ONE_SIMULATED_RUN}`);
  if (given.command !== undefined && (isOfCase || (document === undefined && names.some(isCasePath))))
    throw new InputError('a program after -- is for scenarios; a case starts its programs with cluster.exec()');
  if (given.asCase === true) {
    if (document?.kind !== 'record')
      throw new InputError('--as-case takes a run record: etcdsim run run.json --as-case');
    return recordCommand(document.record, file);
  }
  if (names.length === 0 && given.plan !== undefined && given.seed !== undefined) {
    // Pages print this form of the command.
    const record = recordOfPlanFile(given.plan);
    if (record !== undefined && !isCasePlan(record.plan)) return runRecord(record, given.plan, given);
  }
  if (document === undefined) return runNamed(names, given);
  if (document.kind === 'plan') return runNamed([], {...given, plan: file});
  if (isOfCase) return replayCommand(file, given, {runsCode: true});
  const seed = (given.seed ?? given.seeds) === undefined ? {seed: String(document.record.seed)} : {};
  const {plant} = document.record;
  return runRecord(document.record, file, {...(plant === undefined ? {} : {plant}), ...given, ...seed});
}

/** Undefined: the file is no whole record. `--plan` needs only its plan, and says what is wrong with that. */
function recordOfPlanFile(file: string): RunRecord | undefined {
  try {
    const document = planOrRecord(file);
    return document?.kind === 'record' ? document.record : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** Runs the plan of a record. With its seed and without changes, that repeats the recorded run. */
async function runRecord(recorded: RunRecord, file: string, typed: RunArguments): Promise<number> {
  const {first, last} = rangeOf(typed);
  const changes = [...overridesOf(typed), ...(typed.realTime ?? []), ...(typed.program ?? [])];
  const isUnchanged = typed.plant === recorded.plant && changes.length === 0;
  // Without other members, the plan runs on the binaries that it was recorded with.
  const hasMembers = viewOverride(typed).length + (typed.realTime?.length ?? 0) > 0 || typed.release !== undefined;
  const overrides = repeatingOverrides(recorded);
  const ofRecord = programIn(overrides);
  if (!hasMembers || (ofRecord !== undefined && (typed.program ?? []).length === 0))
    requireSameProcessor(recorded, file);
  // The same holds for its program.
  const program = ofRecord === undefined ? {} : {program: [inPlaceOf(ofRecord, typed.program)]};
  // A seed gives the recorded run only with the recorded order of events.
  const schedule = first === recorded.seed ? overrides.filter((one) => choiceOf(one).kind === 'schedule') : [];
  const builds = hasMembers ? [...(typed.builds ?? []), ...schedule] : buildOverridesIn(overrides);
  const given = {...typed, ...program, builds};
  if (!isUnchanged || first !== recorded.seed || last !== first) return runNamed([], {...given, plan: file});
  const {record, repeated} = await repeatAndTell(recorded, file);
  const {seeds: _, ...rest} = given;
  return runNamed([], {...rest, seed: String(record.seed), plan: file, repeated, isOfRecord: true});
}

/** Runs scenarios or cases. */
async function runNamed(names: readonly string[], given: RunArguments): Promise<number> {
  if (names.length > 0 && names.every(isCasePath)) return runCases(names, given);
  const own = given.plan === undefined ? undefined : readPlan(given.plan, buildsIn(given.builds ?? []) !== undefined);
  if (own !== undefined && names.length > 0) throw new InputError('give a scenario or --plan, not both');
  if (own !== undefined && (given.path ?? given.clusterHistory) !== undefined)
    throw new InputError('--path and --cluster-history generate steps, but the steps of --plan are those of its file');
  if (own === undefined && names.length === 0)
    throw new InputError('no scenario given: pass a name (see `etcdsim scenarios`), `all`, or `--plan FILE`');
  const binaries = (given.realTime ?? []).map(parseBinaryOverride);
  const chosen = [
    ...(own === undefined ? [] : [own.override]),
    ...overridesOf(given),
    ...binaries,
    ...(given.program ?? []),
  ];
  requireBinaryFor(chosen);
  if (given.plant !== undefined) findPlant(given.plant);
  const range = rangeOf(given);
  const options = {seed: range.first, overrides: chosen};
  // A case starts its own programs.
  const cases = programIn(chosen) === undefined ? await shippedCasesIn(names, options) : [];
  const scenarios = own === undefined ? scenarioNames(names, options, cases) : [own.scenario];
  // A plan of the user stays as it is.
  const isForReport = given.robustnessReport !== undefined && own === undefined && scenarios.length === 1;
  const overrides = isForReport ? reportableOverrides(scenarios[0] ?? '', range.first, chosen) : chosen;
  const plans = scenarios
    .filter((name) => !cases.includes(name))
    .map((scenario) => planOf(scenario, {seed: range.first, overrides})); // rejects what is invalid before anything runs
  if (given.robustnessReport !== undefined && own !== undefined)
    requireReportable(plans.flatMap(releasesOf), 'the plan');
  if (given.compare === true) return compareOne(plans, range, overrides, given);
  for (const {scenario} of plans) requireRunnable(scenario, overrides, range.first);
  if (!namesAll(names)) return runAll({scenarios, words: scenarios}, range, overrides, given);
  const skipped = allInOrder().filter((name) => !scenarios.includes(name));
  return runAll({scenarios, inTurns: cases, skipped, words: names}, range, overrides, given);
}

/** `--compare`: one scenario and one seed in both worlds. */
async function compareOne(
  [plan, ...others]: readonly Plan[],
  {first, last}: SeedRange,
  overrides: readonly PlanOverride[],
  {json = false}: RunArguments,
): Promise<number> {
  const etcd = binariesIn(overrides);
  if (etcd === undefined) throw new InputError('--compare needs real binaries: add --real-time RELEASE=PATH');
  if (plan === undefined || others.length > 0 || first !== last)
    throw new InputError('--compare takes one scenario and one seed');
  const {compareRunCommand} = await import('../compare/compare-run.ts');
  return compareRunCommand(plan, etcd, {seed: first, json});
}

/** Cases have their own cluster and steps: only the release, the binaries and the seed can be chosen. */
async function runCases(paths: readonly string[], given: RunArguments): Promise<number> {
  for (const option of NOT_FOR_CASES) {
    const value = given[option];
    if (value === undefined || (Array.isArray(value) && value.length === 0)) continue;
    const name = option === 'clusterHistory' ? 'cluster-history' : option;
    throw new InputError(`--${name} is for scenarios; a case has its own cluster and steps`);
  }
  const names = (await Promise.all(paths.map((path) => caseNames(path, console.error)))).flat();
  const overrides = [
    ...releaseOverride(given.release),
    ...viewOverride(given),
    ...(given.exemptions === false ? [NO_EXEMPTIONS_OVERRIDE] : []),
    ...(given.realTime ?? []).map(parseBinaryOverride),
  ];
  const hasRange = (given.seed ?? given.seeds ?? given.time) !== undefined;
  const own = hasRange ? undefined : (await namedCase(names[0] ?? '')).options.seed;
  const range = hasRange ? rangeOf(given) : {first: own ?? 1, last: own ?? 1};
  if (given.robustnessReport !== undefined) await requireReportableCase(names[0] ?? '', given.release);
  if (given.compare === true) return compareInBothWorlds(names, range, overrides, given);
  return runAll({scenarios: names, words: names}, range, overrides, given);
}

/** Throws InputError if the initial members of the case have a release without a robustness report. */
async function requireReportableCase(name: string, chosen: string | undefined): Promise<void> {
  // A chosen release was checked before, and may be that of a binary.
  if (chosen !== undefined) return requireReportable([chosen], 'the case');
  const release = releaseOn(await namedCase(name), MODEL);
  const texts = typeof release === 'string' ? [release] : Object.values(release);
  const releases = texts.map((text) => releaseNamed(text, `${name}: release`, 'v2-and-v3'));
  requireReportable(releases, 'the case');
}

/** `--compare`: cases with one seed, in both worlds. */
async function compareInBothWorlds(
  names: readonly string[],
  {first: seed, last}: SeedRange,
  overrides: readonly PlanOverride[],
  {release, json = false}: RunArguments,
): Promise<number> {
  const etcd = binariesIn(overrides);
  if (etcd === undefined) throw new InputError('--compare needs real binaries: add --real-time RELEASE=PATH');
  if (seed !== last) throw new InputError('--compare takes one seed');
  const cases = await Promise.all(names.map(namedCase));
  const {compareCases} = await import('../compare/compare-case.ts');
  return compareCases(cases, etcd, {seed, json, release});
}

const NOT_FOR_CASES = [
  'members',
  'path',
  'clusterHistory',
  'plan',
  'for',
  'set',
] as const satisfies readonly (keyof RunArguments)[];

function parseBinaryOverride(text: string): PlanOverride {
  const {release, path} = parseBinary(text);
  return binaryOverride(release, path);
}

/** Runs scenarios or cases with these seeds. */
async function runAll(
  named: NamedRuns,
  range: SeedRange,
  overrides: readonly PlanOverride[],
  given: RunArguments,
): Promise<number> {
  const {scenarios, words} = named;
  const engine = engineOf({overrides});
  const isShort = engine.view === 'inside' && (given.for ?? given.plan) === undefined && !words.some(isCasePath);
  const shortCount = isShort ? scenarios.length * (range.last - range.first + 1) : Number.POSITIVE_INFINITY;
  // Real members that wait for a core or a disk miss their timeouts.
  const threadCount = parseJobs(given.jobs, engine.clock === 'real' ? 1 : threadsForRuns(shortCount));
  const limits = limitsOf(given);
  const isOne = range.first === range.last && scenarios.length === 1;
  const isGuided = given.guided === true;
  if (isGuided && (engine.clock === 'real' || planFileIn(overrides) !== undefined || words.some(isCasePath)))
    throw new InputError('--guided takes scenarios with simulated members, not cases, plan files or --real-time');
  if (isGuided && isOne) throw new InputError('--guided takes more than one seed: use --seeds 1..500 or --time 20m');
  if (given.trace === true && !isOne) throw new InputError('--trace goes with one scenario and one seed');
  if (given.trace === true && given.json === true)
    throw new InputError('--trace and --json cannot be combined: the trace is text, not JSON');
  if (given.robustnessReport !== undefined) {
    if (!isOne || engine.view !== 'inside') throw new InputError(`--robustness-report ${ONE_SIMULATED_RUN}`);
    requireEmpty(given.robustnessReport);
  }
  if (given.out !== undefined) requireFolder(given.out, '--out');
  requireNoCampaign(given.out ?? DEFAULT_OUT);
  if (given.junit !== undefined) requireFolder(dirname(given.junit), '--junit: folder');
  if (given.junit !== undefined && statSync(given.junit, {throwIfNoEntry: false})?.isDirectory() === true)
    throw new InputError(`--junit ${given.junit}: is a folder; name a file, such as junit.xml`);
  if (given.accept !== undefined && isOne)
    throw new InputError('--accept takes more than one seed: use --seeds 1..500 or --time 20m');
  const accepted = readAccepted(given.accept);
  const note = oneSeedNote(given.seeds);
  if (note !== undefined && given.json !== true) console.log(note);
  const stopper = new Stopper(limits);
  try {
    const calm = await calmRun(overrides, stopper);
    const run = (chosen: readonly PlanOverride[], seeds: SeedRange, output: RunArguments): Promise<number> => {
      const base = {plant: given.plant, overrides: chosen, twice: given.twice ?? false};
      return isOne
        ? runSeed({...base, scenario: scenarios[0] ?? '', seed: seeds.first}, {...output, stopper})
        : runSeeds({...named, range: seeds, base, threadCount, isGuided}, {...output, stopper, accepted});
    };
    if (!('failed' in calm)) return await run(calm.overrides, range, given);
    const {failed, result} = calm;
    console.error(
      result.verdict === 'violation'
        ? 'This fails without any fault, so no fault was tried.'
        : 'The run without faults has no result, so no fault was tried.',
    );
    // Scripts expect the files and the JSON of the runs that they have asked for.
    const explain = result.findings.some(({check}) => check !== 'program') && given.explain !== false;
    const code = await run(failed.overrides, {first: range.first, last: range.first}, {...given, explain});
    if (code !== 0) return code;
    console.error(`That depends on the seed. It shows with: ${reproduceLine(failed, failed)}`);
    return exitCodeOf(result.verdict === 'ok' ? 'unknown' : result.verdict);
  } finally {
    stopper.close();
  }
}

function limitsOf({time, maxFailures}: RunArguments): StopLimits {
  return {
    timeMs: time === undefined ? undefined : parseTimeLimitMs(time, '--time'),
    failuresMax:
      maxFailures === undefined ? undefined : parseCount(maxFailures, '--max-failures', 1, Number.MAX_SAFE_INTEGER),
  };
}

function rangeOf(given: RunArguments): SeedRange {
  if (given.seed !== undefined && given.seeds !== undefined) throw new InputError('give --seed or --seeds, not both');
  if (given.seeds !== undefined) return parseSeeds(given.seeds);
  if (given.seed === undefined && given.time !== undefined) return {first: 1, last: Number.MAX_SAFE_INTEGER};
  if (given.seed === undefined && given.maxFailures !== undefined)
    throw new InputError('--max-failures needs a number of seeds or a time limit: add --seeds 1..500 or --time 20m');
  const seed = given.seed === undefined ? randomInt(2 ** 31) : parseSeed(given.seed);
  return {first: seed, last: seed};
}
