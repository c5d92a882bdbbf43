// Nights with --build, in a repository whose pull request 7 brings a failure.
import {readFileSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {describe, expect, onTestFinished, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {newFolder} from '../testing/campaigns.ts';
import {BAD, BUILD, GOOD, toyEtcd} from '../testing/toy-etcd.ts';

const JUDGED = ['--fail-on', 'regression', '--jobs', '1'];

function newNights() {
  const folder = newFolder();
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  const toy = toyEtcd(folder);
  const night = (commit, ...words) => {
    toy.checkOut(commit);
    const release = commit === toy.commits.merge ? '3.4.23' : '3.5.16';
    return toy.etcdsim('campaign', 'plan.json', '--release', release, '--seeds', '1..2', ...BUILD, ...JUDGED, ...words);
  };
  return {...toy, night};
}

const regressionIn = ({stdout}) => JSON.parse(stdout).causes[0].regression;

describe.runIf(GOOD && BAD && isFullSweep)('a night with --build', () => {
  test('needs no state, and names the guilty commit', () => {
    const {cwd, commits, night} = newNights();
    const first = night(commits.merge, '--json');
    expect(first.status, first.stderr).toBe(1);
    expect(regressionIn(first)).toMatchObject({
      without: {commit: commits.released},
      commit: commits.guilty,
      pullRequest: 7,
      modules: [{module: 'x.test/store', from: 'v1.0.0', to: 'v1.1.0'}],
    });
    const words = `It came with ${commits.guilty.slice(0, 10)}`;
    for (const name of ['index.html', 'summary.md', 'junit.xml'])
      expect(readFileSync(join(cwd, 'etcdsim-campaign', name), 'utf8')).toContain(words);
    const second = night(commits.merge);
    expect(second).toMatchObject({status: 1, stdout: expect.stringContaining(words)});
    expect(second.stderr).not.toContain('bisecting');
  });

  test('builds what its state has lost, and the merge of its shards bisects', () => {
    const {cwd, commits, night, etcdsim} = newNights();
    expect(night(commits.before).status).toBe(0);
    rmSync(join(cwd, '.etcdsim/builds'), {recursive: true});
    for (const index of [1, 2]) night(commits.merge, '--shard', `${index}/2`, '--out', `shard-${index}`);
    const merged = etcdsim('campaign', 'merge', 'shard-1', 'shard-2', ...BUILD, ...JUDGED, '--out', 'all', '--json');
    expect(merged.status, merged.stderr).toBe(1);
    expect(regressionIn(merged)).toMatchObject({without: {commit: commits.before}, commit: commits.guilty});
  });

  test('is undecided if the commit to compare with does not build, until it does', () => {
    const {commits, night} = newNights();
    const {status, stdout} = night(commits.merge, '--build', 'grep -q v1.1.0 go.mod; sh build.sh', '--json');
    const why = expect.stringMatching(/cannot be used: .* failed with exit code 1/);
    expect([status, JSON.parse(stdout).causes]).toMatchObject([3, [{age: {comparison: {why}}}]]);
    // Another file, so that the state has an earlier build, and that one has the bug.
    const second = night(commits.merge, '--build', 'sh build.sh; echo >>bin/etcd', '--json');
    expect(second.status, second.stderr).toBe(1);
    expect(regressionIn(second)).toMatchObject({without: {commit: commits.released, version: '3.5.16'}});
  });

  test.each([
    [['--baseline', 'old'], '--build and --baseline cannot be combined'],
    [['--build', 'false'], 'failed with exit code 1 for the checkout'],
    [['--built', '../etcd'], 'give a path below the folder'],
  ])('refuses %j', (words, message) => {
    const {commits, night} = newNights();
    expect(night(commits.fix, ...words)).toMatchObject({status: 2, stderr: expect.stringContaining(message)});
  });
});
