// Every file is read or named as skipped, whether it lies in a folder or in archives.
import {createHash} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';
import * as fc from 'fast-check';
import {beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest';
import {bytesOf} from '../../base/env/file-image.ts';
import {LIMITS} from '../../base/limits.ts';
import {readInputs} from '../../deployment/examination/inputs/inputs.ts';
import {dumpWal} from '../../server-core/datadir/wal-dump.ts';
import {filesOf, happen, save} from './testing/outages.ts';
import {ARCHIVE_FORMATS, folderOf, packed, writeFolder} from './testing/packing.ts';

const SEGMENT = '0000000000000000-0000000000000000.wal';
const withHead = (hex) => Buffer.concat([Buffer.from(hex, 'hex'), NOISE]);
const NOISE = createHash('shake256', {outputLength: 2000}).digest();
const TEXT = Buffer.from('some: text\n');
const XZ = withHead('fd377a585a00');
const APPLE_DOUBLE = withHead('00051607');

/** `old` is the directory before the last 40 writes. */
const had = {};
beforeAll(async () => {
  await happen({members: 1, release: '3.5.16'}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    await client.put('a', '1');
    await cluster.sleep('1s');
    had.old = folderOf(filesOf(m1));
    for (let i = 0; i < 40; i++) await client.put(`b${i}`, 'v'.repeat(1500));
    had.backup = cluster.driver.snapshot((await m1.snapshot()).id);
    await m1.stop();
    had.dir = folderOf(filesOf(m1));
  });
  Object.assign(had, {member: had.dir.member, db: had.dir.member.snap.db, wal: had.dir.member.wal[SEGMENT]});
});

/** Paths in the result are relative to the folder. */
async function read(folder, paths = ['']) {
  const root = save({});
  writeFolder(root, folder);
  const {inputs, logs, skipped} = await readInputs(paths.map((path) => join(root, path)));
  const relative = (one) => ({...one, path: one.path.slice(root.length + 1)});
  const result = {inputs: inputs.map(relative), logs, skipped: skipped.map(relative)};
  const unread = result.skipped.filter(({mayHaveData}) => mayHaveData).map(({path}) => path);
  return {...result, unread, paths: result.inputs.map(({path}) => path)};
}

describe('random folders and archives', () => {
  /** What is planted, and how it must be accounted for. */
  const PLANTS = {
    etcd: ['input', () => had.dir],
    'member.old': ['input', () => had.old.member],
    'backup.db': ['input', () => had.backup],
    'on-demand.gz': ['input', () => gzipSync(had.backup)],
    'etcd.log': ['log', () => TEXT],
    'old.log.gz': ['log', () => gzipSync(TEXT)],
    'm1.tar.xz': ['unread', () => XZ],
    'backup.gpg': ['unread', () => NOISE],
    'zeroed.db': ['unread', () => Buffer.from(had.backup).fill(0, 0, 512)],
    'cut.gz': ['unread', () => gzipSync(had.backup).subarray(0, -50)],
    elsewhere: ['unread', () => '/no/such/etcd'],
    'etcd.yaml': ['harmless', () => TEXT],
    'ca.der': ['harmless', () => NOISE],
    '._backup.db': ['harmless', () => APPLE_DOUBLE],
    empty: ['harmless', () => new Uint8Array(0)],
  };
  const shapes = (depth) =>
    fc.record({
      plants: fc.shuffledSubarray(Object.keys(PLANTS), {maxLength: 6}),
      // The other entries then lie inside a data directory.
      isDataDir: fc.boolean(),
      format: fc.constantFrom('folder', ...ARCHIVE_FORMATS),
      children: depth === 0 ? fc.constant([]) : fc.array(shapes(depth - 1), {maxLength: 2}),
    });

  async function built(shape, isPacked, path, expected) {
    const folder = shape.isDataDir ? {...had.dir} : {};
    if (shape.isDataDir) expected.push(['input', path]);
    for (const name of shape.plants) {
      folder[name] = PLANTS[name][1]();
      expected.push([PLANTS[name][0], join(path, name)]);
    }
    for (const [at, child] of shape.children.entries()) {
      const inner = await built(child, isPacked, join(path, `${at}.${child.format}`), expected);
      const isArchive = isPacked && child.format !== 'folder';
      // Without a second file, an archive would itself be called a backup.
      inner.README = TEXT;
      expected.push(['harmless', join(path, `${at}.${child.format}`, 'README')]);
      folder[`${at}.${child.format}`] = isArchive ? await packed(inner, child.format) : inner;
    }
    return folder;
  }

  const digestOf = ({path, kind, files, problems, hasWalDir}) => ({
    ...{path, kind, problems, hasWalDir},
    files: [...files].map(([place, data]) => [place, createHash('sha1').update(bytesOf(data)).digest('hex')]),
  });

  test('each planted thing is accounted for once, and packing changes nothing', async () => {
    const property = fc.property(shapes(2), async (shape) => {
      const results = [];
      for (const isPacked of [false, true]) {
        const expected = [['input', 'first.db']];
        const all = await built(shape, isPacked, 'all', expected);
        const {inputs, logs, skipped} = await read({all, 'first.db': had.backup});
        const found = [
          ...inputs.map(({path}) => ['input', path]),
          ...skipped.map(({path, mayHaveData}) => [mayHaveData ? 'unread' : 'harmless', path]),
        ];
        expect(found.sort()).toEqual(expected.filter(([how]) => how !== 'log').sort());
        expect(logs.map((log) => readFileSync(log).length > 0)).toEqual(
          expected.filter(([how]) => how === 'log').map(() => true),
        );
        expect(inputs.flatMap(({problems}) => problems)).toEqual([]);
        results.push({inputs: inputs.map(digestOf), skipped});
      }
      expect(results[1]).toEqual(results[0]);
    });
    await fc.assert(property, {numRuns: 8});
  });
});

describe.each(['folder', ...ARCHIVE_FORMATS])('in a %s', (format) => {
  const readAs = async (folder, paths = ['in']) =>
    read({in: format === 'folder' ? folder : await packed(folder, format)}, paths);

  test('what lies beside and inside a data directory is read', async () => {
    const member = {...had.member, 'wal.bak': had.old.member.wal, snap: {db: had.db, 'db.bak': had.old.member.snap.db}};
    const etcd = {member, 'backup.db': had.backup, 'member.old': had.member, 'recovery-1': {old: had.old}};
    const {paths, skipped} = await readAs({
      etcd,
      snapshots: {'etcd-snapshot-1.zip': await packed({one: had.backup}, 'zip')},
    });
    expect([paths.map((path) => path.slice('in/'.length)), skipped]).toEqual([
      [
        ...['etcd', 'etcd/member/wal.bak', 'etcd/member.old', 'etcd/recovery-1/old'],
        ...['etcd/backup.db', 'etcd/member/snap/db.bak', 'snapshots/etcd-snapshot-1.zip'],
      ],
      [],
    ]);
  });

  test('links are followed, and what they lead to is read once', async () => {
    const {paths, inputs, unread} = await readAs({
      disk: {segments: had.member.wal},
      etcd: {member: {snap: had.member.snap, wal: '../../disk/segments'}},
      latest: 'etcd',
      up: '.',
      self: 'self',
      'ca.pem': '/no/such/ca.pem',
    });
    expect([paths, inputs[0].problems, inputs[0].hasWalDir, unread]).toEqual([['in/etcd'], [], false, ['in/self']]);
  });

  test('the folder of --wal-dir joins its directory', async () => {
    const {inputs} = await readAs({m1: {etcd: {member: {snap: had.member.snap}}, wal: had.member.wal}});
    expect(inputs).toMatchObject([{path: 'in/m1/etcd', problems: [], hasWalDir: true}]);
  });

  test('the folder of --wal-dir does not join what is set aside in that directory', async () => {
    const member = {snap: had.member.snap};
    const {inputs} = await readAs({m1: {etcd: {member, old: {member}}, wal: had.member.wal}});
    expect(inputs).toMatchObject([
      {path: 'in/m1/etcd', hasWalDir: true},
      {path: 'in/m1/etcd/old', hasWalDir: false},
    ]);
  });

  test("macOS's copies of names are no data directory", async () => {
    const shadows = {member: {snap: {'._db': APPLE_DOUBLE}, wal: {[`._${SEGMENT}`]: APPLE_DOUBLE}}};
    const {paths, skipped, unread} = await readAs({köln: had.dir, __MACOSX: {köln: shadows}});
    expect([paths, skipped.length, unread]).toEqual([['in/köln'], 2, []]);
  });

  test('a wiped directory is an input without files', async () => {
    expect((await readAs({etcd: {}})).inputs).toMatchObject([{path: 'in', problems: ['it has no files of etcd']}]);
  });

  test('a folder that is too deep may have data', async () => {
    const deep = Array.from({length: LIMITS.folderDepth.value}).reduce((inner) => ({a: inner}), had.dir);
    const {unread} = await readAs({deep, etcd: had.dir});
    expect(unread).toEqual([`in/deep${'/a'.repeat(LIMITS.folderDepth.value)}`]);
  });

  test('a path can lead inside, end with a slash, and be given twice', async () => {
    const folder = {'m1.tgz': await packed({etcd: had.dir, other: had.old}, 'tar.gz')};
    const {paths} = await readAs(folder, ['in/m1.tgz/etcd/', 'in/m1.tgz/etcd/member']);
    expect(paths).toEqual(['in/m1.tgz/etcd']);
    await expect(readAs(folder, ['in/m1.tgz/none'])).rejects.toThrow('m1.tgz contains no none');
  });
});

describe("etcd's own leftovers", () => {
  const readWith = (snap, wal = {}) =>
    read({m1: {member: {snap: {...had.member.snap, ...snap}, wal: {...had.member.wal, ...wal}}}}, ['m1']);

  /** A sector within an entry is zeros, and etcd has cut the segment before that entry. */
  function repairedAt(position) {
    const {offset} = dumpWal(new Map([[SEGMENT, had.wal]])).entries.at(position).place;
    const sector = Math.ceil((offset + 8) / 512) * 512;
    return {
      [SEGMENT]: Buffer.from(had.wal).fill(0, offset),
      [`${SEGMENT}.broken`]: Buffer.from(had.wal).fill(0, sector, sector + 512),
    };
  }

  test('those of ordinary crashes have no data', async () => {
    const snap = {
      '0000000000000003.snap.db': had.old.member.snap.db,
      '0000000000000002-0000000000000003.snap.broken': NOISE,
      'db.tmp.123': had.db.slice(0, 9000),
      tmp456: had.backup.slice(0, 700),
    };
    const {paths, skipped, unread} = await readWith(snap, {'0.tmp': new Uint8Array(9000), ...repairedAt(-1)});
    expect([paths, skipped.length, unread]).toEqual([['m1'], 5, []]);
  });

  test('a segment that was cut in its middle, or renamed, has data', async () => {
    const unread = [`m1/member/wal/${SEGMENT}.broken`];
    expect((await readWith({}, repairedAt(-10))).unread).toEqual(unread);
    const renamed = {[SEGMENT]: had.old.member.wal[SEGMENT], [`${SEGMENT}.broken`]: had.wal};
    expect((await readWith({}, renamed)).unread).toEqual(unread);
  });

  test.each(['00000000000000ff.snap.db', 'db.tmp.123'])(
    '%s is a backup if it is newer than the database',
    async (name) => {
      const path = `m1/member/snap/${name}`;
      expect((await readWith({db: had.old.member.snap.db, [name]: had.db})).paths).toEqual(['m1', path]);
      expect((await readWith({db: NOISE, [name]: had.db.slice(0, 9000)})).unread).toEqual([path]);
    },
  );
});

test('a file that is named, and may be encrypted, is a damaged backup that may have data', async () => {
  const {inputs, unread} = await read({'backup.enc': NOISE}, ['backup.enc']);
  expect([inputs[0].problems.length, unread]).toEqual([1, ['backup.enc']]);
});

test('names that are printed alike give different paths', async () => {
  expect((await read({'a\n': had.backup, 'a\\n': had.backup})).paths).toEqual(['a\\n', 'a\\n (2)']);
});

test('both entries of an archive that have one name are read', async () => {
  const [first, second] = [await packed({db: had.backup}, 'tar'), await packed({db: had.db}, 'tar')];
  expect((await read({'in.tar': Buffer.concat([first.subarray(0, -1024), second])})).paths).toEqual([
    'in.tar/db',
    'in.tar/db~',
  ]);
});

describe('bad input', () => {
  const refusal = (message) => ({name: 'InputError', message: expect.stringMatching(message)});

  test('an unreadable archive that is named, or is all there is', async () => {
    const message = refusal(/m1\.tar\.xz: it is compressed in another format .*; unpack it$/);
    await expect(read({'m1.tar.xz': XZ, m2: had.dir}, ['m1.tar.xz', 'm2'])).rejects.toMatchObject(message);
    await expect(read({'m1.tar.xz': XZ})).rejects.toMatchObject(message);
  });

  test('too many levels of archives', async () => {
    let folder = {etcd: had.dir};
    for (let level = 0; level < LIMITS.archiveDepth.value; level++) folder = {z: await packed(folder, 'tar.gz')};
    expect((await read(folder)).paths).toEqual([`${'z/'.repeat(LIMITS.archiveDepth.value)}etcd`]);
    await expect(read({z: await packed(folder, 'zip')})).rejects.toMatchObject(
      refusal(/z\/z: there are more than 5 levels/),
    );
  });

  test.each([
    ['unpackedSize', () => 1.5 * had.backup.length, /b\.tar: it unpacks to more than/],
    ['searchedFiles', () => 5, /the inputs have more than 5 files/],
  ])('the limit %s is for all archives together', async (name, limitOf, message) => {
    const limit = vi.spyOn(LIMITS[name], 'value', 'get').mockReturnValue(limitOf());
    onTestFinished(() => limit.mockRestore());
    const archive = await packed({one: had.backup}, 'tar');
    expect((await read({'a.tar': archive})).paths).toEqual(['a.tar']);
    await expect(read({'a.tar': archive, 'b.tar': archive})).rejects.toMatchObject(refusal(message));
  });
});
