// scenarios/search/bursts.ts: faults that follow each other so quickly that elections overlap. Single faults are too far apart for that: the cluster
// has recovered before the next one, and the last term of a log never decides a vote.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/faults/fault-schema.ts';
import {allMembers, between} from './draw.ts';

/** Election timeouts are one to two seconds: a partition of this length ends before, during or after an election. */
const isolationUs = between(SECOND_US, 3 * SECOND_US);
const ROUND_US = 4 * SECOND_US;

/**
 * The leader is cut off with the writes that it still accepts. Its successor is killed soon after the election. The old leader returns and
 * competes with members whose logs are shorter but newer.
 */
const round = fc
  .record({isolationUs, downUs: between(SECOND_US, 3 * SECOND_US)})
  .map(({isolationUs: durationUs, downUs}): Fault[] => [
    {kind: 'partition', atUs: 0, durationUs, target: {who: 'leader'}, shape: 'isolate', clientsToo: false},
    {kind: 'kill', atUs: 1_000, durationUs: downUs, target: {who: 'next-leader'}},
  ]);

/** Several such rounds in a row, in the first twelve seconds or so. */
export const electionBursts: fc.Arbitrary<Fault[]> = fc
  .tuple(between(SECOND_US, 4 * SECOND_US), fc.array(round, {minLength: 2, maxLength: 3}))
  .map(([startUs, rounds]) =>
    rounds.flatMap((faults, index) =>
      faults.map((fault) => ({...fault, atUs: fault.atUs + startUs + index * ROUND_US})),
    ),
  );

/** Short enough that the member returns while the others are electing a leader, or soon after. */
const unseat = (target: Target) =>
  between(500_000, 1_300_000).chain((durationUs) =>
    fc.constantFrom<Fault[]>(
      {kind: 'partition', atUs: 0, durationUs, target, shape: 'isolate', clientsToo: false},
      {kind: 'partition', atUs: 0, durationUs, target, shape: 'one-way-out', clientsToo: false},
      {kind: 'kill', atUs: 0, durationUs, target},
      {kind: 'pause', atUs: 0, durationUs, target},
    ),
  );

/** Half a second to a second for each of two elections. */
const QUICK_ROUND_US = 2 * SECOND_US;

/** About an election a second for ten seconds, with election timeouts of half a second: each leader is stopped, and its successor soon after. */
export const electionStorm: fc.Arbitrary<Fault[]> = fc
  .array(fc.tuple(unseat({who: 'leader'}), unseat({who: 'next-leader'})), {minLength: 5, maxLength: 5})
  .map((rounds) =>
    rounds.flatMap(([first, second], index) => {
      const atUs = 2 * SECOND_US + index * QUICK_ROUND_US;
      return [
        {...first, atUs},
        {...second, atUs: atUs + 1_000},
      ];
    }),
  );

/**
 * No member reaches another one, repeatedly, for about an election timeout. The leader still accepts writes. If it is elected again, it
 * replicates them in its new term: only an entry of that term may commit them.
 */
export const shortPartitions: fc.Arbitrary<Fault[]> = fc
  .array(fc.record({durationUs: between(300_000, 2_500_000), pauseUs: between(500_000, 2_000_000)}), {
    minLength: 4,
    maxLength: 6,
  })
  .map((partitions) => {
    let atUs = 2 * SECOND_US;
    return partitions.map(({durationUs, pauseUs}): Fault => {
      const startUs = atUs;
      atUs += durationUs + pauseUs;
      const lasting = {atUs: startUs, durationUs, target: allMembers};
      return {kind: 'partition', ...lasting, shape: 'isolate', clientsToo: false};
    });
  });
