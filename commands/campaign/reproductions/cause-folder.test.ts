// A merge keeps the best reproduction of each cause, whether or not the cause is shrunk.

import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {keepReproductions, withReproductions} from './cause-folder.ts';

const FORMAT = {format: 'etcdsim-reproduction', formatVersion: 1};
const stored = (shownCount) =>
  JSON.stringify({
    ...FORMAT,
    outline: 'Steps: 1 member; Put',
    confirmation: {failing: {build: 'main', shownCount, passedCount: 1}},
  });

test('the confirmed script wins, and no file of another one stays', () => {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-keep-'));
  onTestFinished(() => rmSync(root, {recursive: true}));
  const folders = {
    'one/causes/crash': {'reproduction.json': stored(0), 'reproduce.sh': 'first', 'first_test.go': ''},
    'two/causes/crash': {'reproduction.json': stored(9), 'reproduce.sh': 'second', 'seeds.txt': ''},
    'three/causes/crash': {'reproduction.json': stored(0), 'reproduce.sh': 'third'},
    'three/causes/withheld.abc': {'reproduction.json': JSON.stringify(FORMAT), 'bug-report.md.age': ''},
    'three/causes/minor': {'seeds.txt': ''},
  };
  for (const [folder, files] of Object.entries(folders)) {
    mkdirSync(join(root, folder), {recursive: true});
    for (const [name, text] of Object.entries(files)) writeFileSync(join(root, folder, name), text);
  }
  const causes = join(root, 'out/causes');
  keepReproductions(
    ['one', 'two', 'three', 'without causes'].map((shard) => join(root, shard)),
    join(root, 'out'),
  );
  expect(readdirSync(causes, {recursive: true}).sort()).toEqual([
    'crash',
    'crash/reproduce.sh',
    'crash/reproduction.json',
    'withheld.abc',
    'withheld.abc/bug-report.md.age',
    'withheld.abc/reproduction.json',
  ]);
  expect(readFileSync(join(causes, 'crash/reproduce.sh'), 'utf8')).toBe('second');
});

test.each([
  [9, 'Steps: 1 member; Put'],
  [0, 'May need a stall'],
])('if its script has failed %i times, an entry says "%s"', (shownCount, conditions) => {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-entry-'));
  onTestFinished(() => rmSync(out, {recursive: true}));
  mkdirSync(join(out, 'causes/crash'), {recursive: true});
  writeFileSync(join(out, 'causes/crash/reproduction.json'), stored(shownCount));
  const causes = [{name: 'crash', conditions: 'May need a stall'}];
  expect(withReproductions({causes}, {out, program: 'etcdsim'}).causes[0].conditions).toBe(conditions);
});
