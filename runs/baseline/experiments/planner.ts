// runs/baseline/experiments/planner.ts: plans the experiments, and divides them into parts. It chooses triggers among the actions that
// execute the change, traces their lines, and gives the sets of experiments that follow to the queue, which decides their order.
// Guarantee: the parts are a function of the binaries and the change, so all threads, shards and workers have the same.
import {narrowed} from '../../../base/halves.ts';
import {MissingProgram} from '../../../base/input-error.ts';
import {batchCountFor} from '../../../reports/baseline/differential-summary.ts';
import {draftOf, type Script} from '../differential/script.ts';
import {stageOf} from '../differential/stage.ts';
import type {Action} from './actions/action.ts';
import {Catalog} from './actions/catalog.ts';
import {isStart, setsOfCrashes} from './crashes.ts';
import {isEvent, ONE, type Site, THREE} from './draft.ts';
import {type Lab, labsOf} from './lab.ts';
import {isAimedAt, isInitializer, type Places, placesOf} from './places.ts';
import {ExperimentQueue} from './queue.ts';
import {setsOfRecovery} from './sequences.ts';
import {DISTANCE_MAX, type ExperimentSet, linesOfTrace, setsOfHolds} from './sets.ts';
import type {ExperimentsTask, Subject} from './task.ts';
import {type Trace, trace} from './trace.ts';
import {type Candidate, type Trigger, TriggerChoice} from './triggers.ts';

/** About four CPU seconds, in the units of costOf(). */
const PART_COST = 4_000;
/** Starts to find the one option of a group that leads to the change. */
const NARROWING_TRIALS = 14;

interface Sweep {
  readonly site: Site;
  readonly fits: (action: Action) => boolean;
}

const isUsual = ({rank}: Action): boolean => rank === 0;

/**
 * What is traced first if there is a change and no baseline. No differential test has run then, and its batches would take
 * most of a short night. Each later step adds one of them.
 */
const SWEEPS: readonly Sweep[] = [
  {site: ONE, fits: isUsual},
  {site: THREE, fits: (action) => isUsual(action) && isEvent(action)},
];
/** With a baseline, this is traced at once. The first batches restart no member, so a change to the start would wait long. */
const RESTARTS: Sweep = {site: ONE, fits: (action) => isUsual(action) && action.kind === 'kill'};
/** A step of that planning costs as much as two parts. So it waits for this many, as long as they have experiments. */
const PARTS_PER_STEP = 3;

type PlannedFor = Subject & Pick<ExperimentsTask, 'sharedFolder'>;

/** What is known and planned at some moment. */
export interface ExperimentPlan {
  readonly traces: readonly Trace[];
  readonly sets: readonly ExperimentSet[];
  readonly isComplete: boolean;
}

export interface PlannedPart {
  readonly sets: readonly ExperimentSet[];
  /** When it was planned. */
  readonly plan: ExperimentPlan;
}

export class Planner {
  readonly catalog: Catalog;
  readonly places: Places;
  /** False: no change is known, or only one of initial values, so all operations on locks and channels are held. */
  readonly isAimed: boolean;
  private readonly subject: PlannedFor;
  private readonly lab: Lab;
  private readonly choice = new TriggerChoice();
  private readonly queue = new ExperimentQueue();
  private readonly parts: PlannedPart[] = [];
  /** The names of the actions that have an experiment for themselves. */
  private readonly checked = new Set<string>();
  private stepCount = 0;
  private hasCrashes = false;
  private plan: ExperimentPlan = {traces: [], sets: [], isComplete: false};

  /** Throws InputError. */
  constructor(subject: PlannedFor) {
    const {build, baseline, change} = subject;
    this.subject = subject;
    this.lab = labsOf(subject).build;
    this.catalog = new Catalog([build, baseline ?? []].flat());
    this.places = placesOf(build.build, change);
    if (this.places.size === 0)
      throw new MissingProgram('experiments need a binary that was built with Go 1.18 or later');
    this.isAimed = [...this.places.values()].some((line) => isAimedAt(line) && !isInitializer(line));
  }

  /** Undefined: there are fewer. The plan grows with each of the first parts, so that those need not wait for all of it. */
  part(index: number): PlannedPart | undefined {
    while (this.parts.length <= index) {
      const wasComplete = this.plan.isComplete;
      const waits = this.isNightly && !this.queue.isEmpty && this.parts.length % PARTS_PER_STEP !== 0;
      if (!wasComplete && !waits) this.extend(this.stepCount++);
      const sets = this.queue.take(PART_COST);
      if (sets.length === 0 && wasComplete) return undefined;
      this.parts.push({sets, plan: this.plan});
    }
    return this.parts[index];
  }

  /** Only after part() has returned undefined. */
  get partCount(): number {
    return this.parts.length;
  }

  private get isNightly(): boolean {
    return this.isAimed && this.subject.baseline === undefined;
  }

  private extend(step: number): void {
    const {catalog, places, isAimed} = this;
    const {candidates, isComplete} = this.candidatesFor(step);
    const traced = this.choice.choose(candidates).flatMap((trigger) => {
      const {site, action, distance} = this.withFewOptions(trigger);
      return trace(this.lab, site, [action], [...places.keys()]).map((one) => ({trace: one, distance}));
    });
    const isNear = ({lines}: Trace): boolean => !isAimed || lines.some(({line}) => this.isAimedAt(line));
    const near = traced.filter((one) => isNear(one.trace));
    const firsts = near.filter((one, at) => near.findIndex((other) => other.trace.action === one.trace.action) === at);
    const startsNow = !this.hasCrashes && near.some((one) => one.distance === 0 && isStart(one.trace));
    this.hasCrashes ||= startsNow;
    const sets = [
      ...near.flatMap((one) => setsOfHolds(one.trace, one.distance, {places, catalog, isAimed})),
      ...firsts.flatMap((one) => setsOfRecovery(one.trace, one.distance, catalog)),
      ...(startsNow ? setsOfCrashes(this.lab, catalog) : []),
      ...(this.isNightly
        ? this.setsOfScripts(
            candidates,
            firsts.filter(({distance}) => distance === 0).map((one) => one.trace),
          )
        : []),
    ].filter(({distance, sequences}) => distance <= DISTANCE_MAX && sequences.length > 0);
    this.queue.add(sets);
    const {plan} = this;
    this.plan = {
      traces: [...plan.traces, ...near.map((one) => one.trace)],
      sets: [...plan.sets, ...sets],
      isComplete,
    };
  }

  private candidatesFor(step: number): {readonly candidates: Candidate[]; readonly isComplete: boolean} {
    if (!this.isAimed)
      return {candidates: this.swept({site: step > 0 ? THREE : ONE, fits: isUsual}), isComplete: step > 0};
    const sweep = this.isNightly ? SWEEPS[step] : undefined;
    if (sweep !== undefined) return {candidates: this.swept(sweep), isComplete: false};
    const batchCount = this.isNightly ? step + 1 - SWEEPS.length : batchCountFor(step);
    const candidates = [...this.executing(batchCount), ...(step === 0 ? this.swept(RESTARTS) : [])];
    return {candidates, isComplete: batchCount >= this.planningBatchCount};
  }

  /**
   * Without a baseline, nothing judges the batches of the differential test. So each RPC that executes the change is made once in
   * each form, for the checks and the model, and each call on a file below the change fails once, which must not crash the member.
   */
  private setsOfScripts(candidates: readonly Candidate[], traces: readonly Trace[]): ExperimentSet[] {
    const setOf = (script: Script, distance: number): ExperimentSet => ({
      distance,
      sequences: [draftOf(script)],
      lines: [],
      places: [],
    });
    const sets = stageOf(this.subject)
      .failedCallsOf(traces)
      .map((script) => setOf(script, 1));
    for (const {site, action: executed} of candidates) {
      // All forms of an RPC cost less than the batch that would show which of them execute the change.
      const forms = this.catalog
        .at(site)
        .filter(({name, kind}) => name === executed.name || (kind === executed.kind && site.memberCount === 1));
      for (const action of forms) {
        if (isEvent(action) || site.setting.length > 0 || this.checked.has(action.name)) continue;
        this.checked.add(action.name);
        sets.push(setOf({site, actions: [action]}, 0));
      }
    }
    return sets;
  }

  private isAimedAt(name: string): boolean {
    const line = this.places.get(name);
    return line !== undefined && isAimedAt(line) && !isInitializer(line);
  }

  private get planningBatchCount(): number {
    return stageOf(this.subject).batches.all.findLastIndex(({plansHolds}) => plansHolds === true) + 1;
  }

  /** From the first batches of the differential test. */
  private executing(batchCount: number): Candidate[] {
    const functions = new Set(
      [...this.places.values()].filter(({name}) => this.isAimedAt(name)).map((line) => line.function),
    );
    return stageOf(this.subject)
      .executions((_, index) => index < batchCount)
      .map((one) => ({...one, names: one.names.filter((name) => functions.has(name) || this.isAimedAt(name))}))
      .filter(({names, action}) => names.length > 0 && action.kind !== 'state');
  }

  private swept({site, fits}: Sweep): Candidate[] {
    const {places, isAimed} = this;
    const wanted = [...places.keys()].filter((name) => !isAimed || this.isAimedAt(name));
    return trace(this.lab, site, this.catalog.at(site).filter(fits), wanted).map((one) => {
      const lines = linesOfTrace(one);
      // The batches name functions, and must not add the same triggers again.
      const functions = isAimed ? lines.flatMap((name) => places.get(name)?.function ?? []) : [];
      return {site, action: one.action, names: [...lines, ...new Set(functions)]};
    });
  }

  /** Other options add noise to the outcomes, and a reader wants to know the one that matters. */
  private withFewOptions(trigger: Trigger): Trigger {
    const {site, action} = trigger;
    if (site.setting.length < 2) return trigger;
    const lines = [...this.places.keys()].filter((name) => this.isAimedAt(name));
    const countWith = (setting: Site['setting']): number =>
      new Set(trace(this.lab, {...site, setting}, [action], lines).flatMap(linesOfTrace)).size;
    const wanted = countWith(site.setting);
    return {
      ...trigger,
      site: {...site, setting: narrowed(site.setting, (smaller) => countWith(smaller) >= wanted, NARROWING_TRIALS)},
    };
  }
}

let last: {readonly key: string; readonly planner: Planner} | undefined;

/** One for each thread, because planning takes seconds. Throws InputError. */
export function plannerOf({build, baseline, change, others, hasExemptions, plant, sharedFolder}: PlannedFor): Planner {
  const subject = {build, baseline, change, others, hasExemptions, plant};
  const key = JSON.stringify(subject);
  if (last?.key !== key) last = {key, planner: new Planner({...subject, sharedFolder})};
  return last.planner;
}
