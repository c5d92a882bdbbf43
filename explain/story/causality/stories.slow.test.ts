// Stories show the mechanism of a failure: the entry, snapshot, lease or token that caused its symptom.

import {readdirSync, readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {afterEach, expect, test, vi} from 'vitest';
import {StepRecording} from '../../../cluster/evidence/step-recording.ts';
import {runCaseFile} from '../../../library/file/run-file.ts';
import {replayCase} from '../../../library/journal/replay.ts';
import {guaranteeOf} from '../../../reports/guarantees.ts';
import {plain} from '../../../reports/story/story.ts';
import {KNOWN_BUGS} from '../../../scenarios/known-bugs/catalogue.ts';
import {parsePlan} from '../../../scenarios/plan/plan.ts';
import {runPlan} from '../../../scenarios/plan/run-plan.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';
import {NO_WEIGHTS} from '../../../scenarios/search/draw.ts';
import {Lessor} from '../../../server-core/lease/lessor.ts';
import {Snapshots} from '../../../server-core/server/snapshots.ts';
import {Watcher} from '../../../server-core/watch/watcher.ts';
import {mainFinding} from '../../cause/failure.ts';
import {eventsOf} from '../events.ts';
import {brokenGuarantee} from '../tell.ts';
import {EVENTS_MAX, EVENTS_MIN} from './happening.ts';
import {TOLD_MARKS} from './processes.ts';

afterEach(() => vi.restoreAllMocks());

/** One line for each event; those that are shown as wrong begin with `!`. */
function told(seen) {
  const events = eventsOf(seen);
  expect(events.length).toBeGreaterThanOrEqual(EVENTS_MIN);
  expect(events.length).toBeLessThanOrEqual(EVENTS_MAX);
  const story = events.map(({text, isBad}) => `${isBad ? '! ' : ''}${plain(text)}`).join('\n');
  // Ids are replaced by names, but a lost file keeps its own.
  expect(story.replaceAll(/ member\/\S+/g, '')).not.toMatch(/[0-9a-f]{16}/);
  return story;
}

/** The story of the first run of the plan that the check rejects. */
function storyOfPlan(fields, check, {plant = undefined, bugIds = []} = {}) {
  const plan = parsePlan({planVersion: 1, ...fields}, 'test');
  for (let seed = 1; seed <= 20; seed++) {
    const steps = new StepRecording();
    const {record} = runPlan(plan, {seed, plant, steps});
    const finding = record.findings.find((one) => one.check === check);
    if (finding === undefined) continue;
    expect(runPlan(plan, {seed, plant}).record.digest).toBe(record.digest);
    return told({record, steps, finding, bugIds});
  }
  throw new Error(`no run fails the check ${check}`);
}

async function seenInCase(name, release, bugId) {
  const file = fileURLToPath(new URL(`../../../scenarios/cases/${name}.case.ts`, import.meta.url));
  const record = await runCaseFile(file, {seed: 1, release, overrides: undefined});
  const steps = new StepRecording();
  replayCase(record, name, {steps});
  return {record, steps, finding: mainFinding(record), bugIds: [bugId]};
}

const storyOfCase = async (name, release, bugId) => told(await seenInCase(name, release, bugId));

const FEW_WRITES = {clientCount: 1, keyCount: 1, operationsPerSecond: 1};
const WRITES = {clientCount: 1, keyCount: 2, operationsPerSecond: 40};

test('#13766: the index is stored without its data, and the restart shows two different values', async () => {
  const story = await storyOfCase('index-before-data-13766', '3.5.2', '13766');
  const [, member, index] = /! (m\d) commits its database with the index of entry (\d+), but without/.exec(story) ?? [];
  const restart = `! ${member} restarts from a database whose consistent index is ${index}\\b.*`;
  const [, own, other] =
    new RegExp(`${restart} with the value (\\d+).* had it with the value (\\d+)`).exec(story) ?? [];
  expect(Number(other)).toBe(Number(own) + 1);
  // A follower may lose an entry that the others keep.
  expect(story).not.toContain('restarts without');
});

test('#14685: the headline says what the events show, and the defragmentation is one event', async () => {
  const seen = await seenInCase('defragment-then-crash-14685', '3.5.0', '14685');
  const finding = seen.record.findings.find(({rule}) => rule === 'revision-beyond-writes');
  const story = told({...seen, finding});
  expect(brokenGuarantee({...seen, finding})).toMatchObject({title: 'A write was applied twice', emphasis: 'twice'});
  expect(story).toMatch(/! m\d applies entry \d+ \(put .*\) a second time, as revision \d+; it was revision \d+\n/);
  expect(story).toMatch(/! m\d is at revision \d+, but clients wrote only up to \d+$/);
  expect(story.match(/defragments its database|is defragmented|a defragmentation begins/g)).toHaveLength(1);
  // Without the events, only the symptom is known.
  expect(guaranteeOf({...finding, check: 'durability'}).title).toBe('The store has more revisions than clients wrote');
});

test('a replay after a restart is not called a second application', async () => {
  const seen = await seenInCase('index-before-data-13766', '3.5.2', '13766');
  expect(told(seen)).not.toContain('a second time');
});

test('#14370: of the entries that are committed too early, the story follows the one that is lost', () => {
  const plan = {
    cluster: {memberCount: 1, release: '3.4.10'},
    world: {fsyncUsMin: 3_000},
    traffic: {clientCount: 18, keyCount: 1, operationsPerSecond: 1_000, weights: {...NO_WEIGHTS, put: 1}},
    faults: [
      {
        kind: 'power-off-before-fsync',
        atUs: 2_000_000,
        durationUs: 100_000,
        target: {who: 'all'},
        file: 'wal',
        afterWrites: 1,
      },
    ],
    safetyUs: 2_300_000,
  };
  const story = storyOfPlan(plan, 'durability', {bugIds: ['14370']});
  expect(story).toMatch(/it becomes entry (\d+)\n(.*\n)*.* counts entry \1 as committed(.*\n)+.* without entry \1\n/);
});

test('#20418: the read index is outdated; that the old leader lags is legal', async () => {
  const story = await storyOfCase('late-read-index-20418', '3.5.27', '20418');
  expect(story).toMatch(/! m\d.* the outdated read index \d+: entry \d+ was committed before the read began/);
  expect(story).toMatch(/! client \d receives: the old value "old \d+", written at revision \d+$/);
  expect(story).not.toContain('still at revision');
});

test('#12385: the watch has a token that has expired', async () => {
  const story = await storyOfCase('watch-with-expired-token-12385', '3.5.5', '12385');
  expect(story).toMatch(
    /logs in, and m1 issues a token\n(.*\n)*! m1 denies the watch .* is invalid, .*\. It is the token of user \w+, which m1 has not seen for/,
  );
  expect(story).not.toContain('m1 rejects');
});

test('a watch is rejected because its stream is older than authentication', () => {
  const plan = {
    cluster: {memberCount: 1, release: '3.4.10'},
    world: {linkLatencyUsMin: 10_000},
    traffic: {...FEW_WRITES, workloads: {users: 1, watchCrowds: 1}},
    safetyUs: 300_000,
  };
  const story = storyOfPlan(plan, 'permission');
  expect(story).toMatch(
    /\(enable authentication\)\n(.*\n)*m1 checks the permission of a request or stream that has no token\n/,
  );
  expect(story).toMatch(/! the watch of client \d was rejected with "permission denied".*$/);
  expect(story).not.toMatch(/grant the permission|writes/);
  const ofBug = storyOfPlan(plan, 'permission', {bugIds: ['12385']});
  expect(ofBug).toMatch(/\(enable authentication\)\n(.*\n)*! m1 denies the watch .* because its stream has no token, /);
  expect(ofBug).not.toContain('checks the permission');
});

test('#15247: the lease is renewed, and revoked by the former leader', () => {
  const plan = {
    cluster: {memberCount: 3, release: '3.4.10'},
    traffic: {...FEW_WRITES, workloads: {leaseHolders: 1}},
    faults: [{kind: 'stall-disk', atUs: 1_500_000, durationUs: 3_900_000, target: {who: 'leader'}}],
    safetyUs: 5_600_000,
  };
  const story = storyOfPlan(plan, 'lease', {bugIds: ['15247']});
  expect(story).toMatch(
    /a keep-alive renews lease \S+ for \d s\n(.*\n)*! m\d, the former leader, revokes .* That is only .* after its last renewal/,
  );
  expect(story).not.toContain('for expired');
  expect(storyOfPlan(plan, 'lease')).toMatch(
    /! m\d, which m\d has replaced as the leader, takes lease \S+ for expired, only/,
  );
  expect(story).toMatch(/! m\d, the former leader, revokes.*\n(.*\n)*m\d applies entry \d+ \(revoke lease/);
});

test('a commit without a quorum: the entry and the logs, and no unrelated write', () => {
  const plan = {cluster: {memberCount: 3, release: '3.6.0'}, traffic: WRITES, safetyUs: 3_000_000};
  const story = storyOfPlan(plan, 'commit-by-majority', {plant: 'commit-without-quorum'});
  expect(story).toMatch(/(m\d) appends entry (\d+) .*\n(.*\n)*! \1 commits entry \2, which no majority .* Logs: m1/);
  expect(story).not.toContain('client');
});

test('a snapshot that loses the leases: the event after which the member differs', () => {
  const {recover} = Lessor.prototype;
  vi.spyOn(Lessor.prototype, 'recover').mockImplementation(function (batch) {
    this.read = () => undefined;
    recover.call(this, batch);
  });
  const plan = {
    cluster: {memberCount: 3, release: '3.6.14', snapshotCount: 10, snapshotCatchUpEntries: 5},
    traffic: {...WRITES, clientCount: 3, leaseHolderCount: 3},
    faults: [{kind: 'kill', atUs: 2_000_000, durationUs: 2_000_000, target: {who: 'named', names: ['m3']}}],
    safetyUs: 5_000_000,
  };
  const story = storyOfPlan(plan, 'state-agreement');
  expect(story).toMatch(
    /! (m\d) receives a snapshot from m\d.*; after that, \1 has no lease \S+, which m\d had after entry \d+.*$/,
  );
  expect(story).toMatch(/applies entry \d+ \(grant lease/);
});

test('a snapshot without a commit of the database: the own snapshot of the member that exits', () => {
  const {make} = Snapshots.prototype;
  vi.spyOn(Snapshots.prototype, 'make').mockImplementation(function (...given) {
    this.parts = {...this.parts, commitDatabase: () => []};
    return make.apply(this, given);
  });
  const plan = {
    cluster: {memberCount: 1, release: '3.6.14', snapshotCount: 10, flags: {'backend-batch-interval': '10s'}},
    traffic: {...WRITES, weights: {put: 1, delete: 0, deleteRange: 0, multiTxn: 0}},
    faults: [{kind: 'kill', atUs: 3_000_000, durationUs: 100_000, target: {who: 'all'}}],
    safetyUs: 4_000_000,
  };
  expect(storyOfPlan(plan, 'rebuilt-state')).toMatch(
    /! m1 saves a snapshot at index \d+, but has committed its database only/,
  );
  expect(storyOfPlan({...plan, continues: true}, 'panic')).toMatch(
    /^! m1 saves a snapshot of its own at entry \d+, but has committed its database only up to entry \d+\n! m1 is killed(.*\n)+! m1 \(3.6.14\) exits: failed to find database snapshot/,
  );
});

test('the watch of an audit, which is not in the record: its request, the write and the response', () => {
  const {sendEvents} = Watcher.prototype;
  vi.spyOn(Watcher.prototype, 'sendEvents').mockImplementation(function (events, ...rest) {
    return sendEvents.call(
      this,
      events.map((event) => ({...event, kv: {...event.kv, value: 'other'}})),
      ...rest,
    );
  });
  const plan = planOf('audit-watches', {seed: 1, overrides: [{path: 'cluster.release', value: '3.6.14'}]});
  const story = storyOfPlan({...plan, traffic: {...plan.traffic, watcherCount: 0, workloads: {}}}, 'audit');
  expect(story).toMatch(/client \d+ watches /);
  expect(story).toMatch(/client \d+ (writes|sends) /);
  expect(story).toMatch(/the watch of client \d+ receives .*=other.*\n(.*\n)*! wrong: an event/);
});

test('#12385: a JWT is outdated by any change of users, and 3.4.21 does not say so', () => {
  const plan = {
    cluster: {memberCount: 1, release: '3.4.21', flags: {'auth-token': 'jwt,priv-key=./rsa.key,sign-method=RS384'}},
    world: {linkLatencyUsMin: 10_000},
    traffic: {...FEW_WRITES, workloads: {users: 3, informers: 1}},
    safetyUs: 6_000_000,
  };
  expect(storyOfPlan(plan, 'permission', {bugIds: ['12385']})).toMatch(
    /applies entry \d+ \(.* (user|role) \S+\)\n(.*\n)*! m1 denies .* is older than the last change of users and roles/,
  );
});

test('an act that ends a member is one event with its last message', async () => {
  const story = await storyOfCase(KNOWN_BUGS.get('14110').case, '3.5.4', '14110');
  expect(story).toMatch(/! m1 exits in a read-only transaction.*\. The last message of m1 \(3.5.4\): context canceled/);
  expect(story).not.toContain('exits: ');
});

test('each marked place that a story shows exists', () => {
  const root = fileURLToPath(new URL('../../../server-core/', import.meta.url));
  const files = readdirSync(root, {recursive: true, encoding: 'utf8'}).filter((name) => /(?<!test)\.ts$/.test(name));
  const sources = files.map((name) => readFileSync(root + name, 'utf8')).join();
  expect(Object.keys(TOLD_MARKS).filter((name) => !sources.includes(`mark('${name}')`))).toEqual([]);
});
