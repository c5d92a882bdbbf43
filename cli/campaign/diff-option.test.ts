// --diff and --git-range: bad input, and what git is asked for.
import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {givenDiff} from './diff-option.ts';

test.each([
  [{diff: 'x', baseline: undefined}, 'add the build before that change with --baseline'],
  [{diff: 'x', gitRange: 'a..b'}, 'cannot be combined'],
  [{diff: '/no/such.diff'}, '--diff /no/such.diff: cannot read it'],
  [{gitRange: 'main'}, 'write it as A..B or A...B'],
  [{gitRange: '--stat..b'}, 'write it as A..B or A...B'],
])('%j is refused', async (given, message) => {
  const error = await givenDiff({baseline: 'etcd', ...given}).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(InputError);
  expect(error.message).toContain(message);
});

test('a range is read whatever the configuration of git is', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-git-'));
  const saved = process.env;
  // Tests share a process, so they cannot change the current folder.
  process.env = {...saved, GIT_DIR: join(folder, '.git'), GIT_WORK_TREE: folder};
  onTestFinished(() => {
    process.env = saved;
    rmSync(folder, {recursive: true});
  });
  const read = (gitRange: string) => givenDiff({baseline: 'etcd', gitRange});
  await expect(read('a..b')).rejects.toThrow('Run the command in the checkout');
  const git = (line: string) => execFileSync('git', line.split(' '), {cwd: folder, stdio: 'pipe'});
  for (const line of ['init', 'config color.ui always', 'config user.name a', 'config user.email a@example.com'])
    git(line);
  for (const text of ['a\n', 'a\nb\n']) {
    writeFileSync(join(folder, 'x.go'), text);
    git('add x.go');
    git('commit --no-gpg-sign -m x');
  }
  expect(await read('HEAD~...HEAD')).toMatchObject([{after: {path: 'x.go'}, edits: [{added: [2]}]}]);
  await expect(read('missing..HEAD')).rejects.toThrow('The checkout needs both commits');
  await expect(read('HEAD..HEAD')).rejects.toThrow('the diff is empty');
});
