// Some of our cases are named after advisories, so a public job must not say which test a withheld run was.

import {readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {generateIdentity} from 'age-encryption';
import {expect, onTestFinished, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {shippedCaseFiles} from '../../runs/shipped-cases.ts';
import {newFolder, resultsIn, start, startEtcdsim} from '../testing/campaigns.ts';

const ADVISORY = /CVE-|GHSA-/;
const CASES = shippedCaseFiles()
  .filter((file) => ADVISORY.test(file))
  .map((file) => join(process.cwd(), file));
const CAMPAIGN = ['campaign', '--release', '3.5.5', '--jobs', '1', '--id', 'night 1'];

function publicJob(secret = '') {
  const cwd = newFolder();
  onTestFinished(() => rmSync(cwd, {recursive: true}));
  const env = {ETCDSIM_REPOSITORY: 'public', ETCDSIM_SECRET: secret, GITHUB_ACTIONS: 'true'};
  return {cwd, env, etcdsim: (...words) => startEtcdsim(words, cwd, env).end()};
}

/** The manifest and the command of the job list all tests, whether or not they have failed. */
function placesThatTell(cwd, {stdout, stderr}) {
  const files = readdirSync(cwd, {recursive: true, withFileTypes: true})
    .filter((entry) => entry.isFile() && entry.name !== 'campaign.json')
    .map((entry) => join(entry.parentPath, entry.name));
  const texts = [['the log', stdout + stderr], ...files.map((path) => [path, path + readFileSync(path, 'latin1')])];
  return texts.flatMap(([place, text]) => (ADVISORY.test(text.replace(/"command":"[^"]*"/g, '')) ? place : []));
}

test('with a secret, nothing names the cases that have failed, and their names accept them', async () => {
  const {cwd, etcdsim} = publicJob(await generateIdentity());
  const night = await etcdsim(...CAMPAIGN, ...CASES, '--seeds', '1..1', '--out', 'out');
  expect([night.code, resultsIn(join(cwd, 'out')).map(({rule}) => rule)]).toEqual([1, CASES.map(() => 'withheld')]);
  expect(CASES.length).toBeGreaterThan(4);
  expect(placesThatTell(cwd, night)).toEqual([]);
  expect(readFileSync(join(cwd, 'out/junit.xml'), 'utf8')).not.toContain('permissions are enforced');

  writeFileSync(join(cwd, 'accept.txt'), (await etcdsim('known-bugs', 'accept', 'out')).stdout);
  const merge = await etcdsim('campaign', 'merge', 'out', '--accept', 'accept.txt', '--require-all', '--out', 'merged');
  expect([merge.code, placesThatTell(cwd, merge)]).toEqual([0, []]);
  expect(readdirSync(join(cwd, 'merged/runs'))).toEqual(CASES.map((_, at) => `withheld-${at}`));
});

test.runIf(isFullSweep)(
  'without a secret, the merge has a command that repeats all shards, and shows the cause',
  async () => {
    const {cwd, env, etcdsim} = publicJob();
    const words = [...CAMPAIGN, 'CVE-2026-33343', '--seeds', '1..2', '--state', 'state'];
    for (const index of [1, 2]) await etcdsim(...words, '--shard', `${index}/2`, '--out', `shard-${index}`);
    const merge = await etcdsim(
      'campaign',
      'merge',
      'shard-1',
      'shard-2',
      '--state',
      'merged',
      '--out',
      'out',
      '--json',
    );
    const [{command, scenarios, runs}] = JSON.parse(merge.stdout).causes;
    expect([merge.code, scenarios, runs]).toEqual([1, [{scenario: '(withheld)', runCount: 2}], []]);
    const again = await start('sh', ['-c', `${command} --out again --json`], cwd, env).end();
    expect(JSON.parse(again.stdout).causes).toMatchObject([{name: 'CVE-2026-33343', scenarios: [{runCount: 2}]}]);
  },
);
