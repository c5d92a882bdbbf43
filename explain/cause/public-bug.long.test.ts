// The plans of public bugs on real releases. A bug that is open must show, and one that is fixed must not.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {describe, expect, onTestFinished, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {findBuildWithDriver} from '../../cluster/engines/binary/driver/testing/with-driver.ts';
import {onBuilds} from '../../history/engine.ts';
import {buildOverride} from '../../history/overrides.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {publicBugOf, publicPlanOf, showsPublicBug, symptomsOfPlan} from './public-bug.ts';

const builds = {'3.6.18': await findBuildWithDriver('3.6.18'), '3.7.5': await findBuildWithDriver('3.7.5')};
const WITH_PLAN = [...KNOWN_BUGS].filter(([, bug]) => bug.onBinaries !== undefined);
/** That module is only in a checkout of etcd, and the drivers of these releases are built without one. */
const needsCache = (id) => publicPlanOf(id).through?.flags?.package === 'cache';

test('a build that crashes at its start does not have each bug whose plan ends a member', () => {
  const exit = (error) => ({check: 'panic', rule: 'member-exited', message: '', error});
  expect(showsPublicBug('18055', exit('runtime error: invalid memory address'))).toBe(false);
  expect(showsPublicBug('18055', exit('failed to find database snapshot file (snap: none)'))).toBe(true);
});

describe.skipIf(Object.values(builds).includes(undefined))('on a supported release', () => {
  test.each(WITH_PLAN.filter(([id]) => !needsCache(id)))(
    'the plan of %s fails if the release has that bug',
    (id, {releases}) => {
      for (const [release, build] of Object.entries(builds))
        expect([release, symptomsOfPlan(id, release, build).length > 0]).toEqual([
          release,
          releasesIn(releases, id).includes(release),
        ]);
    },
  );

  test('a build without the module cache is not said to have its bugs', () => {
    const ids = WITH_PLAN.map(([id]) => id).filter(needsCache);
    expect(ids).toEqual(['22618', '23178']);
    expect(ids.flatMap((id) => symptomsOfPlan(id, '3.7.5', builds['3.7.5']))).toEqual([]);
  });

  test('two panics that are under way together are both reported', () => {
    expect(symptomsOfPlan('21829', '3.7.5', builds['3.7.5'])).toEqual([
      expect.stringContaining('rafthttp.serverVersion'),
      expect.stringContaining('rafthttp.minClusterVersion'),
    ]);
  });

  test('only a failure like that of the plan gets the number', () => {
    const run = {releases: ['3.7.5'], overrides: [buildOverride('3.7.5', builds['3.7.5'])]};
    const hang = {check: 'hangs', rule: 'service-hangs', message: '', detail: 'Lock'};
    expect(publicBugOf(hang, run)).toBe('20716');
    expect(publicBugOf({...hang, detail: 'Election'}, run)).toBeUndefined();
    expect(publicBugOf(hang, {releases: ['3.7.5']})).toBeUndefined();
    const error = "failed to find database snapshot file (snap: snapshot file doesn't exist)";
    expect(publicBugOf({check: 'panic', rule: 'member-exited', message: '', error}, run)).toBe('18055');
  });

  test('a common symptom gets the number only if the run needs the triggers of the bug', () => {
    const engine = onBuilds({'3.7.5': builds['3.7.5']});
    const {record} = runPlan(publicPlanOf('23213'), {engine, seed: 1});
    const [finding] = record.findings;
    const run = {releases: ['3.7.5'], overrides: [buildOverride('3.7.5', builds['3.7.5'])]};
    expect(publicBugOf(finding, run, {...record, ...run})).toBe('23213');
    expect(publicBugOf(finding, run)).toBeUndefined();
    expect(publicBugOf(finding, run, {...record, ...run, plan: publicPlanOf('23190')})).toBeUndefined();
  });

  test('a symptom that no trigger tells apart gets no number', () => {
    const engine = onBuilds({'3.7.5': builds['3.7.5']});
    const {record} = runPlan(publicPlanOf('22925'), {engine, seed: 1});
    const run = {releases: ['3.7.5'], overrides: [buildOverride('3.7.5', builds['3.7.5'])]};
    expect(record.findings).toMatchObject([{rule: 'no-leader'}]);
    expect(publicBugOf(record.findings[0], run, {...record, ...run})).toBeUndefined();
  });

  test.runIf(isFullSweep)('a campaign shows the number, and accepts the cause by it', () => {
    const cwd = mkdtempSync(join(tmpdir(), 'public-bug-'));
    onTestFinished(() => rmSync(cwd, {recursive: true}));
    const campaign = (out, ...more) =>
      spawnSync(
        join(import.meta.dirname, '../../bin/etcdsim'),
        ['campaign', '22125', '--binary', builds['3.7.5'].file, '--seeds', '1', '--jobs', '1', '--out', out, ...more],
        {cwd, encoding: 'utf8'},
      );
    expect(campaign('first')).toMatchObject({status: 1, stdout: expect.stringContaining('Known bug: etcd #22125')});
    writeFileSync(join(cwd, 'accept.txt'), '22125\n');
    expect(campaign('second', '--accept', 'accept.txt').status).toBe(0);
    expect(readFileSync(join(cwd, 'second/summary.md'), 'utf8')).not.toContain('which no run had');
  });
});
