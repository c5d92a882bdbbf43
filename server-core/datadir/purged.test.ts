// Old WAL segments are no part of an import, but never hide damage: releases that save a snapshot's file first read the whole log at a start.
import {expect, test} from 'vitest';
import {Lab, three} from '../server/testing/lab.ts';
import {purged} from './purged.ts';
import {dumpWal} from './wal-dump.ts';

const ROOT = '/etcd/member';

/** A member with small segments, whose oldest one is deleted, as etcd deletes it after some time. */
function filesOfMember(isComplete = false): Map<string, Uint8Array> {
  const [m1] = three;
  const lab = new Lab(m1 === undefined ? [] : [m1]);
  lab.start('m1', '3.5.16', {walSegmentBytes: 4_096, snapshotCount: 50, snapshotCatchUpEntries: 5});
  lab.pass(3);
  lab.put(300);
  lab.pass(1);
  const {disk} = lab.world.machine('m1');
  const files = new Map<string, Uint8Array>();
  for (const path of disk.paths()) {
    if (path.startsWith(`${ROOT}/`) && !path.endsWith('/')) files.set(path, disk.peek(path) ?? new Uint8Array(0));
  }
  const first = [...files.keys()].filter((path) => path.endsWith('.wal')).sort()[0];
  if (!isComplete) files.delete(first ?? '');
  return files;
}

test('segments that are older than the newest snapshot are removed, unless one is damaged', () => {
  const files = filesOfMember();
  const oldest = [...files.keys()].filter((path) => path.endsWith('.wal')).sort()[0] ?? '';
  expect(purged(new Map(files)).has(oldest)).toBe(false);
  const damaged = (files.get(oldest) ?? new Uint8Array(0)).slice();
  damaged[200] = (damaged[200] ?? 0) ^ 1;
  const all = new Map(files).set(oldest, damaged);
  expect([...purged(all, undefined, dumpWal(all)).keys()]).toEqual([...all.keys()]);
});

test('a complete log stays so if a release that needs it can start on it', () => {
  const files = filesOfMember(true);
  expect([purged(files).size, purged(files, ['3.4.8', '3.5.16']).size]).toEqual([files.size, files.size]);
  expect(purged(files, ['3.5.16', '3.6.14']).size).toBeLessThan(files.size);
});
