// cli/campaign/coverage-lines.ts: what a verdict does not cover, for the terminal: one line, or every detail with --verbose.
import {type LeftOut, leftOutLines, leftOutSummary} from '../../history/left-out.ts';
import {isVerbose} from '../output/verbose.ts';

export function coverageLines(parts: readonly (LeftOut & {readonly runCount?: number})[] = []): string[] {
  if (isVerbose()) return leftOutLines(parts);
  const summary = leftOutSummary(parts);
  if (summary === undefined) return [];
  const isOfMany = parts.some(({runCount}) => runCount !== undefined);
  return [`Coverage: ${isOfMany ? 'in some runs, ' : ''}${summary} (--verbose has the details).`];
}
