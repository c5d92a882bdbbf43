// explain/script/transcript-of.ts: replays a record for what it has sent, and charges the run to the budget.

import {Transcript} from '../../cluster/control/members/transcript.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {costOf, spend} from '../repeat/budget.ts';
import {playRecord} from '../repeat/repeat-record.ts';

/** Throws InputError if this version cannot run the record. */
export function transcriptOf(record: RunRecord, place = 'the record'): Transcript {
  const transcript = new Transcript();
  playRecord(record, place, {transcript});
  spend(costOf(record));
  return transcript;
}
