// Stories for the rules of raft that matter only in a rare order of messages.

import {SECOND_US} from '../../base/time-units.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {NO_WEIGHTS} from '../search/draw.ts';
import {type Story, storyScenario} from '../stories.ts';

const lateVotes: Story = {
  weight: 4,
  safetyUs: 21 * SECOND_US,
  memberCount: 5,
  situations: {'late votes': 100},
  cluster: {tickMs: 50},
  flags: (release) => (hasFlagNamed(release, 'pre-vote') ? {'pre-vote': 'false'} : {}),
  traffic: {operationsPerSecond: 60, valueSizeBytes: 8, watcherCount: 0, weights: {...NO_WEIGHTS, put: 3, get: 1}},
};

const repeatedAppends: Story = {
  weight: 2,
  safetyUs: 6 * SECOND_US,
  situations: {'repeated appends': 100},
  cluster: {tickMs: 100, electionTicks: 15, snapshotCount: 10_000, walSegmentBytes: 64_000_000},
  traffic: {
    clientCount: 8,
    operationsPerSecond: 8,
    valueSizeBytes: 400_000,
    watcherCount: 0,
    weights: {...NO_WEIGHTS, put: 1},
  },
};

/** The disk of the leader stalls, so it does not notice its successor, at which clients renew their leases. etcd issue 15247. */
const stalledLeader: Story = {
  weight: 3,
  safetyUs: 16 * SECOND_US,
  faults: {'stall-disk': 100},
  situations: {'one fault': 100},
  targets: [{who: 'leader'}],
  cluster: {tickMs: 50},
  traffic: {operationsPerSecond: 20, valueSizeBytes: 8, watcherCount: 1, workloads: {leaseHolders: 12}},
};

export const rareElections = storyScenario(
  {
    name: 'rare-elections',
    summary:
      'several members campaign in one term, with logs of different length; a leader repeats entries that were stored, or does not notice its successor',
    promise: 'each vote is stored before it is sent, and no member commits what its leader has not confirmed',
  },
  [lateVotes, repeatedAppends, stalledLeader],
);
