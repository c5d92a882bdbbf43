// A case that fails only by its own assertion becomes smaller, and keeps what the assertion is about.

import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {runCaseFile} from '../../library/file/run-file.ts';
import {replayCase} from '../../library/journal/replay.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {shrinkCode} from './shrink-code.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-shrink-code-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

/** Shrinks a case that does needless things before these lines. */
async function shrunk(release: string, lines: string, causes: readonly string[]) {
  const file = join(folder, `${release}.case.mjs`);
  writeFileSync(
    file,
    `import assert from 'node:assert/strict';
    import {defineCase} from 'etcdsim';
    export default defineCase('test', {members: 1, release: '${release}'}, async ({cluster, client}) => {
      for (let i = 0; i < 8; i++) await client.put('other' + i, '');
      (await cluster.fault({kind: 'pause', on: cluster.members[0]})).stop();
      await cluster.members[0].restart();
      ${lines}
    });`,
  );
  const original = await runCaseFile(file, {seed: 1, overrides: undefined});
  expect(original.findings.map(({check}) => check)).toEqual(['expectation']);
  const {record} = await shrinkCode(original, {triesMax: 100, budget: UNLIMITED, causes});
  expect(record.findings[0]?.message).toBe(original.findings[0]?.message);
  expect(replayCase(record, 'small', {}).sim.digest()).toBe(record.digest);
  const count = (wanted: string) => record.timeline.filter(({kind}) => kind === wanted).length;
  return {requests: record.operations.map(({request}) => request.kind), stops: count('stop'), faults: count('fault')};
}

test('without a known cause, the writes of the keys that are read stay', async () => {
  const lines = `await client.put('a', '1'); assert.ok((await client.get('a')).count === 2, 'wrong count');`;
  expect(await shrunk('3.5.16', lines, [])).toEqual({requests: ['put', 'range'], stops: 0, faults: 0});
});

test('with a known cause, the small case passes without it, so the restart that loses a lease stays', async () => {
  const lines = `const {id} = await client.lease(100, {id: 'ffffffffffffff00'});
    await client.put('a', '', {lease: id});
    await cluster.members[0].restart();
    await client.put('a', '', {lease: id});`;
  expect(await shrunk('3.4.10', lines, ['12535'])).toEqual({requests: ['put', 'put'], stops: 1, faults: 0});
});
