// Failpoints in a plan: those of compactions crash a member that recovers, and whatever did nothing is in the timeline.

import {expect, test} from 'vitest';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {idleFaults} from '../../cluster/control/faults/idle-faults.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {FAILPOINT_NAMES} from '../../server-core/release/failpoints.ts';
import {parsePlan} from './plan.ts';
import {runPlan} from './run-plan.ts';

function run(faults: readonly unknown[], more: object = {}): RunRecord {
  const plan = {planVersion: 1, cluster: {release: '3.6.14'}, traffic: {operationsPerSecond: 20}, faults, ...more};
  return runPlan(parsePlan(plan, 'p.json'), {seed: 1}).record;
}

const failpoint = (name: string, more: Partial<Extract<Fault, {kind: 'failpoint'}>> = {}) => ({
  kind: 'failpoint',
  atUs: SECOND_US,
  durationUs: 7 * SECOND_US,
  target: {who: 'members', count: 1},
  name,
  how: 'power-off',
  afterHits: 1,
  ...more,
});

test.each(FAILPOINT_NAMES.filter((name) => name.startsWith('compact')))(
  'a member that loses its power at %s recovers',
  (name) => {
    // A batch of a compaction has 1000 revisions; one batch is not the last.
    const steps = [
      {kind: 'wait-healthy'},
      {kind: 'spend-revisions', count: 1_200},
      {kind: 'compact', physical: false},
      {kind: 'wait', us: 2 * SECOND_US},
      {kind: 'wait-healthy'},
    ];
    const {findings, timeline} = run([failpoint(name)], {steps, safetyUs: SECOND_US});
    expect([findings, idleFaults(timeline)]).toEqual([[], []]);
    expect(timeline.filter(({kind}) => kind === 'stop')).toHaveLength(1);
  },
);

test('faults that do nothing are notes in the timeline, and no findings', () => {
  const safetyUs = 5 * SECOND_US;
  const faults = [
    failpoint('defragBeforeCopy', {durationUs: SECOND_US}),
    failpoint('beforeApplyOneConfChange', {
      atUs: 3 * SECOND_US,
      durationUs: SECOND_US,
      afterHits: 3,
      target: {who: 'leader'},
    }),
    {kind: 'kill', atUs: 0, durationUs: 1, target: {who: 'leader'}},
    {kind: 'kill', atUs: 1, durationUs: 1, target: {who: 'leader'}},
    {kind: 'kill', atUs: 60 * SECOND_US, durationUs: 1, target: {who: 'all'}},
  ];
  const {verdict, timeline} = run(faults, {safetyUs});
  expect([verdict, idleFaults(timeline).sort()]).toEqual([
    'ok',
    [
      "fault without effect: 1 of the plan's faults would start after the phase with faults",
      expect.stringMatching(
        /^fault without effect: failpoint beforeApplyOneConfChange was not reached, 0 of 3 hits by m\d$/,
      ),
      expect.stringMatching(/^fault without effect: failpoint defragBeforeCopy was not reached by m\d$/),
      'fault without effect: kill found no leader (2 times)',
    ],
  ]);
});
