// runs/state/replay-withheld.ts: replays a withheld cause, whose reproduction is an encrypted record in the state.
// Guarantee: the answer has the counts of the runs, and a failed run only if it is withheld itself. Reasons and executed
// functions would tell what the reproduction does.
import {join} from 'node:path';
import {writeWhole} from '../../base/host/write-file.ts';
import {InputError} from '../../base/input-error.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {decryptedText, type EncryptedRecord} from '../secrecy/encrypted-record.ts';
import {Secret} from '../secrecy/secret.ts';
import {aboutOnly, ENCRYPTED_RECORD_FILE, vulnerabilityIn} from '../secrecy/withhold.ts';
import {type Replayed, type ReplayTask, replayEarlier, smallCaseOf} from './replay.ts';

const WITHHELD_WHY = 'a public job withholds the reason';

/** Throws InputError if the record cannot be opened. */
export async function replayWithheld(task: ReplayTask, encrypted: EncryptedRecord): Promise<Replayed> {
  const text = await decryptedText(encrypted);
  try {
    const replayed = await replayRecord(task, text);
    const {trials} = replayed;
    const counts = trials && {trials};
    if (replayed.result === 'passes') return {result: 'passes', ...counts};
    if (replayed.result === 'not-run') return {...replayed, why: WITHHELD_WHY, executed: undefined};
    const {run} = replayed;
    if (run.record === undefined || vulnerabilityIn(run) === undefined)
      return {result: 'not-run', why: WITHHELD_WHY, ...counts};
    writeWhole(join(task.folder, ENCRYPTED_RECORD_FILE), await Secret.of(encrypted.secret).encrypt(run.record));
    return {...replayed, executed: undefined};
  } catch (error) {
    if (error instanceof InputError) return {result: 'not-run', why: WITHHELD_WHY};
    throw error;
  }
}

function replayRecord(task: ReplayTask, text: string): Promise<Replayed> {
  const record = decodeRunRecord(text, task.name);
  const secret = vulnerabilityIn(record);
  if (secret === undefined) throw new InputError('it is no vulnerability any more');
  // The record has the path of a case on the machine that has found it.
  const named = task.spec.targets.find(({scenario}) => (task.local.cases?.[scenario] ?? scenario) === record.scenario);
  const small = smallCaseOf(aboutOnly(record, secret), named?.scenario ?? record.scenario);
  return replayEarlier({...task, check: secret.check, small: {...small, trials: task.small.trials}});
}
