// scenarios/operations/default-paths.ts: the releases that scenarios draw without --path. These are patches that the upgrade guides recommend, so
// that a finding is new, and not a known bug of a release that users should have left.

import * as fc from 'fast-check';
import {minorsFrom} from '../../server-core/release/ledger/release-set.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {neighbours} from './draw-life.ts';

const OF_30 = ['3.0.17'];
const OF_31 = ['3.1.20'];
const OF_32 = ['3.2.32'];
const OF_33 = ['3.3.25', '3.3.27'];
const OF_34 = ['3.4.23', newestOf('3.4')];
const OF_35 = ['3.5.26', newestOf('3.5')];
const OF_36 = ['3.6.11', newestOf('3.6')];
const FROM_37 = minorsFrom('3.7').map((minor) => [`${minor}.0`, newestOf(minor)]);
const FROM_36 = [OF_36, ...FROM_37];

/** One release of each minor and more; the oldest ones are rarely drawn. */
export const SINGLE_RELEASES: fc.Arbitrary<string> = fc.oneof(
  {weight: 10, arbitrary: fc.constantFrom(...OF_33, ...OF_34, ...OF_35, ...FROM_36.flat())},
  {weight: 2, arbitrary: fc.constantFrom(...OF_30, ...OF_31, ...OF_32)},
);

/** Releases with learners. */
export const LEARNER_RELEASES: readonly string[] = [...OF_34, ...OF_35, ...FROM_36.flat()];

/**
 * Health checks of 3.4 before 3.4.29 leave reads of the v2 store in the log, and 3.6 exits on them until a snapshot covers them. Paths to
 * 3.6 use a later patch of 3.4.
 */
const fromLater34 = (path: readonly string[]): readonly string[] =>
  path.some((release) => OF_36.includes(release))
    ? path.map((release) => (release === '3.4.23' ? newestOf('3.4') : release))
    : path;

/**
 * Two or three minors in a row. After 3.5 the end of the log has entries that 3.7.0 cannot read, so paths to 3.7 start at 3.6.
 */
export const UPGRADE_PATHS: fc.Arbitrary<readonly string[]> = fc.oneof(
  {weight: 8, arbitrary: neighbours([OF_33, OF_34, OF_35, OF_36], 2, 3).map(fromLater34)},
  {weight: 2, arbitrary: neighbours(FROM_36, 2, 2)},
  {weight: 2, arbitrary: neighbours([OF_30, OF_31, OF_32, OF_33], 2, 3)},
);

/** Two minors in a row. */
export const TWO_RELEASES: fc.Arbitrary<readonly string[]> = fc.oneof(
  {weight: 6, arbitrary: neighbours([OF_33, OF_34, OF_35, OF_36], 2, 2)},
  {weight: 2, arbitrary: neighbours(FROM_36, 2, 2)},
  {weight: 2, arbitrary: neighbours([OF_30, OF_31, OF_32, OF_33], 2, 2)},
);

/** At least one minor is skipped. */
export const SKIPPING_PATHS: fc.Arbitrary<readonly string[]> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.constantFrom(
      ['3.3.27', newestOf('3.5')],
      ['3.4.23', newestOf('3.6')],
      [newestOf('3.4'), '3.6.11'],
      ['3.3.25', newestOf('3.6')],
      [newestOf('3.5'), newestOf('3.7')],
      [newestOf('3.4'), newestOf('3.7')],
    ),
  },
  {weight: 1, arbitrary: fc.constantFrom(['3.0.17', '3.2.32'], ['3.1.20', '3.3.27'], ['3.0.17', newestOf('3.4')])},
);

/** One minor down. */
export const DOWNGRADE_PATHS: fc.Arbitrary<readonly string[]> = fc.oneof(
  neighbours([OF_36, OF_35], 2, 2),
  ...FROM_37.map((_, at) => neighbours(FROM_36.slice(at, at + 2).toReversed(), 2, 2)),
);
