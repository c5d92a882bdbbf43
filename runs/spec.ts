// runs/spec.ts: everything about a campaign as plain JSON, and the runs that follow from it. It has no
// absolute path and no password, so it can be sent to other machines. Guarantee: the shards of one campaign have no run
// in common, and together they have all.

import {createHash} from 'node:crypto';
import {z} from 'zod';
import {must} from '../base/assert.ts';
import {isCasePath} from '../base/case-path.ts';
import {fingerprintOf} from '../base/host/fingerprint.ts';
import {WITHHELD_RUNS} from '../base/withheld-runs.ts';
import {EXPERIMENTS} from '../cluster/probes/experiments/experiment-schema.ts';
import {buildOverride, buildsIn, choiceOf, type PlanOverride, planFileIn} from '../history/overrides.ts';
import {COST} from '../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL} from '../reports/baseline/differential-summary.ts';
import {TEST_VERDICTS} from '../reports/baseline/own-tests.ts';
import {BUILD_NAME, CHANGE_FIELDS, TESTED_BUILD} from './baseline/change/change.ts';

const whole = z.number().int().min(0);

export const SPEC_SCHEMA = z.object({
  id: z.string(),
  /** Version and commit of etcdsim, see codeName(). */
  code: z.string(),
  /**
   * Each seed runs on all of them. A case has its path from the folder of the command as its name.
   * Without a release: its own. `takesTurns`: see RunOrder.
   */
  targets: z
    .array(z.object({scenario: z.string(), release: z.string().optional(), takesTurns: z.literal(true).optional()}))
    .min(1),
  /** Scenarios and cases that were named, as by `all`, but cannot run with these options. */
  skipped: z.array(z.string()).optional(),
  /** Those that a problem of the set-up keeps from running, such as a missing tool. */
  untested: z.array(z.object({scenario: z.string(), why: z.string()})).optional(),
  /** The files of the cases. `hash`: see hashOfFile(). `text`: the contents, if they are data and no code. */
  cases: z.array(z.object({name: z.string(), hash: z.string(), text: z.string().optional()})),
  /** Not empty: all members are real. */
  binaries: z.array(z.object({release: z.string(), hash: z.string()})),
  /** Settings for the scenarios; cases have their own. */
  overrides: z.array(z.object({path: z.string(), value: z.unknown()})),
  plant: z.string().optional(),
  /** Present in a public job of CI; see runs/secrecy/. `secret`: the fingerprint of the secret, if the job has one. */
  secrecy: z.object({secret: z.string().optional()}).optional(),
  /** The build before the change. */
  baseline: z
    .object({
      build: BUILD_NAME,
      /** Its release, and the release of the binary in whose place it runs. */
      release: z.string(),
      replaces: z.string(),
      /** etcd is the same file, but etcdctl, etcdutl or the driver is not. */
      hasOtherTools: z.literal(true).optional(),
      ...CHANGE_FIELDS,
    })
    .optional(),
  /** Present in a night: a campaign that tests a binary without --baseline. If its build has changed, `baseline` is the last one. */
  past: z
    .object({
      /** Tonight's, with the commit of its checkout if the binary names none. */
      build: TESTED_BUILD,
      /** The builds with which it is compared, the newest first. It also has those that are missing. */
      earlier: z.array(TESTED_BUILD),
      /** Why the oldest of the missing ones cannot be used, without a full stop. */
      whyLacking: z.string().optional(),
      /** Since the last night. `located`: `baseline.changed` has all of it. */
      change: z.enum(['none', 'located', 'unknown']),
      /** The entries of `Etcdsim-Accept` in the commits since the earlier builds. */
      accepts: z.array(z.string()),
    })
    .optional(),
  /** Present if `pull-request` has built etcd itself. They run in real time, so attempts and shards can differ in them. */
  ownTests: z
    .array(
      z.object({folder: z.string(), name: z.string(), verdict: z.enum(TEST_VERDICTS), detail: z.string().optional()}),
    )
    .optional(),
  /** Of all shards together. Without `last`, only a limit ends the campaign. */
  seeds: z.object({first: whole, last: whole.optional()}),
  /** `index` counts from 1. */
  shard: z.object({index: whole.min(1), count: whole.min(1)}),
  /** They can change when a campaign is continued. Each scenario must run with `requireAll`, or without `minRuns`. */
  limits: z.object({
    timeMs: z.number().optional(),
    /** Absent: the number of causes ends no campaign. */
    stopAfter: whole.optional(),
    minRuns: whole.optional(),
    requireAll: z.boolean().optional(),
    /** Of the built-in scenarios, only the search must run. Later nights get to the others. */
    takesTurns: z.boolean().optional(),
    /** What triggers the listed bugs; see schedule/avoid.ts. */
    avoided: z.array(z.string()).optional(),
    /** Any behaviour that differs from the baseline fails the job. */
    sameBehaviour: z.boolean().optional(),
    /**
     * A pull request passes only if its change was tested. `in-build`: the builds are known to be those before and after it.
     * `claimed`: only the user says so.
     */
    change: z.enum(['in-build', 'claimed']).optional(),
    /** The names in the accept file, because an accepted finding must not end a part of the experiments. */
    accepted: z.array(z.string()).optional(),
    /** The part of the experiments that the first seed makes, if earlier campaigns have made some. */
    firstPart: whole.optional(),
  }),
});

export type CampaignSpec = Readonly<z.infer<typeof SPEC_SCHEMA>>;

type Targets = CampaignSpec['targets'];

/** What identifies a run in a campaign. */
export interface RunKey {
  readonly scenario: string;
  /** As in the targets of the campaign. */
  readonly release?: string | undefined;
  readonly seed: number;
}

/** Equal for all shards of one campaign, and for a campaign that is continued with other limits or another state. */
export function campaignKey(spec: CampaignSpec): string {
  const {shard: _shard, limits: _limits, past: _past, ownTests: _ownTests, ...rest} = spec;
  const drivers = driverHashesOf(rest);
  return fingerprintOf({...rest, overrides: withoutDrivers(rest.overrides), ...(drivers.length > 0 && {drivers})});
}

/** Of a driver, only the hash must agree: each machine has its own cache, and its own reason if it has no driver. */
export const driverHashesOf = ({overrides}: Pick<CampaignSpec, 'overrides'>): string[] =>
  Object.values(buildsIn(overrides) ?? {}).flatMap(({driver}) => driver?.sha256 ?? []);

export const withoutDrivers = (overrides: readonly PlanOverride[]): PlanOverride[] =>
  overrides.map((override) => {
    const choice = choiceOf(override);
    if (choice.kind !== 'build') return override;
    const {driver: _driver, withoutDriver: _reason, isClientBroken: _isBroken, ...build} = choice.build;
    return buildOverride(choice.release, build);
  });

/** Has the state had another build than tonight's? */
export const hasEarlierBuild = ({past}: Pick<CampaignSpec, 'past'>): boolean =>
  past !== undefined && past.earlier.length > 0;

/** The scenario that finds the most, and has the largest part of a campaign. */
export const SEARCH = 'search';

/** Does the campaign pass only if each of its scenarios has run? */
export const needsEveryScenario = ({limits}: Pick<CampaignSpec, 'limits'>): boolean =>
  limits.requireAll ?? limits.minRuns === undefined;

/** Those that need not run even then: cases and scenarios that take turns, and the costs, which wait for their share of the time. */
export function optionalScenariosOf(spec: Pick<CampaignSpec, 'targets' | 'shard' | 'limits'>): Set<string> {
  const {requireAll = false, takesTurns = false} = spec.limits;
  const names = scenariosOf(spec);
  return new Set([
    ...(requireAll && spec.shard.count === 1 ? [] : inTurnsOf(spec)),
    ...(takesTurns && !requireAll ? names.filter((name) => name !== SEARCH && !isCasePath(name)) : []),
    ...(names.length > 1 ? [COST] : []),
  ]);
}

/** Is it about one change, as with --baseline? Then old bugs are none of its business. A night lists them. */
export const isReview = ({baseline, past}: Pick<CampaignSpec, 'baseline' | 'past'>): boolean =>
  baseline !== undefined && past === undefined;

/** Is it a night on the build of the last night? */
export const isUnchanged = ({past}: Pick<CampaignSpec, 'past'>): boolean => past?.change === 'none';

/** Is the baseline the same file as the tested build? */
export const isOwnBaseline = ({baseline, overrides}: Pick<CampaignSpec, 'baseline' | 'overrides'>): boolean =>
  baseline !== undefined &&
  baseline.hasOtherTools !== true &&
  buildsIn(overrides)?.[baseline.replaces]?.sha256 === baseline.build.sha256;

/** Its SHA-256; empty: there is none. */
export const lastBuildOf = ({overrides}: CampaignSpec): string =>
  Object.values(buildsIn(overrides) ?? {}).at(-1)?.sha256 ?? '';

/** They take the place of a scenario, and each seed is one of their parts. */
export const PARTS: readonly string[] = [DIFFERENTIAL, COST, EXPERIMENTS];

/** Is it one of those? A plan of the user can have that name too. */
export const isPart = ({overrides}: Pick<CampaignSpec, 'overrides'>, scenario: string): boolean =>
  PARTS.includes(scenario) && planFileIn(overrides) === undefined;

/** Counts from 0 over all shards. */
export const partIndexOf = ({limits, seeds}: CampaignSpec, {seed}: RunKey): number =>
  (limits.firstPart ?? 0) + seed - seeds.first;

/** The scenarios and cases, each once. */
export const scenariosOf = ({targets}: Pick<CampaignSpec, 'targets'>): string[] => [
  ...new Set(targets.map(({scenario}) => scenario)),
];

/** Such a campaign ends when it has compared all actions, and says nothing about failures. */
export const hasOnlyCost = (spec: Pick<CampaignSpec, 'targets' | 'overrides'>): boolean =>
  scenariosOf(spec).join() === COST && isPart(spec, COST);

/** A campaign of only these has a fixed number of runs. */
export const endsByItself = (names: readonly string[]): boolean =>
  names.length > 0 && names.flatMap((name) => name.split(',')).every((name) => name === DIFFERENTIAL || name === COST);

/** The cases that take turns (see RunOrder). A shard or a short campaign need not run all of them. */
export const inTurnsOf = ({targets}: Pick<CampaignSpec, 'targets'>): string[] =>
  scenariosOf({targets: targets.filter(({takesTurns}) => takesTurns === true)});

/** The seeds of an id begin at a multiple of this, plus one. */
const SEEDS_PER_ID = 1_000_000;
const PLACES = 9_000_000_000;

/** Where the seeds of an id begin: at one of nine billion places. */
export function firstSeedOf(id: string): number {
  const place = createHash('sha256').update(id).digest().readUIntBE(0, 6) % PLACES;
  return (place + 1) * SEEDS_PER_ID + 1;
}

/** Each later seed has this part of the targets that take turns. */
const TURN_PARTS = 8;

type Ordered = Pick<CampaignSpec, 'targets' | 'seeds' | 'shard'>;

const orderOfAllShards = (spec: Ordered): RunOrder => new RunOrder({...spec, shard: {index: 1, count: 1}});

/** The key under which a withheld run is stored: its number in the campaign, in place of its scenario and seed. */
export const withheldKeyOf = (spec: Ordered, run: RunKey): RunKey => ({
  scenario: WITHHELD_RUNS,
  seed: must(orderOfAllShards(spec).numberOf(run), 'it is a run of the campaign'),
});

/** The run for which such a key stands. Any other key stays as it is. */
export function realKeyOf(spec: Ordered, run: RunKey): RunKey {
  if (run.scenario !== WITHHELD_RUNS || !Number.isSafeInteger(run.seed) || run.seed < 0) return run;
  return orderOfAllShards(spec).at(run.seed);
}

/**
 * The runs of one shard, numbered from 0; schedule/ decides when each starts. Shard 3/16 has the third seed and every 16th
 * after it. The first seed of the campaign runs on all targets. Later seeds have only the next few of those that take
 * turns: the many shipped cases, in which a seed changes only the timing.
 */
export class RunOrder {
  /** Infinity if the seeds have no end. */
  readonly count: number;
  private readonly spec: Ordered;
  private readonly steady: Targets;
  private readonly inTurns: Targets;
  private readonly turnCount: number;
  private readonly campaignFirst: number;
  private readonly first: number;
  private readonly step: number;
  /** Runs of each seed, and how many more the first seed of this shard has. */
  private readonly length: number;
  private readonly extraCount: number;

  constructor(spec: Ordered) {
    const {targets, seeds, shard} = spec;
    this.spec = spec;
    this.steady = targets.filter(({takesTurns}) => takesTurns !== true);
    this.inTurns = targets.filter(({takesTurns}) => takesTurns === true);
    this.turnCount = Math.ceil(this.inTurns.length / TURN_PARTS);
    this.campaignFirst = seeds.first;
    this.first = seeds.first + shard.index - 1;
    this.step = shard.count;
    this.length = this.steady.length + this.turnCount;
    this.extraCount = shard.index === 1 ? targets.length - this.length : 0;
    const last = seeds.last ?? Number.POSITIVE_INFINITY;
    const seedCount = Math.floor((last - this.first) / this.step) + 1;
    this.count = seedCount > 0 ? seedCount * this.length + this.extraCount : 0;
  }

  at(number: number): RunKey {
    const round = Math.max(0, Math.floor((number - this.extraCount) / this.length));
    const seed = this.first + round * this.step;
    const target = this.targetsOf(seed)[number - this.startOf(round)];
    const {takesTurns: _, ...key} = must(target, 'a campaign has a target');
    return {...key, seed};
  }

  /** Undefined: it is no run of this shard. */
  numberOf(key: RunKey): number | undefined {
    const run = realKeyOf(this.spec, key);
    const round = (run.seed - this.first) / this.step;
    if (!Number.isInteger(round) || round < 0) return undefined;
    const place = this.targetsOf(run.seed).findIndex(
      ({scenario, release}) => scenario === run.scenario && release === run.release,
    );
    const number = this.startOf(round) + place;
    return place >= 0 && number < this.count ? number : undefined;
  }

  /** The next run of a target: its first one, or the one after this seed. Undefined: there is none. */
  after(target: Omit<RunKey, 'seed'>, seed: number | undefined): RunKey | undefined {
    const from = seed === undefined ? this.first : seed + this.step;
    // The seeds of a shard repeat their turns after at most this many.
    for (let round = 0; round <= this.inTurns.length; round++) {
      const run = {...target, seed: from + round * this.step};
      if (this.numberOf(run) !== undefined) return run;
    }
    return undefined;
  }

  private startOf(round: number): number {
    return round === 0 ? 0 : round * this.length + this.extraCount;
  }

  private targetsOf(seed: number): Targets {
    const {inTurns, turnCount} = this;
    if (seed === this.campaignFirst || turnCount === 0) return this.spec.targets;
    const from = ((seed - this.campaignFirst - 1) * turnCount) % inTurns.length;
    const due = inTurns.slice(from, from + turnCount);
    return [...this.steady, ...due, ...inTurns.slice(0, turnCount - due.length)];
  }
}
