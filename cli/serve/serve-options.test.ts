// The options of `etcdsim serve`, its mistakes and its exit codes.
import {once} from 'node:events';
import {mkdtempSync, readdirSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {serveCommand} from './serve-command.ts';
import {serveMomentCommand} from './serve-moment.ts';
import {setupOf} from './serve-options.ts';
import {exitCodeOfEnding} from './serve-output.ts';

const NOTHING = {config: [], dataDir: [], words: [], optionNames: ['--release']};
const setup = (given) => setupOf({...NOTHING, ...given});

function file(name, text) {
  const path = join(mkdtempSync(join(tmpdir(), 'etcdsim-')), name);
  writeFileSync(path, text);
  return path;
}

test('etcdctl finds a cluster without options, and commands get free ports', async () => {
  expect((await setup({})).options).toEqual({port: 2379, seed: 1, out: 'etcdsim-out', dataDirs: [], flags: {}});
  expect((await setup({command: ['true']})).options.port).toBe(0);
});

test('flags of etcd are arguments, which replace those of --flags', async () => {
  const words = ['--max-txn-ops', '5', '--pre-vote', '--cert-file=my certs/a.crt'];
  expect((await setup({words, flags: '--max-txn-ops=9 --max-learners 2'})).options.flags).toEqual({
    'max-txn-ops': '5',
    'pre-vote': 'true',
    'cert-file': 'my certs/a.crt',
    'max-learners': '2',
  });
});

test.each([
  [{words: ['--relase', '3.5']}, 'the nearest is --release'],
  [{words: ['--quota-backend-byte=5']}, 'the nearest is --quota-backend-bytes'],
  [{words: ['go', 'test']}, 'write -- in front of a command'],
  [{words: ['--pre-vote', 'go']}, 'write -- in front of a command'],
  [{words: ['run.json']}, 'add --at'],
  [{words: ['--max-txn-ops']}, 'add its value'],
  [{port: '70000'}, '--port 70000'],
  [{members: '0'}, '--members 0'],
  [{chaos: 'swam'}, 'nearest: swarm'],
  [{chaos: 'rolling-upgrade', release: '3.5'}, 'name them with --path'],
  [{path: '3.5,3.6'}, 'add --chaos'],
  [{case: 'absent.yaml'}, 'there is no such file'],
])('%j is a mistake', async (given, message) => {
  const error = await setup(given).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(InputError);
  expect(error.message).toContain(message);
});

test('a port in use, an address for other machines and a missing program are mistakes that leave nothing', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const printing = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => {
    server.close();
    printing.mockRestore();
  });
  const port = `${server.address().port}`;
  for (const [given, message] of [
    [{port}, port],
    // This address is reserved for documentation, so nothing could listen on it if the guard failed.
    [{words: ['--listen-client-urls=http://192.0.2.1:0']}, 'allow it with --host'],
    [{}, 'there is no such program'],
  ]) {
    const out = mkdtempSync(join(tmpdir(), 'etcdsim-'));
    const all = {...NOTHING, members: '1', command: ['no-such-program'], out, ...given};
    const error = await serveCommand(all).catch((thrown) => thrown);
    expect([error instanceof InputError, error.message]).toEqual([true, expect.stringContaining(message)]);
    expect(readdirSync(out)).toEqual([]);
  }
});

test.each([
  [{at: '12'}, 'such as 12.4s'],
  [{at: '1s', words: []}, 'needs one record'],
  [{at: '1s', chaos: 'swarm'}, '--chaos and --at cannot be combined'],
])('%j is a mistake with a record', async (given, message) => {
  await expect(serveMomentCommand({...NOTHING, words: ['run.json'], port: '0', ...given})).rejects.toThrow(message);
});

test('a scenario with steps, and a case, give the release', async () => {
  expect((await setup({chaos: 'rolling-upgrade', path: '3.5.16,3.6'})).options.release).toBe('3.5.16');
  expect((await setup({chaos: 'swarm'})).options.release).toBeUndefined();
  const path = file('a.yaml', 'title: a\ncluster: {members: 5, release: 3.4.23}\nsteps: [{kill: m1}]');
  expect((await setup({case: path})).options).toMatchObject({members: 5, release: '3.4.23'});
});

test('a configuration gives release and flags, but no address', async () => {
  const flags = [
    '--name=cp1',
    '--listen-client-urls=https://127.0.0.1:2379,https://192.0.2.1:2379',
    '--listen-metrics-urls=http://0.0.0.0:2381',
    '--cert-file=/absent/server.crt',
    '--key-file=/absent/server.key',
    '--quota-backend-bytes=8000000',
    '--enable-pprof',
  ];
  const container = {name: 'etcd', image: 'example.com/etcd:3.5.16-0', command: ['etcd', ...flags]};
  const pod = `apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - ${JSON.stringify(container)}\n`;
  const {options, notes} = await setup({config: [file('etcd.yaml', pod)]});
  expect([options.release, options.flags]).toEqual([
    '3.5.16',
    {'quota-backend-bytes': '8000000', 'listen-metrics-urls': 'http://127.0.0.1:0'},
  ]);
  expect(notes).toEqual(['TLS of your configuration is omitted, because /absent/server.crt cannot be read.']);
});

test.each([
  ['ok', {}, 0],
  ['ok', {command: {exitCode: 7}}, 1],
  ['ok', {command: {exitCode: null, signal: 'SIGTERM'}}, 1],
  ['ok', {case: {state: 'failed'}}, 1],
  ['violation', {command: {exitCode: 0}}, 1],
  ['ok', {mistake: 'kil m1'}, 2],
  ['unknown', {command: {exitCode: 0}}, 3],
  ['ok', {chaos: {steps: 'failed'}}, 3],
  ['ok', {chaos: {steps: 'none', faultCount: 0}}, 3],
  ['ok', {chaos: {steps: 'none', faultCount: 1}}, 0],
  ['error', {command: {exitCode: 1}}, 4],
])('%s with %j has the exit code %i', (verdict, parts, code) => {
  expect(exitCodeOfEnding({run: {verdict, requestCount: 1}, ...parts})).toBe(code);
});
