// reports/testing/upgrade-record.ts: a small record of an operator's work: m3 is upgraded and exits, m1 is removed, m4 joins.

import type {MemberSnapshot} from '../../history/cluster-log.ts';
import {noteOf, stepNote} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {RecordedSteps} from '../run/page-steps.ts';
import {put, recordOf} from './sample-record.ts';

const listed = (names: readonly string[]): MemberSnapshot['members'] => ({
  removed: [],
  members: names.map((name) => ({
    id: name,
    name,
    peerUrls: [`http://${name}:2380`],
    clientUrls: [],
    isLearner: name === 'm4',
  })),
});

export const EXIT_US = 9_000_000;

export const upgradeRecord = (): RunRecord =>
  recordOf({
    scenario: 'rolling-upgrade',
    members: ['m1', 'm2', 'm3', 'm4'],
    releases: ['3.5.19', '3.6.14'],
    plan: {
      steps: [
        {kind: 'remove'},
        {kind: 'add'},
        {kind: 'start'},
        {kind: 'wait'},
        {kind: 'replace-binary'},
        {kind: 'start'},
      ],
    },
    operations: [put(0, 0, [100_000, 200_000], 'k', 'v', 2), put(1, 1, [8_000_000, 8_200_000], 'k', 'w', 3)],
    findings: [
      {
        check: 'panic',
        rule: 'member-exited',
        member: 'm3',
        error: 'too many learners',
        kind: 'violation',
        atUs: EXIT_US,
        message: 'm3 exited unexpectedly: too many learners',
      },
    ],
    timeline: [
      {kind: 'start', atUs: 0, member: 'm1', release: '3.5.19'},
      {kind: 'start', atUs: 0, member: 'm2', release: '3.5.19'},
      {kind: 'start', atUs: 0, member: 'm3', release: '3.5.19'},
      {kind: 'role', atUs: 500_000, member: 'm2', role: 'leader', term: 2},
      {kind: 'role', atUs: 500_000, member: 'm3', role: 'follower', term: 2},
      {kind: 'note', atUs: 600_000, member: 'm2', text: 'start of a compaction: a note that is no step'},
      stepNote(2_000_000, 'm1', {kind: 'remove', member: 'm1'}),
      {kind: 'stop', atUs: 2_100_000, member: 'm1', how: 'stop'},
      stepNote(3_000_000, 'm4', {kind: 'add', member: 'm4', release: '3.5.19', learner: true}),
      stepNote(4_000_000, 'm4', {kind: 'start', member: 'm4'}),
      {kind: 'start', atUs: 4_000_000, member: 'm4', release: '3.5.19'},
      {kind: 'role', atUs: 4_100_000, member: 'm4', role: 'learner', term: 2},
      noteOf(4_100_000, 'm4', {kind: 'snapshot-installed', index: 7}),
      stepNote(5_000_000, 'operator', {kind: 'wait', us: 1_000_000}),
      {kind: 'stop', atUs: 8_000_000, member: 'm3', how: 'stop'},
      stepNote(8_000_000, 'm3', {kind: 'replace-binary', member: 'm3', release: '3.6.14'}),
      stepNote(8_990_000, 'm3', {kind: 'start', member: 'm3'}),
      {kind: 'start', atUs: 8_990_000, member: 'm3', release: '3.6.14'},
      {kind: 'stop', atUs: EXIT_US, member: 'm3', how: 'panic', message: 'too many learners'},
    ],
    watches: [
      {
        id: 0,
        client: 3,
        request: {key: 'k', rangeEnd: 'l'},
        openedUs: 50_000,
        entries: [
          {kind: 'created', atUs: 60_000, revision: 1},
          {kind: 'resumed', atUs: 2_100_000, startRevision: 3, endpoint: 'm2'},
          {kind: 'cancelled', atUs: 8_500_000, reason: 'cancelled'},
        ],
      },
    ],
    cluster: {
      endUs: EXIT_US,
      events: [
        {kind: 'added', atUs: 10_000, member: 'm1'},
        {kind: 'added', atUs: 10_000, member: 'm2'},
        {kind: 'added', atUs: 10_000, member: 'm3'},
        {kind: 'leader', atUs: 500_000, member: 'm2'},
        {kind: 'removed', atUs: 2_050_000, member: 'm1'},
        {kind: 'added', atUs: 3_500_000, member: 'm4'},
      ],
      snapshots: [
        {
          atUs: 1_000_000,
          member: 'm3',
          release: '3.5.19',
          appliedIndex: 5,
          isCaughtUp: true,
          clusterVersion: '3.5.0',
          members: listed(['m1', 'm2', 'm3']),
        },
        {
          atUs: 5_000_000,
          member: 'm3',
          release: '3.5.19',
          appliedIndex: 9,
          isCaughtUp: true,
          clusterVersion: '3.5.0',
          members: listed(['m2', 'm3', 'm4']),
        },
      ],
    },
    statistics: {
      simulatedUs: EXIT_US,
      eventCount: 100,
      operationCount: 2,
      operationOkCount: 2,
      operationUnknownCount: 0,
      marks: {},
    },
  });

/** Two messages, one of which is lost, and a state of m3. */
export const upgradeSteps: RecordedSteps = {
  messages: [
    {from: 'm2', to: 'm3', sentUs: 7_000_000, receivedUs: 7_001_000, text: 'entry 10'},
    {from: 'm3', to: 'm2', sentUs: 7_002_000, text: '10 stored'},
  ],
  states: [{member: 'm3', atUs: 7_001_000, commitIndex: 9, appliedIndex: 8, lastIndex: 10}],
};
