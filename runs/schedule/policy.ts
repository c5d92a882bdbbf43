// runs/schedule/policy.ts: the sources of a campaign's work, and the share that each gets. All follow one rule: the next
// piece of work comes from the source that has had least for its share. A source that the campaign lacks, or that has
// nothing to do, leaves its share to the others. scheduler.ts applies the rule to runs, and turnsOf() to the work for causes.
//
// Only what decides the verdict waits for no turn: the runs that name the cause of a failure, its first comparison, and the
// replay of a regression. The known failures that a change may fix take the share of the replays in advance.
import {EXPERIMENTS} from '../../cluster/probes/experiments/experiment-schema.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL} from '../../reports/baseline/differential-summary.ts';
import {audits} from '../../scenarios/catalog/audits.ts';
import {lastTests} from '../../scenarios/catalog/last-tests.ts';
import type {SecondsByPurpose, Turns} from '../causes/turns.ts';
import {type CampaignSpec, isOwnBaseline, isPart, isReview, isUnchanged, SEARCH} from '../spec.ts';

/**
 * The shares of new runs. `scenarios` are all others and the user's cases, and `cases` are the shipped ones.
 * - usual: on the model, with --seeds, and with scenarios that the user has named.
 * - night: `all` on a binary. There, FOR_FINDS is added.
 * - unchanged: a night on the last night's build. Audits and cases would mostly repeat what they did then.
 * - change: with a baseline that differs, which in a night holds for its beginning.
 */
const OF_RUNS = {
  search: {usual: 50, night: 44, unchanged: 88, change: 30},
  audits: {usual: 22, night: 28, unchanged: 3, change: 2},
  lastTests: {usual: 4, night: 6, unchanged: 4, change: 2},
  scenarios: {usual: 17, night: 3, unchanged: 1, change: 9},
  cases: {usual: 3, night: 1, unchanged: 0.5, change: 4},
  experiments: {usual: 8, night: 3, unchanged: 1.5, change: 18},
  differential: {usual: 33, night: 8, unchanged: 2, change: 33},
  cost: {usual: 6, night: 2, unchanged: 0.5, change: 6},
} as const;

/** The sources divide it as they have found the new causes of the last nights. The search has it until one has found any. */
const FOR_FINDS = {night: 28, unchanged: 5} as const;
const NIGHTS_WITH_FINDS = 14;

/** The shares of the work for causes, where all new runs together have 100. */
const OF_CAUSES = {
  usual: {replays: 12, explanations: 16, comparisons: 100},
  unchanged: {replays: 4, explanations: 8, comparisons: 100},
} as const;
/** A task cannot stop within a run, so it can pass its limit. At this part of the time, its thread is ended. */
const OVERDRAWN = 0.25;

/** As long as the job for a pull request, and at most half of the night. */
const BEGINNING_SECONDS = 300;

/** A review looks for changed answers first, because they are the cheapest to find, and the commonest. */
const ANSWERS = {seconds: 60, factor: 6} as const;

/** Only the search goes through a client or a proxy, and experiments hold only members. */
const FACTORS_WITHOUT_MEMBERS: Readonly<Partial<Record<SourceName, number>>> = {search: 4, experiments: 0.1};

/** Experiments hold only at lines of etcd. */
const FACTORS_OF_LIBRARIES: typeof FACTORS_WITHOUT_MEMBERS = {experiments: 0.1};

const AUDITS: readonly string[] = audits.map(({name}) => name);

export type SourceName = keyof typeof OF_RUNS;

export const hasChange = (spec: CampaignSpec): boolean => spec.baseline !== undefined && !isOwnBaseline(spec);

export function sourceOf({scenario, takesTurns}: CampaignSpec['targets'][number], spec: CampaignSpec): SourceName {
  if (takesTurns === true) return 'cases';
  if (scenario === SEARCH) return scenario;
  // Among the audits, which each run once before any runs twice, it would get one short run.
  if (scenario === lastTests.name) return 'lastTests';
  // In a review, the change decides between audits and other scenarios.
  if (AUDITS.includes(scenario) && !(isReview(spec) && hasChange(spec))) return 'audits';
  const isOwnSource = scenario === DIFFERENTIAL || scenario === EXPERIMENTS || scenario === COST;
  return isOwnSource && isPart(spec, scenario) ? scenario : 'scenarios';
}

/** An earlier campaign: by scenario, its runs and its new causes. */
export interface EarlierNight {
  readonly scenarios: Readonly<Record<string, number>>;
  readonly finds?: Readonly<Record<string, number>> | undefined;
}

function partOfFinds(source: SourceName, spec: CampaignSpec, nights: readonly EarlierNight[]): number {
  const recent = nights.slice(-NIGHTS_WITH_FINDS);
  const targets = [...new Map(spec.targets.map((one) => [one.scenario, one])).values()];
  const findsOf = (some: typeof targets): number =>
    some.reduce((sum, {scenario}) => recent.reduce((all, {finds}) => all + (finds?.[scenario] ?? 0), sum), 0);
  const total = findsOf(targets);
  if (total === 0) return Number(source === SEARCH);
  return findsOf(targets.filter((target) => sourceOf(target, spec) === source)) / total;
}

/** The share of a source, after runs that have taken so many seconds. */
export function shareOf(
  source: SourceName,
  spec: CampaignSpec,
  nights: readonly EarlierNight[],
): (runSeconds: number) => number {
  const {usual, change, ...ofNights} = OF_RUNS[source];
  const night = isUnchanged(spec) ? 'unchanged' : 'night';
  const {takesTurns = false, timeMs} = spec.limits;
  const later = takesTurns ? ofNights[night] + FOR_FINDS[night] * partOfFinds(source, spec, nights) : usual;
  if (!hasChange(spec)) return () => later;
  const {sparesMembers, changed, ofLibraries} = spec.baseline ?? {};
  const isOfLibraries = ofLibraries !== undefined && ofLibraries.length === changed?.length;
  const factors = sparesMembers === true ? FACTORS_WITHOUT_MEMBERS : isOfLibraries ? FACTORS_OF_LIBRARIES : {};
  const first = change * (factors[source] ?? 1);
  // Without a time limit, the order of the runs must not depend on the speed of the machine.
  if (timeMs === undefined) return () => first;
  const isEarly = source === 'differential' && sparesMembers !== true;
  if (isReview(spec)) return (runSeconds) => first * (isEarly && runSeconds < ANSWERS.seconds ? ANSWERS.factor : 1);
  return (runSeconds) => (runSeconds < Math.min(BEGINNING_SECONDS, timeMs / 2_000) ? first : later);
}

export interface Progress {
  readonly threadCount: number;
  /** Infinity without a time limit. */
  readonly limitSeconds: number;
  readonly secondsLeft: number;
  /** Of the runs that have ended. */
  readonly runSeconds: number;
  readonly runWork: number;
  /** With all the time that running tasks may take. */
  readonly promised: SecondsByPurpose;
  /** The threads that replay, explain or compare thoroughly. */
  readonly longCount: number;
  /** See isUnchanged(). */
  readonly isUnchanged: boolean;
}

/** What may begin while new seeds are left. Half of the threads always stay with those. */
export function turnsOf(progress: Progress): Turns {
  const {threadCount, limitSeconds, secondsLeft, runSeconds, runWork, promised, longCount} = progress;
  const shares = OF_CAUSES[progress.isUnchanged ? 'unchanged' : 'usual'];
  const isDue = (purpose: keyof typeof shares): boolean =>
    longCount < threadCount / 2 && promised[purpose] / shares[purpose] < runSeconds / 100;
  // Without a time limit, explanations follow the last run. Then no timing decides which run each one takes.
  if (!Number.isFinite(limitSeconds)) return {explains: false, replaySeconds: isDue('replays') ? limitSeconds : 0};
  const {replays, explanations} = shares;
  const secondsPerShare = (limitSeconds * threadCount) / (100 + replays + explanations);
  const left = (share: number, used: number): number => Math.max(0, share * secondsPerShare - used);
  return {
    explains: isDue('explanations'),
    compares: isDue('comparisons'),
    replaySeconds: isDue('replays') ? left(replays, promised.replays) : 0,
    triesFixes: left(replays, promised.replays) > 0,
    explanationSeconds: left(explanations, promised.explanations),
    secondsPerEvent: runWork > 0 ? runSeconds / runWork : 0,
    expectsCauses: secondsLeft > limitSeconds / 2,
  };
}

/** Workers make the runs, so these threads take no time from them. But replays must leave time for what decides the verdict. */
export function turnsBesideWorkers({threadCount, limitSeconds, secondsLeft, promised}: Progress): Turns {
  if (!Number.isFinite(limitSeconds)) return {explains: false};
  const partOf = (seconds: number): number => Math.max(0, OVERDRAWN * seconds * threadCount - promised.replays);
  return {explains: true, replaySeconds: partOf(limitSeconds - secondsLeft) > 0 ? partOf(limitSeconds) : 0};
}

export const isOverdrawn = (
  {replays, explanations}: SecondsByPurpose,
  limitSeconds: number,
  threadCount: number,
): boolean => replays + explanations >= OVERDRAWN * limitSeconds * threadCount;
