// tools/bench/phases.ts: where the CPU time of a run of `search` goes, as a night makes most of them. The virtual time is cut
// into slices, and each is charged to its phase, with what the members of a binary have used in it.
import {readFileSync} from 'node:fs';
import {cpuSeconds} from '../../base/host/cpu-time.ts';
import {cpuTicksOf} from '../../base/host/process-usage.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import {runJob} from '../../runs/jobs/run-job.ts';
import {STRETCH_COUNT} from '../../runs/schedule/campaign-jobs.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {Run} from '../../scenarios/plan/run.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {World} from '../../sim/world.ts';
import {endedChildrenSeconds, TICKS_PER_SECOND} from './cpu-ticks.ts';
import type {Figure} from './figure.ts';

const PHASES = ['drawing the plan', 'start', 'requests and faults', 'waiting', 'end', 'checks'] as const;
type Phase = (typeof PHASES)[number];

const SLICE_US = 50_000;
/** Those that are not measured give V8 the time to compile the code. */
const RUN_COUNTS = {model: {unmeasured: 40, measured: 500}, binary: {unmeasured: 2, measured: 25}};
const QUICK_DIVISOR = 5;

/** A tick is longer than most slices, but it falls into each phase in proportion. */
function membersSeconds(): number {
  const pids = readFileSync(`/proc/self/task/${process.pid}/children`, 'latin1').split(' ').filter(Boolean);
  return endedChildrenSeconds() + pids.reduce((sum, pid) => sum + cpuTicksOf(Number(pid), 'own'), 0) / TICKS_PER_SECOND;
}

class PhaseClock {
  readonly seconds = new Map<Phase, number>();
  readonly virtualUs = new Map<Phase, number>();
  private readonly ofMembers: () => number;
  private last: number;

  constructor(hasMembers: boolean) {
    this.ofMembers = hasMembers ? membersSeconds : () => 0;
    this.last = this.ofMembers() + cpuSeconds();
  }

  /** Charges the time since the last call, without the time that reading /proc takes. */
  charge(phase: Phase, virtualUs = 0): void {
    const own = cpuSeconds();
    const members = this.ofMembers();
    this.seconds.set(phase, (this.seconds.get(phase) ?? 0) + own + members - this.last);
    this.virtualUs.set(phase, (this.virtualUs.get(phase) ?? 0) + virtualUs);
    this.last = cpuSeconds() + members;
  }
}

/** It changes when a client calls or gets a result, and with each event of a member. */
const activityOf = ({port: {recorder}}: Run): number =>
  recorder.operations.length + recorder.calls.length + recorder.timeline.length + recorder.lastReturnUs;

const firstRequestUs = ({requests = [], safetyUs}: Plan): number =>
  Math.min(safetyUs, ...requests.flatMap(({atUs, when}) => (when === undefined || atUs > 0 ? [atUs] : [])));

/** Requests that wait for a step have no time, so the start of a plan with steps ends with the first leader. */
const hadLeader = ({port: {recorder}}: Run): boolean =>
  recorder.timeline.some((event) => event.kind === 'role' && event.role === 'leader');

/** Returns the new functions that the run has executed. */
async function measure(job: RunJob, clock: PhaseClock): Promise<readonly string[]> {
  const plan = planOf(job.scenario, {...job, stretchCount: job.measuresCoverage === true ? STRETCH_COUNT : undefined});
  clock.charge('drawing the plan');
  const startUs = firstRequestUs(plan);
  const {runUntil} = World.prototype;
  const {phases} = Run.prototype;
  const inSlices = (run: Run, world: World, timeUs: number, afterEach: () => boolean): void => {
    let goesOn = true;
    do {
      const [fromUs, before] = [world.kernel.nowUs, activityOf(run)];
      const isStart = plan.steps.length === 0 ? fromUs < startUs : !hadLeader(run);
      runUntil.call(world, Math.min(timeUs, fromUs + SLICE_US), () => {
        goesOn = afterEach();
        return goesOn;
      });
      const middle = activityOf(run) === before ? 'waiting' : 'requests and faults';
      clock.charge(run.mode !== 'draw' ? 'end' : isStart ? 'start' : middle, world.kernel.nowUs - fromUs);
    } while (goesOn && world.kernel.nowUs < timeUs);
  };
  const observe = (run: Run): void => {
    World.prototype.runUntil = function (timeUs: number, afterEach = () => true): void {
      inSlices(run, this, timeUs, afterEach);
    };
  };
  Run.prototype.phases = function () {
    observe(this);
    return phases.call(this);
  };
  try {
    const {functions = []} = await runJob({...job, plan});
    clock.charge('checks');
    return functions;
  } finally {
    World.prototype.runUntil = runUntil;
    Run.prototype.phases = phases;
  }
}

/** Without a path, on the model. */
export async function phaseBenches(path: string | undefined, quick: boolean): Promise<Figure[]> {
  const isBinary = path !== undefined;
  const overrides = isBinary ? overridesFor(onBuilds(findBuilds([{path, place: `--binary ${path}`}]))) : [];
  const job = {scenario: 'search', overrides, wantRecord: false, hasNoPage: true, twice: false};
  const knownFunctions: string[] = [];
  const measures = {measuresCoverage: isBinary, knownFunctions};
  const runSeeds = async (first: number, count: number): Promise<PhaseClock> => {
    const clock = new PhaseClock(isBinary);
    for (let seed = first; seed < first + count; seed++)
      knownFunctions.push(...(await measure({...job, ...measures, seed}, clock)));
    return clock;
  };
  const {unmeasured, measured} = RUN_COUNTS[isBinary ? 'binary' : 'model'];
  const count = quick ? measured / QUICK_DIVISOR : measured;
  await runSeeds(measured + 1, unmeasured);
  const {seconds, virtualUs} = await runSeeds(1, count);
  const total = [...seconds.values()].reduce((sum, one) => sum + one, 0);
  const figure = (name: string, value: number, unit: string): Figure => ({name, value, unit, better: 'lower'});
  return [
    figure('CPU time of a run', (1_000 * total) / count, 'ms'),
    ...PHASES.map((phase) => figure(`share of ${phase}`, (100 * (seconds.get(phase) ?? 0)) / total, '%')),
    ...[...virtualUs]
      .filter(([, us]) => us > 0)
      .map(([phase, us]) => figure(`virtual time of ${phase}`, us / count / SECOND_US, 's')),
  ];
}
