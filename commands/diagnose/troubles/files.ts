// commands/diagnose/troubles/files.ts: damaged files and failing disks.

import {must} from '../../../base/assert.ts';
import {copyFirst} from '../../../base/copy-first.ts';
import type {Files} from '../../../library/api/member.ts';
import {ERR_CORRUPT} from '../../../server-core/rpctypes/errors.ts';
import type {Provocation, Troubles} from '../trouble.ts';

const DATABASE = 'member/snap/db';
const PAGE_SIZE = 4096;

/** `hasSnapshot`: the member has taken raft snapshots. */
const damaged = (damage: (files: Files) => void, hasSnapshot = false): Provocation => ({
  flags: hasSnapshot ? {'snapshot-count': 10} : {},
  run: async ({first, write, restart}) => {
    await write(30);
    await first.stop();
    damage(first.files);
    await restart(first);
  },
});

/** Changes the files whose names end like this. */
const changed = (end: string, change: (bytes: Buffer) => Uint8Array | undefined) => (files: Files) => {
  for (const path of files.list().filter((one) => one.endsWith(end))) {
    const bytes = change(Buffer.from(must(files.read(path), 'it is listed')));
    if (bytes === undefined) files.remove(path);
    else files.write(path, bytes);
  }
};

const removed = (end: string) => changed(end, () => undefined);

/** A record begins with its length, which is followed by its type. */
const SECOND_RECORD = 16;
const inValue = (bytes: Buffer): Buffer => bytes.fill('y', bytes.indexOf('value'), bytes.indexOf('value') + 2);

/** Each page after the two of the meta data begins with its id, its flags and the number of its elements. */
const eachPage = (change: (page: Buffer) => void) =>
  changed(DATABASE, (bytes) => {
    for (let at = 2 * PAGE_SIZE; at < bytes.length; at += PAGE_SIZE) change(bytes.subarray(at, at + PAGE_SIZE));
    return bytes;
  });

const BRANCH_FLAG = 1;
/** Both of the first two children of a branch are the same page. */
const sharedChild = (page: Buffer): void => {
  if (page[8] === BRANCH_FLAG) page.copy(page, 40, 24, 32);
};

const REPLACE = copyFirst(
  'If the other members are healthy and have a quorum, remove this one, and add it again on an empty directory. Otherwise remove nothing, and follow the steps of `recover`: the log often still has every write, which a backup has not.',
);
const AFTER_POWER_LOSS =
  'It usually follows a power cut on a disk that ignores fsync, a full disk, or a copy of a running member.';

const failing = (kind: 'disk-full' | 'fsync-error'): Provocation => ({
  run: async ({cluster, client, first}) => {
    await cluster.fault({kind, on: first});
    // The WAL has room in advance, but the database must grow for this.
    await client.put('k', 'v'.repeat(500_000)).catch(() => undefined);
    await cluster.sleep('1s');
  },
});

export const FILE_TROUBLES = {
  'damaged-wal': {
    title: 'The write-ahead log is damaged or incomplete',
    check: `\`etcdsim data-dir inspect DIR\` names the file and the place. ${AFTER_POWER_LOSS}`,
    remedy: REPLACE,
    // etcd: wal/wal.go, etcdserver/storage.go, raft.
    reported: {
      decisive: [
        'wal: crc mismatch',
        'failed to read wal, cannot be repaired',
        'read wal error',
        'wal: snapshot not found',
        'wal: snapshot mismatch',
        'wal: conflicting metadata',
        'wal: slice bounds out of range',
        ['is out of range [', 'state.commit'],
      ],
      except: ['file already locked', 'permission denied'],
    },
    leadsTo: ['no-quorum', 'slow-disk', 'no-answer', 'stopped-from-outside'],
    provocations: [
      damaged(changed('.wal', inValue)),
      damaged(changed('.wal', (bytes) => bytes.fill(0x7f, SECOND_RECORD, SECOND_RECORD + 7))),
      damaged(changed('.wal', (bytes) => bytes.fill(0x0f, SECOND_RECORD + 8, SECOND_RECORD + 10))),
      damaged(changed('.wal', (bytes) => bytes.subarray(0, 0))),
      damaged((files) => {
        const path = must(
          files.list().find((one) => one.endsWith('.wal')),
          'a member has a log',
        );
        files.write(path.replace(/0\.wal$/, '9.wal'), must(files.read(path), 'it is listed'));
        files.remove(path);
      }),
    ],
  },
  'damaged-database': {
    title: 'The database, member/snap/db, is damaged',
    check: `\`etcdsim data-dir inspect DIR\` or \`bbolt check\` names the pages. ${AFTER_POWER_LOSS}`,
    remedy: REPLACE,
    // bbolt, and etcd's mvcc. etcd-io/etcd#10010, #13406, #15498, #16222, #10466, rancher/rancher#19464.
    reported: {
      decisive: [
        'already freed',
        'invalid page type',
        'invalid page allocation',
        'above high water mark',
        'signal sigbus',
        'unexpected type/flags',
        'invalid freelist page',
        'mvcc.bytestorev',
        // A key in place of a revision.
        'slice bounds out of range [:8] with capacity',
        'cannot find rev',
        'failed to unmarshal mvccpb.keyvalue',
        'with an unexpected smaller revision',
        ['failed to open database', 'checksum error', 'version mismatch'],
      ],
      other: [
        'unexpected fault address',
        'range failed to find revision pair',
        'bolt.(*cursor)',
        'bolt.(*freelist)',
        'bolt.(*node)',
        'bolt.(*tx).check',
      ],
    },
    leadsTo: ['members-differ', 'no-quorum', 'slow-disk', 'no-answer', 'stopped-from-outside'],
    provocations: [
      damaged(changed(DATABASE, (bytes) => bytes.fill(0, 0, 2 * PAGE_SIZE))),
      damaged(changed(DATABASE, (bytes) => bytes.subarray(0, PAGE_SIZE))),
      damaged(eachPage((page) => page.fill(0))),
      damaged(eachPage((page) => page.fill(0, 8, 10))),
      damaged(eachPage(sharedChild)),
      damaged(changed(DATABASE, (bytes) => bytes.subarray(0, 4 * PAGE_SIZE))),
    ],
  },
  'missing-database': {
    title: 'The database is missing, or older than the last raft snapshot',
    check: `member/snap/db was deleted or replaced, or has lost its last writes. ${AFTER_POWER_LOSS} Bugs of some releases leave an intact database with too low an index.`,
    remedy: REPLACE,
    reported: {other: ['failed to find [snapshot-index].snap.db', 'of the backend is missing']},
    leadsTo: ['no-quorum', 'slow-disk', 'no-answer', 'stopped-from-outside'],
    provocations: [damaged(removed(DATABASE), true)],
  },
  'damaged-snapshot': {
    title: 'A raft snapshot, member/snap/*.snap, is damaged',
    check: `etcd renames such a file to *.broken and tries the one before it. ${AFTER_POWER_LOSS}`,
    remedy: `Nothing, if the member starts. ${REPLACE}`,
    provocations: [
      damaged(
        changed('.snap', (bytes) => bytes.subarray(0, 0)),
        true,
      ),
      damaged(
        changed('.snap', (bytes) => bytes.fill('y', 100, 104)),
        true,
      ),
    ],
  },
  'members-differ': {
    title: "A member's data differs from that of the others",
    check:
      '`etcdctl endpoint hashkv --cluster` shows which one. `etcdsim known-bugs --release X.Y.Z` lists the bugs that can cause it.',
    remedy: copyFirst(
      'Follow the steps of `recover`: it decides which members to replace, and saves the keys that only they have. Then run `etcdctl alarm disarm`.',
    ),
    reported: {decisive: [ERR_CORRUPT.message, 'alarm:corrupt']},
    shownBy: ['diverged', 'corrupt-alarm'],
    advise: ({text, situation}) => {
      const state = situation.conditions.get('diverged')?.state;
      if (state === undefined || !text.includes('future revision')) return {};
      return {
        check: `${state.what}. Such a member has diverged, and its database grows until it is replaced; a compaction does not help. \`etcdctl endpoint status --cluster -w json\` shows its lower revision. If all have the same, a client compacts at wrong revisions.`,
      };
    },
    leadsTo: [
      'quota',
      'future-revision',
      'compacted-revision',
      'expired-lease',
      'no-quorum',
      'slow-disk',
      'no-answer',
      'stopped-from-outside',
    ],
    provocations: [{'experimental-initial-corrupt-check': true}, {'experimental-corrupt-check-time': '2s'}].map(
      (flags): Provocation => ({
        members: 3,
        flags,
        run: async ({cluster, client, restart, refused}) => {
          await client.put('k', 'the only such value');
          await cluster.sleep('1s');
          const [follower = cluster.members[0]] = await cluster.followers();
          await follower.stop();
          await follower.damageValue('the only such value');
          await restart(follower);
          await cluster.sleep('3s');
          await refused(client.put('k', 'v'));
        },
      }),
    ),
  },
  'disk-full': {
    title: 'The disk of the data directory is full',
    check: 'Run `df -h` and `df -i` on it. This is not the quota of etcd, whose message is "database space exceeded".',
    remedy: 'Free some space or enlarge the volume, and start the member. Never delete files in member/ by hand.',
    reported: {decisive: ['no space left on device', 'disk quota exceeded']},
    leadsTo: [
      '2819',
      'damaged-wal',
      'damaged-database',
      'missing-database',
      'damaged-snapshot',
      'data-directory',
      'no-quorum',
      'no-answer',
    ],
    provocations: [
      failing('disk-full'),
      {
        run: async ({cluster, first, restart}) => {
          await first.kill();
          await first.wipe();
          await cluster.fault({kind: 'disk-full', on: first});
          await restart(first);
        },
      },
    ],
  },
  'disk-error': {
    title: 'The disk reports errors',
    check: '`dmesg` shows them. Network volumes fail like this when they are detached.',
    remedy: `${REPLACE} Before that, repair the disk or take another.`,
    reported: {decisive: [['input/output error', 'member/', 'failed to', 'cannot'], 'structure needs cleaning']},
    leadsTo: [
      'damaged-snapshot',
      'members-differ',
      'damaged-wal',
      'damaged-database',
      'missing-database',
      'no-quorum',
      'slow-disk',
    ],
    provocations: [failing('fsync-error')],
  },
} satisfies Troubles;
