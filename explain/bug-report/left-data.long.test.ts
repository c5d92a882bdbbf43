// The files that a fault has left on the simulated disk end a real server too.

import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {finding} from '../../history/findings/finding.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {mainFinding} from '../cause/failure.ts';
import {bugReportOf} from './bug-report.ts';
import {tried} from './report-files.ts';

const path = findRealBinaries().get('3.5.16');
const old = findRealBinaries().get('3.3.25');
const named = (name) => ({who: 'named', names: [name]});
const callAt = (atUs, name, rpc, request) => ({atUs, target: named(name), calls: [{op: 'call', rpc, request}]});

function recordOf(parts, binary = path) {
  const plan = parsePlan({
    planVersion: 1,
    cluster: {release: '3.5.16', memberCount: 3},
    traffic: {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0},
    safetyUs: 3_500_000,
    ...parts,
  });
  return runPlan(plan, {seed: 1, engine: onBuilds(findBuilds([{path: binary, place: binary}]))}).record;
}

describe.runIf(path !== undefined && isFullSweep)('on a binary', {timeout: 600_000}, () => {
  test('a member that does not start gets its files as they were left', async () => {
    const damage = {kind: 'bad-sectors', file: 'wal', damage: 'corrupt', oneIn: 1};
    const record = recordOf({
      requests: [callAt(2_000_000, 'm1', 'KV/Put', {key: 'a', value: 'v'.repeat(3_000)})],
      faults: [
        {...damage, atUs: 1_900_000, durationUs: 500_000, target: named('m1')},
        {kind: 'power-off', atUs: 2_600_000, durationUs: 100_000, target: named('m1')},
      ],
    });
    // etcd is right to exit here, so the run has no finding of its own.
    const {atUs, lastWords} = record.timeline.find(({how}) => how === 'panic');
    const report = bugReportOf(record, finding('member-exited', {member: 'm1', atUs, error: lastWords}), 'small.json');
    const {failing} = (await tried(report, undefined, {seconds: 300})).confirmation;
    expect([failing.shownCount > 0, failing.passedCount]).toEqual([true, 0]);
  });
});

test.runIf(old !== undefined && isFullSweep)(
  'a write that a single member has lost, as in etcd #14370',
  {timeout: 600_000},
  async () => {
    const parts = {
      cluster: {release: '3.3.25', memberCount: 1},
      exemptions: false,
      requests: [
        callAt(2_000_000, 'm1', 'KV/Put', {key: 'a', value: 'kept'}),
        callAt(2_510_000, 'm1', 'KV/Put', {key: 'a', value: 'lost'}),
      ],
      faults: [
        {kind: 'stall-disk', atUs: 2_500_000, durationUs: 100_000, target: named('m1')},
        {kind: 'power-off', atUs: 2_560_000, durationUs: 100_000, target: named('m1')},
      ],
    };
    const record = recordOf(parts, old);
    const report = bugReportOf(record, mainFinding(record), 'small.json');
    expect(report.script.text).toContain(`(.kvs[0].value // "") == "${btoa('lost')}"`);
    const {failing} = (await tried(report, undefined, {seconds: 300})).confirmation;
    expect([failing.shownCount > 0, failing.passedCount]).toEqual([true, 0]);
  },
);
