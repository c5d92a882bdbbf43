// runs/trials/presence.ts: whether a build has a bug, by the table of trials. Every verdict of a night or a review comes from here.
// Guarantee: without a row that shows it, a bug is neither present nor absent.
import type {Presence} from '../../explain/fix/presence.ts';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import {presenceInBaseline, VERDICT_OF_PRESENCE} from '../baseline/runs/significance.ts';
import type {Trial} from './trial.ts';

export function presenceIn({shown, pairs}: Trial): Presence {
  return shown ?? (pairs === undefined ? 'unknown' : presenceInBaseline(pairs));
}

/**
 * Two bugs can have the same finding, and the old one must not hide the new one. So one reproduction that passes outweighs
 * others that fail. Counts are never added up, because each row has its own past and its own rule for stopping.
 */
export function presenceAmong(ofOneBuild: readonly Trial[]): Presence {
  const results = ofOneBuild.map(presenceIn);
  return results.includes('absent') ? 'absent' : results.includes('present') ? 'present' : 'unknown';
}

export const presence = (trials: readonly Trial[], build: string): Presence =>
  presenceAmong(trials.filter((one) => one.build === build));

/** Has the build made runs with a result? One that lacks a flag or a driver has not. */
export const hasRun = ({shown, pairs}: Trial): boolean => shown !== undefined || (pairs?.seedCount ?? 0) > 0;

/** The row as a report shows it. Undefined: it compares no builds. */
export function comparisonIn(trial: Trial): BaselineComparison | undefined {
  return trial.pairs && {verdict: VERDICT_OF_PRESENCE[presenceIn(trial)], ...trial.pairs};
}
