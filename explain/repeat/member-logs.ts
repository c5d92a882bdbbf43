// explain/repeat/member-logs.ts: the logs of real members, as files next to the record of a failed run. A record has no
// logs, so the run is replayed for them.

import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {engineOf} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {UNSAVED_RECORD} from './other-processor.ts';
import {type Observers, playRecord} from './repeat-record.ts';

export type MemberLogs = Map<string, string[]>;

/** The texts of m1.log and so on. None for the model, whose log `etcdsim logs` prints, or for a run in real time. */
export function logFilesOf(record: RunRecord, known?: MemberLogs): Record<string, string> {
  const {clock, program} = engineOf(record);
  if (clock !== 'virtual' || program !== 'binary') return {};
  const files = [...(known ?? memberLogsOf(record))].map(([member, lines]) => [
    `${encodeURIComponent(member)}.log`,
    lines.map((line) => `${line}\n`).join(''),
  ]);
  return Object.fromEntries(files);
}

/** `known`: those of a replay that the caller has made for another reason. */
export function writeMemberLogs(record: RunRecord, folder: string, known?: MemberLogs): void {
  for (const [name, text] of Object.entries(logFilesOf(record, known))) writeFileSync(join(folder, name), text);
}

/** The lines of each member of a run of binaries. */
export function memberLogsOf(record: RunRecord): MemberLogs {
  const logs: MemberLogs = new Map();
  playRecord(record, UNSAVED_RECORD, {log: loggingTo(logs)});
  return logs;
}

export const loggingTo =
  (logs: MemberLogs): NonNullable<Observers['log']> =>
  ({member, line}) => {
    const lines = logs.getOrInsert(member, []);
    lines.push(String(line));
  };
