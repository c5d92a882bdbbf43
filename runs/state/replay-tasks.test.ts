import {expect, test} from 'vitest';
import {fakeSpec} from '../testing/fake-shards.ts';
import {sightingOn} from '../trials/trial.ts';
import {packFunctions} from './executed-functions.ts';
import {replayTasks} from './replay-tasks.ts';

const cause = (name, more = {}) => ({
  ...{name, formerNames: [], check: 'panic', severity: 'minor', small: {isReal: true}, trials: []},
  executed: packFunctions(['wal.sync', `${name}.own`]),
  ...more,
});

/** In how many of seven nights each cause is replayed. */
function replayCounts(causes, change, changed = [], seen = causes) {
  const spec = fakeSpec({
    id: 'tonight',
    past: {change, build: {sha256: 'b'}, earlier: [{sha256: 'a'}]},
    baseline: {changed},
  });
  const night = {causes: Object.fromEntries(seen.map(({name}) => [name, 1])), resolved: [], runCount: 9};
  const names = [1, 2, 3, 4, 5, 6, 7].flatMap((count) =>
    replayTasks({out: '.', local: {}, spec, state: {causes, builds: [], nights: Array(count).fill(night)}}).map(
      ({name}) => name,
    ),
  );
  return causes.map(({name}) => names.filter((one) => one === name).length);
}

test('a cause is replayed if it executes a changed function, and otherwise once a week', () => {
  const causes = [cause('a'), cause('b'), cause('c', {executed: undefined})];
  expect(replayCounts(causes, 'none')).toEqual([1, 1, 1]);
  expect(replayCounts(causes, 'located', ['a.own'])).toEqual([7, 1, 7]);
  expect(replayCounts(causes, 'unknown')).toEqual([7, 7, 7]);
});

test('a cause is replayed as long as something about it is open', () => {
  const explanation = {isCutShort: false};
  const causes = [
    cause('unexplained', {severity: 'data'}),
    cause('explained', {severity: 'data', explanation}),
    cause('undated', {trials: [sightingOn('b')]}),
    cause('unconfirmed'),
  ];
  expect(replayCounts(causes, 'none', [], causes.slice(0, 3))).toEqual([7, 1, 7, 7]);
});
