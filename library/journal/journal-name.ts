// library/journal/journal-name.ts: how the journal of a served cluster is recognized. Every command needs this file, so it loads nothing else.
import {closeSync, openSync, readSync, statSync} from 'node:fs';

export const JOURNAL_FORMAT = 'etcdsim-journal';
/** In the folder of a served run. */
export const JOURNAL_FILE = 'journal.jsonl';

const BEGINNING = Buffer.from(`{"format":"${JOURNAL_FORMAT}"`);

/** False also for what cannot be read: the reader of records says why. A pipe is left unread. */
export function isJournal(path: string): boolean {
  try {
    if (!statSync(path).isFile()) return false;
    const file = openSync(path, 'r');
    try {
      const bytes = Buffer.alloc(BEGINNING.length);
      readSync(file, bytes);
      return bytes.equals(BEGINNING);
    } finally {
      closeSync(file);
    }
  } catch {
    return false;
  }
}
