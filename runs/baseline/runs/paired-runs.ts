// runs/baseline/runs/paired-runs.ts: makes the run of a record again, on its own build and on the baseline, with the same seed.
import {InputError} from '../../../base/input-error.ts';
import {matcherOf, namesMoments} from '../../../cluster/control/faults/function-fault.ts';
import {driverPathOf, locateBuild} from '../../../cluster/engines/binary/build-file.ts';
import {withView} from '../../../cluster/engines/binary/current-view.ts';
import {functionSpecOf, functionsOf} from '../../../cluster/engines/binary/etcd-functions.ts';
import {RunView, type ViewOptions} from '../../../cluster/evidence/specification/run-view.ts';
import {movedPlan} from '../../../explain/cause/other-release.ts';
import {costOf, spend} from '../../../explain/repeat/budget.ts';
import {withPinnedFunctions} from '../../../explain/shrink/pin-functions.ts';
import {overridesFor, type VirtualEngine, virtualEngineOf} from '../../../history/engine.ts';
import {notesAbout} from '../../../history/notes.ts';
import {type Build, buildsIn} from '../../../history/overrides.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {runCaseAgain} from '../../../library/file/run-file.ts';
import {isCasePlan} from '../../../library/journal/record.ts';
import {withoutLackedFlags} from '../../../scenarios/plan/binary-flags.ts';
import {type Plan, parseRecordedPlan} from '../../../scenarios/plan/plan.ts';
import {runPlan} from '../../../scenarios/plan/run-plan.ts';
import {withCorrespondingStalls, withEqualStalls} from './corresponding-stalls.ts';

export interface Baseline {
  readonly build: Build;
  /** Its release, and the release of the binary in whose place it runs. */
  readonly release: string;
  readonly replaces: string;
}

export interface ViewedRun {
  /** Undefined: the view has ended the run early. */
  readonly record: RunRecord | undefined;
  readonly view: RunView;
}

export class PairedRuns {
  private readonly record: RunRecord;
  private readonly baseline: Baseline;
  /** Undefined: the run is one of a case. */
  private readonly plan: Plan | undefined;

  /** `record`: a run of binaries. `cut` may remove from its plan what comes after the moments of interest. */
  constructor(record: RunRecord, baseline: Baseline, cut: (plan: Plan) => Plan = (plan) => plan) {
    this.record = record;
    this.baseline = baseline;
    const plan = isCasePlan(record.plan) ? undefined : parseRecordedPlan(record.plan, 'a plan');
    // A fault at a random function counts the calls of all functions, and the builds have different ones.
    this.plan = plan && cut(withPinnedFunctions(record)(plan) ?? plan);
  }

  /** Throws InputError. */
  onBuild(options?: ViewOptions): Promise<ViewedRun> {
    const {record, plan} = this;
    const {seed, plant} = record;
    if (plan === undefined) return viewed(options, () => runCaseAgain(record, {}));
    // New futures are counted against those of the baseline, so they get no more stalls than it can have.
    const own =
      options?.future === undefined ? plan : withEqualStalls(plan, atCorrespondingPlaces(plan, record, this.baseline));
    return viewed(options, async () => runPlan(own, {engine: virtualEngineOf(record), seed, plant}).record);
  }

  /** A deliberate defect stands for the change, so the baseline does not have it. Throws InputError. */
  onBaseline(options?: ViewOptions): Promise<ViewedRun> {
    const {record, baseline} = this;
    const {release, replaces} = baseline;
    const engine = engineWith(virtualEngineOf(record), baseline);
    if (this.plan === undefined) {
      const {plant: _, ...unplanted} = record;
      const named = record.overrides?.find(({path}) => path === 'cluster.release')?.value;
      const changes = {release: typeof named !== 'string' ? undefined : named === replaces ? release : named};
      return viewed(options, () => runCaseAgain({...unplanted, overrides: overridesFor(engine)}, changes));
    }
    const atFunctions = atCorrespondingFunctions(this.plan, record, baseline.build);
    const own = atCorrespondingPlaces(atFunctions, record, baseline);
    const plan = release === replaces ? own : movedPlan(own, {from: replaces, to: release});
    if (plan === undefined) throw new InputError(`etcd ${release} cannot run its plan`);
    // The search also draws the flags that the change has added.
    const taken = plan.subset === undefined ? plan : withoutLackedFlags(plan, {}, {[release]: baseline.build});
    return viewed(options, async () => runPlan(taken, {engine, seed: record.seed}).record);
  }
}

async function viewed(options: ViewOptions | undefined, run: () => Promise<RunRecord>): Promise<ViewedRun> {
  const view = new RunView(options);
  const record = await withView(view, run);
  if (record !== undefined) spend(costOf(record));
  return {record: options?.untilUs === undefined ? record : undefined, view};
}

function engineWith(engine: VirtualEngine, {build, release, replaces}: Baseline): VirtualEngine {
  if (engine.program === 'model') throw new InputError('only runs of binaries have a baseline');
  const entries = Object.entries(engine.binaries).map((entry) => (entry[0] === replaces ? [release, build] : entry));
  return {...engine, binaries: Object.fromEntries(entries)};
}

/**
 * A fault at a function that the change has added or renamed would spare the baseline, and so make an old failure look
 * new. There it acts at the nearest caller that the baseline has, from shortly before the recorded moment on. If the
 * baseline lacks the function of `within`, only that moment is left to aim at.
 */
function atCorrespondingFunctions(plan: Plan, {timeline}: RunRecord, build: Build): Plan {
  const hits = notesAbout(timeline, 'function-hit');
  const names = new Set(hits.length === 0 ? [] : functionsOf(build).names);
  const faults = plan.faults.map((fault) => {
    if (fault.kind !== 'function') return fault;
    const within = fault.within?.toLowerCase() ?? '';
    const isWithin = (name: string): boolean => name.toLowerCase().includes(within);
    const hasName = namesMoments(fault.name) || names.has(fault.name);
    const hasWithin = within === '' || [...names].some(isWithin);
    const matches = matcherOf(fault);
    const isOwn = ({about, stack = []}: (typeof hits)[number]): boolean =>
      hasName ? matches(about.name) && stack.some(({name}) => isWithin(name)) : about.name === fault.name;
    const hit = hasName && hasWithin ? undefined : hits.find(isOwn);
    const name = hasName ? fault.name : hit?.stack?.find((frame) => names.has(frame.name))?.name;
    if (hit === undefined || name === undefined) return fault;
    const atUs = fault.when === undefined ? Math.max(fault.atUs, hit.atUs - 1) : fault.atUs;
    return {...fault, name, afterHits: 1, atUs, ...(hasWithin ? {} : {within: undefined, oneIn: 1})};
  });
  return {...plan, faults};
}

/** A binary without a table of functions has no stalls. */
function atCorrespondingPlaces(plan: Plan, {overrides = [], timeline}: RunRecord, {build, replaces}: Baseline): Plan {
  if (!plan.faults.some(({kind}) => kind === 'stalls')) return plan;
  const builds = [buildsIn(overrides)?.[replaces], build];
  const moved = (given: Plan, isOfDriver: boolean): Plan => {
    const paths = builds.map((one) => one && (isOfDriver ? driverPathOf(one) : locateBuild(one)));
    const [own, baseline] = paths.map((path) => (path === undefined ? undefined : functionSpecOf(path)));
    return own === undefined || baseline === undefined
      ? given
      : withCorrespondingStalls(given, timeline, {own, baseline}, isOfDriver);
  };
  const inBinary = moved(plan, false);
  return plan.through?.program === 'clientv3' ? moved(inBinary, true) : inBinary;
}
