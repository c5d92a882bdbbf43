// reports/campaign/cover-profile.ts: the changed lines of a campaign as a profile for `go tool cover`.
import type {ReportedLine} from './campaign-report.ts';

export const COVER_PROFILE = 'changed-lines.cover';

/**
 * Each line is one block with one statement. Go looks for a name that begins with a dot from the current folder, and
 * not in a module, so one profile serves all modules of a checkout.
 */
export function coverProfile(lines: readonly ReportedLine[]): string {
  const blocks = lines.map(({file, line, hasRun}) => `./${file}:${line}.1,${line + 1}.1 1 ${Number(hasRun)}\n`);
  return `mode: set\n${blocks.join('')}`;
}
