// Jobs on real binaries: a wrong stored state gets its crash, etcd's assertions are findings, and branches are measured.
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {logFilesOf} from '../../explain/repeat/member-logs.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {planFileOverride} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {withCodeAt} from '../../sim/linux/testing/changed-program.ts';
import {runJob} from './run-job.ts';

const RELEASE = '3.7.5';
const current = findCurrentBinaries().get(RELEASE);
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-jobs-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

const RETURN_ZERO = [0x31, 0xc0, 0xc3];
const STALLS = {
  kind: 'stalls',
  atUs: 1_000_000,
  durationUs: 1_000_000,
  target: {who: 'all'},
  at: 'locks',
  delayUs: 20_000,
  oneIn: 4,
  pick: 1,
};

/** A build in which that function does nothing. */
function without(name) {
  const path = join(folder, name.replace(/\W/g, ''));
  mkdirSync(path, {recursive: true});
  writeFileSync(join(path, 'etcd'), withCodeAt(join(current, 'etcd'), name, RETURN_ZERO), {mode: 0o755});
  return path;
}

const buildsAt = (path) => findBuilds([{path, place: 'the test'}]);

function run(path, {cluster, ...rest}, job = {}) {
  const plan = {
    planVersion: PLAN_VERSION,
    scenario: 'test',
    cluster: {release: RELEASE, memberCount: 1, ...cluster},
    traffic: {clientCount: 4, operationsPerSecond: 20, workloads: {leaseHolders: 4}},
    safetyUs: 4_000_000,
    ...rest,
  };
  const overrides = [planFileOverride('plan.json', plan), ...overridesFor(onBuilds(buildsAt(path)))];
  return runJob({scenario: 'test', seed: 1, overrides, twice: false, wantRecord: true, hasNoPage: true, ...job});
}

describe.runIf(current !== undefined)('a job on a binary', () => {
  test('reads each commit without changing the run, and crashes the member that has stored a wrong state', async () => {
    const forgetful = without('schema.MustUnsafePutLease');
    const eager = {cluster: {memberCount: 3, readsEverySync: true}};
    const plain = await run(forgetful, {cluster: {memberCount: 3}}, {isOfRecord: true});
    const read = await run(forgetful, eager, {isOfRecord: true});
    expect([plain.verdict, read.verdict, read.digest]).toEqual(['ok', 'ok', plain.digest]);
    expect(JSON.stringify(plain.differences ?? [])).not.toContain('after a commit');
    const [{member, message, untilUs}] = read.differences;
    expect(message).toContain('after a commit');
    const crashed = await run(forgetful, eager);
    const {plan} = JSON.parse(crashed.record);
    expect([crashed.verdict, plan.faults]).toEqual([
      'violation',
      [{kind: 'kill', atUs: untilUs - 1, durationUs: 100_000, target: {who: 'named', names: [member]}}],
    ]);
    expect((await run(forgetful, plan)).digest).toBe(crashed.digest);
  });

  test('finds nothing in unchanged etcd with stalls, assertions and all commits read', async () => {
    const cluster = {readsEverySync: true, binaryFlags: {ETCD_VERIFY: 'all'}};
    const result = await run(current, {cluster, faults: [STALLS]});
    expect(result).toMatchObject({verdict: 'ok', differences: undefined});
  });

  test('reports an assertion of etcd that fails, in its words', async () => {
    const path = without('backend.insideApply');
    expect((await run(path, {})).verdict).toBe('ok');
    const {verdict, findings} = await run(path, {cluster: {binaryFlags: {ETCD_VERIFY: 'all'}}});
    expect([verdict, findings[0].message]).toEqual(['violation', expect.stringContaining('Called outside of APPLY!')]);
  });

  test.runIf(process.arch === 'x64')('lets a lowered limit excuse only what does not happen without it', async () => {
    // etcd: maxElectionMs, above which it rejects --election-timeout.
    const cluster = (ms) => ({binaryFlags: {ETCD_VERIFY: 'all'}, loweredLimits: {'embed:50000': ms}});
    const unrelated = await run(without('backend.insideApply'), {cluster: cluster(40_000)});
    expect([unrelated.verdict, JSON.parse(unrelated.record).plan.cluster.loweredLimits]).toEqual([
      'violation',
      undefined,
    ]);
    const tooSmall = await run(current, {cluster: cluster(16)});
    expect([tooSmall.verdict, tooSmall.findings[0].excuse]).toEqual(['unknown', 'lowered-limit']);
  });

  test('says whether the baseline lacks a verdict for the same reason', async () => {
    const steps = [{kind: 'wait-healthy'}, {kind: 'stop', member: 'follower'}, {kind: 'stop', member: 'leader'}];
    const withoutQuorum = {cluster: {memberCount: 3, binaryFlags: {ETCD_VERIFY: 'all'}}, steps};
    const against = async (path) => {
      const baseline = {build: buildsAt(path)[RELEASE], release: RELEASE, replaces: RELEASE, oneIn: 0};
      const {verdict, twin} = await run(current, withoutQuorum, {baseline});
      return [verdict, twin.isAlsoUnknown];
    };
    expect(await against(current)).toEqual(['unknown', true]);
    expect(await against(without('backend.insideApply'))).toEqual(['unknown', undefined]);
  });

  test('has the logs of a failed run without making it again', async () => {
    const path = without('mvcc.(*storeTxnWrite).put');
    const [plain, logged] = [await run(path, {}), await run(path, {}, {wantLogs: true})];
    expect(logged.logs).toEqual(logFilesOf(decodeRunRecord(logged.record, 'the record')));
    expect(logged.logs['m1.log']).toContain('ready to serve client requests');
    expect(logged.work).toBe(plain.work);
  });

  test('reports the functions and branches that are not known, and is the same run whatever is known', async () => {
    const plan = {faults: [STALLS]};
    const decisionsIn = Object.values(buildsAt(current)).map(({sha256}) => sha256);
    const measured = (knownFunctions, knownDecisions) =>
      run(current, plan, {measuresCoverage: true, decisionsIn, knownFunctions, knownDecisions});
    const first = await measured();
    expect(first.functions).toContain('etcdserver.(*EtcdServer).Put');
    const second = await measured(first.functions.slice(0, -10), first.decisions.slice(0, -100));
    expect(second.functions).toEqual(first.functions.slice(-10));
    expect(second.decisions.toSorted()).toEqual(first.decisions.slice(-100).toSorted());
    expect(second.decisions).toHaveLength(process.arch === 'x64' ? 100 : 0);
    const {digest} = await run(current, plan);
    expect([first.digest, second.digest]).toEqual([digest, digest]);
  });
});
