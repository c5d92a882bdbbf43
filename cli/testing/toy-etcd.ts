// cli/testing/toy-etcd.ts: a repository whose build command copies a released binary. Its pull request 7 brings the
// failure of compacted-deletion.ts with an update of a module, and its last commit fixes it.
import {spawnSync} from 'node:child_process';
import {mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {makeRepository} from '../../runs/bisect/testing/toy-repository.ts';
import {COMPACTED_DELETION} from './compacted-deletion.ts';

export const [GOOD, BAD] = ['3.5.16', '3.4.23'].map((release) => findRealBinaries().get(release));
export const BUILD = ['--build', 'sh build.sh'];

const builds = (folder: string | undefined, version: string): Record<string, string> => ({
  'build.sh': `mkdir bin; cp '${folder}/etcd' bin/`,
  'go.mod': `module toy\n\nrequire x.test/store ${version}\n`,
});

interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ToyEtcd {
  readonly cwd: string;
  readonly commits: Readonly<Record<'released' | 'before' | 'guilty' | 'merge' | 'fix', string>>;
  readonly etcdsim: (...words: string[]) => Ended;
  readonly checkOut: (commit: string) => void;
}

export function toyEtcd(folder: string): ToyEtcd {
  const [cwd, temporary] = [join(folder, 'checkout'), join(folder, 'tmp')];
  for (const one of [cwd, temporary]) mkdirSync(one);
  const [released = '', , before = '', guilty = '', merge = '', fix = ''] = makeRepository(cwd, [
    {parents: [], files: builds(GOOD, 'v1.0.0'), tag: 'v3.5.0'},
    {parents: [0], files: {'build.sh': 'exit 1'}},
    {parents: [1], files: builds(GOOD, 'v1.0.0')},
    {parents: [2], files: builds(BAD, 'v1.1.0'), subject: 'Update the store'},
    {parents: [2, 3], files: builds(BAD, 'v1.1.0'), subject: 'Merge pull request #7 from a/b'},
    {parents: [4], files: builds(GOOD, 'v1.1.0'), subject: 'Deliver the deletion'},
  ]);
  writeFileSync(join(cwd, 'plan.json'), JSON.stringify(COMPACTED_DELETION));
  const options = {cwd, encoding: 'utf8', env: {...process.env, TMPDIR: temporary}} as const;
  return {
    cwd,
    commits: {released, before, guilty, merge, fix},
    etcdsim: (...words) => spawnSync(join(import.meta.dirname, '../../bin/etcdsim'), words, options),
    checkOut: (commit) => void spawnSync('git', ['checkout', '--quiet', '--detach', commit], options),
  };
}
