// Each part that a member rebuilds wrongly is a finding of that event. A defect replaces one method of the server, from just before the event on.
import {afterEach, expect, test, vi} from 'vitest';
import {type Context, runCase} from '../../library/run/simulate.ts';
import {PermissionCache} from '../../server-core/auth/permission-cache.ts';
import {AuthRecords} from '../../server-core/auth/records.ts';
import {SimpleTokens} from '../../server-core/auth/simple-token.ts';
import {AuthStore} from '../../server-core/auth/store.ts';
import {Backend} from '../../server-core/backend/backend.ts';
import {Batch} from '../../server-core/backend/batch.ts';
import {Tree} from '../../server-core/backend/bolt/tree.ts';
import {Lessor} from '../../server-core/lease/lessor.ts';
import {Cluster} from '../../server-core/membership/cluster.ts';
import {KeyIndex} from '../../server-core/mvcc/key-index.ts';
import {RawNode} from '../../server-core/raft/raw-node.ts';
import {Transport} from '../../server-core/rafthttp/transport.ts';
import {AlarmStore} from '../../server-core/server/alarms.ts';
import {Applier} from '../../server-core/server/applier.ts';
import {ApplyLoop} from '../../server-core/server/apply-loop.ts';
import {ConsistentIndex} from '../../server-core/server/consistent-index.ts';
import {WatchableStore} from '../../server-core/watch/watchable-store.ts';

afterEach(() => vi.restoreAllMocks());

const FLAGS = {'snapshot-count': 20, 'experimental-snapshot-catchup-entries': 5};
const DOWNGRADES: Record<string, string> = {'3.6.14': '3.5.0', '3.7.1': '3.6.0'};

/** Keys with a past, a compaction, a lease, a user, a downgrade job and an alarm. Returns a client of root. */
async function fill({cluster, client}: Context, release: string) {
  const {id} = await client.lease(600, {id: '0000000000000007'});
  await client.put('a', '1', {lease: id});
  await client.put('b', '1');
  await client.compact({revision: (await client.delete('b')).header.revision});
  const version = DOWNGRADES[release];
  if (version !== undefined) await client.downgrade({action: 'enable', version});
  await client.alarm({action: 'activate', memberId: '00000000000000aa', alarm: 'nospace'});
  await client.userAdd({name: 'root', password: 'pw', options: {noPassword: false}});
  await client.roleAdd({name: 'root'});
  await client.userGrantRole({user: 'root', role: 'root'});
  await client.roleGrantPermission({name: 'root', perm: {type: 'read', key: 'a', rangeEnd: 'c'}});
  await client.authEnable();
  return cluster.client({name: 'root', password: 'pw', members: [await cluster.leader()]});
}

type Event = (context: Context, release: string, arm: () => void) => Promise<void>;

const EVENTS = {
  start: async (context, release, arm) => {
    await fill(context, release);
    await context.cluster.sleep('300ms');
    await context.cluster.members[0].stop();
    arm();
    await context.cluster.members[0].start({wait: false});
  },
  // The log still has the additions of the members.
  replay: async ({cluster}, _release, arm) => {
    await cluster.members[0].stop();
    arm();
    await cluster.members[0].start({wait: false});
  },
  snapshot: async (context, release, arm) => {
    const {cluster} = context;
    const leader = await cluster.leader();
    const [follower = leader] = cluster.members.filter((member) => member !== leader);
    cluster.client({members: [follower]}).watch('nothing');
    await cluster.sleep('50ms');
    const partition = await cluster.fault({kind: 'partition', on: follower});
    await cluster.fault({kind: 'reset-connections', on: leader});
    const root = await fill({...context, client: cluster.client({members: [leader]})}, release);
    await Promise.all(Array.from({length: 30}, () => root.delete('nothing')));
    await cluster.sleep('200ms');
    arm();
    partition.stop();
  },
  'own snapshot': async ({client}, _release, arm) => {
    arm();
    for (let i = 0; i < 25; i++) await client.put('a', `${i}`);
  },
  defragmentation: async (context, release, arm) => {
    const root = await fill(context, release);
    await context.cluster.sleep('300ms');
    arm();
    await root.delete('a');
    await root.defragment();
  },
  restore: async ({cluster, client}, _release, arm) => {
    await client.lease(600);
    const snapshot = await cluster.members[0].snapshot();
    arm();
    await cluster.restore(snapshot, {members: ['m4']});
  },
} satisfies Record<string, Event>;

async function run(event: keyof typeof EVENTS, release: string, defect?: () => void) {
  const options = {members: event === 'snapshot' ? 3 : 1, release, flags: FLAGS};
  const outcome = await runCase({...options, ...(defect && {endsBroken: 'a defect'})}, async (context) => {
    await EVENTS[event](context, release, defect ?? (() => undefined));
    await context.cluster.sleep(event === 'snapshot' ? '1s' : '100ms');
  });
  vi.restoreAllMocks();
  return outcome;
}

type Methods = Record<string, (...given: never[]) => unknown>;
/** With its private fields. */
// biome-ignore lint/suspicious/noExplicitAny: a defect reaches into any part
type Inside = any;

/** `instead` gets the object, a function that calls the real method, and the arguments. */
const replace =
  (
    part: {prototype: object},
    name: string,
    instead: (self: Inside, real: () => Inside, ...given: Inside[]) => unknown,
  ) =>
  () => {
    const methods = part.prototype as Methods;
    const real = methods[name];
    vi.spyOn(methods, name).mockImplementation(function (this: unknown, ...given) {
      return instead(this, () => real?.apply(this, given), ...given);
    });
  };

const omit = (part: {prototype: object}, name: string) => replace(part, name, () => undefined);

const spoil = (part: {prototype: object}, name: string, change: (self: Inside) => unknown) =>
  replace(part, name, (self, real) => {
    real();
    change(self);
  });

/** No bucket gets a record of such a key. */
const dropRecords = (isDropped: (key: string) => boolean) =>
  replace(Tree, 'put', (_tree, real, key) => (isDropped(key) ? undefined : real()));

const LEASE_7 = '\0\0\0\0\0\0\0\x07';

test.each<[keyof typeof EVENTS, string, () => void, string?]>([
  ['snapshot', 'lacks the alarm NOSPACE of aa, which its database has', omit(AlarmStore, 'restore')],
  ['snapshot', 'still uses the replaced database for its alarms', omit(AlarmStore, 'restore')],
  ['snapshot', 'lacks lease 0000000000000007 with a TTL of 600 s', omit(Lessor, 'read')],
  ['snapshot', 'replaced database for its users and roles', omit(AuthRecords, 'replace')],
  ['snapshot', 'replaced database for its watches', omit(WatchableStore, 'attach')],
  ['snapshot', 'has a synced watcher that waits for revision 2', omit(WatchableStore, 'restored')],
  ['snapshot', 'has authentication enabled without storing tokens', omit(SimpleTokens, 'enable')],
  [
    'snapshot',
    'has the snapshot index 1, but the snapshot',
    replace(ApplyLoop, 'applySnapshot', (loop, real) => {
      Object.defineProperty(loop.parts.progress, 'diskSnapshotIndex', {get: () => 1, set: () => undefined});
      return real();
    }),
  ],
  ['snapshot', 'lacks the peer', omit(Transport, 'addPeer')],
  [
    'snapshot',
    'has a size of 1 bytes for the quota',
    spoil(Applier, 'replace', ({quota}) => Object.assign(quota.options, {sizeBytes: () => 1})),
  ],
  [
    'snapshot',
    'lacks an alarm NOSPACE that rejects writes',
    spoil(Applier, 'replace', (applier) => Object.assign(applier, {replacement: 'none'})),
    '3.5.33',
  ],
  [
    'snapshot',
    'has auth revision 1, but',
    spoil(AuthStore, 'recover', ({state}) => Object.assign(state, {revision: 1})),
  ],
  [
    'start',
    'after its start, m1 lacks a downgrade to 3.5.0',
    spoil(Cluster, 'recover', (cluster) => Object.assign(cluster, {job: {enabled: false, targetVersion: ''}})),
  ],
  [
    'start',
    'has the cluster version 3.4.0, but its v2 store',
    spoil(Cluster, 'recover', (cluster) => Object.assign(cluster, {clusterVersion: '3.4.0'})),
    '3.5.33',
  ],
  ['start', 'lacks the voter', omit(Cluster, 'take')],
  ['start', 'lacks the key a attached to lease', omit(Lessor, 'attach')],
  ['start', 'has times at which leases expire', spoil(Lessor, 'read', (lessor) => lessor.list()[0].refresh(0, 0))],
  [
    'start',
    'has a checkpoint of 5 s',
    spoil(Lessor, 'read', (lessor) => Object.assign(lessor.list()[0], {remainingTtl: 5})),
  ],
  ['start', 'lacks a permission of user root to read a up to c', omit(PermissionCache, 'fill')],
  ['start', 'lacks the deletion of b at revision 4', omit(KeyIndex, 'restoreTombstone')],
  [
    'start',
    'lacks a compaction at revision 4',
    spoil(Applier, 'startCompaction', ({store}) => Object.assign(store.state, {compactRevision: -1})),
  ],
  ['start', 'has the consistent index', spoil(ConsistentIndex, 'reload', (index) => Object.assign(index, {term: 0}))],
  [
    'replay',
    'while it replays its log, m1 has the member',
    spoil(Cluster, 'updateAttributes', (cluster) => Object.assign(cluster.members()[0], {peerUrls: ['http://old:1']})),
  ],
  ['replay', 'lacks the voter', replace(RawNode, 'applyConfChange', (_node, real) => ({...real(), voters: []}))],
  [
    'own snapshot',
    'but has committed its database only up to index',
    replace(ConsistentIndex, 'commit', () => [].values()),
  ],
  [
    'own snapshot',
    'but its database has term 1 at index',
    spoil(ConsistentIndex, 'advance', (index) => Object.assign(index, {term: 1})),
  ],
  ['defragmentation', 'has the bucket lease with 0 records', dropRecords((key) => key === LEASE_7)],
  ['defragmentation', 'replaced database for its writes', omit(Batch, 'moveTo')],
  [
    'defragmentation',
    'has the data of entry',
    replace(Backend, 'defrag', (backend, real) => {
      backend.options = {...backend.options, hooksDefragCommit: false};
      return real();
    }),
  ],
  [
    'restore',
    'after a restore, m4 has the bucket meta',
    spoil(Tree, 'put', (tree) => tree.get('consistent_index') && !tree.get('x') && tree.put('x', new Uint8Array(1))),
  ],
])('%s: %s', async (event, message, defect, release = '3.6.14') => {
  const {findings} = await run(event, release, defect);
  const messages = findings.filter(({check}) => check === 'rebuilt-state').map((one) => one.message);
  expect(messages.join('\n')).toContain(message);
});

test.each(['3.4.45', '3.5.33', '3.6.14', '3.7.1'])('%s rebuilds every part correctly', async (release) => {
  for (const event of ['start', 'snapshot', 'defragmentation', 'restore'] as const) {
    const {failure, findings, leftOut} = await run(event, release);
    expect({event, failure, findings}).toEqual({event, failure: undefined, findings: []});
    expect(leftOut.map(({name}) => name)).not.toContain('rebuilt-state');
  }
});

test('a difference in a part with a known bug is no finding, and the record says so', async () => {
  // #19179: the deletion at the compacted revision is not restored.
  const {findings, leftOut} = await run('start', '3.5.17');
  expect(findings).toEqual([]);
  expect(leftOut).toContainEqual({kind: 'check', name: 'rebuilt-state'});
});
