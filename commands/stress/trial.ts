// commands/stress/trial.ts: one run of a test as the work of a thread: plain data in, and plain data out.

import {filesOfComputer} from '../../cluster/engines/binary/checkout-files.ts';
import {locateProgram} from '../../cluster/engines/binary/program-file.ts';
import {runTest, type TestObservers, type TestOutcome, type TestRun} from '../../scenarios/go-test/run-test.ts';
import {type GoTable, tableOf} from '../../sim/linux/executable/go-table.ts';
import {ownFunctionsOf, type ReachedPlace, watchPlaces} from './places.ts';

export interface TrialTask extends TestRun {
  /** The folder of this computer that the root of the plan stands for. */
  readonly checkout: string;
  /** See StressRequest. */
  readonly lines?: readonly string[] | undefined;
  /** What it learns in addition. The places need the functions that have run, by their addresses. */
  readonly learns?: 'output' | 'functions' | {readonly placesIn: readonly number[]; readonly endUs: number};
}

export interface Trial extends Pick<TestOutcome, 'result' | 'subtests' | 'record' | 'made'> {
  readonly output: readonly string[];
  /** The addresses of the functions that have run. */
  readonly ran: readonly number[];
  readonly places: readonly ReachedPlace[];
}

/** A test that sends requests as fast as it can for ten seconds would take hours. */
const BUSY = {cpuSecondsMin: 10, usPerCpuSecond: 20_000} as const;

export function makeTrial(task: TrialTask): Trial {
  const {program, plan, checkout, learns, lines = []} = task;
  const table = tableOf(locateProgram(program));
  const output: string[] = [];
  const watch =
    typeof learns === 'object' && table !== undefined
      ? watchPlaces(table, functionsAt(table, learns.placesIn), {
          name: plan.goTest,
          endUs: learns.endUs,
          aimedAt: lines,
        })
      : undefined;
  const observers: TestObservers = {
    files: filesOfComputer(plan.root, checkout),
    isTooBusy: (seconds, nowUs) => seconds >= BUSY.cpuSecondsMin && nowUs < seconds * BUSY.usPerCpuSecond,
    ...(learns === 'output' && {printed: (line: string) => output.push(line)}),
    ...(learns === 'functions' && table !== undefined && {covered: ownFunctionsOf(table)}),
    ...(watch !== undefined && {watched: watch.watched}),
  };
  const {result, subtests, record, made, ran} = runTest(task, observers);
  const places = [...(watch?.places.values() ?? [])];
  return {result, subtests, record, made, output, ran: ran.map(({address}) => address), places};
}

function functionsAt(table: GoTable, addresses: readonly number[]): GoTable['functions'] {
  const wanted = new Set(addresses);
  return ownFunctionsOf(table).filter(({address}) => wanted.has(address));
}
