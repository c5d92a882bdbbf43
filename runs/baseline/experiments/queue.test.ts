// The order of the experiments, and the actions that get any.
import {expect, test} from 'vitest';
import {allRequests} from './actions/catalog.ts';
import {eventActions} from './actions/events.ts';
import {inOrder, ONE, THREE} from './draft.ts';
import {ExperimentQueue} from './queue.ts';
import {costOfSet} from './sets.ts';
import {TriggerChoice} from './triggers.ts';

const usual = (kind) => allRequests().find((one) => one.kind === kind && one.rank === 0);
const [put, read, remove] = ['KV/Put', 'KV/Range', 'KV/DeleteRange'].map(usual);
const kill = eventActions(1, 'm1').find(({kind}) => kind === 'kill');

function setOf(second, distance, site = ONE) {
  const pair = {site, first: put, at: 0, second};
  return {distance, pair, lines: [], sequences: [inOrder(pair, 0)], places: [{line: 'a.go:1', member: 'm1', hit: 1}]};
}

test('within a family, the smallest distance comes first, and then the lowest cost', () => {
  const sets = [setOf(read, 0), setOf(read, 0, THREE), setOf(read, 1)];
  const queue = new ExperimentQueue();
  queue.add(sets.toReversed());
  expect(queue.take(Number.POSITIVE_INFINITY)).toEqual(sets);
  expect(queue.take(1)).toEqual([]);
});

test('a family of costly and far experiments gets as much time as one of cheap and near ones', () => {
  const queue = new ExperimentQueue();
  for (let count = 0; count < 500; count++) queue.add([setOf(read, 0), setOf(kill, 3)]);
  const taken = queue.take(20_000);
  const spent = (second) =>
    taken.filter(({pair}) => pair.second === second).reduce((sum, set) => sum + costOfSet(set), 0);
  expect(spent(kill) / spent(read)).toBeCloseTo(1, 1);
});

test('each line gets a write and a read, and an event or a setting only if nothing plainer executes it', () => {
  const setting = [{of: 'flag', name: 'a', value: 'b'}];
  const triggers = new TriggerChoice().choose([
    {site: {...ONE, setting}, action: put, names: ['a']},
    {site: {...ONE, setting}, action: remove, names: ['c']},
    {site: ONE, action: kill, names: ['a']},
    {site: ONE, action: remove, names: ['a']},
    {site: ONE, action: read, names: ['a']},
    {site: ONE, action: put, names: ['a', 'b']},
  ]);
  expect(
    triggers.map(({site, action, distance}) => `${action.kind} ${site.setting.length} ${distance}`).sort(),
  ).toEqual(['KV/DeleteRange 0 1', 'KV/DeleteRange 1 0', 'KV/Put 0 0', 'KV/Range 0 0', 'kill 0 1']);
});
