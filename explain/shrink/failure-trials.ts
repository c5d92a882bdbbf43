// explain/shrink/failure-trials.ts: which changed plans have the same failure as a run: the same first finding, no exit or finding that the run does not have,
// and none without the cause.

import {checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {masked} from '../../history/findings/masked.ts';
import {isAlike, isSameFailure, isWrongData} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import type {Diagnosis, FailedRun} from '../cause/failure.ts';
import {findingLike, isHidden, isOfStep, lastPhaseOf, mainFinding} from '../cause/failure.ts';
import {findingsOf, findingsSoon, isExplainedBy, rememberFailure} from '../cause/plan-runs.ts';
import type {Difference} from '../cause/repeatable.ts';
import {without} from '../cause/repeatable.ts';
import {isBroken} from '../repeat/broken-runs.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {conditionKindsIn} from '../story/conditions.ts';
import {isSameStack} from '../story/go-stack.ts';

const SLOW_DISK_SEEDS = 12;

type Found = Pick<RunRecord, 'findings'>;

const violationsIn = ({findings}: Found): Finding[] => findings.filter(({kind}) => kind === 'violation');

/** The last messages of members that exited on their own. Some are expected, and so no finding. */
const exitsIn = ({timeline}: RunRecord): string[] =>
  timeline.flatMap((event) =>
    event.kind === 'stop' && event.how === 'panic' ? [masked(event.lastWords ?? event.message ?? '')] : [],
  );

/** Between members, a rule names the state that is wrong. But which rule of raft a wrong log breaks depends on timing. */
const needsSameRule = (like: Finding): boolean => isHidden(like) && checkNamed(like.check).topic !== 'raft';

/** The finding of the same check, and if necessary of the same rule. */
export const sameFinding = (like: Finding, {findings}: Found): Finding | undefined =>
  findingLike(like, {
    findings: findings.filter(({check, rule}) => check === like.check && (rule === like.rule || !needsSameRule(like))),
  });

const hasSameCrash = (like: Finding, one: Finding): boolean =>
  checkNamed(like.check).harm !== 'exit' || isSameStack(like.stack, one.stack);

/** A release without the cause, and without the other known bugs. */
function onFixedRelease({cure}: Diagnosis, plan: Plan): Difference {
  if (cure?.kind !== 'later-release') return {...without(cure), fixes: fixableBugsIn(releasesOf(plan))};
  const {from, release: to} = cure;
  return {move: {from, to}, fixes: fixableBugsIn([...releasesOf(plan), to])};
}

/** With one seed, a second failure of the plan can be absent by chance. */
const OTHER_SEEDS = [1, 2, 3, 4, 5];

const passes = (found: Found): boolean => mainFinding(found) === undefined && !isBroken(found);

/** Does the plan pass on a fixed release? */
export const isRegressionTest = ({engine, plan, seed, plant}: FailedRun, failure: Diagnosis): boolean =>
  [without(failure.cure), onFixedRelease(failure, plan)].some((fixed) =>
    [seed, ...OTHER_SEEDS].every((one) => passes(findingsOf({engine, plan, seed: one, plant}, fixed))),
  );

export interface Demands {
  /** Without the cause, a trial must pass, even if the original run then has other findings. */
  readonly mustPass?: boolean | undefined;
  /** Trials continue after the first finding, to show what follows from it. */
  readonly addsHarm?: boolean | undefined;
  /** Trials before the cause is known are kept here, because the search with the cause repeats many of them. */
  readonly made?: Map<string, RunRecord> | undefined;
}

/** Runs changed plans, and recognizes the failure. */
export class FailureTrials {
  /** See Needed. */
  readonly failedUnder: string[][];
  private readonly original: FailedRun;
  private readonly failure: Diagnosis | undefined;
  private readonly demands: Demands;
  private readonly exits: ReadonlySet<string>;
  /** Plans whose cause was checked: their other seeds need no second run. */
  private readonly checked = new Set<string>();
  /** By the number of members. */
  private readonly tooFewMembers = new Map<number, boolean>();
  private isSlowDiskSafe: boolean | undefined;

  /** Without `failure`, the cause is not known yet. It must then be checked with the original run later. */
  constructor(original: FailedRun, failure?: Diagnosis, demands: Demands = {}) {
    this.original = original;
    this.failure = failure;
    this.demands = demands;
    this.exits = new Set(exitsIn(original.record));
    this.failedUnder = [conditionKindsIn(original.record.timeline)];
  }

  /** The trial with the findings that stand for the original ones; undefined: it lacks one. */
  failedRun(plan: Plan, record: RunRecord): FailedRun | undefined {
    const {original} = this;
    // No experiment can show the cause of a new failure, so its signature must stay the same.
    const same = violationsIn(record).filter(
      (one) => hasSameCrash(original.finding, one) && (!this.isUnexplained || this.hasSameSignature(one)),
    );
    // Harm that was added can show in any check of wrong data. Only the first finding must stay the same.
    const isAdded = original.plan.continues === true && original.kept !== undefined && isHidden(original.kept);
    const finding = (isAdded ? findingLike : sameFinding)(original.finding, {findings: same});
    const kept = original.kept && sameFinding(original.kept, record);
    if (finding === undefined || (original.kept !== undefined && kept === undefined)) return undefined;
    return {engine: original.engine, plan, seed: record.seed, plant: original.plant, record, finding, kept};
  }

  /** Which rule of linearizability a wrong store breaks first depends on the requests around it, and those are to be removed. */
  private hasSameSignature(one: Finding): boolean {
    const {finding, plan} = this.original;
    const isAnyRule = finding.check === 'linearizability' && (plan.requests ?? []).length > 0;
    return isAnyRule ? one.check === finding.check : isSameFailure(finding, one);
  }

  private get isUnexplained(): boolean {
    return this.failure !== undefined && this.failure.cure === undefined;
  }

  /** Runs the plan; returns the record if it fails for the same reason. */
  repeat(plan: Plan, seed: number): RunRecord | undefined {
    const record = this.failsAlike(plan, seed);
    return record !== undefined && this.hasCause(plan, record) ? record : undefined;
  }

  /** Runs the plan; returns the record if it fails in the same way. */
  readonly failsAlike = (plan: Plan, seed: number, eventCountMax?: number): RunRecord | undefined => {
    const {original} = this;
    if (plan === original.plan && seed === original.seed) return original.record;
    if (isOfStep(original.finding) && original.plan.steps.length > 0 && plan.steps.length === 0) return undefined;
    // With too little time to recover, a cluster fails without any bug.
    if (this.isUnexplained && plan.livenessUs < original.plan.livenessUs) return undefined;
    if (
      plan.world.fsyncUsMin > original.plan.world.fsyncUsMin + original.plan.world.fsyncUsSpread / 2 &&
      !this.allowsSlowDisk(plan)
    )
      return undefined;
    const key = JSON.stringify([seed, eventCountMax, plan]);
    const {made} = this.demands;
    const {engine, plant} = original;
    const ends = {
      untilEvent: eventCountMax,
      lastPhase: original.kept === undefined ? lastPhaseOf(original) : undefined,
    };
    const record = made?.get(key) ?? runExperiment({engine, plan, seed, plant, ...ends}).record;
    if (this.failure === undefined) made?.set(key, record);
    const run = record.verdict === 'violation' ? this.failedRun(plan, record) : undefined;
    const isCut = record.statistics.eventCount === eventCountMax;
    if (run === undefined || isCut || this.hasOtherFailure(record)) return undefined;
    if (engine.program === 'binary') rememberFailure(run);
    // If the cause is known, only hasCause() says that this is the same failure.
    if (this.isUnexplained) this.failedUnder.push(conditionKindsIn(record.timeline));
    return record;
  };

  /** For a record of failsAlike(). */
  readonly hasCause = (plan: Plan, record: RunRecord): boolean => {
    const key = JSON.stringify(plan);
    if (record === this.original.record || this.checked.has(key)) return true;
    const run = this.failedRun(plan, record);
    if (run === undefined || !this.needsCause(run)) return false;
    this.failedUnder.push(conditionKindsIn(record.timeline));
    this.checked.add(key);
    return true;
  };

  /**
   * Does the trial have an exit or a finding that the original run lacks? In a run that continues, further broken rules
   * of raft are tolerated: many follow from the first one, and they differ with each seed. So are independent findings,
   * which are failures of their own.
   */
  private hasOtherFailure(record: RunRecord): boolean {
    const {original, demands} = this;
    if (exitsIn(record).some((exit) => !this.exits.has(exit))) return true;
    if (!keepsWarnings(original, record)) return true;
    const continues = demands.addsHarm === true || original.plan.continues === true;
    // Which rule between members stops a run with wrong data depends on timing. The experiment with the cause shows that it is the same failure.
    const isAnyRule = this.failure?.cure !== undefined && isWrongData(original.finding) && original.kept === undefined;
    const known = violationsIn(original.record).filter((one) => !isIndependent(one));
    // A run of binaries goes on with a wrong store, which can break any check.
    if (original.engine.program === 'binary' && known.some(isWrongData) && known.length > 1) return false;
    return violationsIn(record).some(
      (one) =>
        !isIndependent(one) &&
        !((continues || isAnyRule) && isHidden(one)) &&
        !known.some((like) => isAlike(like, one) || (isWrongData(one) && like.check === one.check)),
    );
  }

  /** A slower disk can show another bug with the same symptom, which has no part in the original run. */
  private allowsSlowDisk(plan: Plan): boolean {
    const {failure, original} = this;
    if (failure?.cure === undefined) return false;
    if (this.isSlowDiskSafe !== undefined) return this.isSlowDiskSafe;
    const runs = Array.from({length: SLOW_DISK_SEEDS}, (_, at) => ({...original, plan, seed: at + 1}));
    this.isSlowDiskSafe = !runs.some((run) => findingLike(original.finding, findingsOf(run, without(failure.cure))));
    return this.isSlowDiskSafe;
  }

  /** The user's program may count on three endpoints. With fewer it then fails alike, but also without any fault. */
  private lacksMembers(run: FailedRun): boolean {
    const {plan, finding} = run;
    const {memberCount} = plan.cluster;
    const isFewer = memberCount < this.original.plan.cluster.memberCount;
    if (finding.check !== 'program' || !isFewer || plan.faults.length === 0) return false;
    return this.tooFewMembers.getOrInsertComputed(
      memberCount,
      () => findingLike(finding, findingsOf({...run, plan: {...plan, faults: []}})) !== undefined,
    );
  }

  private needsCause(run: FailedRun): boolean {
    const {failure, original, demands} = this;
    if (this.lacksMembers(run)) return false;
    if (failure?.cure === undefined) return true;
    if (!isExplainedBy(run, failure)) return false;
    if (demands.mustPass === true) return isRegressionTest(run, failure);
    const isNoWorse = (fixed: Difference): boolean =>
      violationsIn(findingsSoon(run, fixed)).every(
        (one) => findingLike(one, findingsSoon(original, fixed)) !== undefined,
      );
    return isNoWorse(without(failure.cure)) || isNoWorse(onFixedRelease(failure, run.plan));
  }
}

/**
 * An exit code says little: a program can have several bugs that end in the same assertion. The mistakes in its
 * requests tell them apart, so a smaller run must still show each of them.
 */
function keepsWarnings({finding, record: first}: FailedRun, {warnings = []}: RunRecord): boolean {
  const isOfExit = finding.check === 'program' && !isIndependent(finding);
  const before = isOfExit ? (first.warnings ?? []).filter(({check}) => check === 'program') : [];
  return before.every((one) => warnings.some(({rule}) => rule === one.rule));
}
