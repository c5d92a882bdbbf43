// runs/output/failed-lines.ts: causes.json as a second witness of the failed runs of a campaign, in case
// results.jsonl has lost their lines.
import {posix} from 'node:path';
import {identityOf} from '../../history/findings/same-failure.ts';
import type {Found, KeptRun} from '../causes/found.ts';
import {onlyDiffers} from '../causes/groups.ts';
import type {ResultLine} from './result-line.ts';

/** A line for each run that the file names: at least one of each cause. A run can come more than once. */
export function failedLinesIn(found: Found | undefined): ResultLine[] {
  return [...(found?.causes ?? []), ...(found?.waiting ?? [])]
    .flatMap(({runs, counts}) => [...runs, ...counts.map(({like}) => like)])
    .filter((run) => run.replayOf === undefined && !onlyDiffers(run))
    .map(lineOfKept);
}

function lineOfKept({scenario, release, seed, releases, finding, eventCount, reproduce, record}: KeptRun): ResultLine {
  const {check, message, rule} = finding;
  return {
    run: `${scenario}/${seed}`,
    release,
    verdict: 'violation',
    check,
    message,
    rule,
    reproduce,
    releases,
    seconds: 0,
    findings: [identityOf(finding)],
    eventCount,
    ...(record === undefined ? {} : {folder: posix.dirname(record)}),
  };
}
