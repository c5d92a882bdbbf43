// cli/records/explain.ts: `etcdsim explain run.json`, and how explanations show their progress.

import {dirname} from 'node:path';
import {listedName} from '../../base/case-path.ts';
import {cpuSeconds} from '../../base/host/cpu-time.ts';
import {readText} from '../../base/host/files.ts';
import type {UserOutput} from '../../base/host/user-output.ts';
import {InputError} from '../../base/input-error.ts';
import {isWorthObserving, observedRun} from '../../explain/repeat/observed-run.ts';
import {explainRecord, obstacleToExplain} from '../../explain/save-explanation.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {EXIT_VIOLATION, exitCodeOf} from '../exit-code.ts';
import {showsProgress} from '../output/busy.ts';
import {progressLine} from '../output/progress-line.ts';
import {programName} from '../program-name.ts';
import {announceProgram, failureTitle} from '../run/print-run.ts';
import {repeatAndTell} from './repeat.ts';

export const explainOutput = (): UserOutput => ({
  program: programName(),
  progress: progressLine('explaining'),
  warn: (line) => console.error(line),
});

/** Says at once what failed, because its explanation takes seconds. It is progress, so it goes to standard error. */
export function announceFailure({scenario, seed, findings, program, plan}: RunRecord): void {
  const first = findings.find(({kind}) => kind === 'violation');
  if (first?.check === 'program' && !isCasePlan(plan))
    announceProgram({scenario, seed, finding: first}, program?.output);
  if (first === undefined || first.check === 'program' || !showsProgress()) return;
  const title = failureTitle(first);
  // A record can come from anybody, and its texts must not control the terminal.
  console.error(
    `${listedName(scenario)} seed ${seed}: ${title}. Looking for the root cause…`.replaceAll(/\p{Cc}/gu, ' '),
  );
}

/** Returns the exit code: 1, because the run failed; 3 if its failure is not found again. */
export async function explainCommand(
  path: string,
  {out, json = false}: {readonly out?: string; readonly json?: boolean},
): Promise<number> {
  const recorded = decodeRunRecord(readText(path), path);
  const obstacle = obstacleToExplain(recorded);
  if (obstacle !== undefined) throw new InputError(`${path}: ${obstacle}`);
  if (!json) announceFailure(recorded);
  const observed = isWorthObserving(recorded) && {played: observedRun(recorded, path).played};
  const {record, repeated} = await repeatAndTell(recorded, path, {runsCode: true, ...observed});
  const {scenario, seed, verdict} = record;
  // The folder of the record stays its own, also if this version words its findings in another way.
  const run = repeated === undefined ? recorded : record;
  const explained =
    verdict === 'violation' ? await explainRecord(run, path, out ?? dirname(path), explainOutput()) : undefined;
  if (explained === undefined) {
    const result = verdict === 'error' ? verdict : 'unknown';
    if (json) console.log(JSON.stringify({scenario, seed, verdict: result, repeated}));
    else
      console.log(
        `${listedName(scenario)} seed ${seed}: ${result}: the recorded failure was not found again, so it is not explained`,
      );
    return exitCodeOf(result);
  }
  if (json) console.log(JSON.stringify({...explained.story, cpuSeconds: cpuSeconds(), repeated}));
  else for (const line of explained.lines) console.log(line);
  return EXIT_VIOLATION;
}
