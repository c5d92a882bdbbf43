// cli/campaign/campaign-log.ts: what `etcdsim campaign` prints while it runs: a short entry for each new cause, a line of
// progress now and then, and no progress bar.

import {join} from 'node:path';
import {listedName} from '../../base/case-path.ts';
import type {CampaignLog} from '../../commands/campaign/coordinator.ts';
import {comparisonText} from '../../reports/baseline/baseline-words.ts';
import {regressionText} from '../../reports/campaign/age-words.ts';
import type {CampaignReport} from '../../reports/campaign/campaign-report.ts';
import {dotted, labelText, TITLE_LENGTH_MAX} from '../../reports/campaign/cause-words.ts';
import {isActive, isViolation} from '../../reports/campaign/failing.ts';
import {logCommand, logLine} from '../../reports/campaign/log-line.ts';
import {runCountOf, statusWord, totalOf} from '../../reports/campaign/words.ts';
import {counted, grouped} from '../../reports/format.ts';
import {clipped, filled} from '../../reports/wrap.ts';
import {printedNameOf} from '../../runs/causes/names.ts';
import type {Manifest} from '../../runs/output/manifest.ts';
import type {CampaignSpec} from '../../runs/spec.ts';

/** What a line of 120 characters leaves beside the clock. */
const TEXT_WIDTH = 105;

/** The first line. `where`: the threads, or the queue. */
export function headLine({id, code, shard, seeds, limits}: CampaignSpec, where: string): string {
  return [
    shard.count > 1 && `shard ${shard.index} of ${shard.count}`,
    where,
    limits.timeMs !== undefined && limitText(limits.timeMs / 1000),
    seeds.last === undefined ? `id ${id}` : `seeds ${seeds.first}..${seeds.last}`,
    limits.stopAfter !== undefined && `stops after ${counted(limits.stopAfter, 'cause')}`,
    `etcdsim ${code}`,
  ]
    .filter((part) => part !== false)
    .join(' · ');
}

const limitText = (seconds: number): string =>
  seconds % 60 === 0 ? counted(seconds / 60, 'minute') : `${seconds} ${seconds === 1 ? 'second' : 'seconds'}`;

/** '05:00', '1:02:03'. */
function clockText(seconds: number): string {
  const parts = [Math.floor(seconds / 60) % 60, Math.floor(seconds % 60)].map((part) => String(part).padStart(2, '0'));
  return [...(seconds < 3600 ? [] : [Math.floor(seconds / 3600)]), ...parts].join(':');
}

/** `seconds`: the time that the campaign has used. */
export function campaignLog(out: string, seconds: () => number, print: (line: string) => void): CampaignLog {
  const tell = (text: string, ...more: string[]): void => {
    const clock = clockText(seconds());
    print(logLine(`${clock}  ${text}`));
    for (const line of more) print(logLine(`${' '.repeat(clock.length + 7)}${line}`));
  };
  return {
    continued: (runCount) => tell(`continuing after ${counted(runCount, 'run')}`),
    selfCheck: ({isFound, runCount, failure}: NonNullable<Manifest['selfCheck']>) =>
      tell(
        failure === undefined
          ? `self-check: deliberate defect ${isFound ? 'found after' : 'not found in'} ${counted(runCount, 'run')}`
          : `self-check: the build fails: ${failure}`,
      ),
    replays: ({count, passCount, failCount}) => {
      const rest = count - passCount - failCount;
      const parts = [
        counted(passCount, 'passes', 'pass'),
        counted(failCount, 'still fails', 'still fail'),
        ...(rest === 0 ? [] : [`${grouped(rest)} without a result`]),
      ];
      tell(`${counted(count, 'earlier failure')} replayed: ${parts.join(', ')}`);
    },
    cause: (cause, report) => {
      const {title, comparison, experiment, command, runs: [run] = []} = cause;
      const isWaiting = comparison?.isUnfinished === true;
      const evidence = isWaiting
        ? 'It is not yet compared with the baseline'
        : (experiment?.text ?? (comparison ? comparisonText(comparison) : regressionText(cause) || undefined));
      tell(
        `${isWaiting ? 'FOUND' : statusWord(cause, report)}  ${clipped(title, TITLE_LENGTH_MAX)}`,
        dotted(
          cause.severity,
          labelText(cause),
          run === undefined ? '' : `${listedName(run.scenario)} seed ${run.seed}`,
        ),
        ...(evidence === undefined ? [] : filled(`${evidence}.`.split(' '), TEXT_WIDTH)),
        ...(command === undefined ? [] : [logCommand(command)]),
      );
    },
    explaining: (name, number, count) =>
      tell(`explaining ${number} of ${count}: ${join(out, 'causes', printedNameOf(name), 'index.html')}`),
    progress: (report) => tell(progressText(report)),
    stopped: (signal) =>
      tell(
        `${signal}: running seeds may finish; ${signal === 'SIGINT' ? 'a second Ctrl-C' : 'another signal'} stops at once`,
      ),
  };
}

function progressText(report: CampaignReport): string {
  const causes = report.causes.filter(isViolation);
  // A run counts under each of its data races.
  const failedCount = Math.min(
    totalOf(report, 'violationCount'),
    causes.reduce((sum, cause) => sum + runCountOf(cause), 0),
  );
  const waitingCount = totalOf(report, 'violationCount') - failedCount;
  const errorCount = totalOf(report, 'errorCount');
  const differenceCount = report.causes.filter((cause) => isActive(cause) && cause.isDifference === true).length;
  return [
    counted(totalOf(report, 'runCount'), 'run'),
    causes.length === 0 ? 'no cause' : `${counted(causes.length, 'cause')} in ${grouped(failedCount)} of them`,
    ...(waitingCount > 0 ? [`${counted(waitingCount, 'failed run')} without a cause yet`] : []),
    ...(differenceCount === 0 ? [] : [`${counted(differenceCount, 'difference')} from the model`]),
    ...(errorCount === 0 ? [] : [`${counted(errorCount, 'error')} of etcdsim`]),
  ].join(', ');
}
