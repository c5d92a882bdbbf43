// `recover` as a command: what it takes, its exit codes, and that it leaves its inputs alone.
import {mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';
import {zipSync} from 'fflate';
import {beforeAll, expect, onTestFinished, test, vi} from 'vitest';
import {filesOf, happen, save} from '../../commands/recover/testing/outages.ts';
import {recoverCommand} from './recover-command.ts';

const had = {};
beforeAll(async () => {
  await happen({members: 1, release: '3.5.16'}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    await client.put('a', '1');
    had.backup = cluster.driver.snapshot((await m1.snapshot()).id);
    await client.put('b', '2');
    const other = await cluster.another({members: 1});
    await Promise.all([m1.stop(), other.members[0].stop()]);
    Object.assign(had, {m1: filesOf(m1), other: filesOf(other.members[0])});
  });
});

async function recover(folder, names, given = {}) {
  const log = vi
    .spyOn(console, 'log')
    .mockClear()
    .mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const code = await recoverCommand(
    names.map((name) => join(folder, name)),
    {config: [], without: [], out: save({}), ...given},
  );
  return {code, text: log.mock.calls.join('\n').replaceAll(`${folder}/`, '')};
}

const contentOf = (folder) =>
  readdirSync(folder, {recursive: true, withFileTypes: true}).map((one) => [
    one.name,
    one.isFile() && readFileSync(join(one.parentPath, one.name), 'base64'),
  ]);

test('a folder with a directory, a packed backup and a log is read, and stays as it is', async () => {
  const log = '{"level":"info","msg":"starting an etcd server","etcd-version":"3.5.21"}\n';
  const folder = save({m1: had.m1, 'backup.db.gz': gzipSync(had.backup), 'etcd.log': log});
  const before = contentOf(folder);
  const {code, text} = await recover(folder, ['.']);
  expect(code).toBe(0);
  expect(text).toMatch(/^NOTHING TO REPAIR\..*\netcd 3\.5\.21 with 1 member\..*m1: would start/s);
  expect(text).toMatch(/restore-backup\.db\.gz +loses 1 revision and 1 key/);
  expect(contentOf(folder)).toEqual(before);
});

test('an archive can have directories and backups, and the exit code is that of the chosen recovery', async () => {
  const files = {
    ...Object.fromEntries([...had.m1].map(([path, bytes]) => [`m1/${path}`, bytes])),
    'backup.db': had.backup,
  };
  const {code, text} = await recover(save({'all.zip': zipSync(files)}), ['all.zip'], {
    recovery: 'restore-backup.db',
    json: true,
  });
  expect([code, JSON.parse(text).verdict]).toEqual([1, 'loses']);
});

test('the script is named in the JSON, and a changed one is not overwritten', async () => {
  const [folder, out] = [save({m1: had.m1}), save({})];
  const scriptOf = async () => JSON.parse((await recover(folder, ['m1'], {out, json: true})).text).script;
  const first = await scriptOf();
  expect([first, await scriptOf()]).toEqual([expect.stringMatching(/etcdsim-recover-\w{6}\.sh$/), first]);
  writeFileSync(first, 'edited');
  expect([await scriptOf(), readFileSync(first, 'utf8')]).toEqual([first.replace(/\.sh$/, '-2.sh'), 'edited']);
});

test('a terminal gets the list of steps in place of their commands', async () => {
  const {isTTY} = process.stdout;
  onTestFinished(() => Object.assign(process.stdout, {isTTY}));
  process.stdout.isTTY = true;
  const {text} = await recover(save({m1: had.m1}), ['m1']);
  expect(text).toMatch(/^NOTHING TO REPAIR.*2\. Start m1.*\.sh show 1 m1.*The whole answer/s);
  expect(text.split('\n').length).toBeLessThanOrEqual(60);
});

test('with only a damaged backup, there is no recovery', async () => {
  const {code, text} = await recover(save({'backup.db': had.backup.slice(0, -700)}), ['backup.db']);
  expect([code, text]).toEqual([
    3,
    expect.stringMatching(/NO RECOVERY WAS FOUND.*1 key can still be read.*cut off or damaged/s),
  ]);
});

test.each([
  [['missing'], {}, /missing: cannot be read/],
  [['empty'], {}, /no files of etcd; give the folder/],
  [['etcd.log'], {}, /a text file; add the data directories/],
  [['m1', 'other'], {}, /no member in common with .*; give the files of one cluster/],
  [['m1'], {recovery: 'luck'}, /^--recovery luck: there is no such recovery; use start, /],
  [['m1'], {without: ['m9']}, /^--without m9: there is no such member; the members are m1$/],
  [['m1'], {without: ['m1']}, /^--without: no member would be left/],
  [['m1'], {rehearse: true}, /add --binary/],
])('%j with %j is bad input', async (names, given, message) => {
  const folder = save({m1: had.m1, other: had.other, 'etcd.log': 'a line\n'});
  mkdirSync(join(folder, 'empty'));
  await expect(recover(folder, names, given)).rejects.toMatchObject({
    name: 'InputError',
    message: expect.stringMatching(message),
  });
});
