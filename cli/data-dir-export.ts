// cli/data-dir-export.ts: `etcdsim data-dir export <run.json> <dir>`: writes the disk of a member of a run as a real
// data directory. The plan is run again. The member is killed first, so the directory contains what `kill -9` (or a
// power cut) leaves. Unwritten data of the process is missing, and etcd has to recover as after any crash.

import {InputError} from '../base/input-error.ts';
import type {Observers, Played} from '../campaign/repeat-record.ts';
import {playRecord} from '../campaign/repeat-record.ts';
import {readText} from '../cluster/files/files.ts';
import {DATA_DIR, memberFiles, requireEmpty, writeDataFiles} from '../etcd-files/data-dir-files.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import type {RunRecord} from '../history/run-record.ts';
import {parseRecordedPlan} from '../scenarios/plan.ts';
import type {DataFiles} from '../server-core/datadir/memory-disk.ts';
import type {World} from '../sim/world.ts';
import {exitCodeAfter, repeatAndTell} from './repeat.ts';
import {parseDurationUs} from './values.ts';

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
  let files: DataFiles | undefined;
  let endUs = 0;
  const inspect = (world: World) => {
    endUs = world.nowUs;
    files = filesOf(world, member, crash === 'power');
  };
  const observers: Observers = atUs === undefined ? {inspect} : {traced: true};
  const play = (run: RunRecord) => playRecord(run, path, observers);
  const played = play(recorded);
  const repetition = await repeatAndTell(recorded, path, {played});
  const {record} = repetition;
  const {seed} = record;
  const whole = seed === recorded.seed ? played : play(record);
  if (atUs !== undefined) playRecord(record, path, {untilEvent: lastEventBefore(atUs, whole), inspect});
  if (files === undefined || files.size === 0) throw new InputError(`${member} has no data on its disk at that time`);
  writeDataFiles(folder, files);
  const [release = plan.cluster.release] = record.releases;
  const after = crash === 'power' ? 'a power cut' : 'kill -9';
  console.log(
    `${folder}: ${member} of ${recorded.scenario} seed ${seed} after ${after} at ${seconds(endUs)}, ${files.size} files`,
  );
  console.log(
    `start it with etcd ${release}: etcd --name ${member} --data-dir ${folder}${loneFlag(record.members.length)}`,
  );
  return exitCodeAfter(repetition);
}

/** A single member of a larger cluster has no quorum. */
const loneFlag = (memberCount: number): string => (memberCount > 1 ? ' --force-new-cluster' : '');

const seconds = (us: number): string => `${Math.floor(us / 1_000_000)}.${String(us % 1_000_000).padStart(6, '0')} s`;

/** The last traced event at or before this time: the disk does not change between events. */
function lastEventBefore(atUs: number, {trace, record}: Played): number {
  const {simulatedUs} = record.statistics;
  if (atUs > simulatedUs) throw new InputError(`--at: the run ends at ${seconds(simulatedUs)}`);
  const line = trace.findLast((one) => one.atUs <= atUs);
  if (line === undefined || line.event === 0) throw new InputError('--at: no event has happened at that time');
  return line.event;
}

/** The member's files as its next process would find them, by path relative to the data directory. */
function filesOf(world: World, member: string, isPowerCut: boolean): DataFiles {
  const machine = world.machine(member);
  if (isPowerCut) machine.powerOff();
  else if (machine.process !== undefined) machine.kill();
  return memberFiles(machine, DATA_DIR);
}
