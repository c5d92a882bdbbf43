// tools/bench/race-detector.ts: what Go's race detector adds to the CPU time of a run of the search.

import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {runJob} from '../../runs/jobs/run-job.ts';
import {hasRaceDetector} from '../../sim/linux/executable/go-build.ts';
import {cpuSeconds} from './against-real.ts';
import type {Figure} from './figure.ts';

async function secondsOfRun(path: string, seed: number): Promise<number> {
  const overrides = overridesFor(onBuilds(findBuilds([{path, place: path}])));
  const before = cpuSeconds();
  const {findings} = await runJob({
    scenario: 'search',
    seed,
    overrides,
    twice: false,
    wantRecord: false,
    hasNoPage: true,
  });
  // A race does not shorten a run, but another failure does.
  const failure = findings.find((one) => !isIndependent(one));
  if (failure !== undefined) throw new Error(`a run of the benchmark has failed: ${failure.message}`);
  return cpuSeconds() - before;
}

/** Both are builds of one commit. Each seed runs on both in turn, so that other load on the machine is the same for them. */
export async function raceBenches(withRace: string, plain: string, quick: boolean): Promise<Figure[]> {
  if (!hasRaceDetector(withRace) || hasRaceDetector(plain))
    throw new Error('--binary must be the file of a build with -race, and --against that of one without');
  const seedCount = quick ? 3 : 10;
  // Until the code is compiled, and the tables of functions are read.
  for (const path of [plain, withRace]) await secondsOfRun(path, 1);
  let [without, detecting] = [0, 0];
  for (let seed = 1; seed <= seedCount; seed++) {
    without += await secondsOfRun(plain, seed);
    detecting += await secondsOfRun(withRace, seed);
  }
  return [
    {name: 'a run of the search', value: without / seedCount, unit: 'CPU s', better: 'lower'},
    {name: 'the same with -race', value: detecting / seedCount, unit: 'CPU s', better: 'lower'},
    {name: 'with -race against without', value: detecting / without, unit: '×', goal: 2.5, better: 'lower'},
  ];
}
