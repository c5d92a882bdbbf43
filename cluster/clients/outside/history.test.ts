// The history of real clients: a correct cluster gives no finding, whatever they send, and a defect is found in it.
import {createHmac} from 'node:crypto';
import {expect, test} from 'vitest';
import {Random} from '../../../base/random.ts';
import {checkHistory} from '../../../checkers/check-history.ts';
import {checkRun} from '../../../checkers/check-run.ts';
import {evidenceOf} from '../../../checkers/run-evidence.ts';
import {encodeRunRecord} from '../../../history/record-text.ts';
import {recordOf} from '../../../library/journal/record.ts';
import type {CaseRun} from '../../../library/run/simulate.ts';
import {odd, served} from '../../../library/testing/through-gate.ts';
import type {WireLine} from '../../../library/testing/wire-client.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {NO_LEASE} from '../../../server-core/etcdserverpb/types.ts';
import {KEY_FILES, OWN_KEY} from '../../setup/token-key.ts';
import {drawOddRequest} from './testing/odd-requests.ts';

const messagesOf = ({findings}: Pick<CaseRun, 'findings'>) => findings.map(({rule, message}) => `${rule}: ${message}`);
const gapsOf = ({leftOut}: CaseRun) => leftOut.map(({name}) => name);
/** The rules that find something once the evidence is changed. */
const rulesAfter = ({evidence}: CaseRun, from: string | RegExp, to: string) => {
  const text = JSON.stringify(evidence);
  expect(text).toMatch(from);
  return checkRun(evidenceOf(JSON.parse(text.replace(from, to)))).map(({rule}) => rule);
};

function storedVerdict(run: CaseRun) {
  const record = recordOf(run, {title: 'odd', name: 'odd', options: {}, seed: 1, isBroken: false});
  return checkHistory(encodeRunRecord(record), {place: 'odd'}).verdict;
}

test('odd traffic through a partition: no finding, also from the stored record', async () => {
  const run = await odd({}, async (cluster) => {
    await cluster.sleep('1s');
    await cluster.fault({kind: 'partition', on: 'follower', for: '1s'});
    await cluster.sleep('1s');
  });
  expect(messagesOf(run)).toEqual([]);
  expect(run.evidence.operations.filter(({outcome}) => outcome.kind === 'ok').length).toBeGreaterThan(20);
  expect(storedVerdict(run)).toBe('ok');
});

test('odd traffic shows an entry that is applied twice', async () => {
  const run = await odd({members: 1, defects: {applyTwiceOneIn: 10}}, (cluster) => cluster.sleep('1s'));
  expect(run.findings.map(({check}) => check)).toContain('linearizability');
});

test('any fields in any RPC: no finding, and the record opens', async () => {
  const random = Random.fromSeed(1);
  // A member that is added ends the quorum.
  const methods = Object.keys(RPCS).filter((method) => RPCS[method].kind === 'unary' && !method.endsWith('MemberAdd'));
  const run = await served({members: 1, release: '3.7'}, async (clients) => {
    const line = clients.connect('m1');
    for (const method of [...methods, ...methods, ...methods])
      await line.call(method.split('.').at(-1), Buffer.from(drawOddRequest(random, method), 'base64'));
    // A put of the key k with field 15, which has 1.6 MB.
    const large = Buffer.concat([Uint8Array.of(10, 1, 107, 122, 128, 212, 97), Buffer.alloc(1_600_000)]);
    expect((await line.call('KV/Put', large)).error).toBe('etcdserver: request is too large');
  });
  expect(messagesOf(run)).toEqual([]);
  expect(storedVerdict(run)).toBe('ok');
});

test.each([
  ['3.3', '/v3beta'],
  ['3.7', '/v3'],
])('calls through the gateway of %s, by a real client and by the case', async (release, prefix) => {
  const [key, value] = [btoa('k'), btoa('v')];
  const run = await served({members: 1, release}, async (clients, cluster) => {
    const line = clients.connect('m1');
    const post = (path: string, body: object) => line.http('POST', `${prefix}/${path}`, JSON.stringify(body));
    const watched = post('watch', {create_request: {key, start_revision: 2}});
    await post('lease/grant', {ID: 7, TTL: 60});
    await post('kv/put', {key, value, lease: 7});
    await post('kv/put', {key, value, lease: 8});
    await post('lease/keepalive', {ID: 7});
    await cluster.members[0].http(`${prefix}/kv/put`, {method: 'POST', body: JSON.stringify({key, value})});
    await post('kv/txn', {success: [{request_range: {key}}]});
    await watched;
  });
  expect(messagesOf(run)).toEqual([]);
  const {operations, watches = [], leases = []} = run.evidence;
  expect(operations.map(({outcome}) => (outcome.kind === 'error' ? outcome.effect : outcome.kind))).toEqual([
    'ok',
    'none',
    'ok',
    'ok',
  ]);
  expect(watches[0]?.entries.map(({kind}) => kind)).toEqual(['created', 'events', 'events', 'cancelled']);
  expect(leases[0]?.renewals).toHaveLength(1);
  expect(rulesAfter(run, /("kind":"range","kvs":\[\{"key":"k","value":")v/, '$1w')).not.toEqual([]);
});

test('a lock without a lease whose client gives up: others may read the key that the member wrote', async () => {
  const run = await served({members: 1}, async (clients, cluster) => {
    const line = clients.connect('m1');
    await line.call('Lock/Lock', {name: 'l', lease: NO_LEASE});
    const waiting = line.call('Lock/Lock', {name: 'l', lease: NO_LEASE}, {withinUs: 500_000});
    await cluster.sleep('200ms');
    expect((await line.call('KV/Range', {key: 'l/', rangeEnd: 'l0'})).count).toBe(2);
    await waiting;
  });
  expect(messagesOf(run)).toEqual([]);
});

test('a member resigns for a candidate that gives up, and the candidate sends the same request later', async () => {
  const run = await served({members: 1}, async (clients) => {
    const line = clients.connect('m1');
    await line.call('KV/Compact', {revision: 0});
    const leaders = [];
    for (const lease of ['0000000000000001', '0000000000000002']) {
      await line.call('Lease/LeaseGrant', {id: lease, ttl: 60});
      leaders.push((await line.call('Election/Campaign', {name: 'e', lease}, {withinUs: 500_000})).leader);
    }
    await line.call('KV/Put', {key: 'k', value: 'v'});
    await line.call('KV/Put', {key: 'k', value: 'v'});
    await line.call('Election/Resign', {leader: {...leaders[0], key: 'e/2', revision: 3}});
  });
  expect(messagesOf(run)).toEqual([]);
  // A record with a compaction at revision 0 could not be opened.
  expect(run.evidence.compactions).toEqual([]);
});

test('a keep-alive whose client does not wait for the response has renewed the lease', async () => {
  const run = await served({members: 1}, async (clients, cluster) => {
    const line = clients.connect('m1');
    await cluster.sleep('3s');
    const {id} = await line.call('Lease/LeaseGrant', {ttl: 5});
    for (const waits of [false, true]) {
      await cluster.sleep('4s');
      const stream = line.stream('Lease/LeaseKeepAlive');
      stream.send({id});
      await cluster.sleep(waits ? '1s' : '100us');
      stream.cancel();
    }
  });
  expect(run.evidence.leases?.[0]?.renewals).toMatchObject([{ttl: 5}]);
  expect(messagesOf(run)).toEqual([]);
  expect(rulesAfter(run, 'Lease/LeaseKeepAlive', 'Other/Call')).toEqual(['expired-lease-renewed']);
});

test('watches with ids, fragments and a progress request; a missing event is found', async () => {
  const create = {key: 'k', rangeEnd: 'l', startRevision: 2, filters: [], prevKv: false, progressNotify: false};
  const run = await served({members: 1, flags: {'max-request-bytes': 400_000}}, async (clients, cluster) => {
    const line = clients.connect('m1');
    for (const key of ['k1', 'k2', 'k3', 'k4']) await line.call('KV/Put', {key, value: 'v'.repeat(300_000)});
    const stream = line.stream('Watch/Watch');
    for (const watchId of [5, 5, 6]) stream.send({create: {...create, watchId, fragment: watchId === 5}});
    await cluster.sleep('1s');
    stream.send({cancel: {watchId: 6}});
    await line.call('KV/Put', {key: 'k5', value: 'last'});
    stream.send({progress: {}});
    await cluster.sleep('1s');
  });
  const kinds = run.evidence.watches?.map(({entries}) =>
    entries.map((entry) => (entry.kind === 'events' && entry.fragment === true ? 'fragment' : entry.kind)).join(' '),
  );
  expect(kinds).toEqual(['created fragment events events progress cancelled', 'cancelled', 'created events cancelled']);
  expect(messagesOf(run)).toEqual([]);
  expect(gapsOf(run)).toContain('open-watches');
  expect(rulesAfter(run, /\{"type":"put","key":"k5"[^}]*\}/, '')).toContain('event-missed-before-progress');
});

test('a range in chunks is one read, and a snapshot is compared with the store', async () => {
  const run = await served({members: 1, release: '3.7'}, async (clients) => {
    const line = clients.connect('m1');
    for (let i = 10; i < 35; i++) await line.call('KV/Put', {key: `k${i}`, value: 'v'});
    for (const [name, request] of [
      ['KV/RangeStream', {key: 'k', rangeEnd: 'l'}],
      ['Maintenance/Snapshot', {}],
    ] as const) {
      const stream = line.stream(name);
      stream.send(request);
      await stream.ended;
      expect(stream.messages.length).toBeGreaterThan(1);
    }
  });
  expect(messagesOf(run)).toEqual([]);
  expect(run.evidence.operations.at(-1)?.outcome).toMatchObject({response: {count: 25, kvs: {length: 25}}});
  expect(rulesAfter(run, /"revision":26,"contents"/, '"revision":25,"contents"')).toEqual(['snapshot-of-other-data']);
});

/** Users root and u, of whom u may use the key `mine`. Returns a token of root. */
async function addUsers(line: WireLine): Promise<string> {
  const steps = [
    ...['root', 'u'].flatMap((name) => [
      ['UserAdd', {name, password: 'p'}] as const,
      ['RoleAdd', {name}] as const,
      ['UserGrantRole', {user: name, role: name}] as const,
    ]),
    ['RoleGrantPermission', {name: 'u', perm: {type: 'readwrite', key: 'mine', rangeEnd: ''}}] as const,
    ['AuthEnable', {}] as const,
  ];
  for (const [name, request] of steps) expect((await line.call(`Auth/${name}`, request)).error).toBeUndefined();
  return (await line.call('Auth/Authenticate', {name: 'root', password: 'p'})).token;
}

const putAs = async (line: WireLine, key: string, token = '') =>
  (await line.call('KV/Put', {key, value: 'v'}, {token})).error ?? 'ok';
const DENIED = 'etcdserver: permission denied';

test('users from tokens and certificates; a token may come from a login on another connection', async () => {
  const run = await served({}, async (clients, cluster) => {
    const [first, second] = [clients.connect('m1'), clients.connect('m2')];
    const root = await addUsers(first);
    await first.call('Auth/Authenticate', {name: 'u', password: 'p'});
    await first.call('Auth/UserChangePassword', {name: 'u', password: 'q'}, {token: root});
    const {token} = await second.call('Auth/Authenticate', {name: 'u', password: 'q'});
    await cluster.sleep('1s');
    expect([await putAs(first, 'mine', token), await putAs(first, 'other', token)]).toEqual(['ok', DENIED]);
    const named = clients.connect('m3', 'u');
    const results = [await putAs(named, 'mine'), await putAs(named, 'other'), await putAs(named, 'other', root)];
    expect(results).toEqual(['ok', DENIED, 'ok']);
    await putAs(first, 'other', 'unknown.1');
  });
  expect(run.evidence.operations.map(({user}) => user)).toEqual(['u', 'u', 'u', 'u', 'root', '(token)']);
  expect(messagesOf(run)).toEqual([]);
  expect(gapsOf(run)).toContain('unknown-tokens');
  expect(JSON.stringify(run.evidence)).not.toMatch(/"(token|password)":/);
  expect(rulesAfter(run, /"user":"root"(,"request":\{"kind":"put")/, '"user":"u"$1')).toEqual([
    'access-without-permission',
  ]);
});

test('the user of a JWT that was made elsewhere', async () => {
  const [name, secret] = [...KEY_FILES][0] ?? [];
  const flags = {'auth-token': `jwt,priv-key=${OWN_KEY}${name},sign-method=HS256`};
  const run = await served({members: 1, flags}, async (clients) => {
    const line = clients.connect('m1');
    await addUsers(line);
    const parts = [{alg: 'HS256'}, {username: 'u', revision: 1_000}];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    const token = `${signed}.${createHmac('sha256', secret ?? '')
      .update(signed)
      .digest('base64url')}`;
    expect([await putAs(line, 'mine', token), await putAs(line, 'other', token)]).toEqual(['ok', DENIED]);
  });
  expect(run.evidence.operations.map(({user}) => user)).toEqual(['u', 'u']);
  expect(messagesOf(run)).toEqual([]);
  expect(gapsOf(run)).not.toContain('unknown-tokens');
});

test.each(['2.3', '3.4'])('the v2 API of %s: plain keys are checked, and directories are not', async (release) => {
  const flags = release === '3.4' ? {'enable-v2': true} : {};
  const run = await served({release, flags}, async (clients) => {
    const line = clients.connect('m1');
    const watched = line.http('GET', '/v2/keys/p?wait=true&recursive=true');
    const requests = [
      ['PUT', '/p/k?prevExist=false', 'value=%C3%A4'],
      ['GET', '/p?quorum=false&recursive=false&sorted=false'],
      ['PUT', '/p/k?prevIndex=0', 'value=second'],
      ['GET', '/p/k?quorum=true'],
      ['PUT', '/d/k', 'value=v'],
      ['PUT', '/d/k', 'refresh=true&ttl=5'],
      ['POST', '/d', 'value=v'],
      ['DELETE', '/d?recursive=true'],
      ['GET', '/d/k'],
    ];
    const statuses = [];
    for (const [method = '', path, body] of requests)
      statuses.push((await line.http(method, `/v2/keys${path}`, body)).status);
    expect(statuses).toEqual([201, 200, 200, 200, 201, 200, 201, 200, 404]);
    expect((await watched).body).toContain('/p/k');
  });
  expect(messagesOf(run)).toEqual([]);
  expect(gapsOf(run)).toContain('v2-directories');
  expect(rulesAfter(run, /("action":"get","node":\{"key":"\/p\/k","value":")second/, '$1other')).toEqual([
    'v2-index-of-two-changes',
  ]);
});
