// tools/bench/against-real.ts: checked runs and checked operations per CPU second, simulated against real members, with the same plans. For Linux.
// The CPU time is that of this process and of all processes that it has started: members, clients, relays and checks, in both worlds.
import {setTimeout as sleepMs} from 'node:timers/promises';
import type {RunRecord} from '../../history/run-record.ts';
import {runPlanOnBinaries} from '../../runs/jobs/run-on-binaries.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {endedChildrenSeconds} from './cpu-ticks.ts';
import type {Figure} from './figure.ts';
import {faultyPlan, saturatedPlan} from './plans.ts';

/** A simulated run is too short to be measured alone. */
const SIMULATED_PER_ROUND = 5;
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

/** The worlds take turns, so that other load on the machine is the same for both. */
async function measure(plan: Plan, path: string, roundCount: number): Promise<readonly [Total, Total]> {
  const [real, simulated] = [noRuns(), noRuns()];
  for (let seed = 1; seed <= WARM_UP_COUNT; seed++) runPlan(plan, {seed});
  for (let round = 1; round <= roundCount; round++) {
    await addRun(real, () => runPlanOnBinaries(plan, {[plan.cluster.release]: path}, {seed: round}));
    for (let i = 0; i < SIMULATED_PER_ROUND; i++)
      await addRun(simulated, async () => runPlan(plan, {seed: round + i * roundCount}));
  }
  return [real, simulated];
}

function figuresOf(what: keyof typeof GOALS, totals: readonly [Total, Total]): Figure[] {
  const rate = (total: Total): number => (what === 'runs' ? total.runCount : total.operationCount) / total.seconds;
  const [real, simulated] = [rate(totals[0]), rate(totals[1])];
  const [name, unit] = [`checked ${what}`, 'per CPU second'];
  return [
    {name: `${name}, real`, value: real, unit, better: 'higher'},
    {name: `${name}, simulated`, value: simulated, unit, better: 'higher'},
    {name: `${name}, simulated against real`, value: simulated / real, unit: '×', goal: GOALS[what], better: 'higher'},
  ];
}

/** `quick`: one round in place of three. */
export async function againstReal(
  {release, path}: {readonly release: string; readonly path: string},
  quick: boolean,
): Promise<Figure[]> {
  const on = (plan: Plan): Plan => ({...plan, cluster: {...plan.cluster, release}});
  const roundCount = quick ? 1 : 3;
  // Loads and compiles the code for real members.
  await addRun(noRuns(), () => runPlanOnBinaries(on(saturatedPlan(10, 1)), {[release]: path}, {seed: 1}));
  return [
    ...figuresOf('runs', await measure(on(faultyPlan()), path, roundCount)),
    ...figuresOf('operations', await measure(on(saturatedPlan(10, 3)), path, roundCount)),
  ];
}
