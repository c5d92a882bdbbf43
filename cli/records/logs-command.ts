// cli/records/logs-command.ts: `etcdsim logs <run.json>`: what each simulated member logged. The run is replayed for it, because a record holds no logs.

import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {LoggedLine} from '../../cluster/engines/model/simulated-options.ts';
import {formatLogLine} from '../../deployment/files/log-format.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import {engineOf, offers} from '../../history/engine.ts';
import {programIn} from '../../history/overrides.ts';
import {replicaNames} from '../../history/program-log.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {parseDurationUs} from '../options/values.ts';
import {exitCodeAfter, repeatAndTell} from './repeat.ts';

export interface LogsArguments {
  readonly member?: string;
  readonly since?: string;
  readonly stacksAt?: string;
}

/** Prints the logs in the order of time; without --member each line begins with the member's name. Returns the exit code. */
export async function logsCommand(path: string, {member, since, stacksAt}: LogsArguments): Promise<number> {
  const recorded = decodeRunRecord(readText(path), path);
  if (stacksAt !== undefined) return printStacks(recorded, path, stacksAt, member);
  const sinceUs = since === undefined ? 0 : parseDurationUs(since, '--since');
  // A program need not print anything.
  const program = programIn(recorded.overrides ?? []);
  const names = new Set(program === undefined ? [] : replicaNames(program.replicas));
  if (recorded.through !== undefined) names.add(recorded.through);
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

/** Asking Go for its stacks ends a member, so that takes a replay of its own, after the one that compares the digests. */
async function printStacks(
  recorded: RunRecord,
  path: string,
  time: string,
  member: string | undefined,
): Promise<number> {
  const atUs = parseDurationUs(time, '--stacks-at');
  if (!offers(engineOf(recorded), 'functions'))
    throw new InputError(
      `--stacks-at: only a run with --binary has goroutines; for this one, use: replay ${path} --trace`,
    );
  const repetition = await repeatAndTell(recorded, path, {});
  const stacks = new Map<string, string>();
  const receive = (name: string, text: string): void => void stacks.set(name, text);
  playRecord(repetition.record, path, {stacks: {atUs, receive}});
  if (stacks.size === 0) {
    const seconds = repetition.record.statistics.simulatedUs / SECOND_US;
    throw new InputError(`--stacks-at ${time}: no member runs at that time; the run ends at ${seconds.toFixed(3)}s`);
  }
  const names = [...stacks.keys()].sort();
  if (member !== undefined && !stacks.has(member))
    throw new InputError(`--member ${member}: the members that run at ${time} are ${names.join(', ')}`);
  for (const name of member === undefined ? names : [member])
    for (const line of stacks.get(name)?.split('\n') ?? [])
      console.log(member === undefined ? `${name} | ${line}` : line);
  return exitCodeAfter(repetition);
}

/** Runs the record again, and keeps what the members log. Throws InputError for a case on real binaries, whose logs are files. */
function replayLogs(record: RunRecord, path: string) {
  const lines: LoggedLine[] = [];
  return {lines, played: playRecord(record, path, {log: (line) => void lines.push(line)})};
}
