// cli/campaign/campaign-spec.ts: the campaign that the arguments of `etcdsim campaign` describe. Everything is checked here,
// before anything is written.

import {randomBytes} from 'node:crypto';
import {isCasePath} from '../../base/case-path.ts';
import {InputError} from '../../base/input-error.ts';
import {findPlant} from '../../cluster/plants.ts';
import {codeName} from '../../explain/repeat/code-commit.ts';
import {engineOf, optionForBinary, releasesWithBinary} from '../../history/engine.ts';
import {type Build, binaryOverride, NO_EXEMPTIONS_OVERRIDE, type PlanOverride} from '../../history/overrides.ts';
import {counted} from '../../reports/format.ts';
import {planOrRecord, readPlan} from '../../runs/jobs/plan-file.ts';
import {checkedBinary, type LocalFiles} from '../../runs/local-files.ts';
import {secrecyOf} from '../../runs/secrecy/withhold.ts';
import {withShippedCases} from '../../runs/shipped-cases.ts';
import {type CampaignSpec, firstSeedOf, isOwnBaseline} from '../../runs/spec.ts';
import {buildsAt, useBinaries} from '../options/binary-option.ts';
import {mayCampaignUseDriver, useDriver, useDrivers} from '../options/driver-option.ts';
import {overridesOf, type PlanGiven, viewOverride} from '../options/plan-options.ts';
import {type ProgramGiven, programOverrides} from '../options/program-option.ts';
import {oneSeedNote, parseBinary, parseCount, parseRelease, parseSeeds, parseTimeLimitMs} from '../options/values.ts';
import {type WarningsGiven, warningOverrides} from '../options/warning-options.ts';
import {calmRun} from '../run/calm-run.ts';
import {reproduceLine} from '../run/reproduce.ts';
import {baselineOf} from './campaign-baseline.ts';
import {fromHere, targetsOf} from './campaign-targets.ts';
import {type DiffGiven, givenDiff} from './diff-option.ts';
import {earlierBuildsOf} from './earlier-builds.ts';
import {type FailOnGiven, failsOnRegression} from './fail-on.ts';
import type {NightBuilder} from './night-builder.ts';

/** The options as commander returns them. */
export interface SpecArguments
  extends Pick<PlanGiven, 'members' | 'for' | 'plan' | 'set'>,
    DiffGiven,
    ProgramGiven,
    FailOnGiven,
    WarningsGiven {
  readonly exemptions?: boolean | undefined;
  readonly release: readonly string[];
  readonly realTime: readonly string[];
  readonly binary?: readonly string[];
  readonly plant?: string;
  readonly time?: string;
  readonly seeds?: string;
  readonly id?: string;
  readonly shard?: string;
  readonly stopAfter?: string;
  readonly state: string;
  /** No option: the user has typed --state. */
  readonly isStateNamed?: boolean;
  readonly minRuns?: string;
  readonly requireAll?: boolean;
  readonly failOnChangedBehaviour?: boolean;
  readonly queue?: unknown;
  /** No option: it comes from --build. */
  readonly builder?: NightBuilder | undefined;
  /** No option: `pull-request` sets it. */
  readonly change?: CampaignSpec['limits']['change'];
}

export interface WantedCampaign {
  /** `keptId`: that of the campaign in the output folder, for a command that names none. */
  readonly specFor: (keptId: string | undefined) => CampaignSpec;
  readonly local: LocalFiles;
  /** What the user must know about it. */
  readonly notes: readonly string[];
  /** The time that went into builds and drivers, which does not count for --time. */
  readonly driversMs: number;
}

const DEFAULT_TIME = '10m';
const DEFAULT_STOP_AFTER = '10';
const SHARDS_MAX = 10_000;

const stateOf = (given: SpecArguments) => ({
  state: given.state,
  mayExecute: given.isStateNamed === true || failsOnRegression(given),
});

/** Throws InputError. */
export async function wantedCampaign(
  typed: readonly string[],
  given: SpecArguments,
  env: NodeJS.ProcessEnv = process.env,
): Promise<WantedCampaign> {
  const limits = limitsOf(given);
  const shard = parseShard(given.shard ?? '1/1');
  const seeds = given.seeds === undefined ? undefined : parseSeeds(given.seeds);
  if (seeds !== undefined && seeds.last - seeds.first + 1 < shard.count)
    throw new InputError(
      `--shard ${given.shard}: each shard needs a seed, but --seeds has ${counted(seeds.last - seeds.first + 1, 'seed')}`,
    );
  if (given.baseline !== undefined && (given.binary ?? []).length === 0)
    throw new InputError(
      `--baseline ${given.baseline}: it is the build before a change; add the build after it with --binary PATH`,
    );
  if (given.failOnChangedBehaviour === true && (given.baseline === undefined || given.queue !== undefined))
    throw new InputError(
      '--fail-on changed-behaviour compares each run with the baseline: add --baseline PATH, and use no --queue',
    );
  const namedId = idOf(given, shard, env);
  if (given.plant !== undefined) findPlant(given.plant);
  if (given.plant !== undefined && given.realTime.length > 0)
    throw new InputError('--plant and --real-time cannot be combined: plants are defects of simulated members');
  const secrecy = await secrecyOf(env, given.plant);
  const diff = await givenDiff(given);
  const binaries = await Promise.all(given.realTime.map(parseBinary).map(checkedBinary));
  const {before, chosen, driversMs} = await buildsOf(typed, given);
  const builds = viewOverride({realTime: given.realTime, builds: chosen});
  const startedMs = performance.now();
  const night = {...stateOf(given), id: namedId, overrides: builds, builder: given.builder};
  // A program or a deliberate defect fails in the same way on every build.
  const isNight = before === undefined && given.command === undefined && given.plant === undefined;
  const earlier = isNight ? await earlierBuildsOf(night) : undefined;
  const earlierMs = performance.now() - startedMs;
  const baseline = before === undefined ? earlier?.baseline : baselineOf(before, builds, diff);
  const engine = engineOf({
    overrides: [...builds, ...binaries.map(({release, path}) => binaryOverride(release, path))],
  });
  const real = releasesWithBinary(engine) ?? [];
  const texts = given.release.flatMap((text) => text.split(','));
  const releases = [...new Set(texts.map((text) => parseRelease(text, real, 'v2-and-v3')))];
  const missing = real.length === 0 ? undefined : releases.find((release) => !real.includes(release));
  if (missing !== undefined)
    throw new InputError(`--release ${missing}: add its binary with ${optionForBinary(engine, missing)}`);
  const program = programOverrides(given);
  if (program.length > 0 && (typed.some(isCasePath) || given.queue !== undefined))
    throw new InputError('a program after -- is for scenarios on this machine: give no case, plan or --queue with it');
  const wanted = program.length > 0 && typed.length === 0 && given.plan === undefined ? ['clients'] : typed;
  const {names, overrides: ofPlans} = namesAndOverrides(withShippedCases(wanted), given);
  const overrides = await withProfile([...ofPlans, ...builds, ...warningOverrides(given), ...program]);
  const {targets, skipped, untested, cases, notes} = await targetsOf(names, {
    releases,
    baseline: baseline && (isOwnBaseline({baseline: baseline.inSpec, overrides}) ? 'same-file' : 'differs'),
    overrides: [...overrides, ...binaries.map(({release, path}) => binaryOverride(release, path))],
  });
  const fixed = {
    code: codeName(),
    targets,
    skipped,
    untested,
    cases,
    binaries: binaries.map(({release, hash}) => ({release, hash})),
    overrides,
    ...(given.plant === undefined ? {} : {plant: given.plant}),
    ...(secrecy && {secrecy}),
    ...(baseline === undefined ? {} : {baseline: baseline.inSpec}),
    ...(earlier && {past: earlier.past}),
  };
  const isAll = names.includes('all') && names.every((name) => name === 'all' || isCasePath(name));
  const takesTurns = earlier !== undefined && isAll && given.seeds === undefined;
  return {
    specFor: (keptId) => {
      const id = namedId ?? keptId ?? randomBytes(6).toString('hex');
      return {
        id,
        ...fixed,
        seeds: seeds ?? {first: firstSeedOf(id)},
        shard,
        limits: {...limits, ...(takesTurns && {takesTurns})},
      };
    },
    local: {
      binaries: Object.fromEntries(binaries.map(({release, path}) => [release, path])),
      baseline: baseline?.build,
      earlier: earlier?.builds,
      mayExecuteState: night.mayExecute,
    },
    notes: [...(earlier?.notes ?? []), ...(baseline?.notes ?? []), ...notes, oneSeedNote(given.seeds)].filter(
      (note) => note !== undefined,
    ),
    driversMs: driversMs + earlierMs,
  };
}

interface CampaignBuilds {
  readonly before: [string, Build] | undefined;
  readonly chosen: readonly PlanOverride[];
  readonly driversMs: number;
}

/** Those of --baseline and --binary. Throws InputError. */
async function buildsOf(typed: readonly string[], given: SpecArguments): Promise<CampaignBuilds> {
  const [before] = given.baseline === undefined ? [] : await buildsAt([given.baseline], '--baseline');
  const buildingMs = performance.now();
  const paths = (await given.builder?.withTonight(given.binary ?? [])) ?? given.binary ?? [];
  const buildMs = performance.now() - buildingMs;
  const chosen = await useBinaries(paths, before?.[1]);
  if (chosen.length === 0 || !mayCampaignUseDriver(typed, given)) return {before, chosen, driversMs: buildMs};
  const startedMs = performance.now();
  return {
    chosen: await useDrivers(chosen),
    before: before && [before[0], await useDriver(before[1], {isBaseline: true})],
    driversMs: buildMs + performance.now() - startedMs,
  };
}

/** Throws InputError if the program does not pass without faults, because the campaign would then test nothing. */
async function withProfile(overrides: readonly PlanOverride[]): Promise<PlanOverride[]> {
  const calm = await calmRun(overrides);
  if (!('failed' in calm)) return [...calm.overrides];
  const {failed, result} = calm;
  throw new InputError(
    `without any fault, ${result.findings[0]?.message}. To see that run: ${reproduceLine(failed, failed)}`,
  );
}

function namesAndOverrides(typed: readonly string[], given: SpecArguments) {
  const plans = typed.filter((name) => isCasePath(name) && planOrRecord(name) !== undefined);
  const [file = given.plan] = plans;
  if (file !== undefined && typed.length + (given.plan === undefined ? 0 : 1) > 1)
    throw new InputError(`${file}: a plan is a campaign of its own; give it without scenarios, cases or other plans`);
  const {members, for: length, set, exemptions} = given;
  const settings = overridesOf({members, for: length, set, exemptions, plan: file});
  if (file !== undefined) {
    const {scenario, override} = readPlan(
      fromHere(file),
      (given.binary ?? []).length > 0 || given.builder !== undefined,
    );
    return {names: [scenario], overrides: [override, ...settings]};
  }
  if (typed.length > 0 && typed.every(isCasePath) && settings.some((one) => one !== NO_EXEMPTIONS_OVERRIDE))
    throw new InputError('--members, --for and --set are for scenarios; a case has its own cluster and steps');
  return {names: typed.length === 0 ? ['all'] : typed, overrides: settings};
}

export function limitsOf({seeds, time = seeds === undefined ? DEFAULT_TIME : undefined, ...given}: SpecArguments) {
  const {stopAfter = time === undefined ? DEFAULT_STOP_AFTER : undefined} = given;
  const count = (text: string, option: string): number => parseCount(text, option, 1, Number.MAX_SAFE_INTEGER);
  return {
    ...(time === undefined ? {} : {timeMs: parseTimeLimitMs(time, '--time')}),
    ...(stopAfter !== undefined && {stopAfter: count(stopAfter, '--stop-after')}),
    ...(given.minRuns === undefined ? {} : {minRuns: count(given.minRuns, '--min-runs')}),
    ...(given.requireAll === true ? {requireAll: true} : {}),
    ...(given.failOnChangedBehaviour === true ? {sameBehaviour: true} : {}),
    ...(given.change === undefined ? {} : {change: given.change}),
  };
}

/** Throws InputError. */
export function parseShard(text: string): CampaignSpec['shard'] {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (count < 1 || count > SHARDS_MAX)
    throw new InputError(
      `--shard ${text}: write it as 3/16 for the third of 16 parts, with at most ${SHARDS_MAX} parts`,
    );
  if (index < 1 || index > count) throw new InputError(`--shard ${text}: use 1/${count} to ${count}/${count}`);
  return {index, count};
}

/** Undefined: any id will do. */
function idOf(given: SpecArguments, {count}: CampaignSpec['shard'], env: NodeJS.ProcessEnv): string | undefined {
  // An empty one comes from a variable that is not set, and would give each night the same seeds.
  if (given.id !== undefined && !/^\P{Cc}{1,100}$/u.test(given.id.trim()))
    throw new InputError('--id: takes 1 to 100 characters in one line, such as the number of the build');
  const id = given.id ?? (env['GITHUB_RUN_ID'] || env['CI_PIPELINE_ID'] || undefined);
  if (id !== undefined || count === 1) return id;
  if (given.seeds !== undefined) return `seeds-${given.seeds}`;
  throw new InputError(
    `--shard ${given.shard}: all shards must agree on their seeds; give each the same --id, such as the number of the build, or --seeds`,
  );
}
