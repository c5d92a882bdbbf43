// cli/records/bug-report-command.ts: `etcdsim bug-report run.json`: a failure as an issue, a script that is tried on real
// servers, and a Go test.

import {existsSync, readdirSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {isFolder, readText, requireFolder, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {RECORD_FILE, SMALL_FILE} from '../../base/run-files.ts';
import {bugReportOf} from '../../explain/bug-report/bug-report.ts';
import {MAIN_FILE} from '../../explain/bug-report/go-package.ts';
import {securityText} from '../../explain/bug-report/markdown.ts';
import {CONFIRM_SECONDS, filesOf, REPORT_FILE, type TriedReport, tried} from '../../explain/bug-report/report-files.ts';
import {SCRIPT_FILE} from '../../explain/bug-report/script-file.ts';
import {PATCH_FILE} from '../../explain/bug-report/stall-patch.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {CAUSES_FOLDER, explainRecord, obstacleToExplain} from '../../explain/save-explanation.ts';
import {engineOf} from '../../history/engine.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {confirmationText, isConfirmed} from '../../reports/confirmation.ts';
import {attribute} from '../../runs/causes/attribute.ts';
import {fixesOf} from '../../runs/causes/names.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {EXIT_OK, exitCodeOf} from '../exit-code.ts';
import {announce, buildsAt} from '../options/binary-option.ts';
import {showsProgress} from '../output/busy.ts';
import {explainOutput} from './explain.ts';
import {OF_BUG_REPORT, recordIn} from './record-in.ts';
import {recordOfCause} from './record-of-cause.ts';
import {repeatAndTell} from './repeat.ts';

interface BugReportOptions {
  readonly out?: string;
  readonly baseline?: string;
  readonly json?: boolean;
}

/** Returns the exit code: 0 if a report was written, and 3 if the failure is not found again. Throws InputError. */
export async function bugReportCommand(
  given: string,
  {out, baseline: baselinePath, json = false}: BugReportOptions,
): Promise<number> {
  const path = recordPathOf(given);
  const recorded = failedRecordIn(path);
  const [[, baseline] = []] = await buildsAt(baselinePath === undefined ? [] : [baselinePath], '--baseline');
  announce(baseline === undefined ? [] : [baseline.file]);
  const folder = out ?? (isFolder(given) === true ? given : dirname(path));
  requireFolder(folder, '--out');
  const smallPath = basename(path) === SMALL_FILE ? attached(path, folder) : await shrunk(recorded, path, folder);
  const small = smallPath && (await repeatAndTell(failedRecordIn(smallPath), smallPath, {runsCode: true})).record;
  const finding = small ? mainFinding(small) : undefined;
  if (!smallPath || !small || finding === undefined) {
    const text = `${path}: the recorded failure was not found again, so there is no report`;
    console.log(json ? JSON.stringify({verdict: 'unknown', message: text}) : text);
    return exitCodeOf('unknown');
  }
  tell('Looking for steps that need no etcdsim…');
  const untried = bugReportOf(small, finding, SMALL_FILE);
  const known = await knownBugsIn(small, smallPath);
  const write = (one: TriedReport): void => {
    for (const [name, text] of Object.entries(filesOf(one, known))) writeText(join(folder, name), text);
  };
  if (untried.script?.builds['etcd'] !== undefined) {
    // Whoever does not wait for the servers has the files all the same.
    write({report: untried, confirmation: {untried: 'the command was stopped'}});
    tell(`Trying ${join(folder, SCRIPT_FILE)} on real servers, for at most ${CONFIRM_SECONDS / 60} minutes…`);
  }
  const {report, confirmation} = await tried(untried, baseline, {seconds: CONFIRM_SECONDS});
  const {title, script, test, patch, obstacle} = report;
  write({report, confirmation});
  const files = {
    report: join(folder, REPORT_FILE),
    script: script && join(folder, SCRIPT_FILE),
    test: test && join(folder, test.file),
    application: test?.main && join(folder, MAIN_FILE),
    patch: patch && join(folder, PATCH_FILE),
    record: smallPath,
  };
  const result = {isConfirmed: isConfirmed(confirmation), ...confirmation};
  if (json) console.log(JSON.stringify({title, ...files, testCommand: test?.command, obstacle, confirmation: result}));
  else {
    const labels = {
      report: files.report,
      script: files.script,
      'Go test': files.test,
      'its app': files.application,
      patch: files.patch,
      record: files.record,
    };
    const rows = Object.entries(labels).flatMap(([label, file]) => (file ? [`  ${label.padEnd(7)}  ${file}`] : []));
    const notes = [obstacle ?? `${confirmationText(confirmation)}.`, ...known, securityText(finding)];
    console.log([`${title}.`, ...rows, ...notes].join('\n'));
  }
  return EXIT_OK;
}

/** It is progress, so it goes to standard error. */
function tell(line: string): void {
  if (showsProgress()) console.error(line);
}

/** A sentence for each bug whose fix makes the run pass, so that nobody reports it again. Only the model can have single fixes. */
async function knownBugsIn(record: RunRecord, path: string): Promise<string[]> {
  if (engineOf(record).view !== 'inside' || record.plant !== undefined) return [];
  const {diagnosis} = await attribute(record, path, {changes: [], accepted: []});
  const word = diagnosis.certainty === 'proven' ? 'This is' : 'This is possibly';
  return fixesOf(diagnosis).flatMap((id) => {
    const bug = KNOWN_BUGS.get(id);
    return bug === undefined ? [] : [`${word} the known bug ${id} of etcd ${bug.releases}: ${bug.title}.`];
  });
}

/** The minimal reproduction of a run, if it was saved next to it. */
function recordPathOf(given: string): string {
  if (given.endsWith('.html')) throw new InputError(`${given}: this is a page; name its folder, ${dirname(given)}`);
  if (isFolder(given) !== true) {
    const small = join(dirname(given), SMALL_FILE);
    return basename(given) === RECORD_FILE && existsSync(given) && existsSync(small) ? small : given;
  }
  const path = recordIn(given, OF_BUG_REPORT) ?? recordOfCause(given);
  if (path !== undefined) return path;
  const causes = join(given, CAUSES_FOLDER);
  const [cause] = isFolder(causes) === true ? readdirSync(causes).sort() : [];
  const example = cause === undefined ? '' : `, such as ${join(causes, cause)}`;
  throw new InputError(
    `${given}: this folder has no ${SMALL_FILE} or ${RECORD_FILE}; name the folder of one failed run, or of one cause${example}`,
  );
}

/** The report names the record as an attachment, so it belongs in the same folder. */
function attached(path: string, folder: string): string {
  const copy = join(folder, SMALL_FILE);
  if (!existsSync(copy)) writeText(copy, readText(path));
  else if (readText(copy) !== readText(path))
    throw new InputError(`${copy}: this is the record of another failure; name another folder with --out`);
  return copy;
}

function failedRecordIn(path: string): RunRecord {
  const record = decodeRunRecord(readText(path), path);
  if (record.verdict !== 'violation')
    throw new InputError(`${path}: this run has the verdict ${record.verdict}; name the record of a violation`);
  const obstacle = obstacleToExplain(record);
  if (obstacle !== undefined) throw new InputError(`${path}: ${obstacle}`);
  return record;
}

/** The path of its minimal reproduction; undefined: the run does not fail again. */
async function shrunk(recorded: RunRecord, path: string, folder: string): Promise<string | undefined> {
  const {record, repeated} = await repeatAndTell(recorded, path, {runsCode: true});
  if (record.verdict !== 'violation') return undefined;
  const explained = await explainRecord(repeated === undefined ? recorded : record, path, folder, explainOutput());
  if (explained === undefined) return undefined;
  if (explained.page === undefined)
    throw new InputError(`${folder}: cannot write there; name another folder with --out`);
  const small = join(dirname(explained.page), SMALL_FILE);
  // The failure of a served program is explained without a smaller run.
  return existsSync(small) ? small : path;
}
