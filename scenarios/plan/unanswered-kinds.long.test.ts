// A real etcd whose transactions hang does not pass.
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {GoTable} from '../../sim/linux/executable/go-table.ts';
import {withCodeAt} from '../../sim/linux/testing/changed-program.ts';
import {parseRecordedPlan} from './plan.ts';
import {PLAN_VERSION} from './plan-schema.ts';
import {runPlan} from './run-plan.ts';

const folder = findRealBinaries().get('3.5.16');
const TXN = 'etcdserver.(*EtcdServer).Txn';

/** The function receives from a nil channel: it clears the first argument, and jumps to the runtime. */
function withHangingTxn(etcd) {
  const {functions} = new GoTable(readFileSync(etcd));
  const [from, to] = [TXN, 'runtime.chanrecv1'].map((name) => functions.find((one) => one.name === name).address);
  const jump = Buffer.from([0x31, 0xc0, 0xe9, 0, 0, 0, 0]);
  jump.writeInt32LE(to - from - jump.length, 3);
  return withCodeAt(etcd, TXN, [...jump]);
}

test.runIf(folder)('a build that never answers a transaction fails without any fault', () => {
  const own = mkdtempSync(join(tmpdir(), 'etcdsim-hang-'));
  onTestFinished(() => rmSync(own, {recursive: true}));
  const path = join(own, 'etcd');
  writeFileSync(path, withHangingTxn(join(folder, 'etcd')), {mode: 0o755});
  const plan = {
    planVersion: PLAN_VERSION,
    scenario: 'healthy',
    cluster: {memberCount: 1, release: '3.5.16'},
    traffic: {clientCount: 6, requestTimeoutUs: 1_000_000},
    safetyUs: 3_000_000,
  };
  const engine = onBuilds(findBuilds([{path, place: path}]));
  const {record} = runPlan(parseRecordedPlan(plan, 'the test'), {seed: 1, engine});
  expect(record.findings).toMatchObject([
    {rule: 'kind-never-succeeds', message: expect.stringContaining(' txn requests ')},
  ]);
});
