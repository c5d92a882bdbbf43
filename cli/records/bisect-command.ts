// cli/records/bisect-command.ts: `etcdsim bisect`: tells records from cases, and checks the options that only records take.

import {existsSync} from 'node:fs';
import {isFolder} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {planOrRecord} from '../../runs/jobs/plan-file.ts';
import {type BisectGiven, bisectCasesCommand} from '../case/case-command.ts';
import {requireBuildOptions} from '../options/build-option.ts';
import {bisectRecords, type GivenRecord} from './bisect-records.ts';
import {OF_BUG_REPORT, recordIn} from './record-in.ts';

/** Returns the exit code. Throws InputError. */
export async function bisectCommand(paths: readonly string[], given: BisectGiven): Promise<number> {
  const records = recordsAmong(paths, given);
  return records.length === 0 ? bisectCasesCommand(paths, given) : bisectRecords(records, given);
}

/** Empty: they are cases. */
function recordsAmong(paths: readonly string[], given: BisectGiven): GivenRecord[] {
  requireBuildOptions(given);
  if (given.gitRange !== undefined && given.build === undefined)
    throw new InputError('--git-range needs --build with your command that builds etcd');
  const records = paths.flatMap((path) => recordAt(path) ?? []);
  if (records.length === 0 && given.build !== undefined)
    throw new InputError(
      `--build: ${paths[0]} is no record; run the case with --binary, and give the record of its failure`,
    );
  if (records.length > 0 && records.length < paths.length) throw new InputError('give either cases or records');
  return records;
}

function recordAt(given: string): GivenRecord | undefined {
  const path = isFolder(given) === true ? recordIn(given, OF_BUG_REPORT) : given;
  if (path === undefined)
    throw new InputError(`${given} has no ${OF_BUG_REPORT.join(' or ')}; give the record that the report names`);
  const document = existsSync(path) ? planOrRecord(path) : undefined;
  if (document?.kind !== 'record') return undefined;
  if (document.record.verdict !== 'violation')
    throw new InputError(`the run in ${path} has not failed; give the record of a failure`);
  return {path, record: document.record};
}
