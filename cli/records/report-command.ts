// cli/records/report-command.ts: `etcdsim report <run.json>`: renders a run as an HTML page.

import {spawn} from 'node:child_process';
import {existsSync} from 'node:fs';
import {basename, dirname, join, resolve} from 'node:path';
import {readText, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {RECORD_FILE, SMALL_FILE} from '../../base/run-files.ts';
import {isOfThisCode} from '../../explain/repeat/code-commit.ts';
import {differenceText} from '../../explain/repeat/repeat-record.ts';
import {folderHolds, RUN_FILES} from '../../explain/repeat/run-folder.ts';
import {recordedSteps} from '../../explain/repeat/run-steps.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {linkExplanation, renderRunPage} from '../../reports/bundle.ts';
import {EXIT_ERROR, EXIT_OK} from '../exit-code.ts';
import {programName} from '../program-name.ts';
import {printNotice} from './repeat.ts';

/** Writes the page next to the record, or to the path in --out. */
export async function reportCommand(
  path: string,
  given: {readonly out?: string; readonly open?: boolean},
): Promise<number> {
  const record = decodeRunRecord(readText(path), path);
  const out = given.out ?? `${path.replace(/\.json$/i, '')}.html`;
  const folder = dirname(out);
  const holds = folderHolds(folder, record);
  if (resolve(out) === resolve(path) || (out.toLowerCase().endsWith('.json') && existsSync(out)))
    throw new InputError(`--out ${out}: the page would replace this file; name another one, such as page.html`);
  // A file with such a name is replaced only in a folder that etcdsim did not make for a run.
  if (holds === 'another run' && RUN_FILES.includes(basename(out)) && existsSync(join(folder, RECORD_FILE)))
    throw new InputError(`${out}: this folder has another run; name another file with --out`);
  let exitCode = EXIT_OK;
  const steps = recordedSteps(record, (lacked) => {
    const why = lacked === undefined ? differenceText(record) : `${lacked.message}.`;
    printNotice(path, `${why} The page shows the recorded run, without messages between members.`);
    if (lacked === undefined && isOfThisCode(record)) exitCode = EXIT_ERROR;
  });
  const page = await renderRunPage(record, {program: programName(), record: path}, steps);
  // `explain` writes both files.
  const isOwn = holds === 'this run' || resolve(path) === resolve(folder, SMALL_FILE);
  const isExplained = isOwn && ['index.html', SMALL_FILE].every((name) => existsSync(join(folder, name)));
  writeText(out, isExplained ? linkExplanation(page, 'index.html') : page);
  console.log(out);
  if (given.open === true) openInBrowser(out);
  return exitCode;
}

function openInBrowser(path: string): void {
  const command = process.platform === 'darwin' ? 'open' : process.platform === 'win32' ? 'explorer' : 'xdg-open';
  const child = spawn(command, [path], {stdio: 'ignore', detached: true});
  child.on('error', () => console.error(`no program to open it with: ${command} is not there`));
  child.unref();
}
