// A record of a binary describes its computer, and a replay that differs names what is different here.
import {hostname, release} from 'node:os';
import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {decodeRunRecord, encodeRunRecord} from '../../history/record-text.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {isChanged, isOfThisCode, withCommit} from './code-commit.ts';
import {repeatRecord} from './repeat-record.ts';

// Debian links it dynamically.
const path = findRealBinaries().get('3.5.16');

function recordOn(engine) {
  const cluster = {memberCount: 1, release: '3.5.16'};
  const plan = {planVersion: PLAN_VERSION, scenario: 'healthy', cluster, safetyUs: 200_000};
  return withCommit(runPlan(parseRecordedPlan(plan, 'the test'), {seed: 1, engine}).record);
}

test('a record of the model is the same on every computer', () => {
  expect(recordOn(undefined)).not.toHaveProperty('machine');
});

describe.runIf(path)('a record of a binary', () => {
  test('from another computer', async () => {
    const record = recordOn(onBuilds(findBuilds([{path, place: path}])));
    const {machine} = decodeRunRecord(encodeRunRecord(record), 'run.json');
    expect(machine).toMatchObject({kernel: release(), libc: expect.stringMatching(/^glibc 2/)});
    expect(Object.values(machine)).not.toContain(hostname());
    const tools = {...machine.tools, 'etcdutl of 3.5.16': 'abc'};
    const there = {...machine, kernel: '4.4.0', features: `${machine.features} avx9`, tools};

    const same = {...record, machine: there};
    expect(isChanged(same)).toBe(false);
    expect((await repeatRecord(same, 'run.json')).repeated).toBeUndefined();

    const other = {...withCommit({...record, digest: '0'.repeat(16)}), machine: there};
    const {record: again, repeated} = await repeatRecord(other, 'run.json');
    expect([isOfThisCode(other), again.verdict, repeated.reason]).toEqual([false, 'ok', 'other-machine']);
    expect(repeated.message).toContain(
      `etcdutl of 3.5.16 was abc, and is ${machine.tools['etcdutl of 3.5.16']} here; ` +
        `the kernel was 4.4.0, and is ${release()} here; only the processor there has avx9.`,
    );
  });
});
