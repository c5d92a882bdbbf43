// Members of etcd 0.4, alone and in clusters. What one member answers, and the first bytes of its log, are those of a real 0.4.9.
import {createHash} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {gunzipSync} from 'node:zlib';
import {expect, test} from 'vitest';
import type {LogEntry} from './goraft/entry.ts';
import {decodeRecords, encodeRecord} from './goraft/entry.ts';
import {OldLab} from './testing/lab.ts';

/** As the real members were started. */
const ALONE = [{name: 'm1', peerUrl: 'http://127.0.0.1:27001', clientUrl: 'http://127.0.0.1:24001'}];
const URLS = {peerUrl: 'http://127.0.0.1:27001', clientUrl: 'http://127.0.0.1:24001'};
const ALL = '/v2/keys/?recursive=true&sorted=true';

/** The files of a real member, by path. */
function filesOf(name: string): Readonly<Record<string, string>> {
  const packed = readFileSync(new URL(`testdata/${name}-0.4.9.json.gz`, import.meta.url));
  return JSON.parse(gunzipSync(packed).toString()) as Readonly<Record<string, string>>;
}

/** A lab with these files on the disk of m1. */
function labWith(name: string): OldLab {
  const lab = new OldLab(ALONE);
  for (const [path, text] of Object.entries(filesOf(name)))
    lab.world.machine('m1').disk.importFile(`/etcd/${path}`, new Uint8Array(Buffer.from(text, 'latin1')));
  // It is there before the first snapshot.
  lab.world.machine('m1').disk.setPermissions('/etcd/snapshot', 0o700);
  return lab;
}

/** `/a=2 /c=created`: the keys in a recursive answer, with the index of their last change. */
function keysIn(answer: string): string {
  return [...answer.matchAll(/"key":"([^"]+)","value":"([^"]+)"[^}]*?"modifiedIndex":(\d+)/g)]
    .map(([, key, value, index]) => `${key}=${value}@${index}`)
    .join(' ');
}

test('the first member serves keys', () => {
  const lab = new OldLab();
  lab.startOld('m1');
  lab.pass(1);
  expect(lab.deaths).toEqual([]);
  expect(lab.http('m1', 'GET', '/version')).toBe('200 - etcd 0.4.9');
  expect(lab.http('m1', 'PUT', '/v2/keys/a', 'value=1')).toBe(
    '201 3 {"action":"set","node":{"key":"/a","value":"1","modifiedIndex":3,"createdIndex":3}}',
  );
  expect(lab.http('m1', 'POST', '/v2/keys/q', 'value=x')).toBe(
    '201 4 {"action":"create","node":{"key":"/q/4","value":"x","modifiedIndex":4,"createdIndex":4}}',
  );
  // The index of a quorum read is that of the key.
  expect(lab.http('m1', 'GET', '/v2/keys/a?quorum=true')).toMatch(/^200 3 /);
  expect(lab.http('m1', 'GET', '/v2/keys/_etcd/config')).toContain(
    '"value":"{\\"activeSize\\":9,\\"removeDelay\\":1800,\\"syncInterval\\":5}"',
  );
  expect(lab.http('m1', 'PUT', '/v2/keys/a', 'prevExist=true')).toBe(
    '400 4 {"errorCode":204,"message":"Value or TTL is required in POST form","cause":"Update","index":4}',
  );
});

test('three members keep a write through the end of the leader', () => {
  const lab = new OldLab();
  lab.startThree();
  expect(lab.deaths).toEqual([]);
  expect(lab.leader).toBe('m1');
  expect(lab.http('m1', 'PUT', '/v2/keys/a', 'value=1')).toMatch(/^201 /);
  expect(lab.http('m2', 'PUT', '/v2/keys/a', 'value=2')).toBe('307 -');
  expect(lab.http('m2', 'GET', '/v2/keys/a')).toContain('"value":"1"');
  lab.kill('m1');
  lab.pass(3);
  expect(lab.leader).toMatch(/^m[23]$/);
  expect(lab.http(lab.leader, 'PUT', '/v2/keys/b', 'value=2')).toMatch(/^201 /);
  lab.startOld('m1');
  lab.pass(3);
  expect(lab.http('m1', 'GET', '/v2/keys/b')).toContain('"value":"2"');
  expect(lab.deaths).toEqual([]);
});

test('the log of one member has the bytes of a real one', () => {
  const lab = new OldLab(ALONE);
  lab.startOld('m1', URLS);
  lab.pass(1);
  const real = new Uint8Array(Buffer.from(filesOf('log')['log'] ?? '', 'latin1'));
  const {entries} = decodeRecords(real);
  expect(Buffer.concat(entries.map(encodeRecord)).equals(real)).toBe(true);
  // Joining, the first entry of the new leader, and the settings of the cluster; the last two come in any order.
  const begins = (log: readonly LogEntry[]): string[] =>
    log
      .slice(0, 3)
      .map(({command, content = new Uint8Array()}) => command + new TextDecoder().decode(content))
      .sort();
  const own = decodeRecords(lab.world.machine('m1').disk.peek('/etcd/log') ?? new Uint8Array());
  expect(begins(own.entries)).toEqual(begins(entries));
});

test.each(['log', 'snapshot'])('a member continues with the %s of a real one', (name) => {
  const lab = labWith(name);
  lab.startOld('m1', URLS);
  lab.pass(2);
  expect(lab.deaths).toEqual([]);
  const after = '/after=2@14 /c=created@5 /d/x=below@9 /made=x@15 /q/16=second@16 /q/8=first@8';
  // A snapshot has the indexes of creations only.
  const [a, s] = name === 'log' ? [4, 7] : [3, 6];
  expect(keysIn(lab.http('m1', 'GET', ALL))).toBe(`/a=2@${a} ${after} /s=2@${s} /t=long@10`);
});

// What real members of 2.0.13 had after the same start. Keys that were created with prevExist=false are lost unless a snapshot has them.
test.each([
  ['log', '/a=2@3 /after=2@12 /d/x=below@7 /q/13=second@13 /q/6=first@6 /s=2@5 /t=long@8'],
  ['snapshot', '/a=2@3 /after=2@14 /c=created@5 /d/x=below@9 /q/15=second@15 /q/8=first@8 /s=2@6 /t=long@10'],
])('2.0.13 converts the %s of a real member, with the same losses', (name, keys) => {
  const lab = labWith(name);
  lab.start('m1', '2.0.13');
  lab.pass(4);
  expect(lab.deaths).toEqual([]);
  expect(keysIn(lab.http('m1', 'GET', ALL))).toBe(keys);
  expect(lab.http('m1', 'GET', '/v2/members')).toBe(
    '200 - {"members":[{"id":"b2d7b835ca9f3eef","name":"m1","peerURLs":["http://127.0.0.1:27001"],"clientURLs":["http://127.0.0.1:24001"]}]}',
  );
  if (name === 'snapshot') {
    const file = lab.file('m1', 'snap/0000000000000001-0000000000000013.snap');
    expect(createHash('sha256').update(file).digest('hex')).toBe(
      '1661acf0fe83cd593a3285fa5eb4bc79aec0b2fa0961a35ce19d6d4fc3ee039b',
    );
  }
});

// A real 2.0.13 does the same: "Error converting entry 7, unregistered command type etcd:get", then "restart member … at commit index 0".
test('2.0.13 does not convert a log with a quorum read, and its next start finds no data', () => {
  const lab = new OldLab(ALONE);
  lab.startOld('m1', URLS);
  lab.pass(1);
  lab.http('m1', 'PUT', '/v2/keys/a', 'value=1');
  expect(lab.http('m1', 'GET', '/v2/keys/a?quorum=true')).toMatch(/^200 /);
  lab.kill('m1');
  lab.start('m1', '2.0.13');
  lab.pass(1);
  expect(lab.deaths).toEqual([expect.stringMatching(/Error converting entry \d+, unregistered command type etcd:get/)]);
  lab.start('m1', '2.0.13');
  lab.pass(5);
  expect(lab.running.get('m1')?.hasLeader).toBe(false);
  expect(lab.running.get('m1')?.appliedIndex).toBe(0);
});

test('2.2 ignores the data of 0.4 and begins without keys', () => {
  const lab = labWith('log');
  lab.start('m1', '2.2.5');
  lab.pass(4);
  expect(lab.http('m1', 'GET', '/v2/keys/a')).toMatch(/^404 /);
});

test('a member that is one too many becomes a standby, and gets a place when one is free', () => {
  const lab = new OldLab();
  const cluster = {activeSize: 3, removeDelay: 4, syncInterval: 1};
  lab.startThree({cluster});
  lab.world.addMachine('m4');
  lab.startOld('m4');
  lab.pass(2);
  expect(lab.old.get('m4')?.member).toBeUndefined();
  expect(lab.http('m4', 'GET', '/v2/keys/')).toMatch(/^307 .*m1:2379/);
  lab.kill('m3');
  // The leader removes the silent member, and the standby looks for a place.
  lab.pass(8);
  expect(lab.http('m4', 'GET', '/v2/machines')).toBe('200 - http://m1:2379, http://m2:2379, http://m4:2379');
  // The one that was removed finds no place.
  lab.startOld('m3');
  lab.pass(3);
  expect(lab.old.get('m3')?.member).toBeUndefined();
  expect(lab.deaths).toEqual([]);
});

test('a member that was away for two snapshots receives the store', () => {
  const lab = new OldLab();
  lab.startThree({snapshotCount: 250});
  lab.kill('m3');
  expect(lab.http('m1', 'PUT', '/v2/keys/a', 'value=1')).toMatch(/^201 /);
  lab.pass(300);
  lab.startOld('m3', {snapshotCount: 250});
  lab.pass(5);
  expect(lab.http('m3', 'GET', '/v2/keys/a')).toContain('"value":"1"');
  expect(lab.old.get('m3')?.member?.raft.snapshot?.lastIndex).toBeGreaterThan(250);
  expect(lab.deaths).toEqual([]);
});

test('a single member can lose acknowledged writes in a power failure, because it does not wait for fsync', () => {
  const lab = new OldLab();
  const kept = Array.from({length: 8}, (_, round) => {
    lab.startOld('m1');
    lab.pass(1);
    expect(lab.http('m1', 'PUT', `/v2/keys/k${round}`, 'value=1')).toMatch(/^201 /);
    lab.world.machine('m1').powerOff();
    lab.startOld('m1');
    lab.pass(1);
    const status = lab.http('m1', 'GET', `/v2/keys/k${round}`).slice(0, 3);
    lab.kill('m1');
    return status;
  });
  expect(new Set(kept)).toEqual(new Set(['200', '404']));
});
