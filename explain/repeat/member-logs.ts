// explain/repeat/member-logs.ts: the logs of real members, as files next to the record of a failed run. A record has no
// logs, so the run is replayed for them.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {engineOf} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {playRecord} from './repeat-record.ts';

/** Writes m1.log and so on. Does nothing for the model, whose log `etcdsim logs` prints, or for a run in real time. */
export function writeMemberLogs(record: RunRecord, folder: string): void {
  const {clock, program} = engineOf(record);
  if (clock !== 'virtual' || program !== 'binary') return;
  for (const [member, lines] of memberLogsOf(record))
    writeFileSync(join(folder, `${encodeURIComponent(member)}.log`), lines.map((line) => `${line}\n`).join(''));
}

/** The lines of each member of a run of binaries. */
export function memberLogsOf(record: RunRecord): Map<string, string[]> {
  const logs = new Map<string, string[]>();
  playRecord(record, 'the record', {
    log: ({member, line}) => {
      const lines = logs.get(member) ?? [];
      logs.set(member, lines);
      lines.push(String(line));
    },
  });
  return logs;
}
