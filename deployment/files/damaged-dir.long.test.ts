// Damaged data directories: a real member and a simulated one do the same on them, and all commands say so.

import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import {sizeWithoutZeros} from '../../base/byte-string.ts';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {dataDirImportCommand} from '../../cli/data-dir/data-dir-import.ts';
import {dataDirInspectCommand} from '../../cli/data-dir/data-dir-inspect.ts';
import {upgradeCommand} from '../../cli/upgrade/upgrade-command.ts';
import {reasonIn} from '../../cluster/engines/binary/last-words.ts';
import type {Member} from '../../library/run/member.ts';
import type {Context} from '../../library/run/simulate.ts';
import {runCase} from '../../library/run/simulate.ts';
import {startsOn} from './damaged-dir.ts';

const DB = 'member/snap/db';
const NO_DATABASE = "failed to find database snapshot file (snap: snapshot file doesn't exist)";

const read = ({files}: Member, path: string): Uint8Array => files.read(path) ?? new Uint8Array(0);
const named = ({files}: Member, end: string): string[] => files.list().filter((path) => path.endsWith(end));

/** Writes the file of that name, changed. */
function change(member: Member, path: string | undefined, edit: (bytes: Uint8Array) => Uint8Array | undefined): void {
  const bytes = read(member, path ?? '').slice();
  member.files.write(path ?? '', edit(bytes) ?? bytes);
}

/** Where the records of a preallocated segment end. */
const usedBytes = (segment: Uint8Array): number => sizeWithoutZeros(segment);
const segmentOf = (member: Member): string | undefined => named(member, '.wal')[0];

/** The first two children of each branch become the same page. */
function shareChild(bytes: Uint8Array): Uint8Array {
  for (let at = 8_192; at < bytes.length; at += 4_096)
    if (bytes[at + 8] === 1) bytes.copyWithin(at + 40, at + 24, at + 32);
  return bytes;
}

/** What is done to the directory, and the last message of 3.5.16; undefined: it runs; null: that depends on the pages. */
const DAMAGES: readonly [string, string | undefined | null, (member: Member, old: Uint8Array) => void][] = [
  ['an old database', NO_DATABASE, (member, old) => member.files.write(DB, old)],
  ['no database', NO_DATABASE, (member) => member.files.remove(DB)],
  ['an empty database', NO_DATABASE, (member) => member.files.write(DB, new Uint8Array(0))],
  ['a cut database', 'fatal error: fault', (member) => change(member, DB, (bytes) => bytes.subarray(0, 8_192))],
  ['half a database', null, (member) => change(member, DB, (bytes) => bytes.subarray(0, 20_480))],
  ['a database without metas', 'invalid database', (member) => change(member, DB, (bytes) => bytes.fill(0, 0, 8_192))],
  [
    'a page that is used twice',
    'freepages: failed to get all reachable pages',
    (member) => change(member, DB, shareChild),
  ],
  ['a lost WAL', undefined, (member) => member.files.remove('member/wal')],
  [
    'an empty segment',
    'cannot use none as id',
    (member) => change(member, segmentOf(member), (bytes) => bytes.subarray(0, 0)),
  ],
  [
    'a flipped bit in the last record',
    'walpb: crc mismatch',
    (member) =>
      change(member, segmentOf(member), (bytes) => {
        const at = usedBytes(bytes) - 12;
        bytes[at] = (bytes[at] ?? 0) ^ 1;
        return bytes;
      }),
  ],
  [
    'half a log',
    undefined,
    (member) => change(member, segmentOf(member), (bytes) => bytes.subarray(0, (usedBytes(bytes) >> 1) + 1)),
  ],
  [
    'a torn end',
    undefined,
    (member) => change(member, segmentOf(member), (bytes) => bytes.subarray(0, usedBytes(bytes) - 5)),
  ],
  [
    'a damaged .snap',
    undefined,
    (member) => change(member, named(member, '.snap').at(-1), (bytes) => bytes.fill(1, 300, 310)),
  ],
];

/** Writes so much that the member takes snapshots and its keys need a branch page; returns the database of the beginning. */
async function use({cluster, client}: Context): Promise<Uint8Array> {
  const [member] = cluster.members;
  await client.put('a', 'first');
  await member.stop();
  const old = read(member, DB);
  await member.start();
  for (let i = 0; i < 60; i++) await client.put('a', `${i}`.padEnd(100));
  await member.stop();
  return old;
}

/** Some loggers add the path, and each bbolt describes a page in its own way. */
const plain = (said: string | boolean | undefined): string | boolean | undefined =>
  typeof said === 'string'
    ? said.replace(/^cannot open database at \S+ \((.*)\)$/, '$1').replace(/^(freepages: .*?) \(.*/, '$1')
    : said;

/** Its last message, or whether it accepts writes. */
async function tried(member: Member, context: Context): Promise<string | boolean> {
  const exit = await member.start().then(
    () => undefined,
    (error: Error) => reasonIn(error.message.replace(/^m1 \([^)]*\) exited: /, '')),
  );
  if (exit !== undefined) return exit;
  const client = context.cluster.client({timeout: '5s'});
  const accepts = await client.put('a', 'b').then(
    () => true,
    () => false,
  );
  await member.kill();
  return accepts;
}

const REAL = findRealBinaries();
/** 3.3 reads a database only where it needs it. */
const RELEASES = [...REAL.keys()].filter((release) => release !== '3.3.25');

test.runIf(REAL.size > 0).each(sampled(RELEASES, 1))('a real %s does what the simulation says', async (release) => {
  const cluster = {
    members: 1,
    etcd: {[release]: `${REAL.get(release)}/etcd`},
    // Each start waits for an election. A sole member cannot lose one, however short the timeout is.
    flags: {'snapshot-count': 20, 'heartbeat-interval': 10, 'election-timeout': 100},
  };
  const run = await runCase(cluster, async (context) => {
    const [member] = context.cluster.members;
    const old = await use(context);
    const whole = await member.copyData();
    for (const [name, exit, damage] of DAMAGES) {
      damage(member, old);
      const files = new Map(member.files.list().map((path) => [path, read(member, path)]));
      const [start] = startsOn({root: '', files}, [release]);
      const real = await tried(member, context);
      expect.soft(plain(start?.exit ?? start?.acceptsWrites), name).toEqual(plain(real));
      if (release === '3.5.16' && exit !== null) expect.soft(plain(start?.exit), name).toBe(exit);
      await member.wipe();
      await member.putData(whole);
    }
  });
  expect(run.failure).toBeUndefined();
});

test('upgrade, import and inspect say the same, with exit code 1', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-damaged-'));
  onTestFinished(() => {
    rmSync(folder, {recursive: true});
    vi.restoreAllMocks();
  });
  await runCase({members: 1, release: '3.5.16', flags: {'snapshot-count': 10}}, async (context) => {
    const [member] = context.cluster.members;
    member.files.write(DB, await use(context));
    for (const path of member.files.list()) {
      mkdirSync(dirname(join(folder, path)), {recursive: true});
      writeFileSync(join(folder, path), read(member, path));
    }
  });
  const printed: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void printed.push(line));
  vi.spyOn(console, 'error').mockImplementation((line: string) => void printed.push(line));
  const line = (release: string): string => `${folder}: etcd ${release} will exit with "${NO_DATABASE}"`;
  expect(await upgradeCommand({dataDir: folder, to: '3.6.14', by: 'in-place', realTime: []})).toBe(1);
  expect(printed[0]).toBe(`NOT SAFE. The data directory ${folder} is damaged.`);
  expect(printed).toContain(line('3.6.14'));
  for (const command of [() => dataDirImportCommand([folder], {seed: '1'}), () => dataDirInspectCommand(folder, {})]) {
    printed.length = 0;
    expect(command()).toBe(1);
    expect(printed).toContain(line('3.5.16'));
  }
});
