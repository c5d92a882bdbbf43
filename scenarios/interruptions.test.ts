// The step `send` and the labels of steps, and that the scenarios which are made of them reach their situations.
import {expect, test} from 'vitest';
import {parsePlan} from './plan/plan.ts';
import {runPlan} from './plan/run-plan.ts';
import {planOf} from './run-scenario.ts';

const planWith = (steps: object[], faults: object[] = []) => {
  const traffic = {clientCount: 1, operationsPerSecond: 5};
  return parsePlan({planVersion: 1, cluster: {release: '3.6.14'}, traffic, steps, faults, safetyUs: 1}, 'plan');
};
const wait = (us: number) => ({kind: 'wait', us});
const send = (action: string, more = {}) => ({kind: 'send', member: 'm1', action, us: 2_000_000, ...more});

test('a lease may expire late if a transfer that fails drops its revocation', () => {
  const steps = [
    {kind: 'move-leader', to: 'm1'},
    {kind: 'kill', member: 'm2'},
    wait(4_000_000),
    send('lease'),
    wait(1_800_000),
    send('move-leader', {to: 'm2', us: 100_000}),
    ...Array.from({length: 12}, () => [wait(800_000), send('get')]).flat(),
    {kind: 'start', member: 'm2'},
  ];
  const {findings, calls = []} = runPlan(planWith(steps), {seed: 1}).record;
  expect(calls.findLast(({method}) => method === 'Maintenance/MoveLeader')?.outcome.kind).toBe('error');
  expect(findings).toEqual([]);
});

test('a fault begins with the step that has its label', () => {
  const steps = [wait(1_000_000), wait(1_000_000), {...wait(1_000_000), label: 'third'}];
  const pause = {kind: 'pause', atUs: 0, durationUs: 1000, target: {who: 'leader'}, when: {label: 'third'}};
  const {timeline} = runPlan(planWith(steps, [pause]), {seed: 1}).record;
  const times = timeline.flatMap((event) => (event.kind === 'fault' ? [event.atUs] : []));
  expect(times).toHaveLength(1);
  expect(times[0]).toBeGreaterThanOrEqual(2_000_000);
});

test.each([
  [send('move-leader'), 'set `to` with the action move-leader'],
  [send('get', {count: 2}), 'only put has a count'],
])('fields that do not fit the action are rejected', (step, message) => {
  expect(() => planWith([step])).toThrow(message);
});

test('the leader changes twice while a member is held in its work', () => {
  const whole = planOf('chain-overlaps', {seed: 1, overrides: [{path: 'cluster.release', value: '3.6.14'}]});
  // The first kind of work is enough.
  const steps = whole.steps.slice(0, whole.steps.findIndex(({kind}) => kind === 'read-history') + 1);
  const {findings, timeline} = runPlan({...whole, steps}, {seed: 1}).record;
  expect(findings).toEqual([]);
  const hold = timeline.find((event) => event.kind === 'fault' && event.fault === 'failpoint');
  const afterHoldUs = timeline.flatMap((event) =>
    event.kind === 'role' && event.role === 'leader' ? [event.atUs - (hold?.atUs ?? Number.NaN)] : [],
  );
  expect(afterHoldUs.filter((us) => us > 0 && us < 1_000_000)).toHaveLength(2);
});
