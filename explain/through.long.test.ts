// Whose bug a failure through a proxy is, with a bug of the members (CVE-2026-33343) and one of grpc-proxy (#21880).

import {describe, expect, it} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';
import {isFullSweep} from '../base/testing/sample.ts';
import {withView} from '../cluster/engines/binary/current-view.ts';
import {findBuilds} from '../cluster/engines/binary/find-builds.ts';
import {RunView} from '../cluster/evidence/specification/run-view.ts';
import {onBuilds} from '../history/engine.ts';
import {attribute} from '../runs/causes/attribute.ts';
import {parsePlan} from '../scenarios/plan/plan.ts';
import {runPlan} from '../scenarios/plan/run-plan.ts';
import {bugReportOf} from './bug-report/bug-report.ts';
import {failedRunIn} from './cause/failure.ts';
import {explainRun} from './explain.ts';
import {Budget} from './repeat/budget.ts';

const path = findRealBinaries().get('3.5.16');
const build = path && findBuilds([{path, place: path}])['3.5.16'];

const call = (rpc, request) => ({op: 'call', rpc, request});
const watch = (create_request) => ({op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request}});
const WAIT = {op: 'sleep', us: 300_000};

function failed(through, calls) {
  const plan = parsePlan({
    planVersion: 1,
    cluster: {release: '3.5.16', memberCount: 1, electionTicks: 5},
    traffic: {clientCount: 1, operationsPerSecond: 0.01, watcherCount: 0},
    through,
    requests: [{atUs: 1_500_000, target: {who: 'named', names: ['m1']}, calls}],
    safetyUs: 3_000_000,
  });
  return failedRunIn(runPlan(plan, {engine: onBuilds({'3.5.16': build}), seed: 1}).record, plan);
}

const isOfMember = async ({record}) =>
  (await attribute(record, 'run', {changes: [], accepted: []})).diagnosis.isOfMember;
const explained = (run) => explainRun(run, {command: '', limits: {trialsMax: 60, budget: new Budget(150_000)}});

describe.skipIf(build === undefined)('a failure through a proxy', () => {
  it.runIf(isFullSweep)("is a member's if it stays without the proxy", async () => {
    const users = [
      ...['root', 'alice'].map((name) => call('Auth/UserAdd', {name, password: 'pw'})),
      call('Auth/UserGrantRole', {user: 'root', role: 'root'}),
      call('Auth/AuthEnable', {}),
    ];
    const nested = call('KV/Txn', {success: [{request_txn: {success: [{request_put: {key: 'a', value: '1'}}]}}]});
    const run = failed({program: 'gateway'}, [...users, {...nested, as: 'alice'}]);
    expect(run.finding.program).toBe('gateway');
    expect(await isOfMember(run)).toBe(true);
    const {story, failure, small} = await explained(run);
    expect([failure.isOfMember, small.through]).toEqual([true, undefined]);
    expect(story.title).not.toContain('gateway');
  });

  it("is the proxy's otherwise, in its title, its picture and the report", async () => {
    const through = {program: 'grpc-proxy', flags: {'max-send-bytes': '100000'}};
    const run = failed(through, [watch({key: 'a', watch_id: 7}), WAIT]);
    expect(await isOfMember(run)).toBeUndefined();
    const {story, small} = await explained(run);
    expect(story.title).toBe('grpc-proxy sent a malformed or unsolicited response');
    expect(small.plan.through).toEqual({program: 'grpc-proxy'});
    expect(story.picture.lanes.map(({name}) => name)).toContain('grpc-proxy');
    expect(story.actions.filter((line) => line.includes('Watch/Watch {'))).toEqual([
      expect.stringContaining('through grpc-proxy'),
    ]);
    expect(bugReportOf(small, small.findings[0], 'small.json').test.text).toContain('c.startProxy("grpc-proxy"');
  });

  it('has the outputs of the proxy among those by which two builds are in step', async () => {
    const {plan, engine} = failed({program: 'grpc-proxy'}, [watch({key: 'a', watch_id: 7}), WAIT]);
    const view = new RunView();
    await withView(view, async () => runPlan(plan, {engine, seed: 1}));
    expect(view.outputs.members).toContain('grpc-proxy');
  });
});
