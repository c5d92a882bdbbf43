// cli/records/repeat.ts: repeats a record for a command, and reports on stderr if the run differs from the recorded one.
import type {RepeatOptions, Repetition} from '../../explain/repeat/repeat-record.ts';
import {repeatRecord} from '../../explain/repeat/repeat-record.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {EXIT_OK, exitCodeOf} from '../exit-code.ts';
import {progressLine} from '../output/progress-line.ts';

/** Throws InputError if this version cannot run the record. */
export async function repeatAndTell(recorded: RunRecord, path: string, given: RepeatOptions = {}): Promise<Repetition> {
  const progress = progressLine('searching for the recorded failure');
  const onSeed = (count: number) => progress.show(`other seed ${count}`);
  const repetition = await repeatRecord(recorded, path, {...given, onSeed}).finally(progress.clear);
  if (repetition.repeated !== undefined) printNotice(path, repetition.repeated.message);
  return repetition;
}

export function printNotice(path: string, text: string): void {
  // A record can come from anybody, and its texts must not control the terminal.
  console.error(`notice: ${path}: ${text.replaceAll(/\p{Cc}/gu, ' ')}`);
}

/** For commands that give no verdict: 0, unless the recorded seed has lost its failure or the simulation is not deterministic. */
export function exitCodeAfter({record, repeated}: Repetition): number {
  const {reason, failure = 'recurs'} = repeated ?? {};
  const isAsRecorded = failure === 'recurs' && reason !== 'not-deterministic';
  return isAsRecorded || record.verdict === 'ok' ? EXIT_OK : exitCodeOf(record.verdict);
}
