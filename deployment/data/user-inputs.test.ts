// What operators have: archives, logs in other folders and snapshot files give the same facts as plain directories, or one clear message.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {buffer} from 'node:stream/consumers';
import {gzipSync} from 'node:zlib';
import {zipSync} from 'fflate';
import {pack} from 'tar-stream';
import {afterAll, beforeAll, expect, test, vi} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {runCase} from '../../library/run/simulate.ts';
import {inspectData} from '../files/inspect-data.ts';
import {mergeFacts, staleLearners} from './cluster-facts.ts';
import {readUserInputs} from './user-inputs.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-inputs-'));
afterAll(() => rmSync(folder, {recursive: true}));
const at = (name) => join(folder, name);

function put(name, bytes) {
  mkdirSync(dirname(at(name)), {recursive: true});
  writeFileSync(at(name), bytes);
  return at(name);
}

const DB = 'member/snap/db';
/** Without most of the zeros that are preallocated. */
const short = (path, bytes) => bytes.slice(0, path.endsWith('.wal') ? 20_000 : 200_704);
const filesOf = ({files}) => Object.fromEntries(files.list().map((path) => [path, short(path, files.read(path))]));
const below = (prefix, files) =>
  Object.fromEntries(Object.entries(files).map(([path, bytes]) => [`${prefix}/${path}`, bytes]));
const putAll = (files) => Object.entries(files).map(([path, bytes]) => put(path, bytes));

function tarOf(files) {
  const packed = pack();
  for (const [name, bytes] of Object.entries(files)) packed.entry({name}, Buffer.from(bytes));
  packed.finalize();
  return buffer(packed);
}

/** m2 was promoted on a release that does not store it. `early` is m1 before that; `late` has authentication. */
const dirs = {};
beforeAll(async () => {
  const run = await runCase({members: 1, release: '3.5.16'}, async ({cluster, client}) => {
    const [first] = cluster.members;
    await client.put('key', 'secret value');
    await cluster.sleep('1s');
    dirs.early = filesOf(first);
    const second = await cluster.addMember('m2', {learner: true});
    await second.promote();
    await client.put('other', 'value');
    await cluster.sleep('1s');
    Object.assign(dirs, {m1: filesOf(first), m2: filesOf(second)});
    await client.userAdd({name: 'root', password: 'password'});
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    dirs.late = filesOf(first);
  });
  expect(run.failure).toBeUndefined();
  for (const [name, files] of Object.entries(dirs)) {
    putAll(below(name, files));
    for (const [path, bytes] of Object.entries(files))
      put(path.startsWith('member/wal/') ? `${name}-wal/${path.slice(11)}` : `${name}-data/${path}`, bytes);
  }
});

const read = (inputs) => readUserInputs(inputs, undefined, ['3.6.14']);
const factsOf = async (inputs) => (await read(inputs)).facts;
const both = () => ({dataDirs: [at('m1'), at('m2')]});

async function messageOf(inputs) {
  const error = await read(inputs).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(InputError);
  return error.message.replaceAll(`${folder}/`, '');
}

test('one directory has the names of all members, and the lost promotion', async () => {
  const facts = await factsOf({dataDirs: [at('m1')]});
  expect(facts.members.map(({name}) => name).sort()).toEqual(['m1', 'm2']);
  expect(staleLearners(facts).map(({name}) => name)).toEqual(['m2']);
  expect(facts).toMatchObject({clusterVersion: '3.5.0', hasAuth: false, hasRaftSnapshot: false, extraMembers: []});
  expect(facts.cannotShow).toContain('other-members');
  expect(JSON.stringify(facts)).not.toContain('secret');
  expect((await factsOf(both())).cannotShow).not.toContain('other-members');
});

test('`data-dir inspect` takes a separate log, too', () => {
  expect(() => inspectData(at('m1-data')).damagedDir()).toThrow('--wal-dir');
  expect(inspectData(at('m1-data'), at('m1-wal')).inspection.damages).toEqual([]);
});

test('changes that only the log has count', async () => {
  putAll(below('running', {...dirs.late, [DB]: dirs.early[DB]}));
  const facts = await factsOf({dataDirs: [at('running')]});
  expect(facts.hasAuth).toBe(true);
  expect(facts.members.map(({name, isLearner}) => `${name} ${isLearner}`).sort()).toEqual(['m1 false', 'm2 false']);
});

test('merged facts lack only what every source lacks', () => {
  const member = {id: 'a', name: '', isLearner: false, peerUrls: [], clientUrls: []};
  const merged = mergeFacts(
    {
      sources: ['endpoints'],
      members: [{...member, name: 'a', release: '3.5.16'}],
      cannotShow: ['log', 'database', 'flags'],
    },
    {sources: ['snapshot'], members: [{...member, isStoredAsLearner: true}], cannotShow: ['log', 'release', 'flags']},
    {sources: ['config'], quotaBytes: 1, cannotShow: []},
  );
  expect(merged).toMatchObject({quotaBytes: 1, cannotShow: ['log']});
  expect(merged.members).toEqual([{...member, name: 'a', release: '3.5.16', isStoredAsLearner: true}]);
});

test('a separate log: as an option, among the directories, or from the flags', async () => {
  const [dataDirs, walDirs] = [['m1-data', 'm2-data'].map(at), ['m1-wal', 'm2-wal'].map(at)];
  const expected = await factsOf(both());
  expect(await factsOf({dataDirs, walDirs})).toEqual(expected);
  expect(await factsOf({dataDirs: [...dataDirs, ...walDirs]})).toEqual(expected);
  expect(await factsOf({dataDirs, configuredWalDirs: walDirs})).toEqual(expected);
});

test('a missing or wrong log is a mistake of the input, not damage', async () => {
  const dataDirs = [at('m1-data')];
  expect(await messageOf({dataDirs})).toMatch(/^m1-data: its log is not in member\/wal\..* with --wal-dir$/);
  expect(await messageOf({dataDirs, configuredWalDirs: [at('elsewhere')]})).toContain(
    'It is in elsewhere on the member',
  );
  expect(await messageOf({dataDirs, walDirs: [at('early-wal')]})).toMatch(
    /^early-wal: it ends with entry \d+, but m1-data/,
  );
  expect(await messageOf({dataDirs: [at('early-data')], walDirs: [at('m2-wal')]})).toContain(
    'not in the cluster of early-data',
  );
  expect(await messageOf({dataDirs, walDirs: [at('m1-wal'), at('m2-wal')]})).toContain('give one for each');
});

test('archives of each format, at any depth', async () => {
  const files = {...below('a/b/m1', dirs.m1), ...below('a/b/m2', dirs.m2), 'a/README': Buffer.from('text')};
  const tar = await tarOf(files);
  const expected = await factsOf(both());
  for (const path of [
    put('all.tar', tar),
    put('all.tgz', gzipSync(tar, {level: 1})),
    put('all.zip', zipSync(files, {level: 0})),
  ])
    expect(await factsOf({dataDirs: [path]}), path).toEqual(expected);
  const single = [put('m1.tar', await tarOf(below('.', dirs.m1))), at('all.tar/a/b/m2')];
  expect(await factsOf({dataDirs: single})).toEqual(expected);
});

test('an archive with two copies says how to choose', async () => {
  const files = {...below('new/m1', dirs.m1), ...below('new/m2', dirs.m2), ...below('old/m1', dirs.early)};
  const path = put('two.tar', await tarOf(files));
  expect(await messageOf({dataDirs: [path]})).toContain(
    'choose --data-dir two.tar/new (m1, m2) or --data-dir two.tar/old/m1',
  );
  expect((await factsOf({dataDirs: [`${path}/old`]})).members).toHaveLength(1);
  expect(await messageOf({dataDirs: [`${path}/none`]})).toContain('it has two.tar/new/m1, ');
});

test('bad archives and other files', async () => {
  const files = {[DB]: dirs.m1[DB]};
  const [tar, zip] = [await tarOf(files), zipSync(files, {level: 0})];
  const cut = 'the archive is cut off or damaged';
  for (const [name, bytes, expected] of [
    ['cut.tar', tar.subarray(0, 5_000), cut],
    ['no-end.tar', tar.subarray(0, -1_024), cut],
    ['cut.tgz', gzipSync(tar).subarray(0, -40), cut],
    ['cut.zip', zip.subarray(0, -40), cut],
    ['changed.zip', zip.with(5_000, zip[5_000] ^ 1), cut],
    ['up.tar', await tarOf({'../note': Buffer.from('a')}), 'the entry ../note leaves the folder'],
    ['up.zip', zipSync({'a/../../note': Buffer.from('a')}), 'the entry a/../../note leaves the folder'],
    [
      'db.gz',
      gzipSync(dirs.m1[DB]),
      'it contains no data directory of etcd; for a compressed snapshot, use --snapshot',
    ],
    ['picture', new Uint8Array(600).fill(1), 'a file that is not from etcd'],
  ])
    expect(await messageOf({dataDirs: [put(name, bytes)]})).toContain(`${name}: ${expected}`);
});

test('a snapshot, plain or compressed, has the lost promotion and says what it lacks', async () => {
  const db = dirs.m1[DB];
  for (const snapshot of [
    put('s.db', db),
    put('s.db.gz', gzipSync(db)),
    put('on-demand.zip', zipSync({'on-demand': db})),
  ]) {
    const {facts, members} = await read({snapshot});
    expect([members.length, staleLearners(facts).length]).toEqual([2, 1]);
    expect(facts.cannotShow).toEqual(expect.arrayContaining(['log', 'v2-store']));
    expect(facts.v2KeyCount).toBeUndefined();
  }
  expect((await factsOf({...both(), snapshot: at('s.db')})).sources).toEqual(['data-dir', 'snapshot']);
  for (const bytes of [db.subarray(0, 9_000), db.subarray(0, 8_192), Buffer.concat([db, Buffer.alloc(32)])])
    expect(await messageOf({snapshot: put('bad.db', bytes)})).toContain('bad.db: the snapshot is cut off or damaged');
  expect(await messageOf({snapshot: at('m1')})).toContain('use --data-dir');
  expect(readFileSync(at('s.db')).equals(db)).toBe(true);
});

test.each(['SIGTERM', 'SIGKILL'])('the unpacked copy is removed after %s, also during a simulation', async (signal) => {
  const module = new URL('../files/temporary-folder.ts', import.meta.url).href;
  const code = `import {writeSync} from 'node:fs'; writeSync(1, (await import('${module}')).temporaryFolder()); for (;;);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', code], {env: {...process.env, TMPDIR: folder}});
  const path = String(await once(child.stdout, 'data'));
  const existed = existsSync(path);
  child.kill(signal);
  expect(existed).toBe(true);
  await vi.waitFor(() => expect(existsSync(path)).toBe(false), {timeout: 20_000});
});
