// A joining member exits with one message in two cases: its release does not fit, or no peer has told its version.
import {expect, test} from 'vitest';
import {passUntil, runStored} from '../testing/plans.ts';

const INCOMPATIBLE = 'incompatible with current running cluster';

const joining = (release: string, faults: readonly object[]) => ({
  cluster: {memberCount: 1, release: '3.6.18'},
  world: {linkLatencyUsMin: 5_000, linkLatencyUsSpread: 2_000},
  traffic: {clientCount: 1, operationsPerSecond: 2},
  steps: [
    {kind: 'wait-healthy'},
    {kind: 'add', member: 'm2', release, learner: true},
    {kind: 'start', member: 'm2'},
    {kind: 'wait-healthy'},
  ],
  faults,
  safetyUs: 3_000_000,
});

const LOST_PEER = {
  kind: 'kill',
  atUs: 0,
  durationUs: 200_000,
  target: {who: 'named', names: ['m1']},
  when: {step: 'start', afterUs: 55_000},
};

test('a member is started again if its only peer is killed after it has sent the member list', () => {
  passUntil(joining('3.6.18', [LOST_PEER]), ({timeline}) => JSON.stringify(timeline).includes(INCOMPATIBLE));
});

test.each([
  ['without a fault', []],
  ['after a fault', [LOST_PEER]],
])('the exit of a member that is too old is a finding, %s', (_when, faults) => {
  const {findings} = runStored(joining('3.5.37', faults), {seed: 1});
  expect(findings).toMatchObject([{rule: 'member-exited', message: expect.stringContaining(INCOMPATIBLE)}]);
});
