// scenarios/search/file-faults.ts: arbitraries for faults of single kinds of files.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/faults/fault-schema.ts';
import {between} from './draw.ts';

type PowerCut = Extract<Fault, {kind: 'power-off-before-fsync'}>;

/** A power cut between a write and its fsync, in a phase of that length. The member is down for the rest of `durationUs`. */
export const powerCutInWrite = (safetyUs: number, target: fc.Arbitrary<Target>): fc.Arbitrary<PowerCut> =>
  fc.record({
    kind: fc.constant('power-off-before-fsync'),
    atUs: between(SECOND_US, safetyUs - 2 * SECOND_US),
    durationUs: between(300_000, 3 * SECOND_US),
    target,
    // Every write of a client reaches the WAL, and the database about ten times a second.
    file: fc.constantFrom('wal', 'wal', 'wal', 'db'),
    afterWrites: between(1, 4),
  });
