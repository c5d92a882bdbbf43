// scenarios/plan/run-plan.ts: runs a plan in the simulation, event by event, and judges it. runs/jobs/run-on-binaries.ts runs the same phases
// (scenarios/plan/run.ts) on real members, and recordOf() judges both.
// Guarantee: the record of a simulated run is a pure function of plan, seed, plant and code; tracing does not change it.

import {CODE_VERSION} from '../../base/code-version.ts';
import {Digest} from '../../base/digest.ts';
import {judgeRun, lostWritesNow} from '../../cluster/control/end/judge.ts';
import type {Phases} from '../../cluster/control/end/phases.ts';
import {roleOf} from '../../cluster/control/faults/file-roles.ts';
import type {Member} from '../../cluster/control/members/members.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {LoggedLine, SimulatedOptions, StacksRequest} from '../../cluster/engines/model/simulated-options.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {Moments} from '../../cluster/evidence/moments.ts';
import type {StepRecording} from '../../cluster/evidence/step-recording.ts';
import type {StepComparison} from '../../cluster/operator/look.ts';
import type {Operator} from '../../cluster/operator/operator.ts';
import {findPlant} from '../../cluster/plants.ts';
import {allMovesOf, isUnseen} from '../../cluster/probes/experiments/experiment-schema.ts';
import type {ExperimentsObserver} from '../../cluster/probes/experiments/experimenter.ts';
import {hasPeerTls} from '../../cluster/setup/peer-tls.ts';
import {KEY_FILES} from '../../cluster/setup/token-key.ts';
import type {BugAct} from '../../history/acts.ts';
import {availabilityOf} from '../../history/availability.ts';
import {operationCounts} from '../../history/call-log.ts';
import {clientOf, overridesFor, scheduleOf, type VirtualEngine, virtualEngineOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {FIRST_PLANNED_CLIENT} from '../../history/program-log.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {RUN_RECORD_FORMAT, RUN_RECORD_VERSION} from '../../history/run-record.ts';
import type {System} from '../../history/systems.ts';
import {verdictOf, withoutAccepted} from '../../history/verdict.ts';
import {WALL_EPOCH_US} from '../../sim/clock.ts';
import type {DiskOptions} from '../../sim/disk.ts';
import type {TraceLine} from '../../sim/trace.ts';
import type {World} from '../../sim/world.ts';
import {undrawnTraffic} from '../search/undrawn.ts';
import {runDiscoveryCluster, startProxy} from './discovery-cluster.ts';
import {examined} from './examination.ts';
import {checkpointsOf} from './lease-checkpoints.ts';
import {withNeededSystem} from './other-system.ts';
import type {Plan} from './plan.ts';
import {releasesOf} from './plan.ts';
import {Run} from './run.ts';
import {setupProblemOf} from './setup-problem.ts';
import {limitsLoweredIn, withSmallLimits} from './small-limits.ts';
import {tokenTtlOf} from './token-ttl.ts';

/** How a run was started; its record says so. */
export interface RunOrigin {
  readonly seed: number;
  readonly plant?: string | undefined;
  /** How the plan differs from the drawn one. */
  readonly overrides?: readonly PlanOverride[] | undefined;
  /** The run is compared with another one. */
  readonly comparison?: StepComparison | undefined;
}

export interface RunOptions extends RunOrigin {
  /** Default: the one that the overrides choose. */
  readonly engine?: VirtualEngine | undefined;
  /** Known bugs that no member has. */
  readonly fixes?: readonly string[];
  /** Keep the full trace. */
  readonly traced?: boolean;
  /** Stop after this kernel event, even if operations are open. The history of a run that is stopped by this is not checked. */
  readonly untilEvent?: number | undefined;
  /** The same for a virtual time. Its findings name no system. */
  readonly untilUs?: number | undefined;
  /**
   * For a run that only looks for one failure. `services`: its examination ends with their use. `history`: it has no
   * examination. `faults`: it also ends when its faults and steps do, and its history is then not checked.
   */
  readonly lastPhase?: 'faults' | 'history' | 'services' | undefined;
  /** Records each step of the members, for a picture. */
  readonly steps?: StepRecording;
  readonly transcript?: Transcript;
  readonly moments?: Moments;
  readonly experiments?: ExperimentsObserver;
  /** Receives the world at the end of the run, and may keep it. Without it, the next run uses the pages of the disks. */
  readonly inspect?: (world: World) => void;
  readonly stacks?: StacksRequest;
  /** Receives what the members log. */
  readonly log?: (line: LoggedLine) => void;
}

export interface RunOutcome {
  readonly record: RunRecord;
  /** Empty unless traced. */
  readonly trace: readonly TraceLine[];
  /** Where known bugs took their wrong branch. */
  readonly acts: readonly BugAct[];
  /** For a comparison: the steps, and the members that they chose. */
  readonly operator: Pick<Operator, 'seen' | 'targets'>;
}

/** Runs a plan in the simulation to its end and judges it. Throws InputError if its binaries cannot run it. */
export function runPlan(plan: Plan, options: RunOptions): RunOutcome {
  const outcome = runOnce(plan, options);
  // Such a run is made only for its observers.
  if (options.untilUs !== undefined) return outcome;
  // They must not see a second one.
  const {seed, plant, overrides, engine, fixes = [], lastPhase} = options;
  const unobserved = (usual: Plan, needsExamination: boolean): RunRecord => {
    const last = needsExamination || lastPhase === 'faults' ? lastPhase : 'history';
    return runOnce(usual, {seed, plant, overrides, engine, fixes, lastPhase: last}).record;
  };
  return {...outcome, record: withNeededSystem(outcome.record, plan, unobserved)};
}

function runOnce(plan: Plan, options: RunOptions): RunOutcome {
  const problem = setupProblemOf(plan, options.engine ?? virtualEngineOf(options));
  if (problem !== undefined) throw problem;
  const port = simulatedClusterOf(plan, options);
  try {
    return runOn(port, plan, options);
  } finally {
    port.close();
  }
}

function runOn(port: SimulatedCluster, plan: Plan, options: RunOptions): RunOutcome {
  const {run, proxyFindings} = begin(port, plan, options);
  const {continues = false} = plan;
  const {untilEvent = Number.POSITIVE_INFINITY, untilUs = Number.POSITIVE_INFINITY} = options;
  const isInVain = (): boolean => options.lastPhase === 'faults' && run.mode !== 'draw';
  const isWanted = (): boolean => port.sim.kernel.eventCount < untilEvent && port.nowUs() < untilUs && !isInVain();
  let lostBefore: readonly Finding[] | undefined;
  playSimulated(run.phases(), port, () => {
    if (lostBefore === undefined && run.hasFinding()) {
      if (!continues) return false;
      lostBefore = lostWritesNow(port, run.running());
    }
    return isWanted();
  });
  run.end.findings.push(...(run.program?.conclude() ?? []));
  playSimulated(run.end.read(), port, () => true);
  run.end.findings.push(...(proxyFindings?.() ?? []));
  const {sim: world} = port;
  const {trace} = world;
  const {digest, eventCount} = port.fingerprint;
  // The record must name its engine, so that it can be repeated.
  const {overrides = overridesFor(port.engine)} = options;
  const judged = recordOf(
    run,
    plan,
    {...options, overrides},
    {
      lostBefore,
      isWhole: isWanted(),
      eventCount,
      marks: trace.marks(),
      digest: digestOf(digest, port.recorder),
    },
  );
  const isShort = options.lastPhase === 'services';
  // The examination removes the data that `inspect` wants to see.
  const mayExamine = options.inspect === undefined && (options.lastPhase === undefined || isShort) && isWanted();
  const goesOn = (): boolean => run.members.findings.length === 0 && run.processes?.busy.hasFinding() !== true;
  const record = mayExamine ? examined(judged, run, (phases) => playSimulated(phases, port, goesOn), isShort) : judged;
  if (options.inspect === undefined) for (const {disk} of world.machines) disk.discard();
  else options.inspect(world);
  return {record: withSmallLimits(record, plan), trace: trace.lines, acts: port.acts, operator: run.operator};
}

function begin(port: SimulatedCluster, plan: Plan, options: RunOptions) {
  const run = new Run(plan, port, options);
  // The discovery service is a member of the model, which a binary cannot reach.
  const bootstrap = port.model === undefined ? 'static' : plan.cluster.bootstrap;
  if (bootstrap !== 'static') runDiscoveryCluster(port.sim, plan);
  const proxyFindings = bootstrap === 'discovery-with-proxy' ? startProxy(port, plan) : undefined;
  return {run, proxyFindings};
}

/** The world of a run at a time before its end, or after `untilEvent` if that comes first. Nothing is judged. */
export function planUntil(plan: Plan, options: RunOptions, atUs: number): SimulatedCluster {
  const port = simulatedClusterOf(plan, options);
  const {run} = begin(port, plan, options);
  const {sim} = port;
  const {untilEvent = Number.POSITIVE_INFINITY} = options;
  const goesOn = (): boolean => sim.kernel.eventCount < untilEvent && (plan.continues === true || !run.hasFinding());
  const phases = run.phases();
  for (let next = phases.next(); next.done !== true; next = phases.next(true)) {
    sim.runUntil(Math.min(next.value.untilUs, atUs), goesOn);
    if (next.value.untilUs > atUs || !goesOn()) break;
  }
  return port;
}

/** Makes only the experiments of a plan, on members that no check looks at. Returns what has ended it early. */
export function runUnchecked(plan: Plan, options: RunOptions & Pick<SimulatedOptions, 'isMetered'>): Finding[] {
  const problem = setupProblemOf(plan, options.engine ?? virtualEngineOf(options));
  if (problem !== undefined) throw problem;
  const port = simulatedClusterOf(plan, options, {isMetered: options.isMetered, isObserved: false});
  try {
    const {run} = begin(port, plan, options);
    playSimulated(run.phases(), port, () => !(run.hasFinding() || run.hasMadeExperiments));
    for (const {disk} of port.sim.machines) disk.discard();
    return run.watched;
  } finally {
    port.close();
  }
}

/** Runs the events of the simulation up to the times that the phases want. */
function playSimulated<T>(phases: Phases<T>, {sim}: SimulatedCluster, mayContinue: () => boolean): T {
  for (let next = phases.next(); ;) {
    if (next.done === true) return next.value;
    let goesOn = true;
    sim.runUntil(next.value.untilUs, () => {
      goesOn = mayContinue();
      return goesOn;
    });
    next = phases.next(goesOn);
  }
}

const DISKS: Partial<Readonly<Record<System, Partial<DiskOptions>>>> = {
  'strict-disk': {nameDurability: 'directory-only'},
  'strict-renames': {nameDurability: 'new-file-too'},
  'kept-cache': {keepsUnwrittenPages: true},
  'failing-close': {failsAtClose: true},
};

/** The simulated world of a plan. */
function simulatedClusterOf(
  {cluster, world, faults, experiments, tls}: Plan,
  {seed, traced = false, plant, fixes = [], log, stacks, steps, transcript, moments, engine, overrides}: RunOptions,
  more: Pick<SimulatedOptions, 'isMetered' | 'isObserved'> = {},
): SimulatedCluster {
  const syncUsMax = world.fsyncUsMin + world.fsyncUsSpread;
  const {powerCutLoses, system} = world;
  const chosen = engine ?? virtualEngineOf({overrides});
  const programTls = clientOf(chosen)?.tls;
  return new SimulatedCluster({
    engine: chosen,
    ...(programTls && {programTls, wallOffsetUs: programTls.validFromMs * 1_000 - WALL_EPOCH_US}),
    failpoints: [...new Set(faults.flatMap((fault) => (fault.kind === 'failpoint' ? [fault.name] : [])))],
    hasPeerTls:
      chosen.program === 'binary' &&
      (tls?.peerAuth !== undefined || hasPeerTls({...cluster.flags, ...cluster.binaryFlags})),
    seed,
    traced,
    scheduling: {
      delayUsMax: world.schedulingDelayUsMax,
      starvedOneIn: world.starvedOneIn,
      starvedUsMax: world.starvedUsMax,
    },
    link: {
      latencyUsMin: world.linkLatencyUsMin,
      latencyUsSpread: world.linkLatencyUsSpread,
      lossOneIn: world.linkLossOneIn,
    },
    disk: {
      syncUsMin: world.fsyncUsMin,
      syncUsMax,
      slowSyncUsMax: Math.max(50_000, syncUsMax),
      ...(powerCutLoses && {losesAtPowerCut: (path) => powerCutLoses.includes(roleOf(path))}),
      ...(system && DISKS[system]),
    },
    // A loop that accepts connections can spin after an error. The guard is too slow for all runs.
    guardsSelects: tls !== undefined && faults.some(({kind}) => kind === 'no-descriptors'),
    hasCoarseClock: system === 'coarse-clock',
    walSegmentBytes: cluster.walSegmentBytes,
    goVariables: {...cluster.goVariables, ...cluster.loweredLimits},
    // Stored records of other plans must keep their digests.
    savesWakeUps: experiments !== undefined,
    readsEverySync: cluster.readsEverySync,
    keyFiles: KEY_FILES,
    fixes,
    log,
    stacks,
    steps,
    transcript,
    moments,
    ...more,
    ...(plant === undefined ? {} : {defects: findPlant(plant).defects}),
  });
}

/** What the world shows at the end of a run. */
export interface SeenEnd {
  /** False: it was stopped early, so its history proves nothing. */
  readonly isWhole: boolean;
  /** See FinishedRun. */
  readonly lostBefore?: readonly Finding[] | undefined;
  readonly eventCount: number;
  readonly marks: Readonly<Record<string, number>>;
  readonly digest: string;
}

/** Judges a run and makes its record. Throws InputError if it has failed after a problem of the set-up. */
export function recordOf(run: Run, plan: Plan, {seed, plant, overrides = []}: RunOrigin, seen: SeenEnd): RunRecord {
  const {members, port, calmFromUs, isSettled} = run;
  for (const fault of run.nemesis.unfinished) port.recorder.event(fault);
  const {operations, timeline, calls} = port.recorder;
  const voters = members.all.filter(({membership}) => membership === 'voter');
  const hasRandomCallers = (plan.traffic.workloads.randomCallers ?? 0) > 0;
  const hasTls = clientOf(port.engine)?.tls !== undefined;
  const hasUnseenMoves = plan.experiments?.list.flatMap(allMovesOf).some(isUnseen) === true;
  if (hasTls) port.recorder.leftOut.add('program-tls');
  const hasCallerThrough = [...operations, ...calls, ...port.watches].some(
    ({client}) => client >= FIRST_PLANNED_CLIENT,
  );
  if (plan.through !== undefined && plan.experiments === undefined && !hasCallerThrough)
    port.recorder.leftOut.add('through');
  for (const name of undrawnTraffic(plan)) port.recorder.leftOut.add(name);
  if (plan.cluster.bootstrap !== 'static' && port.model === undefined) port.recorder.leftOut.add('discovery');
  const {
    findings: found,
    evidence,
    leftOut,
  } = judgeRun({
    port,
    end: run.end,
    watched: run.watched,
    history: seen.isWhole ? (hasRandomCallers || hasTls || hasUnseenMoves ? 'partial' : 'whole') : 'cut',
    first: 'watched',
    faults: plan.faults,
    lostBefore: seen.lostBefore,
    cluster: port.inside?.recording.log({calmFromUs, isSettled, undocumented: undocumentedIn(plan)}),
    running: run.running(),
    voters: voters.map(({name, brokenBy}) => ({name, isBroken: brokenBy !== undefined})),
    leaseCheckpoints: checkpointsOf(plan),
    tokenTtlUs: tokenTtlOf(plan),
  });
  const {findings, accepted} = withoutAccepted(found, plan.accept);
  // At a lowered limit, etcd can reject flags that are fine.
  const obstacle = limitsLoweredIn(timeline, plan).length === 0 ? port.recorder.obstacle : undefined;
  if (findings.length > 0 && obstacle !== undefined) throw obstacle;
  const [{name: member}] = members.everyone as [Member];
  const notes = accepted.map((text) => ({kind: 'note', atUs: port.nowUs(), member, text}) as const);
  return {
    format: RUN_RECORD_FORMAT,
    formatVersion: RUN_RECORD_VERSION,
    codeVersion: CODE_VERSION,
    schedule: scheduleOf(port.engine.clock === 'real' ? {} : port.engine),
    scenario: plan.scenario,
    seed,
    members: members.everyone.map(({name}) => name),
    releases: releasesOf(plan),
    ...(plant === undefined ? {} : {plant}),
    ...(overrides.length === 0 ? {} : {overrides: [...overrides]}),
    plan,
    verdict: verdictOf(findings),
    findings,
    ...(plan.accept === undefined ? {} : {accept: plan.accept}),
    leftOut,
    ...evidence,
    timeline: [...evidence.timeline, ...notes],
    statistics: {
      simulatedUs: port.nowUs(),
      eventCount: seen.eventCount,
      ...operationCounts(operations, calls),
      marks: seen.marks,
      situations: [...run.nemesis.situations].sort(),
      availability: availabilityOf({timeline, operations, calls, endUs: port.nowUs()}),
    },
    digest: seen.digest,
  };
}

/** What a plan does on purpose that no guide allows; undefined: nothing. */
function undocumentedIn({scenario}: Plan): string | undefined {
  return scenario === 'skip-minor' ? 'members skip a minor' : undefined;
}

/** Every event of the world, and every result that a client received. */
function digestOf(ofEvents: string, {operations, calls = []}: Pick<RunRecord, 'operations' | 'calls'>): string {
  const digest = new Digest();
  digest.text(ofEvents);
  for (const {callUs, returnUs, outcome} of operations) {
    digest.integer(callUs);
    digest.integer(returnUs ?? 0);
    digest.text(outcome.kind === 'error' ? outcome.error : outcome.kind);
    if (outcome.kind === 'ok') digest.integer(outcome.response.revision);
  }
  for (const {outcome} of calls) digest.text(JSON.stringify(outcome));
  return digest.hex();
}
