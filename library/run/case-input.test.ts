// Case files as people save them, and cases above the limits.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {LIMITS} from '../../base/limits.ts';
import {decodeRunRecord, encodeRunRecord} from '../../history/record-text.ts';
import {loadCases, loadData} from '../file/load-case.ts';
import {runCaseFile} from '../file/run-file.ts';

// Small limits keep the endless cases short.
beforeAll(() => {
  const before = structuredClone(LIMITS);
  Object.assign(LIMITS.caseCalls, {value: 200});
  Object.assign(LIMITS.caseTime, {value: 100});
  return () => Object.assign(LIMITS, before);
});

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-case-input-'));
afterAll(() => rmSync(folder, {recursive: true}));

function file(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}
const run = (path: string) => runCaseFile(path, {seed: 1, overrides: []});
const yaml = (steps: string) => `title: t\ncluster: {members: 1}\nsteps:\n${steps}\n`;
const code = (name: string, body: string) =>
  file(
    name,
    `export default {kind: 'etcdsim-case', title: 't', options: {members: 1}, async run({client, cluster}) {\n${body}\n}};`,
  );

test('UTF-16 with CR gives the run of the clean file; Windows-1252 is rejected', async () => {
  const text = yaml('  - put: {key: café, value: a}\n  - {get: {key: cafè}, expect: {count: 0}}');
  const clean = await run(file('clean.yaml', text));
  const saved = await run(file('saved.yaml', Buffer.from(`\ufeff${text.replaceAll('\n', '\r')}`, 'utf16le')));
  expect([saved.verdict, saved.digest]).toEqual(['ok', clean.digest]);
  await expect(loadCases(file('old.yaml', Buffer.from(text, 'latin1')))).rejects.toThrow('old.yaml: not UTF-8');
});

test.each(['1.10', '007', '0x1F', '1e3', 'True', '7587869470816745477'])('the hint quotes %s as typed', (typed) => {
  expect(() => loadData('f', yaml(`  - put: {key: a, value: ${typed}}`))).toThrow(
    `put.value: ${typed} is ${/^true$/i.test(typed) ? 'not supported' : 'read as a number'}; use quotes for a string: "${typed}"`,
  );
  expect(() => loadData('f', `title: ${typed}\nsteps: [healthy: {}]`)).toThrow(`"${typed}"`);
});

test('a title has no control characters', () => {
  expect(loadData('f', 'title: "a\\e[2J\\nb\\x9b"\nsteps: [healthy: {}]')[0]?.title).toBe('a\\u001b[2J\\nb\\u009b');
});

test('too many requests are rejected before the run; as many as the limit run', async () => {
  const steps = (count: number) =>
    yaml(`  - sleep: 1s\n  - {repeat: ${count}, step: {repeat: 2, step: {get: {key: a}}}}`);
  expect(() => loadData('f', steps(101))).toThrow('f: step 2: more than the limit of 200 actions');
  expect((await run(file('most.yaml', steps(100)))).verdict).toBe('ok');
});

test.each([
  ['requests.mjs', "for (;;) await client.get('a');", 'requests.mjs:2: more than the limit of 200 actions'],
  ['catches.mjs', "for (;;) try { await client.get('a'); } catch {}", 'catches.mjs:2: more than the limit'],
  [
    'traffic.mjs',
    "cluster.traffic();\nawait cluster.sleep('1h');",
    'traffic.mjs:2: more than the limit of 200 actions',
  ],
  [
    'sleeps.mjs',
    "for (;;) await cluster.sleep('7s');",
    'sleeps.mjs:2: the case takes more than the limit of 100 seconds',
  ],
])('an endless case is stopped at its line: %s', async (name, body, message) => {
  await expect(run(code(name, body))).rejects.toMatchObject({
    name: 'InputError',
    message: expect.stringContaining(message),
  });
});

test.each([
  ['  - {repeat: 1000, until: never, step: {get: {key: a}}}', 'step 1 (get): more than the limit of 200 actions'],
  ['  - sleep: 1h', 'step 1 (sleep): the case takes more than'],
])('an endless case file is stopped at its step: %s', async (steps, message) => {
  await expect(run(file('endless.yaml', yaml(steps)))).rejects.toThrow(message);
});

test('the extension of a case file may be in upper case; that of code gets a hint', async () => {
  expect((await run(file('Case.YAML', yaml('  - put: {key: a, value: b}')))).verdict).toBe('ok');
  await expect(run(code('Code.MJS', ''))).rejects.toThrow('Code.MJS: write the extension in lower case');
});

test('the deepest transaction has a record that can be read; a deeper one is rejected at its line', async () => {
  const nested = (count: number) =>
    code(
      `nested-${count}.mjs`,
      `let txn = {if: [{key: 'a', version: 0}], then: [{put: {key: 'a', value: 'b'}}]};
      for (let i = 1; i < ${count}; i++) txn = {then: [{txn}]};
      await client.txn(txn).catch((error) => { if (error.name === 'InputError') throw error; });`,
    );
  const record = await run(nested(194));
  expect(decodeRunRecord(encodeRunRecord(record), 'f').verdict).toBe('ok');
  for (const count of [195, 10_000])
    await expect(run(nested(count))).rejects.toThrow(
      `nested-${count}.mjs:4: the record of this request would be nested`,
    );
});
