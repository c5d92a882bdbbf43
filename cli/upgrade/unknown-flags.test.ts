import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {onOwnRelease, problemsOfLaterReleases} from './unknown-flags.ts';

function problemsWith(script) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-flags-'));
  const file = join(folder.path, 'etcd');
  writeFileSync(file, `#!/bin/sh\n${script}\n`, {mode: 0o755});
  return problemsOfLaterReleases(['3.99.0'], {configs: [], flags: {'max-wals': '5'}, dropped: []}, [
    ['3.99.0', {file}],
  ]);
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

const NEW_FLAGS = {'feature-gates': 'OnlyInTheFuture=true', 'max-wals': '5'};

test('no table rejects --flags of an unknown release', () => {
  expect(onOwnRelease([], NEW_FLAGS, '3.99.0', [], false)).toMatchObject({
    flags: {'max-wals': '5'},
    problems: [],
    unjudged: [{name: 'unknown-release-3.99.0', text: expect.stringMatching(/^--flags: .* --feature-gates/)}],
  });
});

test('on the way back, a known release rejects what only the unknown one may have', () => {
  const own = onOwnRelease([], NEW_FLAGS, '3.99.0', [], false);
  expect(problemsOfLaterReleases(['3.99.1'], own, [])).toEqual([]);
  expect(problemsOfLaterReleases(['3.7.5'], own, [])).toMatchObject([
    {what: expect.stringMatching(/^etcd 3.7.5 does not start .*unrecognized feature gate/), needsOtherFile: true},
  ]);
});
