// Runs of correct members that were reported by mistake. Each test has a plan that aims at a rare order of events, and shows that it occurred.
import {describe, expect, test, vi} from 'vitest';
import {REMOVED_DURING_STATUS} from '../cluster/control/members/process-failure.ts';
import {RecordedClient} from '../cluster/evidence/recorded-client.ts';
import {ReplicatedParts} from '../cluster/evidence/replicated-parts.ts';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import {callOf} from '../cluster/evidence/translate.ts';
import type {KvStep} from '../history/operation.ts';
import type {RunRecord} from '../history/run-record.ts';
import {ERR_PROPOSAL_DROPPED, ERR_TIMEOUT, ERR_UNHEALTHY} from '../server-core/rpctypes/errors.ts';
import {DEADLINE_EXCEEDED} from '../server-core/rpctypes/grpc-errors.ts';
import {planOf} from './run-scenario.ts';
import {NO_WEIGHTS} from './search/draw.ts';
import type {Situation, StoredPlan} from './testing/plans.ts';
import {countOf, passUntil, reaches, runStored, runUntil} from './testing/plans.ts';

type Row = [what: string, plan: StoredPlan, occurred: Situation];

const noFindingIf = (rows: Row[]) =>
  test.each(rows)('no finding if %s', (_what, plan, occurred) => void passUntil(plan, occurred));

const S = 1_000_000;
const ALL = {who: 'all'};
const LEADER = {who: 'leader'};
const named = (...names: string[]) => ({who: 'named', names});
const FEW = {clientCount: 1, operationsPerSecond: 5};
const PUTS = {...NO_WEIGHTS, put: 1};

const HEALTHY = {kind: 'wait-healthy'};
const PAUSE = {kind: 'traffic', flow: 'pause'};
const RESUME = {kind: 'traffic', flow: 'resume'};
const wait = (us: number) => ({kind: 'wait', us});
const add = (member: string, release: string, more = {}) => ({kind: 'add', member, release, learner: false, ...more});
const start = (member: string) => ({kind: 'start', member});
const stop = (member: string) => ({kind: 'stop', member});
const delay = (name: string, delayUs: number, target: object) => ({
  kind: 'failpoint',
  name,
  how: 'delay',
  afterHits: 1,
  delayUs,
  target,
  atUs: 0,
  durationUs: 30 * S,
});

const clusterEvents = ({cluster}: RunRecord, kind: string) =>
  cluster?.events.filter((event) => event.kind === kind) ?? [];
const callsOf = ({calls = []}: RunRecord, name: string) => calls.filter(({method}) => method === name);
const exitsWith =
  (text: string): Situation =>
  ({timeline}) =>
    timeline.some((event) => event.kind === 'stop' && event.message?.includes(text));

/** Repeats the run for the messages and logs of its members. */
function stepsOf({plan, seed}: RunRecord): StepRecording {
  const steps = new StepRecording();
  runStored(plan, {seed, steps});
  return steps;
}

describe('the operator', () => {
  const OUTDATED = 'a member that was added is not listed';
  const twice = (through: string, release = '3.6.14') =>
    add('m2', release, {through, refused: 'Peer URLs already exists'});
  /** Clients move the leadership to the last member. Its disk stalls, so each transfer lasts an election timeout and fails. */
  const duringTransfers = (release: string, step: object) => ({
    cluster: {release},
    traffic: {...FEW, requestTimeoutUs: S, workloads: {memberUpdaters: 4}},
    faults: [{kind: 'stall-disk', atUs: 5 * S, durationUs: 20 * S, target: named('m3')}],
    steps: [HEALTHY, {kind: 'move-leader', to: 'm1'}, ...[6, 7, 8, 9, 10, 11].map((s) => ({...step, atUs: s * S}))],
  });
  const transfers: Situation = (record) => callsOf(record, 'Maintenance/MoveLeader').length > 0;
  /** The followers apply the addition of a learner late, and list what they have applied. */
  const withLateLists = (steps: object[]) => ({
    cluster: {release: '3.4.45'},
    traffic: FEW,
    faults: [{...delay('beforeApplyOneConfChange', 2 * S, named('m2', 'm3')), atUs: 5 * S, durationUs: 4 * S}],
    steps: [
      HEALTHY,
      {kind: 'move-leader', to: 'm1'},
      add('m4', '3.4.45', {learner: true, through: 'm1', atUs: 6 * S}),
      ...steps,
      start('m4'),
      HEALTHY,
    ],
  });

  test('the error of a mistake that was repeated is compared, too', () => {
    const steps = [HEALTHY, add('m2', '3.6.14', {through: 'm1', refused: 'another error'})];
    const {findings} = runUntil(
      {cluster: {release: '3.6.14'}, traffic: FEW, steps, safetyUs: S},
      reaches(`operator: mistake repeated after ${ERR_UNHEALTHY.message}`),
    );
    expect(findings[0]?.message).toContain("Peer URLs already exists'; expected 'another error'");
  });

  noFindingIf([
    [
      'a mistake of the operator is first rejected as "unhealthy cluster"',
      {cluster: {release: '3.6.14'}, traffic: FEW, steps: [HEALTHY, twice('m1')], safetyUs: S},
      reaches(`operator: mistake repeated after ${ERR_UNHEALTHY.message}`),
    ],
    [
      'a transfer of leadership drops a mistake of the operator',
      duringTransfers('3.4.45', twice('m1', '3.4.45')),
      (record) => transfers(record) && reaches(`operator: mistake repeated after ${DEADLINE_EXCEEDED.message}`)(record),
    ],
    [
      'the leader itself drops a mistake of the operator',
      duringTransfers('3.4.45', twice('m2', '3.4.45')),
      reaches(`operator: mistake repeated after ${ERR_PROPOSAL_DROPPED.message}`),
    ],
    [
      'the member list before a mistake of the operator times out',
      {...duringTransfers('3.6.14', twice('m1')), traffic: FEW},
      reaches(`operator: mistake repeated after ${DEADLINE_EXCEEDED.message}`),
    ],
    [
      'transfers of leadership drop two requests of the operator',
      // Only a transfer drops a compaction.
      duringTransfers('3.4.45', {kind: 'compact', physical: false}),
      (record) => {
        const repeated = ({message}: {message: string}) =>
          countOf(record, `operator: request repeated after ${message}`);
        return transfers(record) && repeated(ERR_TIMEOUT) + repeated(ERR_PROPOSAL_DROPPED) >= 2;
      },
    ],
    [
      'the response to the removal of a member is lost',
      {
        cluster: {release: '3.6.14'},
        traffic: FEW,
        faults: [
          {
            kind: 'reset-connections',
            atUs: 0,
            durationUs: 0,
            target: ALL,
            when: {step: 'remove', state: 'conf-change-appended', afterUs: 500},
          },
        ],
        steps: [
          HEALTHY,
          add('m4', '3.6.14', {learner: true}),
          start('m4'),
          HEALTHY,
          {kind: 'remove', member: 'm4'},
          HEALTHY,
        ],
      },
      reaches('operator: remove took effect without a response'),
    ],
    [
      'the operator gets a list without the learner that it has added',
      withLateLists([{kind: 'promote', member: 'm4', refused: 'in sync with leader'}]),
      reaches(`operator: mistake repeated after ${OUTDATED}`),
    ],
    [
      'the new leader is not in the list of another member yet',
      withLateLists([{kind: 'move-leader', to: 'm4', refused: 'bad leader transferee'}]),
      reaches(`operator: mistake repeated after ${OUTDATED}`),
    ],
    [
      'the audit tries a comparison on a member that lags',
      {
        cluster: {release: '3.6.14', flags: {'max-txn-ops': '6'}},
        world: {fsyncUsSpread: 20_000},
        traffic: FEW,
        steps: [HEALTHY, {kind: 'audit', part: 'keys', rounds: 1}, HEALTHY],
        safetyUs: S,
      },
      // The audit sends one request after the other, so the same comparisons twice in a row are its second try.
      ({operations}) => {
        const tries = operations.map(({request, outcome}) =>
          request.kind === 'txn' &&
          request.success.length + request.failure.length === 0 &&
          outcome.kind === 'ok' &&
          outcome.response.kind === 'txn'
            ? {compare: JSON.stringify(request.compare), ...outcome.response}
            : undefined,
        );
        return tries.some((one, at) => {
          const next = tries[at + 1];
          return (
            one &&
            next &&
            one.compare === next.compare &&
            one.revision < next.revision &&
            one.succeeded !== next.succeeded
          );
        });
      },
    ],
  ]);
});

describe('members', () => {
  const forced = (release: string) => [
    PAUSE,
    HEALTHY,
    stop('m1'),
    {kind: 'force-new-cluster', member: 'm1'},
    HEALTHY,
    RESUME,
    add('m4', release),
    start('m4'),
    HEALTHY,
  ];

  noFindingIf([
    [
      'members start from different snapshots after etcdctl migrate',
      {
        cluster: {release: '3.0.17', snapshotCount: 10, snapshotCatchUpEntries: 5},
        traffic: {...FEW, weights: {...NO_WEIGHTS, get: 1}, workloads: {v2Users: 2}},
        faults: [{kind: 'pause', atUs: 2 * S, durationUs: S / 2, target: {who: 'followers', count: 1}}],
        steps: [
          HEALTHY,
          wait(3 * S),
          PAUSE,
          HEALTHY,
          ...['m1', 'm2', 'm3'].map(stop),
          {kind: 'migrate', members: ['m1', 'm2', 'm3']},
          ...['m1', 'm2', 'm3'].map(start),
          HEALTHY,
          RESUME,
        ],
        safetyUs: S,
      },
      (record) => {
        const [{atUs}] = clusterEvents(record, 'recovered');
        const after = stepsOf(record).states.filter((state) => state.atUs > atUs && state.terms.length > 0);
        const [first = 0, ...later] = record.members.map(
          (name) => after.find(({member}) => member === name)?.firstIndex ?? 0,
        );
        // A member that starts later has entries from before the snapshot of the first one.
        return later.some((index) => index < first);
      },
    ],
    [
      'a removed member exits with the panic of #21966',
      {
        cluster: {release: '3.5.26'},
        traffic: {...FEW, workloads: {maintainers: 8, memberUpdaters: 8}},
        steps: [HEALTHY, {kind: 'remove', member: 'follower', atUs: 6 * S}, HEALTHY],
        safetyUs: S,
      },
      exitsWith(REMOVED_DURING_STATUS),
    ],
    [
      'a rejection of a new member arrives after its snapshot',
      {
        cluster: {release: '3.6.14', snapshotCount: 5, snapshotCatchUpEntries: 20},
        traffic: {clientCount: 2, operationsPerSecond: 40, weights: PUTS},
        // The leader compacts its log while the rejection of its first append waits in m4.
        faults: [
          {
            ...delay('raftBeforeFollowerSend', 300_000, {who: 'same'}),
            durationUs: 2 * S,
            when: {step: 'start', state: 'started'},
          },
        ],
        steps: [HEALTHY, add('m4', '3.6.14'), start('m4'), HEALTHY],
        safetyUs: S,
      },
      (record) => {
        const {messages} = stepsOf(record);
        const snapshot = messages.find(({type}) => type === 'MsgSnap');
        const rejection = messages.find(
          ({type, from, isRejection}) => type === 'MsgAppResp' && from === snapshot?.to && isRejection,
        );
        return snapshot !== undefined && (rejection?.receivedUs ?? 0) > snapshot.sentUs;
      },
    ],
    [
      'a member crashes soon after --force-new-cluster',
      {
        cluster: {release: '3.7.1'},
        traffic: FEW,
        faults: [
          {
            kind: 'power-off',
            atUs: 0,
            durationUs: S / 10,
            target: {who: 'same'},
            when: {step: 'force-new-cluster', state: 'elected', afterUs: 5_000},
          },
        ],
        steps: [HEALTHY, wait(S), ...forced('3.7.1')],
        safetyUs: S,
      },
      (record) => {
        const [{atUs}] = clusterEvents(record, 'recovered');
        const [elected] = clusterEvents(record, 'leader').filter((event) => event.atUs > atUs);
        return record.timeline.some(
          (event) =>
            event.kind === 'stop' &&
            event.how === 'power-off' &&
            event.atUs > elected.atUs &&
            event.atUs < elected.atUs + S / 10,
        );
      },
    ],
    [
      'a rejected compaction is the last entry before --force-new-cluster',
      {
        cluster: {release: '3.6.14', snapshotCount: 1},
        traffic: {
          clientCount: 1,
          operationsPerSecond: 20,
          weights: {...PUTS, pastRange: 9},
          workloads: {compactors: 12},
        },
        steps: [HEALTHY, wait(6 * S), ...forced('3.6.14')],
        safetyUs: S,
      },
      (record) => {
        const [{untilUs, compactions = []}] = record.earlier ?? [];
        const last = callsOf(record, 'KV/Compact').findLast(({callUs}) => callUs < untilUs);
        return (
          last?.outcome.kind === 'error' &&
          Number(last.request['revision']) < (compactions.at(-1)?.revision ?? 0) &&
          !record.operations.some(
            ({request, callUs}) => request.kind === 'put' && callUs > last.callUs && callUs < untilUs,
          )
        );
      },
    ],
    [
      'a new segment has records of a cut that a crash interrupted',
      {
        cluster: {release: '3.5.33', walSegmentBytes: 4_096},
        world: {fsyncUsMin: 5_000},
        traffic: {clientCount: 16, keyCount: 2, operationsPerSecond: 40, valueSizeBytes: 4_000, weights: PUTS},
        faults: Array.from({length: 12}, (_, i) => ({
          kind: 'kill',
          atUs: 2 * S + i * 400_000,
          durationUs: S / 10,
          target: {who: 'followers', count: 2},
        })),
        safetyUs: 7 * S,
      },
      (record) => countOf(record, 'wal: head of the next segment written') > countOf(record, 'wal: segment cut'),
    ],
    [
      'a learner is added while the first cluster version is proposed',
      {
        // Members must be connected for 5 s before the first election. The leader then waits for the version of m3.
        cluster: {release: '3.7.1', tickMs: 500},
        traffic: FEW,
        faults: [
          {kind: 'bad-link', atUs: 4 * S, durationUs: 10 * S, latencyUs: 200_000, lossOneIn: 0, target: named('m3')},
        ],
        steps: [add('m4', '3.7.1', {learner: true}), start('m4'), HEALTHY],
        livenessUs: 50 * S,
        safetyUs: S,
      },
      (record) => clusterEvents(record, 'added')[3].atUs < clusterEvents(record, 'cluster-version')[0].atUs,
    ],
    [
      'an initial member of 0.4 exits because it cannot join yet',
      {
        cluster: {release: '0.4.9+2245'},
        traffic: {...FEW, workloads: {v2Users: 1}},
        faults: [{kind: 'kill', atUs: 1, durationUs: 40 * S, target: named('m1')}],
        safetyUs: 41 * S,
      },
      exitsWith('fail joining the cluster via given peers'),
    ],
  ]);

  test('no finding if a new member revokes a lease right after its snapshot', () => {
    const plan = {
      cluster: {release: '3.6.14', snapshotCount: 100, snapshotCatchUpEntries: 5},
      traffic: {...FEW, weights: {...NO_WEIGHTS, get: 1}, workloads: {leaseCrowds: 1}},
      // The leader applies the revocations more slowly than the others, so its snapshot is older than their member lists.
      faults: [
        {
          kind: 'failpoint',
          name: 'beforeApplyOneEntryNormal',
          how: 'delay',
          afterHits: 1,
          delayUs: 20_000,
          target: LEADER,
          atUs: 9 * S,
          durationUs: 6 * S,
        },
      ],
      steps: [HEALTHY, add('m4', '3.6.14', {learner: true}), {...start('m4'), atUs: 13 * S}, HEALTHY],
    };
    // A record does not show what is compared after each entry. Only a snapshot is followed by an entry at which the member list is not compared.
    const {read} = ReplicatedParts.prototype;
    const before = new Map<ReplicatedParts, {knowsCluster: boolean; leaseCount: number}>();
    let hasOccurred = false;
    const spy = vi.spyOn(ReplicatedParts.prototype, 'read').mockImplementation(function (
      this: ReplicatedParts,
      server,
      knowsCluster,
    ) {
      const {leaseCount} = server.parts.lessor;
      const last = before.get(this);
      hasOccurred ||= last?.knowsCluster === true && !knowsCluster && leaseCount === last.leaseCount - 1;
      before.set(this, {knowsCluster, leaseCount});
      return read.call(this, server, knowsCluster);
    });
    try {
      passUntil(plan, () => hasOccurred);
    } finally {
      spy.mockRestore();
    }
  });

  test('a member of 0.4 that skips a torn entry has a known bug', () => {
    const others = '0.4.9+fsync-error-on-0.4+late-messages-on-0.4+sync-on-0.4+votes-on-0.4+2245';
    const two = {who: 'members', count: 2};
    const planFor = (release: string) => ({
      cluster: {release, snapshotCount: 200, snapshotCatchUpEntries: 5, backendBatchLimit: 10},
      world: {
        schedulingDelayUsMax: 4,
        starvedOneIn: 5_000,
        starvedUsMax: 20_000,
        linkLatencyUsMin: 10_000,
        linkLatencyUsSpread: 20_000,
        linkLossOneIn: 1_000,
        fsyncUsMin: 3_000,
        fsyncUsSpread: 2_000,
      },
      traffic: {clientCount: 3, keyCount: 60, workloads: {v2Users: 2}},
      faults: [
        {kind: 'reset-connections', atUs: 3_910_642, durationUs: 0, target: two},
        {kind: 'reset-connections', atUs: 4_080_416, durationUs: 0, target: two},
        {kind: 'kill', atUs: 5_267_849, durationUs: 1_609_951, target: {who: 'followers', count: 1}},
        {kind: 'fsync-error', atUs: 5_320_672, durationUs: 5_316_410, target: ALL},
        {kind: 'kill', atUs: 7_163_601, durationUs: 182_351, target: two},
        {kind: 'kill', atUs: 8_340_464, durationUs: 7_146_612, target: {who: 'members', count: 1}},
        {kind: 'reset-connections', atUs: 11_442_189, durationUs: 0, target: two},
        {kind: 'kill', atUs: 11_895_403, durationUs: 4_511_276, target: ALL},
      ],
      safetyUs: 15 * S,
    });
    const {seed} = runUntil(planFor(others), ({verdict}) => verdict === 'violation', 105);
    expect(runStored(planFor(`${others}+torn-entries-on-0.4`), {seed}).findings).toEqual([]);
  });

  test('a single member whose disk has lost its writes is no violation', () => {
    const plan = {
      cluster: {release: '3.4.45', memberCount: 1},
      faults: [
        {kind: 'bad-sectors', file: 'wal', damage: 'lost', oneIn: 1, atUs: 2 * S, durationUs: S, target: ALL},
        {kind: 'power-off', atUs: 3 * S, durationUs: S, target: ALL},
      ],
      safetyUs: 6 * S,
    };
    const {verdict, findings} = runUntil(plan, (record) => record.findings.length > 0);
    expect(verdict).toBe('unknown');
    expect(findings[0]?.message).toContain('no quorum of good copies');
  });
});

describe('leases', () => {
  /** Each revocation commits the database, and that takes two fsyncs. */
  const crowdOnSlowDisks = {
    cluster: {release: '3.6.14'},
    world: {fsyncUsMin: 10_000},
    traffic: {...FEW, workloads: {leaseCrowds: 1}},
  };

  /** A client has read a key of a lease more than `us` after its TTL was over. */
  const outlives =
    (us: number): Situation =>
    ({leases = [], operations}) => {
      const ends = new Map(
        leases.map(({lease, ttl, lastSentUs = Number.POSITIVE_INFINITY}) => [lease, lastSentUs + ttl * S]),
      );
      return operations.some(
        ({callUs, outcome}) =>
          outcome.kind === 'ok' &&
          outcome.response.kind === 'range' &&
          outcome.response.kvs.some(({lease = ''}) => callUs > (ends.get(lease) ?? callUs) + us),
      );
    };

  noFindingIf([
    [
      'a lease outlives a long time without a leader',
      {
        cluster: {release: '3.6.14', memberCount: 1},
        traffic: {...FEW, workloads: {leaseHolders: 4}},
        // One voter of two has no quorum.
        steps: [HEALTHY, wait(3 * S), add('m2', '3.6.14'), wait(25 * S), start('m2'), HEALTHY, wait(3 * S)],
      },
      outlives(15 * S),
    ],
    ['slow disks revoke a thousand leases', {...crowdOnSlowDisks, safetyUs: 30 * S}, outlives(8 * S)],
    [
      'requests wait for a thousand revocations',
      {
        ...crowdOnSlowDisks,
        traffic: {...crowdOnSlowDisks.traffic, requestTimeoutUs: S / 5},
        safetyUs: 16 * S,
        livenessUs: 10 * S,
      },
      // No write succeeds in the time that a cluster without such leases has to recover.
      ({operations}) =>
        !operations.some(
          ({request, callUs, outcome}) =>
            request.kind === 'put' && outcome.kind === 'ok' && callUs > 16 * S && callUs < 26 * S,
        ),
    ],
    [
      'a lease expires while a failpoint delays its renewal',
      {
        cluster: {release: '3.7.1'},
        world: {fsyncUsMin: 50_000},
        traffic: {...FEW, workloads: {leaseHolders: 10}},
        faults: [{...delay('beforeCheckpointInLeaseRenew', 1.2 * S, ALL), atUs: S, durationUs: 14 * S}],
        safetyUs: 15 * S,
      },
      // A renewal succeeds, and before its TTL is over the lease has ended, although no client has revoked it.
      ({leases = [], operations}) =>
        leases.some(
          ({lease, renewals}) =>
            !operations.some(({request}) => request.kind === 'lease-revoke' && request.lease === lease) &&
            renewals.some(
              ({returnUs, ttl}, at) =>
                ttl > 0 && renewals[at + 1]?.ttl === 0 && renewals[at + 1].returnUs < returnUs + 0.9 * ttl * S,
            ),
        ),
    ],
    [
      'raft drops one of two membership changes',
      // A single member: each transfer of leadership would give leases their time again, too.
      {
        cluster: {release: '3.4.45', memberCount: 1},
        world: {fsyncUsMin: 10_000},
        traffic: {...FEW, requestTimeoutUs: S / 2, workloads: {memberUpdaters: 6, leaseHolders: 4}},
        safetyUs: 25 * S,
      },
      (record) =>
        callsOf(record, 'Cluster/MemberUpdate').some(
          ({outcome}) => outcome.kind === 'error' && outcome.effect === 'unknown',
        ) && outlives(8 * S)(record),
    ],
  ]);
});

describe('clients', () => {
  /** The cluster of the story in rare-faults. With more work for the disks, the retries alone would keep it overloaded. */
  const FLOODED = {tickMs: 500, backendBatchLimit: 10_000, snapshotCount: 10_000, walSegmentBytes: 64_000_000};

  noFindingIf([
    [
      'a client ends while it revokes its session',
      {
        cluster: {release: '3.5.33'},
        world: {linkLatencyUsMin: 50_000},
        traffic: {...FEW, workloads: {lockers: 6}},
        safetyUs: 3 * S,
      },
      // The last request of the run is a revocation, and the record has its response.
      ({operations}) => {
        const last = operations.findLast(({request}) => request.kind !== 'range');
        return last?.request.kind === 'lease-revoke' && last.outcome.kind === 'ok';
      },
    ],
    [
      'a client requests a lock again with a new token',
      {
        cluster: {release: '3.7.1', flags: {'auth-token-ttl': '1'}},
        traffic: {...FEW, workloads: {lockers: 6, users: 1}},
      },
      reaches('client: /v3lockpb.Lock/Lock repeated with a new token'),
    ],
    [
      'large values fill the send buffer of a client during a power cut',
      {
        cluster: {release: '3.7.1', memberCount: 1},
        traffic: {
          clientCount: 1,
          keyCount: 1,
          operationsPerSecond: 4,
          valueSizeBytes: 1_000_000,
          requestTimeoutUs: S / 5,
          weights: PUTS,
        },
        faults: [{kind: 'power-off', atUs: 2 * S, durationUs: 4 * S, target: ALL}],
        safetyUs: 7 * S,
      },
      reaches('network: send buffer full', 'network: connection reset'),
    ],
    [
      'clients flood a cluster',
      {
        cluster: {release: '3.4.45', ...FLOODED},
        traffic: {
          clientCount: 150,
          operationsPerSecond: 6_000,
          requestTimeoutUs: 20_000,
          valueSizeBytes: 8,
          weights: PUTS,
        },
        faults: [{kind: 'pause', atUs: 0, when: {step: 'wait'}, durationUs: 4.5 * S, target: LEADER}],
        steps: [PAUSE, HEALTHY, RESUME, wait(4.5 * S)],
        livenessUs: 50 * S,
        safetyUs: S,
      },
      reaches('rafthttp: proposal queue full'),
    ],
  ]);

  test('no finding if nested transactions put and delete the same key', () => {
    const txn = (...success: KvStep[]) => ({kind: 'txn', compare: [], success, failure: []}) as const;
    // Clients draw such a transaction less than once in thousands of requests. Here the compactor sends it in place of its compactions.
    const {call} = RecordedClient.prototype;
    let count = 0;
    const spy = vi.spyOn(RecordedClient.prototype, 'call').mockImplementation(function (this: RecordedClient, asked) {
      const both = txn(
        txn({kind: 'put', key: 'k0', value: `nested ${count++}`}),
        txn({kind: 'delete-range', key: 'k0'}),
      );
      return call.call(this, asked.method === '/etcdserverpb.KV/Compact' ? callOf(both) : asked);
    });
    const plan = {
      cluster: {release: '3.5.26'},
      traffic: {...FEW, keyCount: 1, watcherCount: 3, workloads: {compactors: 2}},
    };
    try {
      passUntil(plan, ({watches = []}) =>
        watches.some(({entries}) =>
          entries.some(
            (entry) =>
              entry.kind === 'events' &&
              new Set(entry.events.map(({key, modRevision}) => `${modRevision} ${key}`)).size < entry.events.length,
          ),
        ),
      );
    } finally {
      spy.mockRestore();
    }
  });

  test('rare-faults floods only clusters with these settings', () => {
    const plans = Array.from({length: 42}, (_, seed) => planOf('rare-faults', {seed}));
    const floods = plans.filter(({traffic}) => traffic.clientCount > 100);
    expect(floods).not.toEqual([]);
    for (const {cluster} of floods) expect(cluster).toMatchObject(FLOODED);
  });

  test('clients of the v3 API do not wait for a connection after a long time on etcd 2', () => {
    // After two minutes of attempts, the next one would come later than the liveness phase ends.
    const steps = [
      HEALTHY,
      wait(200 * S),
      stop('m1'),
      {kind: 'replace-binary', member: 'm1', release: '3.0.17'},
      start('m1'),
      HEALTHY,
    ];
    const plan = {
      cluster: {release: '2.3.8', memberCount: 1},
      traffic: {...FEW, clientCount: 4},
      steps,
      livenessUs: 10 * S,
    };
    passUntil(plan, ({operations}) =>
      operations.some(({callUs, outcome}) => callUs > 200 * S && outcome.kind === 'ok'),
    );
  });
});

describe('a damaged database', () => {
  const damage = [HEALTHY, wait(2 * S), PAUSE, {kind: 'damage-value', member: 'follower'}];
  const replace = {kind: 'replace-member', member: 'same', by: 'm4', release: '3.6.14'};

  test.each<[what: string, flags: object, steps: object[], found: Situation]>([
    [
      'automatic compaction would keep members from comparing their data',
      {'feature-gates': 'InitialCorruptCheck=true'},
      [wait(3 * S), {kind: 'start', member: 'same', refused: 'found data inconsistency with peers'}, replace],
      exitsWith('found data inconsistency with peers'),
    ],
    [
      'automatic compaction would come before that of the operator',
      {'feature-gates': 'CompactHashCheck=true', 'compact-hash-check-time': '1s'},
      [
        wait(3 * S),
        start('same'),
        wait(2 * S),
        {kind: 'compact', physical: true},
        {kind: 'wait-corrupt-alarm'},
        replace,
        {kind: 'disarm-alarms'},
      ],
      reaches('corruption: found by a compaction'),
    ],
  ])('no finding if %s', (_what, flags, steps, found) => {
    const planWith = (retention: string) => ({
      cluster: {release: '3.6.14', snapshotCount: 10, flags: {...flags, 'auto-compaction-retention': retention}},
      traffic: {...FEW, operationsPerSecond: 20},
      steps: [...damage, ...steps, RESUME, HEALTHY],
      safetyUs: S,
    });
    passUntil(planWith('0'), found);
    runUntil(planWith('1s'), (record) => (record.compactions ?? []).length > 0 && !found(record));
  });

  test('the scenario draws no automatic compaction', () => {
    for (let seed = 1; seed <= 40; seed++)
      expect(planOf('damaged-database', {seed}).cluster.flags['auto-compaction-retention']).toBe('0');
  });
});

test('no finding if a transaction deletes a key and creates it again, so that the event has no previous pair', () => {
  const deletion = {request_delete_range: {key: 'y', range_end: '\0'}};
  const calls = [
    {op: 'call', rpc: 'KV/Put', request: {key: 'z', value: '1'}},
    {op: 'send', rpc: 'Watch/Watch', stream: 1, request: {create_request: {key: 'z', prev_kv: true}}},
    {op: 'sleep', us: 200_000},
    {op: 'call', rpc: 'KV/Txn', request: {success: [deletion, {request_put: {key: 'z', value: '2'}}]}},
  ];
  const plan = {
    cluster: {memberCount: 1, release: '3.7.5'},
    traffic: {...FEW, watcherCount: 0},
    requests: [{atUs: 2 * S, target: ALL, calls}],
    safetyUs: 3 * S,
  };
  passUntil(plan, ({watches = []}) =>
    watches.some(({entries}) => entries.some((entry) => entry.kind === 'events' && entry.events.length === 2)),
  );
});
