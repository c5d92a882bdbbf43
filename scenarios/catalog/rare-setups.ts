// Stories about clusters that few operators have.

import {DEFAULTS} from '../../base/defaults.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {FIRST_AUDITED} from '../../cluster/setup/steps/audit-settings.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isSince} from '../../server-core/release/release.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {leader, NO_WEIGHTS} from '../search/draw.ts';
import {type Story, storyScenario} from '../stories.ts';
import {flagsForV2} from './v2-clients.ts';

/** Releases up to 3.4.3 repeat a request that a change of permissions has overtaken. */
const oldUsers: Story = {
  weight: 2,
  safetyUs: SECOND_US,
  releases: ['3.4.3'],
  suits: (release) => isSince(release, FIRST_AUDITED),
  write: (script) => script.step({kind: 'wait-healthy'}, {kind: 'audit', part: 'users', rounds: 1}),
  cluster: {snapshotCount: 10_000},
  traffic: {...DEFAULTS.traffic, clientCount: 1, operationsPerSecond: 20, watcherCount: 0},
  world: {starvedOneIn: 0},
};

const LEARNERS = Array.from({length: 18}, (_, index) => `m${index + 10}`);

/** More members need a snapshot at the same time than the leader has room for. etcd: maxInFlightMsgSnap. The next leader sends the others. */
const manyLearners: Story = {
  weight: 1,
  safetyUs: 40 * SECOND_US,
  memberCount: 2,
  suits: (release) => isSince(release, '3.6.0'),
  write: (script) => {
    for (const member of LEARNERS)
      script.step({kind: 'add', member, release: script.release, learner: true}, {kind: 'start', member});
    script.step({kind: 'wait-healthy'});
    script.add({kind: 'kill', atUs: 0, durationUs: 3 * SECOND_US, target: {who: 'named', names: LEARNERS}});
    // While it waits for its disk, the leader collects the responses of all of them.
    script.add({kind: 'slow-disk', atUs: 2_900_000, durationUs: 2 * SECOND_US, target: leader, factor: 300});
    script.step({kind: 'spend-revisions', count: 400}, {kind: 'wait', us: 6 * SECOND_US});
    script.step({kind: 'move-leader', to: 'follower'}, {kind: 'wait-healthy'});
  },
  cluster: {tickMs: 500, snapshotCount: 300, snapshotCatchUpEntries: 5},
  flags: () => ({'max-learners': `${LEARNERS.length}`}),
  traffic: {
    clientCount: 2,
    operationsPerSecond: 4,
    valueSizeBytes: 8,
    watcherCount: 0,
    weights: {...NO_WEIGHTS, put: 1},
  },
};

/** One machine more starts with a discovery token than the cluster has members, as on CoreOS. */
const spareMachine: Story = {
  weight: 2,
  safetyUs: 8 * SECOND_US,
  releases: ['2.3.8', '3.3.27', newestOf('3.5')],
  suits: (release) => hasFlagNamed(release, 'proxy'),
  cluster: {bootstrap: 'discovery-with-proxy', snapshotCount: 10_000},
  flags: flagsForV2,
  traffic: {operationsPerSecond: 20, valueSizeBytes: 8, watcherCount: 0, workloads: {v2Users: 3}},
};

/** The WAL has small segments, and a follower loses power soon after the next one got its name. */
const renamedSegments: Story = {
  weight: 3,
  safetyUs: 8 * SECOND_US,
  disturb: (script) => {
    const cut = {kind: 'power-off', durationUs: 100_000, target: {who: 'followers', count: 1}} as const;
    for (let atUs = SECOND_US; atUs < 6 * SECOND_US; atUs += SECOND_US)
      script.add({...cut, atUs: atUs + script.random.below(500_000)});
  },
  cluster: {walSegmentBytes: 4_096, snapshotCount: 10_000},
  traffic: {operationsPerSecond: 40, valueSizeBytes: 2_000, watcherCount: 0, weights: {...NO_WEIGHTS, put: 3, get: 1}},
  world: {fsyncUsMin: 5_000},
};

const V2_CONTENT = 'detected disallowed custom content in v2store';

/** A member of 3.6 must not start on data of the v2 API, and 3.5 must still read it. etcd: AssertNoV2StoreContent. */
const v2DataIn36: Story = {
  weight: 2,
  safetyUs: SECOND_US,
  releases: [newestOf('3.5')],
  suits: (release) => isSince(release, '3.5.26') && !isSince(release, '3.6.0'),
  write: (script) =>
    script.step(
      {kind: 'wait', us: 5 * SECOND_US},
      {kind: 'stop', member: 'm3'},
      {kind: 'replace-binary', member: 'm3', release: newestOf('3.6')},
      {kind: 'start', member: 'm3', ends: [{member: 'm3', text: V2_CONTENT}]},
      {kind: 'replace-binary', member: 'm3', release: script.release},
      {kind: 'start', member: 'm3'},
      {kind: 'wait-healthy'},
    ),
  cluster: {snapshotCount: 50},
  flags: () => ({'3.5:enable-v2': 'true', '3.5:v2-deprecation': 'not-yet'}),
  traffic: {operationsPerSecond: 20, valueSizeBytes: 8, watcherCount: 0, workloads: {v2Users: 3}},
};

export const rareSetups = storyScenario(
  {
    name: 'rare-setups',
    summary:
      'users in 3.4.3; 18 learners that all need a snapshot; more machines than a discovery token allows; a new WAL segment every few entries; 3.6 on data of the v2 API',
    promise: 'the cluster serves its clients, and no acknowledged write is lost',
  },
  [oldUsers, manyLearners, spareMachine, renamedSegments, v2DataIn36],
);
