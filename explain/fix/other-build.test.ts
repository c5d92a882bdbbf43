// What changes in a reproduction when it is tried on another build, and what does not.
import {expect, test} from 'vitest';
import {plansWithMovedPlaces} from './moved-places.ts';
import {planForBuilds, withShiftedInputs} from './other-build.ts';

test('a request keeps a value that equals the old release', () => {
  const calls = [{op: 'call', rpc: 'KV/Put', request: {key: 'version', value: '3.7.5'}}];
  const plan = {planVersion: 1, cluster: {release: '3.7.5'}, requests: [{atUs: 1, target: {who: 'leader'}, calls}]};
  expect(planForBuilds(plan, new Map([['3.7.5', '3.8.0']]), undefined)).toMatchObject({
    cluster: {release: '3.8.0'},
    requests: [{calls}],
  });
});

test('a fault in a journal comes earlier and later against the request before it, and what follows moves with it', () => {
  const inputs = {start: 0, call: 1_000_000, 'power-off': 1_010_000, http: 1_011_000};
  const journal = Object.entries(inputs).map(([kind, atUs]) => ({atUs, input: {do: kind}}));
  const gaps = Array.from({length: 20}, (_, seed) => {
    const times = withShiftedInputs({journal}, seed).journal.map(({atUs}) => atUs);
    expect([times[0], times[3] - times[2]]).toEqual([0, 1_000]);
    return times[2] - times[1];
  });
  expect(new Set(gaps.map((us) => Math.sign(us - 10_000)))).toEqual(new Set([-1, 0, 1]));
});

test('a hold is tried at each possible line, and stalls at all of them at once', () => {
  const faults = [{kind: 'stalls', lines: ['a.go:5', 'b.go:1'], places: ['a.go:5']}];
  const plan = {faults, experiments: {list: [{hold: {line: 'a.go:5'}}]}};
  const plans = plansWithMovedPlaces(plan, {'a.go:5': ['a.go:9', 'a.go:11']});
  expect(plans.map(({experiments}) => experiments.list[0].hold.line)).toEqual(['a.go:9', 'a.go:11']);
  expect(plans[0].faults).toMatchObject([{lines: ['a.go:9', 'a.go:11', 'b.go:1'], places: ['a.go:9', 'a.go:11']}]);
});
