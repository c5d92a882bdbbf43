// cli/testing/ci-package.ts: a git repository with a package whose command starts the installed tarball of this checkout. Like
// etcdsim, it works only after npm has run its `prepare`, but that takes no time and needs no registry, so each job can install
// it. `npm run tool -- newcomer` lets the jobs build and install the real one.
import {execFileSync} from 'node:child_process';
import {mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {shellWord} from '../../reports/reproduce.ts';
import {installedProgram} from './installed-package.ts';

/** Returns what it has printed. */
export const git = (cwd: string, ...words: readonly string[]): string =>
  execFileSync('git', ['-c', 'user.name=ci', '-c', 'user.email=ci@example.com', ...words], {
    cwd,
    encoding: 'utf8',
  }).trim();

/** Commits all files of the folder. */
export function commitAll(folder: string): void {
  git(folder, 'init', '--quiet');
  git(folder, 'add', '.');
  git(folder, 'commit', '--quiet', '--message', 'files');
}

/** For npm: the last commit of that repository. */
export const gitUrlOf = (folder: string): string =>
  `git+${pathToFileURL(folder).href}#${git(folder, 'rev-parse', 'HEAD')}`;

/** Makes the folder, and returns its git URL. */
export function makePackage(folder: string): string {
  mkdirSync(folder);
  const manifest = {name: 'etcdsim', version: '0.0.0', bin: 'start', scripts: {prepare: 'cp source start'}};
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(folder, 'source'), `#!/bin/sh\nexec ${shellWord(installedProgram())} "$@"\n`, {mode: 0o755});
  commitAll(folder);
  return gitUrlOf(folder);
}
