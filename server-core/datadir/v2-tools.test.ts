// `etcdctl migrate` and `etcdctl backup` against what the real tools of 3.3.25 and 3.4.23 made of the same data directory.
import {readFileSync} from 'node:fs';
import {gunzipSync} from 'node:zlib';
import {describe, expect, test} from 'vitest';
import {fromBytes} from '../../base/byte-string.ts';
import {bytesOf} from '../../base/env/file-image.ts';
import {decodeKeyValue} from '../etcdserverpb/kv-codec.ts';
import {backupV2} from './backup-v2.ts';
import {readDb} from './db-file.ts';
import {runImmediately} from './immediate.ts';
import type {DataFiles} from './memory-disk.ts';
import {MemoryDisk} from './memory-disk.ts';
import type {MigrateOptions} from './migrate-v2.ts';
import {migrateProgram} from './migrate-v2.ts';
import {describeEntry} from './request-text.ts';
import {dumpWal} from './wal-dump.ts';

interface Recorded {
  /** Files by path, in base64. */
  readonly before: Readonly<Record<string, string>>;
  /** Databases after `etcdctl migrate`, without and with --no-ttl. */
  readonly migrated: string;
  readonly withoutTtl: string;
  readonly backup: Readonly<Record<string, string>>;
  readonly backupWithV3: Readonly<Record<string, string>>;
}

/** Of the snapshot in the recorded directories. */
const SNAPSHOT_INDEX = 13;
const WALL_US = 1_798_000_000_000_000;
const DB = 'member/snap/db';
const bytes = (base64: string): Uint8Array => new Uint8Array(Buffer.from(base64, 'base64'));
const filesIn = (recorded: Readonly<Record<string, string>>): DataFiles =>
  new Map(Object.entries(recorded).map(([path, base64]) => [path, bytes(base64)]));

function recordedOf(release: string): Recorded {
  const file = new URL(`./testdata/v2-data-${release}.json.gz`, import.meta.url);
  return JSON.parse(gunzipSync(readFileSync(file)).toString()) as Recorded;
}

/** Every record of a database. */
function recordsIn(database: Uint8Array): string[] {
  const db = readDb('db', database);
  return db.bucketNames().flatMap((name) => {
    const records: string[] = [];
    db.bucket(name)?.forEach((key, value) => {
      records.push(JSON.stringify([name, key, fromBytes(value)]));
    });
    return records;
  });
}

/** Everything in a log but the ids of member and cluster, which are made from the time. */
function logIn(files: DataFiles) {
  const {entries, hardState, snapshots} = dumpWal(new Map([...files].filter(([path]) => path.endsWith('.wal'))));
  const shown = entries.map(({entry}) => {
    const {index, term, type} = entry;
    return {index, term, type, text: describeEntry(entry).text};
  });
  return {entries: shown, hardState, snapshots};
}

/** The database after `etcdctl migrate`. */
function migrated(before: DataFiles, options: Omit<MigrateOptions, 'dataDir'>): Uint8Array {
  const disk = new MemoryDisk(new Map([...before].map(([path, data]) => [`/etcd/${path}`, data])));
  const clock = {wallUs: () => WALL_US, monotonicUs: () => 0, onTimer: () => undefined};
  runImmediately(disk, (env) => migrateProgram({...options, dataDir: '/etcd'})({...env, clock: clock as never}));
  return disk.peek(`/etcd/${DB}`) ?? new Uint8Array(0);
}

describe.each(['3.3.25', '3.4.23'])('%s', (release) => {
  const recorded = recordedOf(release);
  /** Each time another copy: tools write into it. */
  const before = () => filesIn(recorded.before);

  test('migrate writes the same records', () => {
    expect(recordsIn(migrated(before(), {release}))).toEqual(recordsIn(bytes(recorded.migrated)));
    expect(recordsIn(migrated(before(), {release, noTtl: true}))).toEqual(recordsIn(bytes(recorded.withoutTtl)));
    expect(recordsIn(bytes(recorded.withoutTtl))).not.toEqual(recordsIn(bytes(recorded.migrated)));
  });

  test.each([false, true])('backup has the same files, entries and records; with v3: %s', (withV3) => {
    const expected = filesIn(withV3 ? recorded.backupWithV3 : recorded.backup);
    const made = backupV2(before(), {release, withV3, wallUs: WALL_US, walSegmentBytes: 100_000});
    expect([...made.keys()].sort()).toEqual([...expected.keys()].sort());
    expect(logIn(made)).toEqual(logIn(expected));
    expect(recordsIn(bytesOf(made.get(DB) ?? new Uint8Array(0)))).toEqual(
      recordsIn(bytes(recorded[withV3 ? 'backupWithV3' : 'backup'][DB] ?? '')),
    );
  });
});

describe('releases whose tools differ', () => {
  const before = () => filesIn(recordedOf('3.3.25').before);
  const keysOf = (release: string): Map<string, number> => {
    const found = new Map<string, number>();
    readDb('db', migrated(before(), {release}))
      .bucket('key')
      ?.forEach((_, value) => {
        const {key, modRevision} = decodeKeyValue(value);
        found.set(key, modRevision);
      });
    return found;
  };

  test('3.0.13 does not count changes of members, so later keys have lower revisions', () => {
    const [newer, older] = [keysOf('3.3.25'), keysOf('3.0.13')];
    // Names of in-order keys are made from the index.
    const names = (keys: ReadonlyMap<string, number>) => [...keys.keys()].filter((key) => !key.startsWith('/queue/'));
    expect(names(older)).toEqual(names(newer));
    expect(older.get('/dir/sub/b')).toBeLessThan(newer.get('/dir/sub/b') ?? 0);
  });

  test('3.0.12 reads a percent sign as a format and fails', () => {
    expect(() => migrated(before(), {release: '3.0.12'})).toThrow('failed to transform keys');
  });

  test('3.5 has no such command, and 3.0.13 no --no-ttl', () => {
    expect(() => migrated(before(), {release: '3.5.33'})).toThrow('unknown command "migrate" for "etcdctl"');
    expect(() => migrated(before(), {release: '3.0.13', noTtl: true})).toThrow('unknown flag: --no-ttl');
  });

  test('backups of 3.2 and older keep the whole log', () => {
    const made = backupV2(before(), {release: '3.2.32', wallUs: WALL_US, walSegmentBytes: 100_000});
    expect(made.has(DB)).toBe(false);
    const kept = logIn(before()).entries.filter(({index}) => index > SNAPSHOT_INDEX);
    expect(logIn(made).entries).toEqual(kept);
  });
});
