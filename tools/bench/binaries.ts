// tools/bench/binaries.ts: a real binary on the virtual clock: against the same binary in real time, and by itself.
import {readdirSync, readFileSync} from 'node:fs';
import {mock} from 'node:test';
import {SECOND_US} from '../../base/time-units.ts';
import {BinaryView} from '../../cluster/binary/binary-view.ts';
import {withCoverage} from '../../cluster/binary/etcd-functions.ts';
import {findBuilds} from '../../cluster/binary/find-builds.ts';
import {SimulatedCluster} from '../../cluster/simulated/simulated-cluster.ts';
import {Specification} from '../../cluster/specification/specification.ts';
import {startMembers} from '../../commands/fidelity/wire/compared-cluster.ts';
import {onBuilds, type VirtualEngine} from '../../history/engine.ts';
import {runPlanOnBinaries} from '../../runs/jobs/run-on-binaries.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {addRun, cpuSeconds, noRuns, type Total} from './against-real.ts';
import type {Figure} from './figure.ts';
import {faultyPlan, idlePlan} from './plans.ts';
import {stopsOf} from './stops.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const IDLE_SECONDS = 120;
const KILOBYTES_PER_MB = 1024;

const on = (plan: Plan, release: string): Plan => ({...plan, cluster: {...plan.cluster, release}});

/** The two clocks take turns, so that other load on the machine is the same for both. */
async function againstRealTime(engine: VirtualEngine, plan: Plan, path: string, roundCount: number): Promise<Figure[]> {
  const [real, virtual] = [noRuns(), noRuns()];
  const inRealTime = (seed: number) => () => runPlanOnBinaries(plan, {[plan.cluster.release]: path}, {seed});
  const supervised = (seed: number) => async () => runPlan(plan, {seed, engine});
  // Until the code is compiled.
  for (const run of [inRealTime(1), supervised(1), supervised(2)]) await addRun(noRuns(), run);
  for (let seed = 1; seed <= roundCount; seed++) {
    await addRun(real, inRealTime(seed));
    await addRun(virtual, supervised(seed));
  }
  const cpuOfOne = ({seconds, runCount}: Total): number => seconds / runCount;
  return [
    {name: 'a run in real time', value: cpuOfOne(real), unit: 'CPU s', better: 'lower'},
    {name: 'a run on the virtual clock', value: cpuOfOne(virtual), unit: 'CPU s', better: 'lower'},
    {name: 'runs per CPU second', value: real.seconds / virtual.seconds, unit: '×', goal: 1.5, better: 'higher'},
    {name: 'runs per second', value: real.wallSeconds / virtual.wallSeconds, unit: '×', goal: 4, better: 'higher'},
  ];
}

/** No option turns the comparison with the model off, so this replaces the methods that collect and compare. */
function withoutModel<T>(run: () => T): T {
  mock.method(BinaryView.prototype, 'tapOf', () => undefined);
  mock.method(Specification.prototype, 'stored', () => undefined);
  mock.method(Specification.prototype, 'differences', () => []);
  try {
    return run();
  } finally {
    mock.reset();
  }
}

/** The same seeds take turns with and without coverage and the comparison with the model. */
async function costOfObservers(engine: VirtualEngine, plan: Plan, roundCount: number): Promise<Figure> {
  const [plain, observed] = [noRuns(), noRuns()];
  const covered = (seed: number) => async () =>
    (await withCoverage([], async () => runPlan(plan, {seed, engine}))).result;
  // The table of functions is read only once.
  await addRun(noRuns(), covered(1));
  for (let seed = 1; seed <= roundCount; seed++) {
    await addRun(plain, async () => withoutModel(() => runPlan(plan, {seed, engine})));
    await addRun(observed, covered(seed));
  }
  const value = 100 * (observed.seconds / plain.seconds - 1);
  return {name: 'coverage and the comparison with the model add', value, unit: '%', goal: 25, better: 'lower'};
}

/** CPU seconds for three members that start, and then idle without any client. The time of a process is known at its end. */
function startAndIdle(engine: VirtualEngine, release: string, idleSeconds: number): number {
  const before = cpuSeconds();
  const cluster = new SimulatedCluster({seed: 1, engine, isObserved: false});
  try {
    startMembers(cluster, {members: MEMBERS, release});
    if (!cluster.runUntil(() => cluster.serving.length === MEMBERS.length, 30 * SECOND_US))
      throw new Error('the members of the benchmark did not start');
    cluster.passTime(idleSeconds * SECOND_US);
  } finally {
    cluster.close();
  }
  return cpuSeconds() - before;
}

const children = (): string[] =>
  readFileSync(`/proc/self/task/${process.pid}/children`, 'latin1').split(' ').filter(Boolean);

/** Pages that several processes share count once. */
const memoryMb = (pid: string): number =>
  Number(/^Pss:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1'))?.[1]) / KILOBYTES_PER_MB;

/** What a run holds at its end, and what many short runs leave behind. */
function resources(engine: VirtualEngine, release: string, runCount: number): Figure[] {
  const [processesBefore, ownBefore] = [children().length, new Set(children())];
  let withMembersMb = 0;
  const inspect = (): void => {
    const members = children().filter((pid) => !ownBefore.has(pid));
    withMembersMb = ['self', ...members].reduce((sum, pid) => sum + memoryMb(pid), 0);
  };
  runPlan(on(faultyPlan(), release), {seed: 1, engine, inspect});
  const idle = on(idlePlan(1), release);
  const short = {...idle, cluster: {...idle.cluster, memberCount: 1}};
  const after = (count: number): {readonly mb: number; readonly descriptors: number} => {
    for (let seed = 1; seed <= count; seed++) runPlan(short, {seed, engine});
    globalThis.gc?.();
    return {mb: memoryMb('self'), descriptors: readdirSync('/proc/self/fd').length};
  };
  const [first, last] = [after(runCount / 10), after(runCount)];
  const left = (name: string, value: number, unit = ''): Figure => ({
    name: `${name} after ${runCount} more runs`,
    value,
    unit,
    better: 'lower',
  });
  return [
    {name: 'memory of a run with its members', value: withMembersMb, unit: 'MB', goal: 500, better: 'lower'},
    left('more memory', last.mb - first.mb, 'MB'),
    left('more descriptors', last.descriptors - first.descriptors),
    left('more processes', children().length - processesBefore),
  ];
}

/** `quick`: fewer rounds and runs. */
export async function binaryBenches(path: string, quick: boolean): Promise<Figure[]> {
  const builds = findBuilds([{path, place: `--binary ${path}`}]);
  const [release = ''] = Object.keys(builds);
  const engine = onBuilds(builds);
  const ratios = await againstRealTime(engine, on(faultyPlan(), release), path, quick ? 1 : 3);
  const start = startAndIdle(engine, release, 0);
  const idle = IDLE_SECONDS / (startAndIdle(engine, release, IDLE_SECONDS) - start);
  return [
    ...ratios,
    await costOfObservers(engine, on(faultyPlan(), release), quick ? 2 : 8),
    {name: 'stops of a run', value: stopsOf(path), unit: '', better: 'lower'},
    {name: 'start of 3 members', value: start, unit: 'CPU s', goal: 0.6, better: 'lower'},
    {name: 'idle, 3 members', value: idle, unit: '× real time', goal: 60, better: 'higher'},
    ...resources(engine, release, quick ? 20 : 1_000),
  ];
}
