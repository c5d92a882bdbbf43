// Stories for the rules of raft that matter only in a rare order of messages.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/faults/fault-schema.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {between, leader, NO_WEIGHTS} from '../search/draw.ts';
import {type Story, storyScenario} from '../stories.ts';

const all: Target = {who: 'all'};
const ROUNDS = 5;
const ROUND_US = 4 * SECOND_US;

/**
 * Followers miss the last entries of a leader, and slow links let several members campaign in one term. A member learns the term from a candidate that it
 * rejects, and then votes for another one: its vote changes, but its term does not. Raft thesis 3.8.
 */
const lateVotes: Story = {
  weight: 4,
  safetyUs: SECOND_US + ROUNDS * ROUND_US,
  memberCount: 5,
  faults: between(100_000, 300_000).map((latencyUs) =>
    Array.from({length: ROUNDS}, (_, round) => SECOND_US + (round + 0.25) * ROUND_US).flatMap((atUs): Fault[] => [
      {kind: 'kill', atUs, durationUs: 100_000, target: {who: 'followers', count: 2}},
      {kind: 'kill', atUs: atUs + 90_000, durationUs: 2 * SECOND_US, target: leader},
      {kind: 'bad-link', atUs: atUs + 100_000, durationUs: 2 * SECOND_US, target: all, latencyUs, lossOneIn: 0},
    ]),
  ),
  cluster: {tickMs: 50},
  flags: (release) => (hasFlagNamed(release, 'pre-vote') ? {'pre-vote': 'false'} : {}),
  traffic: {operationsPerSecond: 60, valueSizeBytes: 8, watcherCount: 0, weights: {...NO_WEIGHTS, put: 3, get: 1}},
};

/**
 * The leader does not hear that its followers have stored more than one message holds. It sends the entries again, and commits them with one follower.
 * The other then gets a commit index that is beyond the entries of the message. Raft thesis figure 3.1, AppendEntries, step 5.
 */
const repeatedAppends: Story = {
  weight: 2,
  safetyUs: 6 * SECOND_US,
  faults: fc.constantFrom('m1', 'm2', 'm3').map((name): Fault[] => {
    const atUs = 4 * SECOND_US;
    return [
      // The writes of all clients wait for the leader.
      {kind: 'pause', atUs: atUs - 700_000, durationUs: 701_000, target: leader},
      {kind: 'partition', atUs, durationUs: 110_000, target: leader, shape: 'one-way-in', clientsToo: false},
      {kind: 'power-off', atUs: atUs + 100_000, durationUs: SECOND_US, target: {who: 'named', names: [name]}},
      {kind: 'reset-connections', atUs: atUs + 105_000, durationUs: 0, target: leader},
    ];
  }),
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
  faults: between(3 * SECOND_US, 4_500_000).map((durationUs) =>
    [3, 10].map((seconds): Fault => ({kind: 'stall-disk', atUs: seconds * SECOND_US, durationUs, target: leader})),
  ),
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
