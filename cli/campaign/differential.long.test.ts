// The differential test on a real binary from which a call has been removed: from the job to its review.

import {mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {batchesOf} from '../../runs/baseline/differential/batches.ts';
import {runScripts} from '../../runs/baseline/differential/run-scripts.ts';
import {scriptsOfVersions} from '../../runs/baseline/differential/tables/versions.ts';
import {labsOf} from '../../runs/baseline/experiments/lab.ts';
import {withoutCalls} from '../../sim/linux/testing/changed-program.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const current = findCurrentBinaries();
const etcdsim = (...words) => startEtcdsim(words, cwd).end();

/** The shard that has only that batch. The one about users must be the nearest to its change. */
function shardOf(batch, path, changed) {
  if (batch === 'users') return 1;
  const build = {release: '3.6.18', build: findBuilds([{path, place: 'the test'}])['3.6.18']};
  return batchesOf({build, change: {changed}}).all.findIndex(({title}) => title === 'flags on the command line') + 1;
}

function job(batch, caller, callee, ...options) {
  const etcd = join(current.get('3.6.18'), 'etcd');
  mkdirSync(join(cwd, batch));
  writeFileSync(join(cwd, batch, 'etcd'), withoutCalls(etcd, caller, callee), {mode: 0o755});
  const builds = ['--binary', `${batch}/etcd`, '--baseline', etcd];
  const seeds = ['--seeds', '1..50', '--shard', `${shardOf(batch, join(cwd, batch, 'etcd'), [caller])}/50`];
  return etcdsim('pull-request', 'differential', ...builds, ...seeds, '--out', `${batch}-out`, ...options);
}

test.each([
  [['campaign', 'differential'], 'add --binary PATH --baseline PATH'],
  [['run', 'differential'], 'campaign differential'],
])('%j is rejected', async (words, message) => {
  const {code, stderr} = await etcdsim(...words);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test.runIf(current.size > 0)('another response is changed behaviour, and what was left out is named', async () => {
  // The token of a deleted user then gets another error.
  const {code, stdout} = await job('users', 'auth.(*tokenSimple).invalidateUser', /mapdelete|deleteSimpleToken/);
  const lines = stdout.trimEnd().split('\n');
  expect([code, lines[0]]).toEqual([0, expect.stringMatching(/^PASSED, with \d changes? of behaviour, but/)]);
  expect(stdout).toMatch(/alice's token.*before, it failed with "invalid auth token"/);
  expect(stdout).toMatch(/^Left out.*requests about keys/m);
  expect(lines.length).toBeLessThanOrEqual(25);
  const junit = readFileSync(join(cwd, 'users-out/junit.xml'), 'utf8');
  expect(junit).toMatch(/no behaviour has changed.*\n.*<skipped.*of behaviour/);
  expect(junit).not.toContain('etcdsim.differential');
});

test.runIf(current.size > 0)('a build is upgraded to the next minor if that is at hand', () => {
  const [own, next] = ['3.6.18', '3.7.5'].map((release) => ({
    release,
    build: findBuilds([{path: join(current.get(release), 'etcd'), place: 'the test'}])[release],
  }));
  const {build} = labsOf({build: own, others: {'next minor': next}, hasExemptions: false});
  const whole = scriptsOfVersions('next minor').at(-1);
  const [run, shrunk] = runScripts(build, [whole, {...whole, actions: whole.actions.slice(-1)}], {seed: 1});
  expect([...shrunk.observed.values()].map(({value}) => value)).toContain('{"error":"no step adds m4"}');
  const seen = [...run.observed.values()];
  expect([run.isWhole, seen.filter(({source}) => source === 'exit')]).toEqual([true, []]);
  expect(seen.map(({subject}) => subject)).toContain('info: updated cluster version');
});

test.runIf(isFullSweep && current.size > 0)('a missing line of the log is found, and nothing else', async () => {
  const strict = ['--fail-on', 'changed-behaviour'];
  const {code, stdout} = await job(
    'flags',
    'etcdserver.(*EtcdServer).publishV3',
    /^zap\.\(\*Logger\)\.Info$/,
    ...strict,
  );
  expect(stdout).toMatch(
    /^FAILED, with 1 change of behaviour.*\n.*the log no longer has "info: published local member/i,
  );
  expect(code).toBe(1);
});
