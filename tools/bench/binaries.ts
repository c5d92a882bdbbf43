// tools/bench/binaries.ts: a real binary on the virtual clock, against the same binary in real time.
import {readFileSync} from 'node:fs';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, type VirtualEngine} from '../../history/engine.ts';
import {runPlanOnBinaries} from '../../runs/jobs/run-on-binaries.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {addRun, noRuns, type Total} from './against-real.ts';
import {type Figure, ofTurns, turnCount} from './figure.ts';
import {faultyPlan} from './plans.ts';
import {stopsOf} from './stops.ts';

const KILOBYTES_PER_MB = 1024;

const on = (plan: Plan, release: string): Plan => ({...plan, cluster: {...plan.cluster, release}});

/** The two clocks take turns, so that other load on the machine is the same for both. */
async function againstRealTime(engine: VirtualEngine, plan: Plan, path: string, roundCount: number): Promise<Figure[]> {
  const inRealTime = (seed: number) => () => runPlanOnBinaries(plan, {[plan.cluster.release]: path}, {seed});
  const supervised = (seed: number) => async () => runPlan(plan, {seed, engine});
  // Until the code is compiled.
  for (const run of [inRealTime(1), supervised(1), supervised(2)]) await addRun(noRuns(), run);
  const turns: {readonly real: Total; readonly virtual: Total}[] = [];
  for (let seed = 1; seed <= roundCount; seed++) {
    const [real, virtual] = [noRuns(), noRuns()];
    await addRun(real, inRealTime(seed));
    await addRun(virtual, supervised(seed));
    turns.push({real, virtual});
  }
  const ratioOf = (time: 'seconds' | 'wallSeconds') =>
    ofTurns(turns.map(({real, virtual}) => real[time] / virtual[time]));
  return [
    {name: 'runs per CPU second', ...ratioOf('seconds'), unit: '×', goal: 1.5, better: 'higher'},
    {name: 'runs per second', ...ratioOf('wallSeconds'), unit: '×', goal: 4, better: 'higher'},
  ];
}

const children = (): string[] =>
  readFileSync(`/proc/self/task/${process.pid}/children`, 'latin1').split(' ').filter(Boolean);

/** Pages that several processes share count once. */
const memoryMb = (pid: string): number =>
  Number(/^Pss:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1'))?.[1]) / KILOBYTES_PER_MB;

/** What a run holds at its end. */
function memoryOfRun(engine: VirtualEngine, plan: Plan): Figure {
  const before = new Set(children());
  let value = 0;
  const inspect = (): void => {
    const members = children().filter((pid) => !before.has(pid));
    value = ['self', ...members].reduce((sum, pid) => sum + memoryMb(pid), 0);
  };
  runPlan(plan, {seed: 1, engine, inspect});
  return {name: 'memory of a run with its members', value, unit: 'MB', goal: 500, better: 'lower'};
}

export async function binaryBenches(path: string, quick: boolean): Promise<Figure[]> {
  const builds = findBuilds([{path, place: `--binary ${path}`}]);
  const [release = ''] = Object.keys(builds);
  const [engine, plan] = [onBuilds(builds), on(faultyPlan(), release)];
  return [
    ...(await againstRealTime(engine, plan, path, turnCount(quick))),
    {name: 'stops of a run', value: stopsOf(path), unit: '', better: 'lower'},
    memoryOfRun(engine, plan),
  ];
}
