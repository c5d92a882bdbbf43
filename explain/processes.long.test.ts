// The explanation of a finding about a process, with a body that 3.5.16 reads without a limit (#22132).
import {expect, test} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';
import {findBuilds} from '../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../history/engine.ts';
import {parsePlan} from '../scenarios/plan/plan.ts';
import {runPlan} from '../scenarios/plan/run-plan.ts';
import {bugReportOf} from './bug-report/bug-report.ts';
import {failedRunIn} from './cause/failure.ts';
import {explainRun} from './explain.ts';
import {Budget} from './repeat/budget.ts';
import {transcriptOf} from './script/transcript-of.ts';

const path = findRealBinaries().get('3.5.16');
const HUGE = 16 * 2 ** 20;
const sends = [`POST /leases HTTP/1.1\r\nHost: a\r\nContent-Length: ${HUGE}\r\n\r\n`, {text: 'a', count: HUGE}];

test.runIf(path)('lists the connection, and none of the calls of the examination', async () => {
  const plan = parsePlan({
    planVersion: 1,
    cluster: {release: '3.5.16', memberCount: 1, electionTicks: 5},
    traffic: {clientCount: 1, operationsPerSecond: 0.01, watcherCount: 0},
    checksProcesses: true,
    requests: [
      {atUs: 1_000_000, target: {who: 'all'}, calls: [{op: 'connect', listener: 'peer', sends, then: 'read'}]},
    ],
    safetyUs: 1_500_000,
  });
  const engine = {...onBuilds(findBuilds([{path, place: path}])), warnings: {fails: true}};
  const {record} = runPlan(plan, {engine, seed: 1});
  expect(transcriptOf(record).calls.filter(({method}) => method.includes('Lock'))).toEqual([]);
  const limits = {trialsMax: 3, budget: new Budget(15_000)};
  const {story, small} = await explainRun(failedRunIn(record, plan), {command: '', limits});
  expect(story.actions).toContainEqual(expect.stringContaining('m1: a connection to the peer listener sends'));
  expect(bugReportOf(small, small.findings[0], 'small.json').obstacle).toContain('needs a look at the process');
});
