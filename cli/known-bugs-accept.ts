// cli/known-bugs-accept.ts: `etcdsim known-bugs accept run.json`: prints the lines with which `run --accept FILE` accepts the failure.
import {InputError} from '../base/input-error.ts';
import {acceptedLines} from '../campaign/accepted-failures.ts';
import {readText} from '../cluster/files/files.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import {EXIT_OK} from './exit-code.ts';

/** Runs the command. */
export function knownBugsAcceptCommand(path: string): number {
  const record = decodeRunRecord(readText(path), path);
  if (record.verdict !== 'violation') throw new InputError(`${path}: this run did not fail`);
  if (record.plant !== undefined)
    throw new InputError(`${path}: this run has the deliberate defect ${record.plant}, which is never accepted`);
  for (const line of acceptedLines(record)) console.log(line);
  return EXIT_OK;
}
