// Members of 2.0 to 2.3, alone and in clusters. Responses, and the hashes of snapshot files, are those of real members.
import {createHash} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {gunzipSync} from 'node:zlib';
import {describe, expect, test} from 'vitest';
import type {MemberOptions} from '../server/testing/lab.ts';
import {exchange, Lab, three} from '../server/testing/lab.ts';

/** As the real members were started. */
const ALONE: MemberOptions[] = [{name: 'm1', peerUrl: 'http://127.0.0.1:23801', clientUrl: 'http://127.0.0.1:23791'}];

/** After `PUT /v2/keys/a`: the index of the write, /version, and the hash of the snapshot at index 21. */
const REAL = [
  ['2.0.13', 3, 'etcd 2.0.13', '4c3fa2695e741b5b5685970089ca7ce764fe783d3d30945c54c60bf273c2b035'],
  [
    '2.1.3',
    4,
    '{"etcdserver":"2.1.3","etcdcluster":"2.1.0"}',
    '1464ae958a950dd7e64e5f6fb1a371c8c79e933566840da87027c77e88b87411',
  ],
  [
    '2.2.5',
    4,
    '{"etcdserver":"2.2.5","etcdcluster":"2.2.0"}',
    'd004214acd0d4a7f33c1c1a9371640b0556bd559604fb98fd9480b12f25e12df',
  ],
  [
    '2.3.8',
    4,
    '{"etcdserver":"2.3.8","etcdcluster":"2.3.0"}',
    '446bbd1af9b99ec19dc4f2d43a5da986caec87e6174347bc4bf680406cb88a4b',
  ],
] as const;

const RELEASES = REAL.map(([release]) => release);
const NAMES = ['m1', 'm2', 'm3'];

const set = (index: number): string =>
  `${index} {"action":"set","node":{"key":"/a","value":"1","modifiedIndex":${index},"createdIndex":${index}}}`;

test.each(REAL)('%s answers like the real one, and writes the same snapshot', (release, index, version, hash) => {
  const lab = new Lab(ALONE);
  lab.start('m1', release, {snapshotCount: 20});
  lab.pass(3);
  expect(lab.http('m1', 'PUT', '/v2/keys/a', 'value=1')).toBe(`201 ${set(index)}`);
  expect(lab.http('m1', 'GET', '/version')).toBe(`200 - ${version}`);
  expect(lab.http('m1', 'GET', '/health')).toBe('200 - {"health": "true"}');
  lab.pass(10);
  const file = lab.file('m1', 'snap/0000000000000002-0000000000000015.snap');
  expect(createHash('sha256').update(file).digest('hex')).toBe(hash);
});

test.each(REAL)('%s continues with the log of a real member', (release, index) => {
  const lab = new Lab(ALONE);
  const wal = gunzipSync(readFileSync(new URL(`testdata/wal-${release}.gz`, import.meta.url)));
  const path = '/etcd/member/wal/0000000000000000-0000000000000000.wal';
  lab.world.machine('m1').disk.importFile(path, new Uint8Array(wal));
  lab.start('m1', release);
  lab.pass(3);
  // It has published itself once more.
  const read = set(index).replace(`${index} {"action":"set"`, `${index + 1} {"action":"get"`);
  expect(lab.http('m1', 'GET', '/v2/keys/a?quorum=true')).toBe(`200 ${read}`);
});

describe.each(RELEASES)('three members of %s', (release) => {
  const started = (): Lab => {
    const lab = new Lab(three);
    lab.startAll(release, {snapshotCount: 30});
    return lab;
  };

  test('keep a write through the end of the leader and a power cut of all', () => {
    const lab = started();
    expect(lab.http('m2', 'PUT', '/v2/keys/a', 'value=1')).toMatch(/^201 /);
    const leader = NAMES.find((name) => lab.running.get(name)?.isLeader) ?? '';
    lab.kill(leader);
    lab.pass(5);
    const other = NAMES.find((name) => name !== leader) ?? '';
    expect(lab.http(other, 'PUT', '/v2/keys/b', 'value=2')).toMatch(/^201 /);
    for (const name of NAMES) lab.world.machine(name).powerOff();
    lab.startAll(release);
    expect(lab.http(leader, 'GET', '/v2/keys/a?quorum=true')).toContain('"value":"1"');
    expect(lab.http(leader, 'GET', '/v2/keys/b?quorum=true')).toContain('"value":"2"');
    expect(lab.deaths).toEqual([]);
  });

  test('bring one that was away for two snapshots up to date', () => {
    const lab = started();
    lab.kill('m3');
    lab.pass(5);
    expect(lab.http('m1', 'PUT', '/v2/keys/a', 'value=1')).toMatch(/^201 /);
    lab.pass(40);
    // As if more than 5000 entries had been written.
    for (const name of ['m1', 'm2']) {
      const storage = lab.running.get(name)?.raft.storage;
      storage?.compact(storage.snapshot().metadata.index);
    }
    lab.start('m3', release);
    lab.pass(5);
    expect(lab.http('m3', 'GET', '/v2/keys/a')).toContain('"value":"1"');
    expect(lab.notes.filter((note) => note.startsWith('m3 installed a snapshot'))).toHaveLength(1);
  });
});

test('a leader of 2.3 that is cut off stays leader, and its reads are old; one of 3.0 steps down', () => {
  const rolesAfter = (release: string): string[] => {
    const lab = new Lab(three);
    lab.startAll(release);
    const leader = NAMES.find((name) => lab.running.get(name)?.isLeader) ?? '';
    const others = NAMES.filter((name) => name !== leader);
    lab.world.network.cut(
      others.flatMap((name): [string, string][] => [
        [leader, name],
        [name, leader],
      ]),
    );
    lab.pass(10);
    return NAMES.map((name) => lab.running.get(name)?.raft.node.role ?? '').sort();
  };
  expect(rolesAfter('2.3.8')).toEqual(['follower', 'leader', 'leader']);
  expect(rolesAfter('3.0.17').filter((role) => role === 'leader')).toHaveLength(1);
});

test('a cluster is upgraded member by member from 2.0 to 3.1 and keeps its keys', () => {
  const lab = new Lab(three);
  lab.startAll('2.0.13');
  lab.http('m1', 'PUT', '/v2/keys/a', 'value=1');
  const versions: (string | undefined)[] = [];
  for (const release of ['2.1.3', '2.2.5', '2.3.8', '3.0.17', '3.1.20']) {
    for (const name of NAMES) {
      lab.swap(name, release);
      versions.push(lab.running.get('m1')?.cluster.version);
    }
    expect(lab.http('m2', 'GET', '/v2/keys/a?quorum=true')).toContain('"value":"1"');
  }
  expect(versions).toEqual([
    // The cluster has no version as long as 2.0 leads.
    ...versions.slice(0, 2),
    '2.1.0',
    ...['2.1.0', '2.1.0', '2.2.0'],
    ...['2.2.0', '2.2.0', '2.3.0'],
    ...['2.3.0', '2.3.0', '3.0.0'],
    ...['3.0.0', '3.0.0', '3.1.0'],
  ]);
  expect(lab.deaths).toEqual([]);
});

test('2.2 exits in a cluster of 2.3; 2.1 in one of 2.2 does not notice', () => {
  const downgraded = (from: string, to: string): string[] => {
    const lab = new Lab(three);
    lab.startAll(from);
    lab.swap('m1', to);
    return lab.deaths;
  };
  expect(downgraded('2.3.8', '2.2.5')).toEqual([
    expect.stringContaining(
      'cluster cannot be downgraded (current version: 2.2.5 is lower than determined cluster version: 2.3).',
    ),
  ]);
  expect(downgraded('2.2.5', '2.1.3')).toEqual([]);
});

test.each([
  ['3.1.17', "failed to find database snapshot file (snap: snapshot file doesn't exist)"],
  ['3.2.32', "database snapshot file path error: snap: snapshot file doesn't exist"],
])('%s has its own message for a snapshot of 2.3 without a database', (release, message) => {
  const lab = new Lab(ALONE);
  lab.startAll('2.3.8', {snapshotCount: 5});
  for (const next of ['3.0.17', release]) lab.swap('m1', next);
  expect(lab.deaths).toEqual([expect.stringContaining(`recovering backend from snapshot error: ${message}`)]);
});

test.each(['2.3.8', '3.0.17'])(
  '%s with --strict-reconfig-check keeps its only member, and adds one at a time',
  (release) => {
    const lab = new Lab(ALONE);
    lab.startAll(release, {flags: {'strict-reconfig-check': 'true'}});
    const headers = {'content-type': 'application/json'};
    const requests = [
      {method: 'DELETE', target: `/v2/members/${lab.running.get('m1')?.id}`, headers, body: ''},
      ...[7, 9].map((port) => ({
        method: 'POST',
        target: '/v2/members',
        headers,
        body: `{"peerURLs":["http://x:${port}"]}`,
      })),
    ];
    const startUs = lab.world.nowUs;
    const sent = requests.map((request) => lab.run((env) => exchange(env, 'm1', request)));
    expect(sent.map(({status}) => status)).toEqual([500, 201, 500]);
    // None of them is a timeout.
    expect(lab.world.nowUs - startUs).toBeLessThan(5_000_000);
    for (const {body} of sent.filter(({status}) => status === 500))
      expect(body).toBe('{"message":"Internal Server Error"}');
  },
);

test.each(['2.0.13', '2.3.8', '3.0.17'])('%s confirms the removal of its only member, and stops', (release) => {
  const lab = new Lab(ALONE);
  lab.startAll(release);
  const request = {method: 'DELETE', target: `/v2/members/${lab.running.get('m1')?.id}`, headers: {}, body: ''};
  expect(lab.run((env) => exchange(env, 'm1', request)).status).toBe(204);
  lab.pass(3);
  expect(lab.deaths.join()).not.toContain('removed all voters');
  expect(lab.running.has('m1')).toBe(false);
});
