// cli/known-bugs/known-bugs-accept.ts: `etcdsim known-bugs accept run.json`: prints the line with which --accept accepts the failure.

import {existsSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {isFolder, readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {RECORD_FILE, SMALL_FILE} from '../../base/run-files.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {repeatableOf} from '../../explain/cause/record-repeatable.ts';
import {repeatRecord} from '../../explain/repeat/repeat-record.ts';
import {isRepeatable} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {isSameFailure} from '../../history/findings/same-failure.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {bugsOfAllViolations} from '../../runs/causes/attribute.ts';
import {nameOfFinding, printedNameOf} from '../../runs/causes/names.ts';
import {acceptedLines, namingFindings} from '../../runs/results/accepted-failures.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {EXIT_OK} from '../exit-code.ts';
import {linesForReport} from './accept-report.ts';

/** Runs the command. */
export async function knownBugsAcceptCommand(path: string, {hash = false}: {readonly hash?: boolean}): Promise<number> {
  // A run can have several bugs. The cause is that of its minimal reproduction, which later campaigns replay too.
  const small = join(dirname(path), SMALL_FILE);
  const paths = !hash && basename(path) === RECORD_FILE && existsSync(small) ? [small, path] : [path];
  const lines = new Map<string | undefined, string>();
  for (const one of paths)
    for (const line of await (isFolder(one) === true ? linesForReport : linesFor)(one, hash))
      lines.set(line.split(' ', 1)[0], line);
  for (const line of lines.values()) console.log(line);
  return EXIT_OK;
}

async function linesFor(path: string, hash: boolean): Promise<string[]> {
  const record = decodeRunRecord(readText(path), path);
  const finding = mainFinding(record);
  if (record.verdict !== 'violation' || finding === undefined) throw new InputError(`${path}: this run did not fail`);
  if (record.plant !== undefined)
    throw new InputError(`${path}: this run has the deliberate defect ${record.plant}, which is never accepted`);
  if (hash) return acceptedLines(record);
  const {bugs, repeated} = await causeOf(record, path);
  // The findings of older formats lack a part of what a name consists of.
  const hasName = record.formatVersion > 2 && finding.rule !== 'unrecognized';
  if (bugs === undefined && !hasName) return acceptedLines(record);
  // The record of an earlier release lacks the details, but its repetition has them.
  const again = namingFindings(repeated ?? record).filter((one) => isSameFailure(finding, one));
  const naming = finding.detail === undefined && again.length > 0 ? again : namingFindings(record);
  const nameOf = (one: Finding): string => printedNameOf(nameOfFinding(one, record.scenario));
  const names = bugs ?? naming.filter((one) => !isIndependent(one)).map(nameOf);
  const commentOf = (name: string): string =>
    `${KNOWN_BUGS.get(name)?.title ?? guaranteeOf(finding).title} (etcd ${record.releases.join(', ')})`;
  const independent = namingFindings(record)
    .filter(isIndependent)
    .map((one) => `${nameOf(one)}  # ${printable(one.message)}`);
  return [...names.map((name) => `${name}  # ${printable(commentOf(name))}`), ...independent];
}

interface Cause {
  /** Absent: the run cannot be repeated, or then fails in another way. */
  readonly repeated?: RunRecord;
  /** Absent: known bugs do not explain all of its violations. */
  readonly bugs?: readonly string[] | undefined;
}

async function causeOf(recorded: RunRecord, path: string): Promise<Cause> {
  if (!isRepeatable(recorded)) return {};
  try {
    const {record, repeated} = await repeatRecord(recorded, path, {runsCode: true});
    if (record.verdict !== 'violation' || repeated?.failure === 'other') return {};
    return {repeated: record, bugs: await bugsOfAllViolations(await repeatableOf(record, path))};
  } catch (error) {
    if (error instanceof InputError) return {};
    throw error;
  }
}
