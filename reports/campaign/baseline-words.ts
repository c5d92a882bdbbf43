// reports/campaign/baseline-words.ts: the sentences about the comparison of a cause with the baseline.
import type {BaselineComparison} from '../campaign-report.ts';
import {counted} from '../format.ts';

/** Sentences, without the last full stop. */
export function comparisonText(comparison: BaselineComparison): string {
  const {verdict, seedCount, failedCount, baselineFailedCount, pValue, level, why} = comparison;
  if (seedCount === 0) return `Not compared with the baseline: ${why}`;
  const counts =
    `This build fails with ${failedCount} of ${counted(seedCount, 'new seed')}, ` +
    `and the baseline with ${baselineFailedCount === 0 ? 'none' : baselineFailedCount}`;
  if (verdict === 'old') return `${counts}, in the same way`;
  if (verdict === 'undecided') return `${counts}. That can be chance${why === undefined ? '' : `, and ${why}`}`;
  if (pValue === undefined || level === undefined) return counts;
  const p = pValue < 0.0001 ? '< 0.0001' : `= ${pValue.toFixed(4)}`;
  return `${counts} (p ${p}, significant at the level of ${Math.round(level * 100)} %)`;
}
