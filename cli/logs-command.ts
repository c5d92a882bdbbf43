// cli/logs-command.ts: `etcdsim logs <run.json>`: what each simulated member logged. The run is replayed for it, because a record holds no logs.

import {readText} from '../base/host/files.ts';
import {InputError} from '../base/input-error.ts';
import type {LoggedLine} from '../cluster/model/simulated-options.ts';
import {formatLogLine} from '../commands/etcd-files/log-format.ts';
import {playRecord} from '../explain/repeat/repeat-record.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import type {RunRecord} from '../history/run-record.ts';
import {exitCodeAfter, repeatAndTell} from './repeat.ts';
import {parseDurationUs} from './values.ts';

export interface LogsArguments {
  readonly member?: string;
  readonly since?: string;
}

/** Prints the logs in the order of time; without --member each line begins with the member's name. Returns the exit code. */
export async function logsCommand(path: string, {member, since}: LogsArguments): Promise<number> {
  const recorded = decodeRunRecord(readText(path), path);
  const sinceUs = since === undefined ? 0 : parseDurationUs(since, '--since');
  const names = new Set<string>();
  const first = replayLogs(recorded, path);
  const repetition = await repeatAndTell(recorded, path, {played: first.played});
  const {lines} = repetition.repeated === undefined ? first : replayLogs(repetition.record, path);
  for (const line of lines) {
    names.add(line.member);
    if (line.atUs < sinceUs || (member !== undefined && line.member !== member)) continue;
    const text = formatLogLine(line);
    if (text !== undefined) console.log(member === undefined ? `${line.member} | ${text}` : text);
  }
  if (member !== undefined && !names.has(member))
    throw new InputError(`--member ${member}: the members of this run are ${[...names].sort().join(', ')}`);
  return exitCodeAfter(repetition);
}

/** Runs the record again, and keeps what the members log. Throws InputError for a case on real binaries, whose logs are files. */
function replayLogs(record: RunRecord, path: string) {
  const lines: LoggedLine[] = [];
  return {lines, played: playRecord(record, path, {log: (line) => void lines.push(line)})};
}
