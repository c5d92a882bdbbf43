// tools/bench/first-stage.ts: the CPU time of the differential test and the costs. One binary stands for both builds, and a function is
// named as its change, so no difference is examined.
import {must} from '../../base/assert.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {groupsOf} from '../../runs/baseline/cost/groups.ts';
import {compareCosts} from '../../runs/baseline/cost/part.ts';
import {runBatch} from '../../runs/baseline/differential/part.ts';
import {stageOf} from '../../runs/baseline/differential/stage.ts';
import {cpuSeconds} from './against-real.ts';
import type {Figure} from './figure.ts';

const CHANGES = [
  {name: 'a change that few requests execute', changed: 'lease.(*lessor).Renew', goal: 120},
  {name: 'a change that all requests execute', changed: 'backend.(*batchTxBuffered).Unlock', goal: 300},
] as const;

export function firstStageBenches(path: string): Figure[] {
  const [found] = Object.entries(findBuilds([{path, place: `--binary ${path}`}]));
  const [release, build] = must(found, 'a binary has a release');
  const side = {release, build};
  return CHANGES.flatMap(({name, changed, goal}): Figure[] => {
    const task = {build: side, baseline: side, change: {changed: [changed]}, hasExemptions: true, accepted: []};
    const start = cpuSeconds();
    const stage = stageOf(task);
    if (!stage.probe.knowsChange) throw new Error(`the binary has no function ${changed}`);
    const changes = stage.batches.all.flatMap((_, index) => runBatch({...task, index}, 1, () => false).part.changes);
    if (changes.length > 0) throw new Error(`a binary differs from itself: ${changes[0]?.effect}`);
    const middle = cpuSeconds();
    for (const index of groupsOf(task).keys()) compareCosts({...task, index}, 1);
    const common = {unit: 'CPU s', better: 'lower'} as const;
    return [
      {...common, name: `the differential test, on ${name}`, value: middle - start, goal},
      {...common, name: 'the costs, on that change', value: cpuSeconds() - middle},
    ];
  });
}
