// cli/serve/journal-argument.ts: a command that takes a run record also takes the journal of a served run, as `kill -9` leaves it. Its record is made first.

import {Argument, type Command} from 'commander';
import {isJournal} from '../../library/journal/journal-name.ts';
import {OF_RUN, recordIn} from '../records/record-in.ts';

const OF_RECORD = new WeakSet<Argument>();

/** A run record, its folder, or a journal. */
export function recordArgument(description?: string): Argument {
  const argument = new Argument('<run.json>', description);
  OF_RECORD.add(argument);
  return argument;
}

/** Their arguments are files of any kind. `serve` reads a journal itself. */
const WITH_FILES: readonly string[] = ['run', 'check'];

/** For the hook `preAction`. Throws InputError. */
export async function recordsForJournals(command: Command): Promise<void> {
  if (command.name() === 'serve') return;
  for (const [index, argument] of command.registeredArguments.entries()) {
    if (!OF_RECORD.has(argument) && !WITH_FILES.includes(command.name())) continue;
    const given: string | string[] = command.processedArgs[index];
    const paths: string[] = [];
    for (const named of [given].flat()) {
      const path = OF_RECORD.has(argument) ? (recordIn(named, OF_RUN) ?? named) : named;
      paths.push(isJournal(path) ? await recordFor(path) : path);
    }
    command.processedArgs[index] = Array.isArray(given) ? paths : paths[0];
  }
}

async function recordFor(journal: string): Promise<string> {
  const [{recordOfJournal}, {printNotice}] = await Promise.all([
    import('../../commands/serve/session/judge-served.ts'),
    import('../records/repeat.ts'),
  ]);
  const {path, notes} = await recordOfJournal(journal);
  printNotice(journal, [`the record of this journal is ${path}.`, ...notes].join(' '));
  return path;
}
