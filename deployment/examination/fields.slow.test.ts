// Each field that etcd reports or stores is examined, or ignored for a reason.
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gunzipSync} from 'node:zlib';
import {beforeAll, expect, onTestFinished, test} from 'vitest';
import {fromBytes, sizeWithoutZeros, toBytes} from '../../base/byte-string.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import {runCase} from '../../library/run/simulate.ts';
import {readDb} from '../../server-core/datadir/db-file.ts';
import {runImmediately} from '../../server-core/datadir/immediate.ts';
import {MemoryDisk} from '../../server-core/datadir/memory-disk.ts';
import {REAL_RELEASES} from '../../server-core/datadir/testing/files.ts';
import {emptyBucket, openForTool} from '../../server-core/datadir/tool-db.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {readUserInputs} from '../data/user-inputs.ts';
import {writeDataFiles} from '../files/data-dir-files.ts';
import {examine} from './examine.ts';
import {DATABASE, readInputs} from './inputs/inputs.ts';
import {STATUS_FIELDS, STORED_FIELDS} from './testing/fields.ts';
import {readScripted} from './testing/scripted-members.ts';

const RELEASE = '3.6.18';
const examined = (fields) => Object.entries(fields).filter(([, field]) => 'shows' in field);
const kindsOf = (given) => examine(given).states.map(({kind}) => kind);
const read = async (paths) => ({inputs: (await readInputs(paths)).inputs});

const fieldsOf = (type) =>
  [...sharedCodec().fieldsOf(type)].flatMap(([name, {message}]) =>
    message === undefined ? name : fieldsOf(message).map((inner) => `${name}.${inner}`),
  );

test('the list has the fields of Status', () => {
  expect(Object.keys(STATUS_FIELDS).sort()).toEqual(fieldsOf('StatusResponse').sort());
});

test.each(examined(STATUS_FIELDS))('%s of a status is examined', async (path, {shows, value}) => {
  const [name, inner] = path.replace(/_(.)/g, (_, letter) => letter.toUpperCase()).split('.');
  const live = readScripted((what, member, usual) =>
    what === 'Status' && member === 1 ? {...usual, [name]: inner ? {...usual[name], [inner]: value} : value} : usual,
  );
  if (shows instanceof RegExp) await expect(live).rejects.toThrow(shows);
  else expect(kindsOf({live: await live})).toContain(shows);
});

/** Of members that have used all that etcd stores. */
async function directoriesOf(release, last = async () => {}) {
  const shortened = (path, bytes) => (path.endsWith('.wal') ? bytes.slice(0, sizeWithoutZeros(bytes) + 4096) : bytes);
  let dirs = [];
  const {failure} = await runCase({release}, async ({cluster, client}) => {
    await client.leaseGrant({ttl: 1000});
    await client.userAdd({name: 'alice', options: {noPassword: true}});
    await client.roleAdd({name: 'reader'});
    for (const key of 'abcd') await client.put(key, '1');
    await client.compact({revision: 3});
    await cluster.healthy();
    await last(client);
    await cluster.sleep('1s');
    dirs = cluster.members.map(({files}) => {
      const paths = files.list().filter((path) => !path.endsWith('.tmp'));
      return new Map(paths.map((path) => [path, shortened(path, files.read(path))]));
    });
  });
  expect(failure).toBeUndefined();
  return dirs;
}

let healthy = [];
beforeAll(async () => {
  healthy = await directoriesOf(RELEASE);
});

test('the list has the buckets and keys that real etcd and the model write', async () => {
  const older = newestOf().replace(/\d+\.\d+$/, (end) => `${Number.parseInt(end, 10) - 1}.0`);
  const [newest] = await directoriesOf(newestOf(), (client) => client.downgrade({action: 'enable', version: older}));
  const real = REAL_RELEASES.map((release) =>
    gunzipSync(readFileSync(new URL(`../../server-core/datadir/testdata/snapshot-${release}.gz`, import.meta.url))),
  );
  const names = new Set();
  for (const file of [...real, healthy[0].get(DATABASE), newest.get(DATABASE)]) {
    const db = readDb(DATABASE, file);
    for (const bucket of db.bucketNames())
      if (['meta', 'cluster', 'auth'].includes(bucket))
        db.bucket(bucket).forEach((key) => void names.add(`${bucket}/${key}`));
      else names.add(bucket);
  }
  expect(Object.keys(STORED_FIELDS).sort()).toEqual([...names].sort());
});

function changed(files, path, value) {
  const [name, key] = path.split('/');
  const disk = new MemoryDisk(new Map([['/db', files.get(DATABASE).slice()]]));
  runImmediately(disk, function* () {
    const db = yield* openForTool(disk, '/db', RELEASE);
    const [, voters] = /\[(.*?)\]/.exec(fromBytes(db.bucket('meta').get('confState')));
    if (value === 'empty') emptyBucket(db, name);
    else if (key === undefined) db.createBucket(name).put(value.key, new Uint8Array(0));
    else db.createBucket(name).put(key, toBytes(fromBytes(value).replace('VOTERS', voters)));
    yield* db.commit();
    db.close();
  });
  return new Map(files).set(DATABASE, disk.peek('/db'));
}

function saved(dirs) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  for (const [at, files] of dirs.entries()) writeDataFiles(join(folder, `${at}`), files);
  return dirs.map((_, at) => join(folder, `${at}`));
}

test('healthy directories have no state, and one of three is not compared', async () => {
  const paths = saved(healthy);
  expect(examine(await read(paths))).toMatchObject({states: [], uncompared: []});
  const one = examine(await read(paths.slice(2)));
  expect([one.states, one.uncompared]).toEqual([[], [expect.stringMatching(/^Not compared/)]]);
  expect(kindsOf(await read([join(paths[0], DATABASE)]))).toEqual([]);
});

test.each(examined(STORED_FIELDS))('%s of a database is examined', async (path, {shows, value, isOfBackup}) => {
  const dataDirs = saved(healthy.with(1, changed(healthy[1], path, value)));
  const {inputs} = await readInputs(isOfBackup ? [join(dataDirs[1], DATABASE)] : dataDirs);
  expect(kindsOf({inputs})).toContain(shows);
  if (isOfBackup) return;
  const ofUpgrade = await readUserInputs({dataDirs}, RELEASE, []);
  expect(examine({inputs: ofUpgrade.inputs}).states).toEqual(examine({inputs}).states);
});
