// Pull requests to etcd run the shipped cases on a build whose release is in no table, which the model's runs never show.

import {expect, test} from 'vitest';
import {findUnlistedBinary} from '../base/testing/outside.ts';
import {isFullSweep, sampled} from '../base/testing/sample.ts';
import {findBuilds} from '../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../history/engine.ts';
import {casesOfAll} from './all.ts';
import type {Job} from './jobs/job.ts';
import {CANNOT_RUN, decidingFinding, type JobResult} from './jobs/job-result.ts';
import {runJobs} from './jobs/run-jobs.ts';

const unlisted = findUnlistedBinary();

/** The others need failpoints or a second release. */
const PASSING_MIN = isFullSweep ? 80 : 6;

test.runIf(unlisted !== undefined)('each shipped case passes on an unlisted build, or says what it lacks', async () => {
  const builds = findBuilds([{path: unlisted, place: 'the test'}]);
  const [release] = Object.keys(builds);
  const overrides = [...overridesFor(onBuilds(builds)), {path: 'cluster.release', value: release}];
  const options = {seed: 1, overrides, twice: false, wantRecord: false, hasNoPage: true, isOneOfMany: true};
  const jobs = sampled((await casesOfAll(release, false)).names, 12).map((scenario): Job => ({scenario, ...options}));
  const results: JobResult[] = [];
  await runJobs({jobs, threadCount: 2, ahead: jobs.length, onResult: (result) => results.push(result)});
  const others = results.filter(({verdict}) => verdict !== 'ok');
  const wrong = others.filter(({findings}) => findings.some(({rule}) => rule !== CANNOT_RUN));
  expect(wrong.map((result) => `${result.scenario}: ${decidingFinding(result).message}`)).toEqual([]);
  expect(results).toHaveLength(jobs.length);
  expect(results.length - others.length).toBeGreaterThanOrEqual(PASSING_MIN);
});
