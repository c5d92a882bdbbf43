// A finding that thousands of runs have does not keep its cause from being explained.
import {expect, test} from 'vitest';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {NO_STATE} from '../state/state.ts';
import {bug, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {CampaignCauses} from './campaign-causes.ts';

test.each([
  [true, ['attribute', 'explain', 'attribute', 'attribute']],
  [false, ['attribute', 'attribute', 'attribute', 'explain']],
])('with isEarly %s: %j', (isEarly, wanted) => {
  const spec = fakeSpec({seeds: {first: 1, last: 3}});
  const causes = new CampaignCauses({
    out: 'out',
    spec,
    program: 'etcdsim',
    state: NO_STATE,
    accepted: new AcceptedFailures(),
  });
  for (const line of fakeLines(spec, () => STALE)) causes.add(line);
  const kinds: string[] = [];
  for (let task = causes.take(60, {isEarly}); task !== undefined; task = causes.take(60, {isEarly})) {
    kinds.push(task.kind);
    causes.finish(
      task,
      task.kind === 'attribute' ? {kind: 'attribute', diagnosis: bug('14370'), hasOther: false} : undefined,
    );
  }
  expect(kinds).toEqual(wanted);
});
