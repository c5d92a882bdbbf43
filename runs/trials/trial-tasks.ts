// runs/trials/trial-tasks.ts: which trial could change the verdict about a cause next. A quick trial takes a failed run as it
// is. If that decides nothing, a thorough one shrinks the run first.
import {buildsIn} from '../../history/overrides.ts';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import {bySameSeed, notCompared} from '../baseline/runs/compare-failure.ts';
import {type Group, type KeptRun, type Replay, runCountOf} from '../causes/found.ts';
import {keyOfRun} from '../causes/run-key.ts';
import type {RunSource} from '../causes/run-source.ts';
import type {CauseAnswer, TrialTask} from '../causes/tasks.ts';
import {baselineOf, type LocalFiles, subjectOf} from '../local-files.ts';
import {type CampaignSpec, isReview} from '../spec.ts';
import type {State} from '../state/state.ts';
import type {Age} from './age.ts';
import {comparisonIn, hasRun, presenceIn} from './presence.ts';
import {bestTrials, comparisonOf, decisiveTrial, isFinal} from './review.ts';
import {hasExactName, idOfBaseline, TrialTable} from './table.ts';
import {idOf, type Trial, trialOf} from './trial.ts';
import type {EarlierBuild, Tried} from './try-builds.ts';

interface Campaign {
  readonly spec: CampaignSpec;
  readonly state: State;
  readonly local?: LocalFiles | undefined;
}

interface Causes {
  readonly sourceOf: (run: KeptRun) => RunSource | undefined;
  readonly replays: ReadonlyMap<string, Replay>;
}

interface Attempt {
  readonly run: KeptRun;
  readonly isQuick: boolean;
  reduced?: Tried['reduced'];
}

/** A night has many more causes than a review, so only so many runs of each get a quick trial. */
const QUICK_IN_NIGHT_MAX = 3;

/** None for an upgrade, which has them among its members already. */
function olderReleasesFor({releases}: KeptRun, {overrides}: CampaignSpec): EarlierBuild[] {
  const all = Object.entries(buildsIn(overrides) ?? {});
  const [replaces] = all.at(-1) ?? [];
  if (replaces === undefined || releases.some((one) => one !== replaces)) return [];
  return all.slice(0, -1).map(([release, build]) => ({build, release, replaces, name: build}));
}

export class TrialTasks {
  private readonly campaign: Campaign;
  private readonly causes: Causes;
  private readonly table: TrialTable;
  /** The newest first. A merge has none. */
  private readonly builds: readonly EarlierBuild[];
  /** Also those that were ended without an answer, which are not begun again. */
  private readonly attempts = new Map<Group, Attempt[]>();
  private readonly running = new Set<Group>();

  constructor(campaign: Campaign, causes: Causes) {
    const {spec, state, local} = campaign;
    this.campaign = campaign;
    this.causes = causes;
    this.table = new TrialTable(state, spec);
    const [baseline, name] = [baselineOf(spec, local), spec.baseline?.build];
    this.builds = isReview(spec) ? (baseline && name ? [{...baseline, name}] : []) : (local?.earlier ?? []);
  }

  /** Undefined in a review. */
  ageOf(group: Group): Age | undefined {
    return isReview(this.campaign.spec)
      ? undefined
      : this.table.ageOf([group.name], [group], this.causes.replays.get(group.name));
  }

  isRegression(group: Group): boolean {
    return this.ageOf(group)?.verdict === 'regression';
  }

  /** With the baseline. In a night, only if that has shown a regression. */
  comparisonOf(group: Group): BaselineComparison | undefined {
    const {spec} = this.campaign;
    if (isReview(spec)) return comparisonOf(group, spec);
    const trial = this.newRegressionIn(group);
    return trial !== undefined && trial.build === idOfBaseline(spec) ? comparisonIn(trial) : undefined;
  }

  /** The row of this campaign that has made it a regression. */
  newRegressionIn(group: Group): Trial | undefined {
    const age = this.ageOf(group);
    return age?.verdict === 'regression' && age.trial.witness === undefined ? age.trial : undefined;
  }

  /** A trial runs, or the first one of a night is still to come. */
  isPending(group: Group): boolean {
    const isFirst = !isReview(this.campaign.spec) && !this.attempts.has(group);
    return this.running.has(group) || (isFirst && this.candidatesIn(group, true).length > 0);
  }

  /** Of a review: the run on which the verdict rests. Undefined: the same seed, an earlier attempt or a shard has decided it. */
  decidedBy(group: Group): Pick<Attempt, 'run' | 'reduced'> | undefined {
    const {spec} = this.campaign;
    const {reproduction} = (isReview(spec) ? decisiveTrial(group, spec) : undefined) ?? {};
    return this.attempts.get(group)?.findLast(({run}) => keyOfRun(run) === reproduction);
  }

  /** `groups`: the causes that are not accepted. */
  next(groups: readonly Group[], isQuick: boolean): [TrialTask, KeptRun] | undefined {
    for (const group of this.inOrder(groups)) {
      const run = this.candidatesIn(group, isQuick).find((one) => this.causes.sourceOf(one) !== undefined);
      const source = run && this.causes.sourceOf(run);
      if (run === undefined || source === undefined) continue;
      const task = this.taskOf(group, run, isQuick);
      this.attempts.getOrInsert(group, []).push({run, isQuick});
      this.running.add(group);
      return [{...task, run: source}, run];
    }
    return undefined;
  }

  /** `answer` undefined: the thread was ended. */
  finish(group: Group, {reproduction, builds, isQuick}: TrialTask, answer: CauseAnswer | undefined): void {
    this.running.delete(group);
    const attempt = this.attempts.get(group)?.at(-1);
    if (answer?.kind === 'trial' && attempt !== undefined) attempt.reduced = answer.reduced;
    const failed = (why: string) =>
      builds.slice(0, 1).map(({name}) => trialOf(reproduction, idOf(name), notCompared(why)));
    const rows = answer?.kind === 'trial' ? answer.trials : answer?.kind === 'none' ? failed(answer.why) : [];
    if (rows.length > 0)
      group.trials = [...(group.trials ?? []), ...rows.map((one) => (isQuick ? one : {...one, isThorough: true}))];
  }

  private taskOf(group: Group, run: KeptRun, isQuick: boolean): Omit<TrialTask, 'run'> {
    const {spec, local = {}} = this.campaign;
    const hasExperiments = isReview(spec) ? !this.attempts.has(group) : !isQuick;
    const canExperiment = spec.baseline !== undefined && buildsIn(spec.overrides) !== undefined;
    return {
      kind: 'trial',
      name: group.name,
      reproduction: keyOfRun(run),
      builds: this.builds,
      isQuick,
      known: run.twinVerdict && bySameSeed(run.twinVerdict, run.difference),
      partedUs: run.partedUs,
      subject: hasExperiments && canExperiment ? subjectOf(spec, local) : undefined,
      ...(!isReview(spec) && {releases: olderReleasesFor(run, spec), locates: {changed: spec.baseline?.changed}}),
    };
  }

  /** In a review, those without a verdict come first, and of those, the ones that have failed most often. */
  private inOrder(groups: readonly Group[]): readonly Group[] {
    if (!isReview(this.campaign.spec)) return groups;
    return groups
      .map((group) => ({group, comparison: this.comparisonOf(group)}))
      .sort(
        (a, b) =>
          Number(isFinal(a.comparison)) - Number(isFinal(b.comparison)) ||
          (b.comparison?.failedCount ?? 1) - (a.comparison?.failedCount ?? 1) ||
          runCountOf(b.group.counts) - runCountOf(a.group.counts),
      )
      .map(({group}) => group);
  }

  /** The best first. */
  private candidatesIn(group: Group, isQuick: boolean): KeptRun[] {
    if (this.builds.length === 0 || this.running.has(group)) return [];
    const untried = (runs: readonly KeptRun[]): KeptRun[] => runs.filter((run) => !this.hasBegun(group, run, isQuick));
    return untried(isReview(this.campaign.spec) ? this.ofReview(group, isQuick) : this.ofNight(group, isQuick));
  }

  private hasBegun(group: Group, run: KeptRun, isQuick: boolean): boolean {
    const key = keyOfRun(run);
    const inTable = group.trials?.some((one) => one.reproduction === key && hasRun(one) && (isQuick || one.isThorough));
    return (
      inTable === true ||
      this.attempts.get(group)?.some((one) => keyOfRun(one.run) === key && (isQuick || !one.isQuick)) === true
    );
  }

  private ofReview(group: Group, isQuick: boolean): KeptRun[] {
    const verdict = this.comparisonOf(group)?.verdict;
    if (verdict === 'new' || (verdict === 'old' && hasExactName(group))) return [];
    if (isQuick) return group.runs.filter(({twinVerdict}) => twinVerdict === undefined);
    // Shorter runs can have taken the place of one that was tried.
    const runs = [...group.runs, ...(this.attempts.get(group) ?? []).map(({run}) => run)];
    return bestTrials(group, this.campaign.spec)
      .filter((one) => presenceIn(one) === 'unknown')
      .flatMap(({reproduction}) => runs.find((run) => keyOfRun(run) === reproduction) ?? []);
  }

  private ofNight(group: Group, isQuick: boolean): KeptRun[] {
    const attempts = this.attempts.get(group) ?? [];
    // The same seed shows a regression without a task, but not the changed functions that it executes.
    const found = this.newRegressionIn(group);
    if (found !== undefined && isQuick && group.trials?.includes(found) !== true)
      return group.runs.filter(({twinVerdict}) => twinVerdict === 'new').slice(0, 1);
    if (this.ageOf(group)?.verdict !== 'undecided') return [];
    if (!isQuick) return group.trials !== undefined && attempts.every((one) => one.isQuick) ? group.runs : [];
    if (attempts.length >= QUICK_IN_NIGHT_MAX) return [];
    // Their trial on the newest build is made already.
    return group.runs.toSorted((a, b) => Number(b.twinVerdict === 'old') - Number(a.twinVerdict === 'old'));
  }
}
