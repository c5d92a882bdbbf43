// explain/cause/verdict.ts: how sure the cause of a failure is. A known bug is proven if it took its wrong branch for the thing that the finding is about, and
// its fix prevents the failure beyond chance.

import type {BugAct} from '../../history/acts.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Observed} from '../repeat/experiments.ts';
import type {Evidence, OwnCondition} from './own-condition.ts';
import {ownCondition} from './own-condition.ts';
import {FAILING_WANTED} from './prove-cause.ts';

/** Of several bugs, and of the findings of one failure: one act is enough, and `absent` must hold for every bug that reports its acts. */
export function conditionAmong(
  ids: readonly string[],
  findings: readonly Finding[],
  {record, acts}: Pick<Observed, 'acts'> & {readonly record: Evidence},
): OwnCondition {
  const all = findings.flatMap((finding) => ids.map((id) => ownCondition(id, finding, acts, record)));
  return all.find(({kind}) => kind === 'occurred') ?? all.find(({kind}) => kind === 'absent') ?? {kind: 'no-place'};
}

/** The same seeds with and without the fix. */
export interface Comparison {
  readonly runs: number;
  readonly failed: number;
  readonly failedWithFix: number;
  /** With the fix the run is the same until the failure, which does not happen. */
  readonly isExact: boolean;
}

export interface BugVerdict {
  readonly certainty: 'proven' | 'possible';
  readonly act?: BugAct | undefined;
  readonly doubt?: string | undefined;
}

/** Doubts that remain about a known bug. */
export const REMAINS = 'some runs fail in this way with its fix too';
export const BROKEN = 'etcdsim itself failed in some runs with the fix';
export const NO_TIME = 'the time ended before all seeds had run';

/** For a bug whose condition is not absent. */
export function bugVerdict(condition: OwnCondition, comparison: Comparison): BugVerdict {
  const act = condition.kind === 'occurred' ? condition.act : undefined;
  const doubt = doubtAbout(comparison) ?? (act === undefined ? withoutAct(comparison) : undefined);
  return {certainty: doubt === undefined ? 'proven' : 'possible', act, doubt};
}

function doubtAbout({runs, failed, failedWithFix, isExact}: Comparison): string | undefined {
  if (isExact) return undefined;
  if (failedWithFix > 0) return REMAINS;
  return failed >= FAILING_WANTED
    ? undefined
    : `it passes with the fix, but only ${failed} of ${runs} seeds fail without it`;
}

const withoutAct = ({isExact, runs}: Comparison): string =>
  `with its fix ${isExact ? 'the failure does not happen' : `none of ${runs} runs fails in this way`}, but the model cannot show that the bug itself occurred`;
