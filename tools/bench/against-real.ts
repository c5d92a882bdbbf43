// tools/bench/against-real.ts: checked runs and checked operations per CPU second, simulated against real members, with the same plans. For Linux.
// The CPU time is that of this process and of all processes that it has started: members, clients, relays and checks, in both worlds.
import {setTimeout as sleepMs} from 'node:timers/promises';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runPlanOnBinaries} from '../../runs/jobs/run-on-binaries.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {endedChildrenSeconds} from './cpu-ticks.ts';
import {type Figure, ofTurns, turnCount} from './figure.ts';
import {faultyPlan, saturatedPlan} from './plans.ts';

/** A simulated run is too short to be measured alone. */
const SIMULATED_PER_TURN = 5;
/** Until the code is compiled. */
const WARM_UP_COUNT = 10;
const GOALS = {runs: 10, operations: 5};

export interface Total {
  /** Of CPU time. */
  seconds: number;
  wallSeconds: number;
  runCount: number;
  operationCount: number;
}

export const noRuns = (): Total => ({seconds: 0, wallSeconds: 0, runCount: 0, operationCount: 0});

export function cpuSeconds(): number {
  const {user, system} = process.cpuUsage();
  return (user + system) / 1e6 + endedChildrenSeconds();
}

export async function addRun(total: Total, run: () => Promise<{readonly record: RunRecord}>): Promise<void> {
  const [before, beforeMs] = [cpuSeconds(), performance.now()];
  const {verdict, findings, statistics} = (await run()).record;
  // The time of a member is known when it has ended.
  while (process.getActiveResourcesInfo().includes('ProcessWrap')) await sleepMs(10);
  total.seconds += cpuSeconds() - before;
  total.wallSeconds += (performance.now() - beforeMs) / 1000;
  if (verdict !== 'ok') throw new Error(`a run of the benchmark is ${verdict}: ${findings[0]?.message}`);
  total.runCount++;
  total.operationCount += statistics.operationOkCount;
}

type Turn = readonly [real: Total, simulated: Total];

/** The worlds take turns, so that other load on the machine is the same for both. */
async function measure(plan: Plan, path: string, count: number): Promise<Turn[]> {
  for (let seed = 1; seed <= WARM_UP_COUNT; seed++) runPlan(plan, {seed});
  const turns: Turn[] = [];
  for (let turn = 1; turn <= count; turn++) {
    const [real, simulated] = [noRuns(), noRuns()];
    await addRun(real, () => runPlanOnBinaries(plan, {[plan.cluster.release]: path}, {seed: turn}));
    for (let i = 0; i < SIMULATED_PER_TURN; i++)
      await addRun(simulated, async () => runPlan(plan, {seed: turn + i * count}));
    turns.push([real, simulated]);
  }
  return turns;
}

function figuresOf(what: keyof typeof GOALS, turns: readonly Turn[]): Figure[] {
  const rate = (total: Total): number => (what === 'runs' ? total.runCount : total.operationCount) / total.seconds;
  const [name, unit] = [`checked ${what}`, 'per CPU second'];
  const ratios = turns.map(([real, simulated]) => rate(simulated) / rate(real));
  return [
    {name: `${name}, real`, ...ofTurns(turns.map(([real]) => rate(real))), unit, better: 'higher'},
    {name: `${name}, simulated`, ...ofTurns(turns.map(([, simulated]) => rate(simulated))), unit, better: 'higher'},
    {name: `${name}, simulated against real`, ...ofTurns(ratios), unit: '×', goal: GOALS[what], better: 'higher'},
  ];
}

export async function againstReal(path: string, quick: boolean): Promise<Figure[]> {
  const [release = ''] = Object.keys(findBuilds([{path, place: `--binary ${path}`}]));
  const on = (plan: Plan): Plan => ({...plan, cluster: {...plan.cluster, release}});
  // Loads and compiles the code for real members.
  await addRun(noRuns(), () => runPlanOnBinaries(on(saturatedPlan(10, 1)), {[release]: path}, {seed: 1}));
  return [
    ...figuresOf('runs', await measure(on(faultyPlan()), path, turnCount(quick))),
    ...figuresOf('operations', await measure(on(saturatedPlan(10, 3)), path, turnCount(quick))),
  ];
}
