// A command that takes a run record also takes the folder of the run.
import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {Command} from 'commander';
import {expect, test} from 'vitest';
import {recordArgument, recordsForJournals} from './journal-argument.ts';

test('the folder of a run stands for its record; any other stays, for the message of the reader', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  const received = [];
  const command = new Command('replay')
    .addArgument(recordArgument())
    .hook('preAction', recordsForJournals)
    .action((path) => void received.push(path));
  await command.parseAsync([folder], {from: 'user'});
  writeFileSync(join(folder, 'run.json'), '{}');
  await command.parseAsync([folder], {from: 'user'});
  expect(received).toEqual([folder, join(folder, 'run.json')]);
});
