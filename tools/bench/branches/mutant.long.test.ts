// The branches and calls that are found in a real binary, and what switching one off does.

import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test, vi} from 'vitest';
import {findCurrentBinaries} from '../../../base/testing/outside.ts';
import {sampled} from '../../../base/testing/sample.ts';
import {decisionsOf} from '../../../cluster/engines/binary/branches/decisions.ts';
import {rememberProgram} from '../../../cluster/engines/binary/build-file.ts';
import {findBuilds} from '../../../cluster/engines/binary/find-builds.ts';
import {settingsOfMember} from '../../../cluster/setup/member-settings.ts';
import {onBuilds, overridesFor} from '../../../history/engine.ts';
import {planFileOverride} from '../../../history/overrides.ts';
import {runJob} from '../../../runs/jobs/run-job.ts';
import {branchesOf} from '../../../runs/results/branches.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {MutantFolder} from './mutant.ts';
import {judge} from './trial.ts';

vi.mock('../../../cluster/setup/member-settings.ts', {spy: true});

const path = findCurrentBinaries().get('3.7.5');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-mutants-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

const call = (rpc, request) => ({op: 'call', rpc, request});
const CALLS = [
  call('Lease/LeaseGrant', {ID: 5, TTL: 600}),
  call('KV/Put', {key: 'a', lease: 5}),
  call('Lease/LeaseRevoke', {ID: 5}),
  call('KV/Range', {key: 'a'}),
];
const PLAN = {
  planVersion: 1,
  scenario: 'test',
  cluster: {release: '3.7.5', memberCount: 1, electionTicks: 5},
  traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0, leaseHolderCount: 0},
  requests: [{atUs: 1_000_000, target: {who: 'all'}, calls: CALLS}],
  safetyUs: 1_500_000,
};

const overridesOn = (build) => overridesFor(onBuilds({'3.7.5': build}));

function runOn(build, job = {}, plan = PLAN) {
  const overrides = [planFileOverride('plan.json', plan), ...overridesOn(build)];
  return runJob({scenario: 'test', seed: 1, overrides, twice: false, wantRecord: false, hasNoPage: true, ...job});
}

describe.runIf(path)('the branches of 3.7.5', () => {
  const clean = path && findBuilds([{path, place: path}])['3.7.5'];
  const all = path && decisionsOf(tableOf(join(path, 'etcd')));
  const ofLessor = (kind) => all.filter((one) => one.kind === kind && one.place.file === 'lessor.go');
  const idAt = (kind, line) => ofLessor(kind).find(({place}) => place.line === line).id;
  const linesOf = (kind, name) =>
    ofLessor(kind).flatMap(({place}) => (place.function === `lease.(*lessor).${name}` ? place.line : []));

  test('are those of the source, without the locks, metrics and checks that Grant has too', () => {
    expect(linesOf('branch', 'Grant').sort()).toEqual([282, 286, 297, 301, 305, 317]);
    expect(linesOf('call', 'Grant').sort()).toEqual([306, 308, 312, 319, 320]);
    expect(ofLessor('branch')[0].place.package).toBe('server/lease');
  });

  test('leave out a function that only logs and passes on errors', () => {
    const functions = new Set(all.flatMap(({kind, place}) => (kind === 'branch' ? place.function : [])));
    expect(tableOf(join(path, 'etcd')).functions.map(({name}) => name)).toContain('etcdserver.(*EtcdServer).Put');
    expect(functions).not.toContain('etcdserver.(*EtcdServer).Put');
  });

  test('are noted without a change to the run, and the report lists the others', async () => {
    const measures = {measuresCoverage: true, decisionsIn: [clean.sha256], knownDecisions: [idAt('branch', 305)]};
    const {decisions, digest} = await runOn(clean, measures);
    const isNoted = (kind, line) => decisions.includes(idAt(kind, line));
    expect([isNoted('branch', 317), isNoted('call', 312)]).toEqual([true, true]);
    expect([isNoted('branch', 286), isNoted('branch', 305)]).toEqual([false, false]);
    expect(digest).toBe((await runOn(clean)).digest);
    const {notReached} = branchesOf({overrides: overridesOn(clean)}, new Set(decisions)).find(
      ({name}) => name === 'server/lease',
    );
    expect(notReached).toContainEqual({file: 'lessor.go', line: 286});
    expect(notReached).not.toContainEqual({file: 'lessor.go', line: 317});
  });

  test.each([
    ['branch', 286, 'reached without an effect'],
    ['branch', 349, 'fails the job'],
    ['call', 350, 'fails the job'],
  ])('without the %s at line %i of the lessor, a revoked lease: %s', async (kind, line, outcome) => {
    const mutant = new MutantFolder(clean, folder).make(idAt(kind, line));
    rememberProgram(mutant.file);
    expect(judge(await runOn(mutant), await runOn(clean), []).outcome).toBe(outcome);
  });

  describe('that no response shows, are noticed after the run', () => {
    const flags = {'auto-compaction-retention': '1s', 'watch-progress-notify-interval': '200ms'};
    const plan = {...PLAN, checksProcesses: true, cluster: {...PLAN.cluster, snapshotCount: 5, flags}};

    /** Only every second run waits for background tasks. */
    async function findingsOn(build, cluster = plan.cluster) {
      const found = new Set();
      for (let seed = 1; seed <= 6; seed++) {
        const {findings} = await runOn(build, {seed}, {...plan, cluster});
        for (const {rule, detail} of findings) found.add(`${rule}: ${detail}`);
      }
      return [...found];
    }

    function mutantAt(file, line) {
      const {id} = all.find(
        ({place}) => place.package.startsWith('server') && place.file === file && place.line === line,
      );
      const mutant = new MutantFolder(clean, folder).make(id);
      rememberProgram(mutant.file);
      return mutant;
    }

    test('but not in the clean build', async () => {
      expect(await findingsOn(clean)).toEqual([]);
    });

    test.each(
      sampled(
        [
          ['lessor.go', 647, 'task-not-done: the expiry of a lease'],
          ['periodic.go', 111, 'task-not-done: the periodic compaction'],
          ['watch.go', 564, 'task-not-done: a progress notification'],
          ['server.go', 1229, 'task-not-done: the snapshot after --snapshot-count entries'],
          ['health.go', 287, 'route-fails: /livez'],
          ['serve.go', 404, 'route-fails: /v3/kv/range'],
        ],
        2,
      ),
    )('%s:%i', async (file, line, found) => {
      expect(await findingsOn(mutantAt(file, line))).toEqual([found]);
    });

    const THREE = {...plan.cluster, memberCount: 3};
    const CHECKPOINTS = {
      ...PLAN.cluster,
      flags: {'feature-gates': 'LeaseCheckpoint=true'},
      goVariables: {'lease.defaultLeaseCheckpointInterval': 1e9},
    };
    const SMALL_WALS = {
      ...PLAN.cluster,
      snapshotCount: 2,
      goVariables: {'wal.SegmentSizeBytes': 128},
      binaryFlags: {'max-wals': '2'},
    };
    const PERIODIC = {...THREE, flags: {'corrupt-check-time': '1s'}};
    const COMPACTIONS = {...THREE, flags: {'feature-gates': 'CompactHashCheck=true', 'compact-hash-check-time': '1s'}};

    test.each(
      sampled(
        [
          [THREE, 'txn.go', 340, 'answered-without-quorum: a Txn with a linearizable Range'],
          [THREE, 'server.go', 1676, 'answered-without-quorum: a linearizable MemberList'],
          [PLAN.cluster, 'header.go', 42, 'field-contradicts-documentation: revision'],
          [PLAN.cluster, 'server.go', 536, 'task-not-done: the versions of the cluster and of its storage'],
          [CHECKPOINTS, 'lessor.go', 779, 'task-not-done: the checkpoint of a lease'],
          [{...SMALL_WALS, snapshotCount: 15}, 'wal.go', 914, 'needed-wal-purged: undefined'],
          [SMALL_WALS, 'wal.go', 936, 'task-not-done: the purge of old WAL files'],
          [PLAN.cluster, 'decoder.go', 138, 'damage-accepted: a changed bit in an entry of its WAL'],
          [PERIODIC, 'corrupt.go', 250, 'task-not-done: the alarm for a damaged value'],
          [COMPACTIONS, 'corrupt.go', 373, 'task-not-done: the alarm for a damaged value'],
        ],
        1,
      ),
    )('%#: with settings that need the code', async (cluster, file, line, found) => {
      expect(await findingsOn(clean, cluster)).toEqual([]);
      expect(await findingsOn(mutantAt(file, line), cluster)).toContain(found);
    });

    test('a page of grpc-proxy', async () => {
      const through = {...plan, through: {program: 'grpc-proxy'}};
      const detailsOn = async (build) => (await runOn(build, {}, through)).findings.map(({detail}) => detail);
      expect(await detailsOn(clean)).toEqual([]);
      expect(await detailsOn(mutantAt('grpc_proxy.go', 566))).toEqual(['/health']);
    });

    test('and so is a member that compacts long before its retention has passed', async () => {
      vi.mocked(settingsOfMember).mockReturnValue({autoCompaction: {mode: 'periodic', retention: 2_000_000}});
      const fast = {...plan.cluster, flags: {'auto-compaction-retention': '500ms'}};
      try {
        expect(await findingsOn(clean, fast)).toEqual(['task-too-early: the periodic compaction']);
      } finally {
        vi.mocked(settingsOfMember).mockReset();
      }
    });
  });
});
