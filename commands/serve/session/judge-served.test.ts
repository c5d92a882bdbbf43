// The journal of a served run, as `kill -9` leaves it, damaged, or too long.

import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test, vi} from 'vitest';
import {makeProgram} from '../../../cli/program.ts';
import {playRecord} from '../../../explain/repeat/repeat-record.ts';
import {JournalWriter, openJournal} from '../../../library/journal/journal-file.ts';
import {sessionTo} from '../front/testing/fronted.ts';
import {judgeServed, writeRecord} from './judge-served.ts';
import {serveMoment} from './moment.ts';
import {folder, get, put, recordAt, served} from './testing/served.ts';

let text: string | undefined;

/** A copy of the journal of a cluster that is still served, with a connection that is open. */
async function journal(change: (text: string) => string | Buffer = (same) => same) {
  if (text === undefined) {
    const cluster = await served({members: 1});
    for (const value of ['1', '2', '3']) await put(cluster.endpoints[0], 'a', value);
    const {length} = readFileSync(cluster.journal, 'utf8');
    const open = await sessionTo(cluster.endpoints[0] ?? '');
    await cluster.eventually(() => readFileSync(cluster.journal, 'utf8').includes('"digest"', length));
    await put(cluster.endpoints[0], 'a', '4');
    text = readFileSync(cluster.journal, 'utf8');
    open.destroy();
  }
  const path = join(folder(), 'journal.jsonl');
  writeFileSync(path, change(text));
  return path;
}

test('the journal has every write that was answered; a command takes it in place of a record', async () => {
  const path = await journal();
  const printed = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const told = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  try {
    await makeProgram().parseAsync(['replay', path], {from: 'user'});
    await makeProgram().parseAsync(['check', path], {from: 'user'});
    expect(printed.mock.calls.join('\n')).toMatch(
      /serve seed 1: ok[\s\S]*, as recorded[\s\S]*run\.json: ok \(.*4 operations\)/,
    );
    expect(told.mock.calls[0]?.[0]).toContain('the record of this journal is');
  } finally {
    vi.restoreAllMocks();
  }
  expect(recordAt(path.replace('journal.jsonl', 'run.json')).applied).toHaveLength(4);
});

test('a journal that ends within a line, even within a character, is never ok, and says when it ends', async () => {
  const path = await journal((whole) => Buffer.concat([Buffer.from(`${whole}[9,9,{"do":"`), Buffer.from([0xc3])]));
  const {record, isWhole, notes} = await judgeServed(path);
  expect(record).toMatchObject({
    verdict: 'unknown',
    findings: [{message: expect.stringMatching(/^only the first [\d.]+ s .* its journal ends early/)}],
  });
  expect([isWhole, record.applied.length]).toEqual([false, 4]);
  expect(notes).toEqual([expect.stringMatching(/has only the beginning of the run: it ends early, at [\d.]+ s/)]);
  await expect(serveMoment(path, 3_600_000_000)).rejects.toThrow('--at: the journal ends early, at');
});

test('a write that fails between two lines leaves a journal that ends early', async () => {
  const path = join(folder(), 'journal.jsonl');
  const writer = new JournalWriter(path, openJournal(await journal()).head);
  writer.mark({event: 0, atUs: 0, digest: 'none'});
  writer.flush();
  expect(openJournal(path).isCutOff).toBe(false);
  // Node cannot write a number, so this write fails before its first byte, as on a disk without a free block.
  writer.text = 1;
  writer.close();
  expect([writer.problem, openJournal(path).isCutOff]).toEqual([expect.any(String), true]);
});

test('a replay that differs from the served run is an error of etcdsim; of another version it is a run with a note', async () => {
  const other = (whole: string) => whole.replace(/"digest":"\w+"/, '"digest":"0123456789abcdef"');
  expect((await judgeServed(await journal(other))).record).toMatchObject({
    verdict: 'error',
    findings: [{rule: 'run-differs-from-record'}],
  });
  const older = await judgeServed(
    await journal((whole) => other(whole).replace(/"codeVersion":"[^"]*"/, '"codeVersion":"0.0.1"')),
  );
  expect(older).toMatchObject({
    isWhole: false,
    record: {verdict: 'ok'},
    notes: [expect.stringContaining('etcdsim 0.0.1 has served')],
  });
});

test('a damaged line is named', async () => {
  await expect(judgeServed(await journal((whole) => whole.replace('\n[', '\n?')))).rejects.toThrow(
    'journal.jsonl:2: this line',
  );
  await expect(
    judgeServed(await journal((whole) => whole.replace('"formatVersion":1', '"formatVersion":2'))),
  ).rejects.toThrow('format version 2');
});

test('of a run above the limit after a restore, the beginning is checked and recorded; the journal shows each later moment', async () => {
  const path = await journal((whole) => whole.replace('\n', '\n[0,0,{"do":"new-lineage"}]\n'));
  const {record, isWhole, notes} = await judgeServed(path, {inputCountMax: 2});
  expect([isWhole, record.verdict, record.findings.map(({rule}) => rule)]).toEqual([
    false,
    'unknown',
    ['run-checked-in-part'],
  ]);
  expect(record.operations).toHaveLength(1);
  expect(notes).toEqual([expect.stringContaining(path)]);
  expect(playRecord(record, 'it').digest).toBe(record.digest);
  const [, atUs] = /"atUs":(\d+),"digest"(?![\s\S]*"digest")/.exec(readFileSync(path, 'utf8')) ?? [];
  const moment = await serveMoment(path, Number(atUs));
  expect(await get(moment.endpoints[0], 'a').finally(moment.close)).toMatch(/[234]/);
});

test('a record that is longer than any string is not written', () => {
  const toJSON = () => {
    throw new RangeError('Invalid string length');
  };
  expect(writeRecord(join(folder(), 'run.json'), {toJSON} as never)).toContain('larger than the limit of 400 MiB');
});
