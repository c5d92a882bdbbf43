import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {upgradeForRuns} from '../remember.ts';
import {AnswerCache} from './answer-cache.ts';

function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-answers-'));
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  return folder;
}

const ask = (cache, question, result) => cache.remember(question, async () => result);

test('an equal question gets the first result, also in a later call', async () => {
  const folder = newFolder();
  const [first, second] = [new AnswerCache(folder), new AnswerCache(folder)];
  expect([await ask(first, 'a', 1), await ask(first, 'a', 2), await ask(first, 'b', 3)]).toEqual([1, 1, 3]);
  expect([await ask(second, 'a', 4), second.simulatedCount, second.storedCount]).toEqual([1, 0, 1]);
});

test('a file that has changed, or a folder that cannot be made, costs only a simulation', async () => {
  const folder = newFolder();
  await ask(new AnswerCache(folder), 'a', 'not-safe');
  const path = join(folder, readdirSync(folder)[0]);
  writeFileSync(path, readFileSync(path, 'utf8').replace('not-safe', 'safe'));
  expect(await ask(new AnswerCache(folder), 'a', 'again')).toBe('again');
  expect(await ask(new AnswerCache(join(path, 'below a file')), 'a', 'without')).toBe('without');
});

test('clusters that differ only in names, URLs and paths ask the same question', () => {
  const route = [{release: '3.5.16'}, {release: '3.6.18'}];
  const questionOf = (name, more) => {
    const flags = {name, 'data-dir': `/${name}`, 'initial-cluster': `${name}=http://${name}:2380`, ...more};
    return upgradeForRuns({route, now: '3.5.16', by: 'in-place', flags, size: {counts: [3], notes: [name]}});
  };
  expect(questionOf('a', {'cert-file': '/a.crt'})).toEqual(questionOf('b', {'cert-file': '/b.crt'}));
  for (const flags of [{'snapshot-count': '5'}, {'enable-v2': 'true'}, {'wal-dir': '/wal'}])
    expect(questionOf('a', flags)).not.toEqual(questionOf('a'));
});
