// What `all` means with options that not every scenario takes.

import {basename} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import {binaryOverride, buildOverride} from '../../history/overrides.ts';
import {casesOfAll} from '../../runs/all.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {namesRuns, scenarioNames, shippedCasesIn} from './scenario-names.ts';

const on = (release: string) => ({seed: 1, overrides: [{path: 'cluster.release', value: release}]});

function printing() {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => printed.mockRestore());
  return printed;
}

test('all with --release has the scenarios of that release and the upgrade to it, and counts the others', () => {
  const printed = printing();
  const names = scenarioNames(['all'], on('3.5.33'));
  expect(names).toEqual(expect.arrayContaining(['swarm', 'v2-clients', 'rolling-upgrade', 'chain-upgrade']));
  expect(names).not.toContain('rolling-downgrade');
  expect(printed).toHaveBeenLastCalledWith(
    expect.stringMatching(/^Skipping \d+ scenarios that cannot run with these options/),
  );
  // It reports the mistake itself then.
  expect(scenarioNames(['all,rolling-downgrade'], on('3.5.33'))).toContain('rolling-downgrade');
});

test('it has the downgrade and the cases that the release must pass; cheap runs come first', async () => {
  const printed = printing();
  const cases = await shippedCasesIn(['all'], on('3.6.14'));
  expect(printed.mock.calls.flat()).toEqual([expect.stringMatching(/^Skipping \d+ shipped cases/)]);
  expect((await casesOfAll('3.6.14')).notes).toEqual([
    expect.stringMatching(/because 3\.6\.14 has their bugs: .*txn-future-revision-18667/),
    expect.stringMatching(/because they cannot run on 3\.6\.14: .*created-on-0\.4/),
  ]);
  const names = scenarioNames(['all'], on('3.6.14'), cases).map((name) => basename(name));
  const some = [
    'search',
    'listed-alarms-14382.case.ts',
    'rolling-downgrade',
    'chain-downgrade',
    'audit-keys',
    'etcd-operator.case.ts',
  ];
  expect(names.filter((name) => some.includes(name))).toEqual(some);
  expect(names.join()).not.toMatch(/18667|created-on/);
});

test('it has no cases without a release or with settings, and no upgrade without its binary', async () => {
  const printed = printing();
  expect(await shippedCasesIn(['all'], {overrides: []})).toEqual([]);
  expect(await shippedCasesIn(['swarm'], on('3.6.14'))).toEqual([]);
  const real = {seed: 1, overrides: [...on('3.6.14').overrides, binaryOverride('3.6.14', 'etcd')]};
  expect(await shippedCasesIn(['all'], real)).toEqual([]);
  expect(printed.mock.calls.flat()).toEqual([expect.stringContaining("the shipped cases are not part of 'all'")]);
  expect(scenarioNames(['all'], real).filter((name) => /grade|swarm|overlaps|losses/.test(name))).toEqual(['swarm']);
});

test('with binaries it has the cases of their releases, each judged on the release that it will run on', async () => {
  printing();
  const build = (version: string) => buildOverride(version, {file: 'etcd', sha256: '', version});
  const namesOn = async (...releases: string[]) =>
    (await shippedCasesIn(['all'], {overrides: releases.map(build)})).map((name) => basename(name));
  const [old, both] = [await namesOn('3.4.23'), await namesOn('3.4.23', '3.5.16')];
  expect(new Set(both).size).toBe(both.length);
  // 3.5.16 has this bug, and 3.4.23 does not.
  expect([old, both].map((names) => names.includes('delete-range-then-put-22376.case.ts'))).toEqual([true, false]);
});

test('a scenario without a path of releases runs on a binary', () => {
  printing();
  const overrides = [buildOverride('3.5.16', {file: 'etcd', sha256: '', version: '3.5.16'})];
  expect(scenarioNames(['all'], {seed: 1, overrides})).toEqual(expect.arrayContaining(['swarm', 'v2-clients']));
});

test('after --, scenarios, known bugs and cases are no program', () => {
  const runs = ['healthy', 'swarm,all', '#14370', 'cases/lock.case.ts', import.meta.dirname];
  expect([...runs, './tickets.test', 'etcdctl'].filter(namesRuns)).toEqual(runs);
});

test.each(['healthy', 'swarm', 'power-loss', 'search'])('%s runs the newest release by default', (scenario) => {
  expect(planOf(scenario, {seed: 1, overrides: []}).cluster.release).toBe(newestOf());
});
