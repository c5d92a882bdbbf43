// The checks of leases recognize the failpoint that delays renewals by the event that its fault records.

import {expect, test} from 'vitest';
import {Leadership} from '../../../checkers/lease/leadership.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import {failpointSettings} from '../../../history/timeline.ts';
import {runCase} from '../../../library/run/simulate.ts';

const RENEW = 'beforeCheckpointInLeaseRenew';
const delaysRenewals = (timeline: readonly TimelineEvent[]) =>
  new Leadership(timeline).delaysRenewals(0, Number.POSITIVE_INFINITY);

test.each([
  [RENEW, 'delay', true],
  [RENEW, 'kill', false],
  ['raftBeforeSave', 'delay', false],
] as const)('failpoint %s with %s delays renewals: %s', async (name, how, isDelayed) => {
  const {evidence, failure} = await runCase({members: 1, release: '3.6.14'}, async ({cluster}) => {
    const fault = await cluster.fault({kind: 'failpoint', name, how, ...(how === 'delay' ? {delay: '1ms'} : {})});
    fault.stop();
  });
  expect([failure, delaysRenewals(evidence.timeline)]).toEqual([undefined, isDelayed]);
});

test('the event in an existing record is recognized', () => {
  const settings = failpointSettings({how: 'delay', name: 'beforeCheckpointInLeaseRenew', afterHits: 1});
  expect(settings.detail).toBe('delay at beforeCheckpointInLeaseRenew, hit 1');
  expect(delaysRenewals([{kind: 'fault', atUs: 1, fault: 'failpoint', members: ['m1'], ...settings}])).toBe(true);
});
