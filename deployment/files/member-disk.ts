// deployment/files/member-disk.ts: the files of a member at a moment of a recorded run. The plan is run again, and the member is killed, so they are what
// `kill -9` (or a power cut) leaves. Unwritten data of the process is missing, and etcd has to recover as after any crash.
import {InputError} from '../../base/input-error.ts';
import type {Observers, Played, Repetition} from '../../explain/repeat/repeat-record.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {DataFiles} from '../../server-core/datadir/memory-disk.ts';
import type {World} from '../../sim/world.ts';
import {DATA_DIR, memberFiles} from './data-dir-files.ts';

export interface DiskWanted {
  readonly member: string;
  /** Undefined: the end of the run. */
  readonly atUs: number | undefined;
  readonly isPowerCut: boolean;
}

/** `repeat` decides which run stands for the record, given its first replay. Throws InputError if the member has no files at that time. */
export async function memberDisk(
  recorded: RunRecord,
  path: string,
  {member, atUs, isPowerCut}: DiskWanted,
  repeat: (played: Played) => Promise<Repetition>,
): Promise<{readonly files: DataFiles; readonly endUs: number; readonly repetition: Repetition}> {
  let files: DataFiles | undefined;
  let endUs = 0;
  const inspect = (world: World) => {
    endUs = world.nowUs;
    files = filesOf(world, member, isPowerCut);
  };
  const observers: Observers = atUs === undefined ? {inspect} : {traced: true};
  const play = (run: RunRecord) => playRecord(run, path, observers);
  const played = play(recorded);
  const repetition = await repeat(played);
  const {record} = repetition;
  const {seed} = record;
  const whole = seed === recorded.seed ? played : play(record);
  if (atUs !== undefined) playRecord(record, path, {untilEvent: lastEventBefore(atUs, whole), inspect});
  if (files === undefined || files.size === 0) throw new InputError(`${member} has no data on its disk at that time`);
  return {files, endUs, repetition};
}

export const exactSeconds = (us: number): string =>
  `${Math.floor(us / 1_000_000)}.${String(us % 1_000_000).padStart(6, '0')} s`;

/** The last traced event at or before this time: the disk does not change between events. */
function lastEventBefore(atUs: number, {trace, record}: Played): number {
  const {simulatedUs} = record.statistics;
  if (atUs > simulatedUs) throw new InputError(`--at: the run ends at ${exactSeconds(simulatedUs)}`);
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
