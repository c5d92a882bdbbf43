// checkers/watch/violation.ts: what a check of watches yields. The guarantees are listed in history/findings/rules/watch.ts.
import type {Broken} from '../../history/findings/finding.ts';
import type {WatchRule} from '../../history/findings/rules/watch.ts';

/** One broken rule of one watch. */
export type WatchViolation = Broken<WatchRule>;
