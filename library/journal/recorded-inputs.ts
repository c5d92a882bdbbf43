// library/journal/recorded-inputs.ts: the inputs of a recorded case. A long served run has them in its journal file, and
// its record has only those that came after the file's last line.
import {basename, dirname, join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {JournalEntry} from './inputs.ts';
import {type Journal, openJournal} from './journal-file.ts';
import {isJournal} from './journal-name.ts';
import {readCasePlan} from './record.ts';

/** All inputs, in little memory. `place`: the path of the record. Throws InputError. */
export function* inputsOf(record: RunRecord, place: string): Generator<JournalEntry> {
  const {journal} = readCasePlan(record.plan, place);
  if (record.excerpt !== undefined) {
    let left = record.excerpt.inputCount;
    // The file may have grown since, or the checks may have ended before its end.
    for (const line of journalOf(record, place).lines()) {
      if (left === 0) break;
      if (!('input' in line)) continue;
      left--;
      yield {event: line.event, atUs: line.atUs, input: line.input};
    }
    if (left > 0) throw new InputError(`${place}: its journal is shorter than the run; restore the whole file`);
  }
  yield* journal;
}

/** Next to the record, because a folder is often moved, or else where it was written. */
function journalOf(record: RunRecord, place: string): Journal {
  const {journal: path = ''} = record.excerpt ?? {};
  const {served} = readCasePlan(record.plan, place);
  const near = join(dirname(place), basename(path));
  const journals = [near, path].filter(isJournal).map(openJournal);
  const found = journals.find(({head}) => head.served.wallOffsetUs === served?.wallOffsetUs);
  if (found !== undefined) return found;
  throw new InputError(`${place}: this run is long, so its inputs are in its journal; put that file at ${near}`);
}
