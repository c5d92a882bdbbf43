import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {problemsOfLaterReleases} from './unknown-flags.ts';

function problemsWith(script) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-flags-'));
  const file = join(folder.path, 'etcd');
  writeFileSync(file, `#!/bin/sh\n${script}\n`, {mode: 0o755});
  return problemsOfLaterReleases(['3.99.0'], [], [{name: 'max-wals', text: '5'}], [['3.99.0', {file}]]);
}

test('the binary of an unknown release decides whether it has a flag', () => {
  expect(problemsWith('exit 0')).toEqual([]);
  expect(problemsWith('echo "invalid value x for flag -max-wals" >&2; exit 2')).toEqual([]);
  expect(problemsWith('echo "flag provided but not defined: -max-wals" >&2; exit 2')).toMatchObject([
    {advice: expect.stringContaining('Remove --max-wals')},
  ]);
});

test('a binary that crashes has accepted nothing', () => {
  expect(() => problemsWith('kill -9 $$')).toThrow('has not said whether it knows --max-wals');
});
