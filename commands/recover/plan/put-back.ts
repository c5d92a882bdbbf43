// commands/recover/plan/put-back.ts: the commands that write keys again: deleted ones from the history, or those of dropped-values.ts.

import type {ByteString} from '../../../base/byte-string.ts';
import {byHand, word} from '../../../deployment/plan/lines.ts';
import type {Part} from '../../../deployment/plan/parts.ts';
import {counted} from '../../../reports/format.ts';
import type {Deletion} from '../deletions.ts';

/** A key can have any bytes. An argument cannot have a zero, so the end of a range gets the next byte in its place. */
function keyWord(key: ByteString): string {
  if (/^[\x20-\x7e]*$/.test(key)) return word(key);
  const escaped = (char: string): string => `\\x${Math.max(1, char.charCodeAt(0)).toString(16).padStart(2, '0')}`;
  return `$'${key.replace(/[^\w./:-]/g, escaped)}'`;
}

const rangeOf = ({key, rangeEnd}: Deletion): string[] => ['--', keyWord(key), keyWord(rangeEnd)];

export function readCommand(deletion: Deletion): string {
  const {prefix, revision} = deletion;
  const range = prefix === '' || prefix.startsWith('-') ? rangeOf(deletion) : ['--prefix', keyWord(prefix)];
  return `etcdctl get --rev ${revision - 1} ${range.join(' ')}`;
}

/** runbookOf() fills in the id, so the script of another choice of side does not take this file. */
export const SAVED_KEYS_FILE = 'dropped-keys-$plan.jsonl';

const where = 'On one machine';

export function deletedKeysPart(deletion: Deletion, number: number): Part {
  const {keyCount, revision} = deletion;
  const commands = [[`put_deleted_keys ${revision - 1}`, ...rangeOf(deletion)]];
  return {
    title: 'Only to put deleted keys back',
    isOptional: true,
    contents: [
      `Revision ${revision} has deleted ${counted(keyCount, 'key')}. This writes each key of that range again that existed before, and does not exist now. The keys get new revisions, and no leases.`,
      {where, steps: [{number: `${number}`, byHand: [], commands}]},
    ],
  };
}

export function savedKeysPart(number: number): Part {
  const copy = byHand(`copy the file with the saved keys to ${SAVED_KEYS_FILE} in the folder of this shell`);
  return {
    title: 'Only to put the saved keys back',
    isOptional: true,
    contents: [
      "First let the application's owner remove the lines that are not wanted. This writes or deletes each other key, unless it has changed since, has a lease, may be older than the kept value, or was only perhaps deleted. Of several lines for one key, the first counts.",
      {where, steps: [{number: `${number}`, byHand: [copy], commands: ['put_saved_keys']}]},
    ],
  };
}
