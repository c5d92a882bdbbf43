// commands/pull-request/own-tests/verdict.ts: what the runs of one test, with the change and without it, say.
// Guarantee: a test is blamed on one side only if it has failed there twice, and never on the other side.

import type {OwnTest} from '../../../reports/baseline/own-tests.ts';
import type {TestRun} from './go-tests.ts';

export interface Side {
  /** Empty: it does not compile, or there was no time. */
  readonly runs: readonly Pick<TestRun, 'result' | 'message'>[];
  /** The message of the compiler, if the test does not compile. */
  readonly error?: string | undefined;
}

const REPEATED = 2;
const RUNS_MAX = 3;

const failuresOf = ({runs}: Side): Side['runs'] => runs.filter(({result}) => result === 'failed');

/** `other`: the side that has run first. */
export function needsAnotherRun(side: Side, other?: Side): boolean {
  const {runs} = side;
  if (runs.length === 0) return true;
  if (runs[0]?.result === 'skipped' || failuresOf(side).length >= REPEATED || runs.length >= RUNS_MAX) return false;
  // One pass does not tell a test that the change has mended or broken from one that is flaky.
  return runs.length < REPEATED || [side, other ?? side].some((one) => failuresOf(one).length > 0);
}

export function verdictOf(own: Side, base: Side): Pick<OwnTest, 'verdict' | 'detail'> {
  const [[ownFailure, ownAgain], [baseFailure, baseAgain]] = [failuresOf(own), failuresOf(base)];
  const notRun = (detail = 'there was no time'): ReturnType<typeof verdictOf> => ({verdict: 'not-run', detail});
  if (own.error !== undefined) return notRun(`it does not compile with the change: ${own.error}`);
  if (own.runs[0] === undefined || own.runs[0].result === 'skipped') return notRun(own.runs[0]?.message);
  if (base.runs.length === 0 && base.error === undefined) return notRun();
  if (ownFailure !== undefined) {
    const verdict = baseFailure !== undefined ? 'fails-on-both' : ownAgain !== undefined ? 'fails-with' : 'flaky';
    return {verdict, detail: ownFailure.message};
  }
  if (base.error !== undefined) return {verdict: 'needs-change', detail: base.error};
  if (base.runs[0]?.result === 'skipped') return notRun(`without the change, ${base.runs[0].message}`);
  if (baseAgain !== undefined) return {verdict: 'fails-without', detail: baseFailure?.message};
  return baseFailure === undefined
    ? {verdict: 'passes-without'}
    : {verdict: 'failed-once-without', detail: baseFailure.message};
}
