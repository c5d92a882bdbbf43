// runs/causes/campaign-causes.ts: the causes of a campaign while it runs. It gets each failed run, and gives out the work that finds their causes.
// It makes no run itself. Guarantee: every failed run is counted exactly once, under its cause or as one that waits, and so is each of its independent findings.

import {EXPLAIN_SECONDS_MIN} from '../../explain/save-explanation.ts';
import {isSeenThrough} from '../../history/findings/independent.ts';
import type {FailRules} from '../../reports/campaign/campaign-report.ts';
import {isFailing} from '../../reports/campaign/failing.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {type PagesOptions, PagesToShow} from '../comparison/pages-to-show.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import {isWithheld} from '../secrecy/withhold.ts';
import {isReview} from '../spec.ts';
import type {Replayed, ReplayTask} from '../state/replay.ts';
import {standingCauses} from '../state/replay-tasks.ts';
import type {State} from '../state/state.ts';
import {nightsBefore, pastOf} from '../state/state.ts';
import {isFinal} from '../trials/review.ts';
import {TrialTasks} from '../trials/trial-tasks.ts';
import type {Attribution} from './attribute.ts';
import {blamedFinding, countedAs, namedFor, nameOfRun, nameWithoutIntermediary, severityOfCause} from './culprits.ts';
import {isOpen} from './entries.ts';
import {canContinue, type Explained, Explanations} from './explanations.ts';
import {FirstLooks} from './first-looks.ts';
import type {Found, Group, KeptRun, Replay} from './found.ts';
import {fromShards} from './from-shards.ts';
import {
  countIn,
  evidenceOf,
  findingNamesOf,
  groupIn,
  isOfDifference,
  keepIn,
  keyOfFailure,
  onlyDiffers,
  removeFrom,
} from './groups.ts';
import {keptRunsOf} from './kept-runs.ts';
import {laterChangesFor} from './later-changes.ts';
import {LikelyTriggers} from './likely-triggers.ts';
import {type ListedCause, listedCauses, listedLike} from './listed-causes.ts';
import {shortNameOf} from './names.ts';
import {ReplayQueue} from './replay-queue.ts';
import {type RunSource, type Sources, sourceOf} from './run-source.ts';
import {SameBugs} from './same-bugs.ts';
import {saveCauses} from './save-causes.ts';
import {saveReplay} from './save-replay.ts';
import type {CauseAnswer, CauseTask, ExplainTask} from './tasks.ts';
import {secondsToExplain, type Turns} from './turns.ts';
import {ExplanationOrder} from './worst-first.ts';

export interface CausesOptions extends Sources, Pick<PagesOptions, 'changes'>, FailRules {
  /** The name of the program, for commands. */
  readonly program: string;
  readonly state: State;
  /** It has the explanations of earlier nights. */
  readonly stateFolder?: string | undefined;
  readonly accepted: AcceptedFailures;
  /** What readFound() returns for the folder of a campaign that is continued, or for each shard. Their experiments and replays are not made again. */
  readonly saved?: readonly (Found | undefined)[] | undefined;
  /** A difference from the model does not end the campaign yet, because a test that can show its harm is still to come. */
  readonly awaitsHarm?: (() => boolean) | undefined;
  /** A cause has got its first run. */
  readonly onCause?: ((name: string) => void) | undefined;
}

/** Runs with one finding that wait for their experiment. Further ones are counted, and get none. */
const WAITING_MAX = 1_000;

export class CampaignCauses {
  /** Set if the work for causes was ended from outside. */
  endedBy: Found['endedBy'];
  private readonly options: CausesOptions;
  private readonly causes = new Map<string, Group>();
  private readonly waiting = new Map<string, Group>();
  private readonly decided = new Map<string, readonly [name: string, hasOther: boolean]>();
  /** Runs whose experiment has started, and causes whose explanation has. Neither is tried twice. */
  private readonly tried = new WeakSet<KeptRun | Group>();
  private readonly firstLooks: FirstLooks;
  private readonly running = new Map<CauseTask, KeptRun | undefined>();
  private readonly trials: TrialTasks;
  /** See Found. */
  private readonly standing: Group[];
  private readonly pages: PagesToShow;
  private readonly queue: ReplayQueue;
  private readonly explanations: Explanations;
  private readonly sameBugs: SameBugs;
  private readonly order: ExplanationOrder;
  private readonly triggers: LikelyTriggers | undefined;
  private readonly listed: readonly ListedCause[];

  constructor(options: CausesOptions) {
    this.options = options;
    this.listed = listedCauses(options);
    const saved = (options.saved ?? []).flatMap((one) => one ?? []);
    this.queue = new ReplayQueue(options, saved);
    this.explanations = new Explanations(options);
    this.trials = new TrialTasks(options, {sourceOf: (run) => this.sourceOf(run), replays: this.queue.replays});
    this.order = new ExplanationOrder((group) => this.trials.isRegression(group));
    this.standing = standingCauses(options).map(({name, publicBug}) => ({name, publicBug, counts: [], runs: []}));
    for (const group of this.standing) this.explanations.recall(group);
    this.sameBugs = new SameBugs(options.state);
    const {jobOf: jobOfRun, spec} = options;
    this.triggers = spec.past && jobOfRun && new LikelyTriggers((run) => planOf(run.scenario, jobOfRun(run)));
    this.firstLooks = new FirstLooks(options, (run) => this.sourceOf(run));
    // A continued campaign resumes the work that was ended; a merge cannot.
    if (options.local === undefined) this.endedBy = saved.find(({endedBy}) => endedBy)?.endedBy;
    const groups = saved.flatMap(({causes}) => causes).sort((a, b) => evidenceOf(b) - evidenceOf(a));
    for (const [name, same] of Map.groupBy(groups, (group) => group.name)) this.causes.set(name, fromShards(same));
    // Only an explanation finds the change of a later release, so a shard without one has named such runs by their finding.
    const renamed = groups.filter(({diagnosis}) => diagnosis?.cure?.kind === 'later-release').flatMap(findingNamesOf);
    const isNamedForGood = ({name, diagnosis, explanation}: Group) =>
      diagnosis?.isUndecided !== true && (explanation !== undefined || !renamed.includes(name));
    for (const [key, name, hasOther] of saved.flatMap(({decided}) => decided))
      if (isNamedForGood(groupIn(this.causes, name))) this.decided.set(key, [name, hasOther]);
    for (const replay of this.queue.replays.values()) this.addReplay(replay, {isQuiet: true});
    this.pages = new PagesToShow(options, {
      isWanted: (group) => this.hasUnacceptedRun(group) && !group.counts.some(({like}) => isWithheld(like.finding)),
      comparisonOf: (group) => this.trials.comparisonOf(group),
      decidedBy: (group) => this.trials.decidedBy(group)?.run,
      sourceOf: (run) => this.sourceOf(run),
    });
  }

  get isReplaying(): boolean {
    return this.queue.hasReplays || [...this.running.keys()].some(({kind}) => kind === 'replay');
  }

  /** The causes that are not accepted, without differences from the model that nothing explains. */
  get count(): number {
    return [...this.causes.values()].filter((one) => this.hasUnacceptedRun(one) && this.needsExplanation(one)).length;
  }

  /** For --stop-after: the causes that fail the job. One that waits for its comparison does not count yet. */
  get failingCount(): number {
    const {state, spec} = this.options;
    const nights = nightsBefore(state, spec.id);
    const failing = [...this.causes.values()].filter((group) => {
      const {name} = group;
      const comparison = isReview(spec) ? this.trials.comparisonOf(group) : undefined;
      if (!this.hasUnacceptedRun(group) || (isReview(spec) && !isFinal(comparison))) return false;
      if (isOfDifference(group) && this.options.awaitsHarm?.() === true) return false;
      const status = isOpen(pastOf([name], nights) ?? pastOf([shortNameOf(name)], nights)) ? 'open' : 'new';
      const regression = this.trials.isRegression(group) || undefined;
      const facts = {regression, isDifference: isOfDifference(group), severity: severityOfCause(group)};
      return isFailing({status, ...facts, comparison}, this.options);
    });
    return new Set(failing.map(countedAs)).size;
  }

  get found(): Found {
    this.sameBugs.joinPlainOnes([...this.causes.values()]);
    const filled = (groups: Map<string, Group>) => [...groups.values()].filter(({counts}) => counts.length > 0);
    return {
      causes: filled(this.causes),
      waiting: filled(this.waiting),
      ...(this.standing.length > 0 && {standing: this.standing}),
      ...this.queue.found,
      decided: [...this.decided].map(([key, decision]) => [key, ...decision]),
      ...this.pages.found,
      endedBy: this.endedBy,
    };
  }

  /** Call it once for each line of results.jsonl, also for those that a continued campaign has already. Only violations and differences matter. */
  add(line: ResultLine): void {
    this.triggers?.add(keyOfLine(line));
    for (const run of keptRunsOf(line, this.context)) this.place(run);
  }

  /** The failures of the line, each with the name under which add() counts it for now. */
  failuresOf(line: ResultLine): {readonly name: string; readonly finding: KeptRun['finding']}[] {
    return keptRunsOf(line, this.context)
      .filter((run, at) => at === 0 || run.isFurther === true)
      .map((run) => ({name: this.decided.get(keyOfFailure(run))?.[0] ?? run.findingName, finding: run.finding}));
  }

  /**
   * The next task for a thread (runs/worker.ts); undefined: none now, but an answer or a run can bring one. Replays
   * come first, then the experiments that name causes or compare them with the baseline, then the pages with both builds and the explanations, as far as `turns` allows.
   * An explanation takes the shortest run of its cause, so it waits until every run has its cause: then the choice
   * depends on no timing. With `isEarly` it does not wait, because a time limit could end the campaign first.
   */
  take(secondsLeft: number, turns: Turns & {readonly isEarly?: boolean} = {}): CauseTask | undefined {
    const {explains = true, compares = explains, isEarly = false} = turns;
    const replay = this.queue.next(secondsLeft, turns);
    const isSorting = [...this.running.keys()].some(
      ({kind}) => !['explain', 'show', 'describe', 'recognise'].includes(kind),
    );
    const mayExplain = explains && secondsLeft >= EXPLAIN_SECONDS_MIN && (isEarly || !isSorting);
    const explanation = (isWanted: (group: Group) => boolean) =>
      mayExplain ? this.nextExplanation(isWanted, secondsLeft, turns) : undefined;
    // `run` prints nothing before its end, and which run gets the page must not depend on its threads.
    const isPatient = this.options.stateFolder === undefined && !Number.isFinite(secondsLeft);
    const page = () => this.firstLooks.nextPage(this.causes.values(), (group) => this.needsPage(group));
    const next = () =>
      this.firstLooks.nextPublicBug(this.causes.values()) ??
      // The verdict of a night needs it, and its time may end.
      (isReview(this.options.spec) ? undefined : this.nextTrial({isQuick: true})) ??
      (isPatient ? undefined : page()) ??
      this.nextAttribution(isEarly) ??
      (isPatient && mayExplain ? page() : undefined) ??
      this.nextTrial({isQuick: true}) ??
      (compares && (isEarly || !isSorting) ? this.pages.next(this.causes.values()) : undefined) ??
      (mayExplain ? this.nextSameBug() : undefined) ??
      explanation((group) => this.trials.comparisonOf(group)?.verdict !== 'undecided') ??
      (compares ? this.nextTrial({isQuick: false}) : undefined) ??
      explanation(() => true) ??
      this.nextAttribution(false) ??
      (mayExplain
        ? this.firstLooks.nextPage(this.causes.values(), (group) => this.hasUnacceptedRun(group))
        : undefined);
    const [task, run] = replay === undefined ? (next() ?? []) : [replay];
    if (task !== undefined) this.running.set(task, run);
    return task;
  }

  /** `answer` undefined: the thread crashed or was ended. */
  finish(task: CauseTask, answer: CauseAnswer | undefined): void {
    const run = this.running.get(task);
    this.running.delete(task);
    if (task.kind === 'replay') {
      // A continuation makes the replays that have no answer.
      if (answer?.kind === 'replay') this.finishReplay(task, answer);
      else if (answer?.kind === 'none') this.addReplay({name: task.name, result: 'not-run', why: answer.why});
    } else if (task.kind === 'fix' && answer?.kind === 'trial') this.queue.finishFix(task, answer.trials);
    else if (task.kind === 'show') this.pages.finish(task, answer?.kind === 'show');
    else if (task.kind === 'describe' && answer?.kind === 'describe')
      groupIn(this.causes, task.name).firstPage = answer.firstPage;
    else if (task.kind === 'recognise' && answer?.kind === 'recognise')
      groupIn(this.causes, task.name).publicBug = answer.bug;
    else if (task.kind === 'relate' && answer?.kind === 'relate' && answer.isSame) {
      if (groupIn(this.causes, task.bug).symptomOf === undefined) groupIn(this.causes, task.name).symptomOf = task.bug;
    } else if (task.kind === 'trial') {
      const group = groupIn(this.causes, task.name);
      this.trials.finish(group, task, answer);
      // The explanation of the state is that of the old bug with this name.
      if (this.trials.newRegressionIn(group) !== undefined) this.explanations.drop(group);
    } else if (run !== undefined && answer?.kind === 'attribute') {
      removeFrom(groupIn(this.waiting, run.findingName), run);
      this.settle(run, answer);
    } else if (run !== undefined && task.kind === 'explain' && answer?.kind === 'explain')
      this.finishExplanation(task, run, answer);
  }

  /** Writes causes.json, and the seeds of each cause. Throws InputError. */
  save(): void {
    for (const group of this.causes.values()) group.trigger = this.triggers?.of(group) ?? group.trigger;
    saveCauses(this.options.out, this.found, this.causes.values(), (group) => this.trials.isRegression(group));
  }

  private hasUnacceptedRun({name, publicBug, counts}: Group): boolean {
    const isListed = this.options.spec.plant === undefined && this.options.accepted.hasCause(name, publicBug);
    return counts.some(({like}) => !like.isAccepted && (!isListed || like.hasOther === true));
  }

  private get context(): Parameters<typeof keptRunsOf>[1] {
    const {spec, accepted} = this.options;
    return {plant: spec.plant, accepted, hasBaseline: isReview(spec)};
  }

  /**
   * Real runs cannot be repeated, and accepted ones need no experiment: their finding names them. So it does in a
   * review, where the comparison is the experiment, unless it is open whether a member or an intermediary has failed.
   */
  private place(run: KeptRun, {isQuiet = false} = {}): void {
    const {spec} = this.options;
    const isOnlyCompared = isReview(spec) && (!isSeenThrough(run.finding) || run.twinVerdict === 'old');
    const isNamed =
      run.isAccepted || isWithheld(run.finding) || spec.binaries.length > 0 || isOnlyCompared || onlyDiffers(run);
    const decision = this.decided.get(keyOfFailure(run));
    if (decision !== undefined) this.join(decision[0], {...run, hasOther: decision[1]}, {isQuiet: true});
    else if (isNamed) this.join(run.findingName, run, {isQuiet});
    else {
      const group = groupIn(this.waiting, run.findingName);
      countIn(group, {like: run, count: 1});
      if (group.runs.length < WAITING_MAX) keepIn(group, [run], WAITING_MAX);
    }
  }

  private join(name: string, given: KeptRun, {isQuiet = false} = {}): void {
    const run = namedFor(name, given);
    const group = groupIn(this.causes, name);
    const isFirst = group.counts.length === 0;
    countIn(group, {like: run, count: 1});
    keepIn(group, [run]);
    if (isFirst && this.queue.replays.get(name)?.result !== 'passes') this.takeOver(group);
    if (isFirst) this.sameBugs.recall(group);
    if (isFirst && !isQuiet) this.options.onCause?.(name);
  }

  /** On the same build, a cause also keeps its page and its number, each of which would cost further runs. */
  private takeOver(group: Group): void {
    const listed = this.listed.find(({name}) => name === group.name);
    if (listed === undefined) return this.explanations.reuse(group);
    this.explanations.recall(group);
    group.publicBug = listed.publicBug;
  }

  private settle(run: KeptRun, {diagnosis, hasOther}: Attribution): Group {
    const group = groupIn(this.causes, nameOfRun(run, diagnosis));
    if (group.diagnosis === undefined || group.diagnosis.isUndecided === true) group.diagnosis = diagnosis;
    this.decided.set(keyOfFailure(run), [group.name, hasOther]);
    this.join(group.name, {...run, hasOther});
    return group;
  }

  private sourceOf(run: KeptRun): RunSource | undefined {
    return sourceOf(run, this.options);
  }

  /** In a review, a page waits for the comparison, because that of an old cause comes last. */
  private needsPage(group: Group): boolean {
    return this.hasUnacceptedRun(group) && (!isReview(this.options.spec) || this.needsExplanation(group));
  }

  private nextSameBug(): [CauseTask, KeptRun] | undefined {
    const groups = [...this.causes.values()].filter((one) => this.hasUnacceptedRun(one) && this.needsExplanation(one));
    for (let question = this.sameBugs.next(groups); question !== undefined; question = this.sameBugs.next(groups)) {
      const run = groupIn(this.causes, question.name).runs.find((one) => this.sourceOf(one) !== undefined);
      const source = run && this.sourceOf(run);
      if (run !== undefined && source !== undefined) return [{kind: 'relate', run: source, ...question}, run];
    }
    return undefined;
  }

  /** After --stop-after, the verdict is certain, and the time is for the explanations. */
  private nextTrial({isQuick}: {readonly isQuick: boolean}): [CauseTask, KeptRun] | undefined {
    const {stopAfter = Number.POSITIVE_INFINITY} = this.options.spec.limits;
    if (isReview(this.options.spec) && this.failingCount >= stopAfter) return undefined;
    return this.trials.next(
      [...this.causes.values()].filter((one) => this.hasUnacceptedRun(one)),
      isQuick,
    );
  }

  private needsExplanation(group: Group): boolean {
    const {spec, failOn} = this.options;
    if (group.counts.some(({like}) => isWithheld(like.finding))) return false;
    if (!isReview(spec)) return !isOfDifference(group) || this.trials.isRegression(group);
    const comparison = this.trials.comparisonOf(group);
    return isFinal(comparison) && (comparison?.verdict !== 'old' || failOn === 'any');
  }

  /** Only in a night, whose runs depend on its timing anyway. Elsewhere, no name may depend on the order of the answers. */
  private get blamedTonight(): ListedCause[] {
    if (this.options.spec.limits.takesTurns !== true) return [];
    return [...this.causes.values()].flatMap(({name, diagnosis}) => (diagnosis === undefined ? [] : [{name}]));
  }

  /** `isOnlyNew`: only runs with a finding that no cause has yet. They come first anyway: they may have a new cause. */
  private nextAttribution(isOnlyNew: boolean): [CauseTask, KeptRun] | undefined {
    const hasCause = ({name}: Group) => [...this.causes.values()].some((one) => findingNamesOf(one).includes(name));
    const busy = [...this.running].flatMap(([{kind}, run]) => (kind === 'attribute' && run ? [run.findingName] : []));
    const groups = [...this.waiting.values()];
    const fresh = groups.filter((group) => !hasCause(group) && !busy.includes(group.name));
    for (const run of [...fresh, ...(isOnlyNew ? [] : groups)].flatMap(({runs}) => runs)) {
      const source = this.tried.has(run) ? undefined : this.sourceOf(run);
      if (source === undefined) continue;
      this.tried.add(run);
      const accepted = this.options.accepted.fixes;
      const changes = laterChangesFor(run, this.causes.values(), this.options.state);
      const listed = listedLike(run.findingName, [...this.listed, ...this.blamedTonight]);
      return [{kind: 'attribute', run: source, changes, accepted, listed}, run];
    }
    return undefined;
  }

  private nextExplanation(
    isWanted: (group: Group) => boolean,
    secondsLeft: number,
    turns: Turns,
  ): [CauseTask, KeptRun] | undefined {
    const {program, spec, local} = this.options;
    const baseline = isReview(spec) ? spec.baseline : undefined;
    // A merge may lack the binaries.
    if (baseline !== undefined && local === undefined) return undefined;
    const waiting = [...this.causes.values()].filter(
      (group) => isWanted(group) && this.awaitsExplanation(group, turns),
    );
    const isRationed = baseline === undefined && Number.isFinite(secondsLeft);
    for (const {group, rivalCount, begin} of this.order.turnsOf(waiting, turns, isRationed)) {
      const decided = this.trials.decidedBy(group);
      const runs = group.runs.filter((one) => this.sourceOf(one) !== undefined);
      const run = decided?.run ?? this.failedReplayIn(group) ?? runs[0];
      const source = run && this.sourceOf(run);
      if (run === undefined || source === undefined) continue;
      const secondsMax = secondsToExplain(turns, {secondsLeft, eventCount: run.eventCount, rivalCount});
      if (secondsMax === 0) continue;
      this.tried.add(group);
      begin();
      const names = {
        name: group.name,
        findingName: run.findingName,
        memberName: nameWithoutIntermediary(run),
        keepsName: baseline !== undefined || this.trials.isRegression(group),
      };
      const changed = baseline?.changed ?? this.trials.newRegressionIn(group)?.changed;
      const blamed = blamedFinding(run);
      const needsIntermediary = group.diagnosis !== undefined && blamed.program !== undefined;
      const known = {reduced: decided?.reduced, changed, needsIntermediary, package: blamed.package};
      const out = this.explanations.outFor(group);
      return [{kind: 'explain', run: source, out, program, secondsMax, ...names, ...known}, run];
    }
    return undefined;
  }

  private awaitsExplanation(group: Group, {expectsCauses = false}: Turns): boolean {
    const {spec} = this.options;
    const isRegression = this.trials.isRegression(group);
    const isKnown = isReview(spec) || group.diagnosis !== undefined || isRegression;
    const isReady = isKnown && !this.trials.isPending(group);
    if (!isReady || this.tried.has(group) || !this.hasUnacceptedRun(group) || !this.needsExplanation(group))
      return false;
    if (this.sameBugs.isSymptom(group, this.causes) && !isRegression) return false;
    // Only the shard that has replayed it continues it.
    return (
      group.explanation === undefined ||
      (!expectsCauses && this.queue.replays.has(group.name) && canContinue(group.explanation, spec))
    );
  }

  /** The run of an earlier explanation's reproduction, from which that explanation is continued. */
  private failedReplayIn({name, explanation, counts}: Group): KeptRun | undefined {
    return explanation && counts.find(({like}) => like.replayOf === name)?.like;
  }

  private finishExplanation(task: ExplainTask, run: KeptRun, explained: Explained): void {
    const {diagnosis} = explained;
    const asked = groupIn(this.causes, task.name);
    let group = asked;
    // An explanation confirms its cause with many seeds, so it decides over the first experiment, unless it is undecided.
    const decides = diagnosis.isUndecided !== true && !task.keepsName;
    const isProven = asked.explanation !== undefined && asked.diagnosis?.certainty === 'proven';
    if (decides && !isProven && nameOfRun(run, diagnosis) !== asked.name) {
      removeFrom(asked, run);
      asked.small = undefined;
      this.firstLooks.dropPage(asked);
      this.explanations.drop(asked);
      group = this.settle(run, {diagnosis, hasOther: explained.hasOther === true});
      if (asked.diagnosis?.cure === undefined) this.examineAgain(asked);
      this.tried.delete(asked);
    }
    this.explanations.offer(group, task, run, explained);
  }

  /** One run of a group without a known cause has got one, so the others wait for an experiment with it. */
  private examineAgain(group: Group): void {
    const waiting = groupIn(this.waiting, group.name);
    const again = (run: KeptRun) => ({...run, hasOther: undefined});
    for (const {like, count} of group.counts) countIn(waiting, {like: again(like), count});
    keepIn(waiting, group.runs.map(again), WAITING_MAX);
    for (const [key, [name]] of this.decided) if (name === group.name) this.decided.delete(key);
    Object.assign(group, {counts: [], runs: []});
  }

  private finishReplay(task: ReplayTask, replayed: Replayed): void {
    const group = this.causes.get(task.name);
    // Tonight's runs with that name are another failure.
    if (replayed.result === 'passes' && group !== undefined) this.explanations.drop(group);
    this.addReplay(saveReplay(task, replayed, {...this.options, context: this.context}));
  }

  /** A replay that fails needs an experiment like any run: on tonight's release, it can fail for another reason. */
  private addReplay(replay: Replay, {isQuiet = false} = {}): void {
    this.queue.replays.set(replay.name, replay);
    if (replay.failed === undefined) return;
    const isAccepted =
      replay.failed.isAccepted ||
      (replay.failed.plant === undefined && this.options.accepted.hasCause(replay.failed.findingName));
    this.place({...replay.failed, isAccepted}, {isQuiet});
  }
}
