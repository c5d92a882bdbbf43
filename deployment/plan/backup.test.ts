// The commands that put a restored backup in the place of a member's data.
import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readdirSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {restoreLines} from './backup.ts';
import {UNKNOWN_SITE} from './site.ts';

test.each([
  [[], 'name=s1 '],
  [[{name: 's1'}], 'name=s1 '],
  [[{name: 'e1'}, {name: 'e2'}], 'name=<NAME> '],
])('the backup of s1 with the configurations %j is restored with %s', (configs, expected) => {
  const [{text}] = restoreLines('3.6.14', {...UNKNOWN_SITE, members: [{name: 's1'}], configs});
  expect(text).toContain(expected);
});

test('a second restore keeps the data that the first one has replaced', () => {
  const dir = mkdtempSync(join(tmpdir(), 'etcdsim-restore-'));
  onTestFinished(() => rmSync(dir, {recursive: true}));
  const {text} = restoreLines('3.6.14', UNKNOWN_SITE).at(-1);
  mkdirSync(join(dir, 'member/wal/original'), {recursive: true});
  for (const name of ['first', 'second']) {
    mkdirSync(join(dir, 'restored/member/wal', name), {recursive: true});
    execFileSync('sh', ['-c', text], {env: {...process.env, dir}});
  }
  const contents = readdirSync(dir).flatMap((folder) => readdirSync(join(dir, folder, 'wal')));
  expect(contents).toEqual(['second', 'first', 'original']);
});
