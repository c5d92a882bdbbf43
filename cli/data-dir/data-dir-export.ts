// cli/data-dir/data-dir-export.ts: `etcdsim data-dir export <run.json> <dir>`: writes the disk of a member of a run as a real
// data directory.

import {listedName} from '../../base/case-path.ts';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {requireEmpty, writeDataFiles} from '../../deployment/files/data-dir-files.ts';
import {exactSeconds, memberDisk} from '../../deployment/files/member-disk.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {parseDurationUs} from '../options/values.ts';
import {exitCodeAfter, repeatAndTell} from '../records/repeat.ts';

export interface ExportArguments {
  readonly member: string;
  /** Virtual time since the start, as in 12s; default: the end of the run. */
  readonly at?: string;
  readonly crash: string;
}

/** Writes the directory; returns the exit code. */
export async function dataDirExportCommand(
  path: string,
  folder: string,
  {member, at, crash}: ExportArguments,
): Promise<number> {
  requireEmpty(folder);
  const recorded = decodeRunRecord(readText(path), path);
  const plan = parseRecordedPlan(recorded.plan, path);
  if (!recorded.members.includes(member))
    throw new InputError(`--member ${member}: the run has ${recorded.members.join(', ')}`);
  const atUs = at === undefined ? undefined : parseDurationUs(at, '--at');
  const wanted = {member, atUs, isPowerCut: crash === 'power'};
  const {files, endUs, repetition} = await memberDisk(recorded, path, wanted, (played) =>
    repeatAndTell(recorded, path, {played}),
  );
  const {record} = repetition;
  const {seed} = record;
  writeDataFiles(folder, files);
  const [release = plan.cluster.release] = record.releases;
  const after = crash === 'power' ? 'a power cut' : 'kill -9';
  console.log(
    `${folder}: ${member} of ${listedName(recorded.scenario)} seed ${seed} after ${after} at ${exactSeconds(endUs)}, ${files.size} files`,
  );
  console.log(
    `start it with etcd ${release}: etcd --name ${member} --data-dir ${folder}${loneFlag(record.members.length)}`,
  );
  return exitCodeAfter(repetition);
}

/** A single member of a larger cluster has no quorum. */
const loneFlag = (memberCount: number): string => (memberCount > 1 ? ' --force-new-cluster' : '');
