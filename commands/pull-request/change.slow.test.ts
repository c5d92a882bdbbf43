// Which commit a change is compared with, in a clone with a default branch and a release branch.
import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {readChange} from './change.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-change-'));
afterAll(() => rmSync(folder, {recursive: true}));

const git = (...args) =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.test', ...args], {cwd: folder, stdio: 'pipe'});

function commit(file, ...refs) {
  writeFileSync(join(folder, file), file);
  git('add', file);
  git('commit', '--no-gpg-sign', '-m', file);
  for (const ref of refs) git('update-ref', `refs/remotes/${ref}`, 'HEAD');
}

beforeAll(() => {
  git('init', '--initial-branch=work');
  commit('first.go', 'origin/release-3.5');
  commit('main.go', 'origin/main');
  commit('feature.go', 'mine/feature');
  git('checkout', '--detach', 'origin/release-3.5');
  commit('released.go', 'origin/release-3.6');
  commit('backport.go', 'mine/backport');
});

test.each([
  ['feature', undefined, 'origin/main'],
  ['backport', undefined, 'origin/release-3.6'],
  ['backport', 'release-3.6', '--base release-3.6'],
])('the %s with --base %s is compared with %s', (branch, given, source) => {
  git('checkout', '--detach', `mine/${branch}`);
  expect(readChange(folder, given, {})).toMatchObject({source, files: [`${branch}.go`]});
});
