// A build can differ from the model in several ways. A script ends at the difference that is its own finding.

import {expect, test} from 'vitest';
import {firstWrongResult} from './wrong-result.ts';

const ok = (path, kind, value) => ({kind: 'ok', facts: [{path, kind, value}]});
const events = (...lines) => ok(['events'], 'events', lines);
const [CREATED, PUT] = ['watch 0: created', 'watch 0: PUT a=1 at revision 2'];

/** The index of the stream that shows the rule, among streams with other faults. */
function streamFor(rule) {
  const results = [
    events('watch 5: created', 'watch 0: PUT a=1 at revision 2'),
    events(CREATED, 'watch 0: compacted at revision 2'),
    events(CREATED),
  ];
  const actions = results.map((_, stream) => ({do: 'events', stream}));
  const correct = results.map(() => events(CREATED, PUT));
  return firstWrongResult({actions, correct, results}, {check: 'protocol', rule})?.index;
}

test.each([
  ['watch-id-replaced', 0],
  ['watch-compacted-needlessly', 1],
  ['event-never-delivered', 2],
  ['prev-kv-not-requested', undefined],
  ['progress-below-start', undefined],
])('%s', (rule, index) => {
  expect(streamFor(rule)).toBe(index);
});

test('a write is repeated only if its version is higher, and not if it is lost', () => {
  const version = (value) => ok(['kvs', 0, 'version'], 'number', value);
  const trial = (got) => ({actions: [{do: 'call', isProbe: true}], correct: [version('2')], results: [version(got)]});
  const finding = {check: 'client-retries', rule: 'write-repeated'};
  expect(['1', '3'].map((got) => firstWrongResult(trial(got), finding)?.index)).toEqual([undefined, 0]);
});

test('an isolated proxy owes no events', () => {
  const actions = [
    {do: 'isolate', isOn: true},
    {do: 'events', stream: 1},
  ];
  const trial = {actions, correct: [events(), events(CREATED, PUT)], results: [events(), events(CREATED)]};
  expect(firstWrongResult(trial, {check: 'protocol', rule: 'event-never-delivered'})).toBeUndefined();
});

test('a compaction may end a watch that has lasted through an isolation', () => {
  const actions = [
    {do: 'watch', stream: 1},
    ...[true, false].map((isOn) => ({do: 'isolate', isOn})),
    {do: 'events', stream: 1},
  ];
  const before = [events(), events(), events()];
  const trial = {
    actions,
    correct: [...before, events(CREATED, PUT)],
    results: [...before, events(CREATED, 'watch 0: compacted at revision 3')],
  };
  expect(firstWrongResult(trial, {check: 'watch-compaction', rule: 'watch-compacted-needlessly'})).toBeUndefined();
});

test('an error that may pass is wrong only if it is the finding', () => {
  const trial = {
    actions: [{do: 'call'}],
    correct: [events()],
    results: [{kind: 'unavailable', error: 'etcdserver: unhealthy cluster'}],
  };
  const indexFor = (message) => firstWrongResult(trial, {check: 'expectation', rule: 'case-failed', message})?.index;
  expect(['etcdserver: unhealthy cluster', 'another error'].map(indexFor)).toEqual([0, undefined]);
});
