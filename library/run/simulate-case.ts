// library/run/simulate-case.ts: one run inside a test of vitest, jest or node:test: it passes, or throws what failed.
import {InputError} from '../../base/input-error.ts';
import type {CaseBody, CaseOptions, CaseRun} from '../api/case.ts';
import {outcomeOf, voidsFailure} from './outcome.ts';
import {runCase} from './simulate.ts';

/** A general check found something, or the simulator failed. */
export class CaseFailed extends Error {
  override readonly name = 'CaseFailed';
  readonly run: CaseRun;
  constructor(message: string, run: CaseRun) {
    super(message);
    this.run = run;
  }
}

/**
 * Runs a cluster with this code and judges everything that happened at the end. Throws what the code threw, or CaseFailed with the first
 * finding. Returns the run.
 */
export function simulate(options: CaseOptions, run: CaseBody): Promise<CaseRun>;
/** The same with the default cluster: three members of the newest release. */
export function simulate(run: CaseBody): Promise<CaseRun>;
export async function simulate(first: CaseOptions | CaseBody, second?: CaseBody): Promise<CaseRun> {
  const [options, run] = typeof first === 'function' ? [{}, first] : [first, second];
  if (
    typeof options !== 'object' ||
    options === null ||
    typeof run !== 'function' ||
    (run === first && second !== undefined)
  )
    throw new InputError(
      'simulate takes options and a function; write simulate({members: 3}, async ({client}) => {…})',
    );
  const done = await runCase(options, run);
  const {verdict, reason, findings} = outcomeOf(done, options);
  if (done.failure !== undefined && done.verdict !== 'error' && !voidsFailure(findings)) throw done.failure;
  if (verdict !== 'ok') throw new CaseFailed(`${verdict}: ${reason}`, done);
  return done;
}
