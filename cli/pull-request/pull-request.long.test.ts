// `etcdsim pull-request` in a small repository, whose build command copies files.
import {existsSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {repository} from './testing/repository.ts';

const COPY = 'mkdir bin; cat *.go > bin/etcd';

test('builds the files as they are and the merge base, and leaves the checkout alone', async () => {
  const {git, write, commit, start, expectNoWorktree} = repository({'main.go': 'base\n', 'gone.go': 'gone\n'});
  git('checkout', '--quiet', 'main');
  commit({'main.go': 'later\n'});
  git('checkout', '--quiet', 'topic');
  commit({'main.go': 'committed\n'});
  git('rm', '--quiet', 'gone.go');
  write({'main.go': 'edited\n', 'new.go': 'new\n'});
  const before = git('status', '--porcelain');
  const {code, stdout, stderr} = await start(['--build', 'cat *.go; mkdir bin; echo same > bin/etcd']).end();
  expect(stderr).toContain('edited\nnew\nbuilding the base\ngone\nbase\n');
  expect(stderr).toContain('3 files in 1 commit and uncommitted changes');
  expect(stdout).toMatch(/UNDECIDED .* the same file; check that --build compiles/);
  expect([code, git('status', '--porcelain')]).toEqual([3, before]);
  expectNoWorktree();
});

test('a change that leaves the binary as it is can be accepted', async () => {
  const {commit, start} = repository();
  commit({'main.go': 'changed\n'}, 'change\n\nEtcdsim-Accept: untested-change');
  const {code, stdout} = await start(['--build', 'mkdir bin; echo same > bin/etcd']).end();
  expect([code, stdout]).toEqual([0, expect.stringContaining('SKIPPED  There is nothing to test')]);
});

test('in Prow, a change of documents, tests and comments is not built', async () => {
  const {top, commit, start} = repository();
  const env = {PULL_BASE_SHA: commit({'main.go': 'merged earlier\n'}), ARTIFACTS: join(top, 'artifacts')};
  commit({'README.md': 'text', 'main_test.go': 'test', 'main.go': '// Why.\nmerged earlier\n'});
  const {code, stdout} = await start(['--build', 'false', '--json'], env).end();
  expect([code, JSON.parse(stdout).nothingToTest]).toEqual([0, 'the change touches no code of the binary']);
  expect(readFileSync(join(env.ARTIFACTS, 'junit_etcdsim.xml'), 'utf8')).toContain('skipped="1"');
});

test("on GitHub, the base is the merge's first parent, and the description can accept", async () => {
  const {top, base, git, commit, start} = repository();
  const head = commit({'README.md': 'text'});
  git('checkout', '--quiet', 'main');
  commit({'main.go': 'newer than the event\n'});
  git('merge', '--quiet', '--no-edit', 'topic');
  const body = '<!--\nEtcdsim-Accept: NAME\n-->\r\netcdsim-accept: no-leader on purpose\r\n';
  const path = join(top, 'event.json');
  writeFileSync(path, JSON.stringify({pull_request: {base: {sha: base}, head: {sha: head}, body}}));
  const {code, stderr} = await start(['--build', 'false'], {GITHUB_EVENT_PATH: path}).end();
  expect(stderr).toContain('accepts no-leader, as the description of the pull request says');
  expect(code).toBe(0);
});

test.each([
  [[], 'change', 'give your command that builds etcd'],
  [['--build', ''], 'change', '--build: the command is empty'],
  [['--build', COPY, '--base', 'nowhere'], 'change', '--base nowhere: there is no commit nowhere'],
  [['--build', COPY, '--base', 'topic'], 'change', '--base topic: nothing has changed'],
  [['--build', `${COPY}; grep -q changed main.go`], 'change', 'failed with exit code 1 for the base'],
  [['--build', 'true'], 'change', 'has not made bin/etcd for the change'],
  [['--build', COPY], 'change\n\nEtcdsim-Accept: everything', ', line 3: not the number of a known bug'],
])('%j is invalid input', async (args, message, expected) => {
  const {commit, start, expectNoWorktree} = repository();
  commit({'main.go': 'changed\n'}, message);
  expect(await start(args).end()).toMatchObject({code: 2, stderr: expect.stringContaining(expected)});
  expectNoWorktree();
});

test('a signal ends the processes of the build, and removes the worktree', async () => {
  const {commit, start, expectNoWorktree} = repository();
  commit({'main.go': 'changed\n'});
  const running = start(['--build', "(trap '' TERM; echo started; sleep 1000) & wait"]);
  await running.until(({stderr}) => stderr.includes('started'));
  running.child.kill('SIGTERM');
  // The output stays open as long as `sleep` lives.
  expect(await running.end()).toMatchObject({code: 3, stderr: expect.stringContaining('INTERRUPTED')});
  expectNoWorktree();
});

const [older, newer] = ['3.4.23', '3.5.16'].map((release) => findRealBinaries().get(release));

test.runIf(older && newer)(
  'gives both builds and the accepted names to a campaign, and keeps the builds',
  async () => {
    const {folder, commit, start} = repository({'build.sh': `mkdir out; cp '${older}'/etcd* out`});
    commit({'build.sh': `mkdir out; cp '${newer}'/etcd* out`}, 'Update\n\nEtcdsim-Accept: no-leader');
    const args = ['healthy', '--for', '1s', '--members', '1', '--seeds', '1..1', '--jobs', '1', '--json'];
    const {code, stdout, stderr} = await start([...args, '--build', 'sh build.sh', '--built', 'out']).end();
    expect([code, stderr]).toEqual([0, expect.stringMatching(/accepts no-leader, as the message of commit \w+ says/)]);
    // The campaign warns about an entry that no run has needed.
    expect(stdout).toContain('no-leader');
    const out = join(folder, 'etcdsim-pull-request');
    expect(readFileSync(join(out, 'change.diff'), 'utf8')).toContain('+++ b/build.sh');
    const {spec} = JSON.parse(readFileSync(join(out, 'campaign.json'), 'utf8'));
    const {file, version} = spec.overrides.at(-1).value;
    expect([version, spec.baseline.build.version, spec.limits.stopAfter]).toEqual(['3.5.16', '3.4.23', 1]);
    expect([file.startsWith(out), existsSync(`${file}ctl`), existsSync(join(folder, '.etcdsim'))]).toEqual([
      true,
      true,
      false,
    ]);
  },
  300_000,
);
