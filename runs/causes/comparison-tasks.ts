// runs/causes/comparison-tasks.ts: the tasks that try a cause on other builds: on the baseline of a review, or on the
// earlier builds of a night.
import {buildsIn} from '../../history/overrides.ts';
import {notCompared} from '../baseline/runs/compare-failure.ts';
import {Comparisons, isCompared} from '../comparison/comparisons.ts';
import {baselineOf, type LocalFiles, subjectOf} from '../local-files.ts';
import {type CampaignSpec, isReview} from '../spec.ts';
import type {State} from '../state/state.ts';
import {Ages} from './ages.ts';
import {type Group, type KeptRun, runCountOf} from './found.ts';
import type {CauseAnswer, CauseTask, RunSource} from './tasks.ts';

interface Campaign {
  readonly spec: CampaignSpec;
  readonly state: State;
  readonly local?: LocalFiles | undefined;
}

/** Those without a verdict come first, and of those, the ones that have failed most often. */
const orderOf = (a: Group, b: Group): number =>
  Number(isCompared(a)) - Number(isCompared(b)) ||
  (b.comparison?.failedCount ?? 1) - (a.comparison?.failedCount ?? 1) ||
  runCountOf(b.counts) - runCountOf(a.counts);

export class ComparisonTasks {
  readonly ofReview = new Comparisons();
  readonly ages: Ages;
  private readonly campaign: Campaign;
  private readonly sourceOf: (run: KeptRun) => RunSource | undefined;

  constructor(campaign: Campaign, sourceOf: (run: KeptRun) => RunSource | undefined) {
    this.campaign = campaign;
    this.sourceOf = sourceOf;
    this.ages = new Ages(campaign);
  }

  /** After a run has joined the cause. A merge cannot compare, so there the verdicts of the shards stand. */
  update(group: Group): void {
    const {spec, local} = this.campaign;
    if (isReview(spec) && baselineOf(spec, local) !== undefined) this.ofReview.update(group);
  }

  /** `groups`: the causes that are not accepted. */
  next(groups: readonly Group[], isQuick: boolean): [CauseTask, KeptRun] | undefined {
    return isReview(this.campaign.spec) ? this.nextOfReview(groups, isQuick) : this.nextOfNight(groups, isQuick);
  }

  /** `answer` undefined: the thread was ended. */
  finish(group: Group, answer: CauseAnswer | undefined): void {
    const {spec} = this.campaign;
    const failed = answer?.kind === 'none' ? {comparison: notCompared(answer.why)} : undefined;
    if (isReview(spec)) return this.ofReview.finish(group, answer?.kind === 'compare' ? answer : failed);
    this.ages.finish(group, answer?.kind === 'date' ? answer.age : failed && {verdict: 'undecided', ...failed});
    // The page with both builds needs it.
    if (spec.baseline !== undefined && group.age?.without?.sha256 === spec.baseline.build.sha256)
      group.comparison = group.age.comparison;
  }

  private nextOfNight(groups: readonly Group[], isQuick: boolean): [CauseTask, KeptRun] | undefined {
    const {spec, local = {}} = this.campaign;
    const next = this.ages.next(groups, isQuick, (one) => this.sourceOf(one) !== undefined);
    const source = next && this.sourceOf(next.run);
    if (next === undefined || source === undefined) return undefined;
    const {group, run, question} = next;
    const subject = isQuick || spec.baseline === undefined ? undefined : subjectOf(spec, local);
    return [{kind: 'date', run: source, name: group.name, isQuick, partedUs: run.partedUs, subject, ...question}, run];
  }

  private nextOfReview(groups: readonly Group[], isQuick: boolean): [CauseTask, KeptRun] | undefined {
    const {spec, local} = this.campaign;
    const baseline = baselineOf(spec, local);
    if (baseline === undefined) return undefined;
    for (const group of groups.toSorted(orderOf)) {
      const run = this.ofReview.candidates(group, isQuick).find((one) => this.sourceOf(one) !== undefined);
      const source = run && this.sourceOf(run);
      if (run === undefined || source === undefined) continue;
      const hasSubject = !this.ofReview.hasBegun(group) && buildsIn(spec.overrides) !== undefined;
      const subject = hasSubject ? subjectOf(spec, local ?? {}) : undefined;
      this.ofReview.start(group, run, isQuick);
      const {name} = group;
      return [{kind: 'compare', run: source, name, baseline, isQuick, partedUs: run.partedUs, subject}, run];
    }
    return undefined;
  }
}
