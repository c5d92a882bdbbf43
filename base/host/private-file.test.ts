import {mkdtempSync, readdirSync, readFileSync, rmSync, statSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {writePrivateFile} from './private-file.ts';

test('a private file replaces no other, and is not written twice', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const paths = ['a', 'b', 'a'].map((line) => writePrivateFile(join(folder, 'keys.jsonl'), [line], 0o600));
  expect(paths.map((path) => [basename(path), readFileSync(path, 'utf8'), statSync(path).mode & 0o777])).toEqual([
    ['keys.jsonl', 'a\n', 0o600],
    ['keys-2.jsonl', 'b\n', 0o600],
    ['keys.jsonl', 'a\n', 0o600],
  ]);
  expect(readdirSync(folder)).toHaveLength(2);
});
