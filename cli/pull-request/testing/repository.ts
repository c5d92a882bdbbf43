// cli/pull-request/testing/repository.ts: a small git repository in which tests run `etcdsim pull-request`.
import {execFileSync} from 'node:child_process';
import {mkdirSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished} from 'vitest';
import {newFolder, startEtcdsim} from '../../testing/campaigns.ts';

const NO_JOB = {PULL_BASE_SHA: '', PROW_JOB_ID: '', GITHUB_EVENT_PATH: ''};

type Files = Readonly<Record<string, string>>;

/** A branch that has left `main`. */
export function repository(files: Files = {'main.go': 'base\n'}) {
  const top = newFolder();
  onTestFinished(() => rmSync(top, {recursive: true}));
  const [folder, temporary] = [join(top, 'checkout'), join(top, 'tmp')];
  for (const one of [folder, temporary]) mkdirSync(one);
  const git = (...words: string[]): string =>
    execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', ...words], {
      cwd: folder,
      encoding: 'utf8',
    }).trim();
  const write = (some: Files): void => {
    for (const [name, text] of Object.entries(some)) writeFileSync(join(folder, name), text);
  };
  const commit = (some: Files, message = 'change'): string => {
    write(some);
    git('add', '.');
    git('commit', '--quiet', '--message', message);
    return git('rev-parse', 'HEAD');
  };
  git('init', '--quiet', '--initial-branch', 'main');
  const base = commit(files);
  git('checkout', '--quiet', '-b', 'topic');
  const start = (args: readonly string[], env: Files = {}) =>
    startEtcdsim(['pull-request', ...args], folder, {...NO_JOB, TMPDIR: temporary, ...env});
  const expectNoWorktree = () => {
    expect(git('worktree', 'list').split('\n')).toHaveLength(1);
    expect(readdirSync(temporary).filter((name) => /^etcdsim-(build|index)/.test(name))).toEqual([]);
  };
  return {top, folder, base, git, write, commit, start, expectNoWorktree};
}
