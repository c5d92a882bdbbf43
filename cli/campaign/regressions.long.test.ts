// Nights on real binaries with one state. 3.4.23 does not deliver a compacted deletion (#18089), and 3.5.16 does.

import {spawnSync} from 'node:child_process';
import {appendFileSync, cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {describe, expect, onTestFinished, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {buildsIn} from '../../history/overrides.ts';
import {keepInState} from '../../runs/state/kept-builds.ts';
import {useBinaries} from '../options/binary-option.ts';
import {newFolder} from '../testing/campaigns.ts';
import {COMPACTED_DELETION} from '../testing/compacted-deletion.ts';
import {earlierBuildsOf} from './earlier-builds.ts';

const RELEASES = {good: '3.5.16', bad: '3.4.23'};
const folders = Object.fromEntries(Object.entries(RELEASES).map(([name, one]) => [name, findRealBinaries().get(one)]));

function newNights() {
  const cwd = newFolder();
  onTestFinished(() => rmSync(cwd, {recursive: true, force: true}));
  writeFileSync(join(cwd, 'plan.json'), JSON.stringify(COMPACTED_DELETION));
  const etcdsim = (...words) => {
    const options = {cwd, encoding: 'utf8', env: {...process.env, ETCDSIM_REPOSITORY: 'private'}};
    const {status, stdout, stderr} = spawnSync(join(import.meta.dirname, '../../bin/etcdsim'), words, options);
    return {status, stdout, stderr};
  };
  /** `build`: good or bad. With a number after it, it is another file of the same code. */
  const night = (build, ...words) => {
    const name = build.replace(/\d$/, '');
    if (!existsSync(join(cwd, build))) {
      cpSync(join(folders[name], 'etcd'), join(cwd, build, 'etcd'), {dereference: true});
      appendFileSync(join(cwd, build, 'etcd'), build);
    }
    const given = ['--binary', build, '--release', RELEASES[name], '--seeds', '1..2', '--jobs', '1'];
    return etcdsim('campaign', 'plan.json', ...given, ...words);
  };
  return {cwd, etcdsim, night};
}

const JUDGED = ['--fail-on', 'regression'];
const result = (status, text) => ({status, stdout: expect.stringMatching(text)});

describe.runIf(!Object.values(folders).includes(undefined))('a night on a binary', {timeout: 600_000}, () => {
  test('is red for a regression until that is reverted', () => {
    const {cwd, night} = newNights();
    expect(night('good', ...JUDGED)).toMatchObject(result(0, /^PASSED {2}no earlier build to compare with/m));
    const red = result(
      1,
      /^FAILED {2}1 regression in 2 runs.*\n\n {2}REGRESSION .*\n +It came with the change from build/m,
    );
    expect(night('bad', ...JUDGED, '--id', 'second')).toMatchObject(red);
    expect(readFileSync(join(cwd, 'etcdsim-campaign/junit.xml'), 'utf8')).toContain('<failure');
    // The same night again, and then the next one, whose baseline has the bug too.
    if (isFullSweep) {
      expect(night('bad', ...JUDGED, '--id', 'second')).toMatchObject(red);
      expect(night('bad2', ...JUDGED)).toMatchObject(red);
      expect(night('bad2', '--fail-on', 'new').status).toBe(0);
    }
    const [{name}] = JSON.parse(readFileSync(join(cwd, '.etcdsim/state.json'), 'utf8')).causes;
    writeFileSync(join(cwd, 'accept.txt'), `${name}\n`);
    expect(night('bad2', ...JUDGED, '--accept', 'accept.txt').status).toBe(0);
    expect(night('bad2', ...JUDGED)).toMatchObject(red);
    expect(night('good2', ...JUDGED)).toMatchObject(result(0, /^PASSED {2}no regression.*\n\n {2}RESOLVED/m));
  });

  test.runIf(isFullSweep)('tells an old bug from a regression that shows late, also in shards', () => {
    const {cwd, etcdsim, night} = newNights();
    const quiet = (build) =>
      etcdsim('campaign', 'healthy', '--binary', folders[build], '--seeds', '1', '--for', '1s', '--jobs', '1').status;
    expect(quiet('bad')).toBe(0);
    cpSync(join(cwd, '.etcdsim'), join(cwd, 'only-bad'), {recursive: true});
    cpSync(join(cwd, '.etcdsim'), join(cwd, 'copy'), {recursive: true});
    const old = /no regression in 2 runs; 1 old bug newly found/;
    expect(night('bad2', ...JUDGED, '--state', 'only-bad')).toMatchObject(result(0, old));
    expect(night('bad2', '--fail-on', 'regression,data', '--state', 'copy')).toMatchObject(result(1, old));

    rmSync(join(cwd, '.etcdsim'), {recursive: true});
    expect([quiet('good'), quiet('bad')]).toEqual([0, 0]);
    for (const index of [1, 2]) night('bad2', ...JUDGED, '--shard', `${index}/2`, '--out', `shard-${index}`);
    const merged = etcdsim('campaign', 'merge', 'shard-1', 'shard-2', ...JUDGED, '--out', 'merged', '--json');
    const [{regression}] = JSON.parse(merged.stdout).causes;
    const {builds} = JSON.parse(readFileSync(join(cwd, '.etcdsim/builds.json'), 'utf8'));
    expect([merged.status, builds.length]).toEqual([1, 3]);
    expect(regression).toMatchObject({first: builds[1].build, without: builds[2].build});
  });

  test.runIf(isFullSweep)('is undecided while the earlier build is missing, also if both have one id', () => {
    const {cwd, night} = newNights();
    night('good', '--id', 'same');
    renameSync(join(cwd, '.etcdsim/builds'), join(cwd, 'lost'));
    expect(night('bad', ...JUDGED, '--id', 'same')).toMatchObject(result(3, /^UNDECIDED/m));
    cpSync(join(cwd, 'lost'), join(cwd, '.etcdsim/builds'), {recursive: true});
    expect(night('bad', ...JUDGED)).toMatchObject(result(1, /^FAILED {2}1 regression/m));
  });

  test.runIf(isFullSweep)('executes no build of a folder that merely lies there', () => {
    const {night} = newNights();
    night('good');
    const {status, stdout} = night('bad');
    expect([status, stdout]).toEqual([1, expect.stringContaining('are executed only with --state or --fail-on')]);
    expect(stdout).not.toMatch(/REGRESSION|baseline/);
  });
});

test.runIf(!Object.values(folders).includes(undefined))(
  'the last build is the baseline of the newest binary, also if it is given as the older one',
  async () => {
    const {cwd} = newNights();
    const overrides = await useBinaries([folders.bad, folders.good]);
    const old = buildsIn(overrides)[RELEASES.bad];
    keepInState(cwd, old, old, 'last');
    const {baseline} = await earlierBuildsOf({state: cwd, mayExecute: true, id: 'tonight', overrides});
    expect(baseline.inSpec).toMatchObject({release: RELEASES.bad, replaces: RELEASES.good});
  },
);
