// `etcdsim serve` as a process: around a command, with commands on standard input, with signals, and at a moment of its record.

import {execFile, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {test, vi} from 'vitest';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
/** For a very busy machine. */
const LIMIT_MS = 600_000;
vi.setConfig({testTimeout: LIMIT_MS});

function start(words, {input = '', files = {}} = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const child = spawn(PROGRAM, ['serve', '--port', '0', ...words], {cwd, timeout: LIMIT_MS, killSignal: 'SIGKILL'});
  child.stdin.end(input);
  const output = {stdout: '', stderr: ''};
  for (const name of ['stdout', 'stderr']) child[name].on('data', (part) => (output[name] += part));
  const ended = once(child, 'close').then(([code]) => ({code, ...output}));
  const printed = async (text) => {
    while (!output.stdout.includes(text)) {
      const end = await Promise.race([once(child.stdout, 'data'), ended]);
      if ('code' in end) throw new Error(`ended without ${text}: ${end.stderr}`);
    }
  };
  return {child, cwd, ended, printed};
}

const USES_API = `
const [endpoint] = process.env.ETCDCTL_ENDPOINTS.split(',');
const request = {method: 'POST', headers: {'content-type': 'application/json'}, body: '{"command": "kill m1"}'};
const version = () => fetch(endpoint + '/version').then((response) => response.json(), () => ({}));
const before = await version();
const {members} = await (await fetch(process.env.ETCDSIM_API + '/command', request)).json();
console.log(before.etcdserver, members[0].state, (await version()).etcdserver, process.argv[2]);
process.exit(7);`;

test.concurrent('a command gets endpoints, the API and its own arguments, and its failure is not that of etcd', async ({
  expect,
}) => {
  const url = 'postgres://user:secret@127.0.0.1/db';
  const words = ['--release', '3.5.16', '--max-txn-ops', '5', '--', process.execPath, 'uses.mjs', url, '--help'];
  const {code, stdout, stderr} = await start(words, {files: {'uses.mjs': USES_API}}).ended;
  expect([code, stdout]).toEqual([1, `3.5.16 down undefined ${url}\n`]);
  expect(stderr).toMatch(/\nFAILED {2}Your command \(.*\) failed with exit code 7. Nothing .*ETCDCTL_ENDPOINTS.\n$/);
});

test.concurrent('--no-check writes nothing, and says that etcd was not checked', async ({expect}) => {
  const {cwd, ended} = start(['--no-check', '--members', '1', '--', process.execPath, '-e', '']);
  const {code, stderr} = await ended;
  expect([code, readdirSync(join(cwd, 'etcdsim-out'))]).toEqual([0, []]);
  expect(stderr).toMatch(/\nYour command \(.*\) passed. etcd was not checked \(--no-check\).\n$/);
});

test.concurrent('a command that sends no request has tested nothing', async ({expect}) => {
  const {code, stderr} = await start(['--members', '1', '--', 'true']).ended;
  expect([code, stderr]).toEqual([3, expect.stringMatching(/passed. Nothing was tested: no client sent a request/)]);
});

test.concurrent('piped commands run in order, the end of the input ends nothing, and Ctrl-C gives the result', async ({
  expect,
}) => {
  const input = '# a script\n{put: {key: a, value: b}}\nkill m2\nstart m2\nsleep 500ms\n{get: {key: a}, on: m2}\n';
  const {child, cwd, ended, printed} = start([], {input});
  await printed('"value":"b"');
  child.kill('SIGINT');
  const {code, stdout} = await ended;
  expect([code, stdout.trim().split('\n').at(-1)]).toEqual([0, 'PASSED  etcd kept its guarantees.']);
  const record = join(cwd, /^record (.*)/m.exec(stdout)[1]);
  const at = `${(/([\d.]+) s {2}slept/.exec(stdout)[1] - 0.2).toFixed(6)}s`;
  const moment = await start([record, '--at', at, '--json', '--', 'sh', '-c', 'echo $ETCDCTL_ENDPOINTS']).ended;
  const {endpoints, members} = JSON.parse(moment.stdout);
  expect([moment.code, members.map(({revision}) => revision)]).toEqual([0, [2, 2, 2]]);
  expect(moment.stderr).toContain(`${endpoints.join()}\n`);
});

const STALE = `title: a stale read
steps:
  - {put: {key: a, value: old}, on: m1}
  - {get: {key: a}, on: m3, expect: {count: 1}, within: 10s}
  - {fault: {kind: partition, on: m3}}
  - {put: {key: a, value: new}, on: m1, within: 60s}
  - {sleep: 1ms}
  - {get: {key: a}, on: m3}`;

test.concurrent('a case causes faults, and a broken guarantee is said to be that of etcd', async ({expect}) => {
  const words = ['--case', 'stale.yaml', '--plant', 'stale-read', '--json'];
  const {child, ended} = start(words, {files: {'stale.yaml': STALE}});
  child.stderr.on('data', (part) => /the case (has ended|failed)/.test(part) && child.kill('SIGTERM'));
  const {code, stdout} = await ended;
  const [ready, result] = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect([code, ready.endpoints.length]).toEqual([1, 3]);
  expect(result).toMatchObject({failed: ['etcd'], verdict: 'violation', case: {state: 'done'}});
});

test.concurrent('a signal goes to the command, which can still use the cluster', async ({expect}) => {
  const code = `setInterval(() => {}, 1000);
    process.on('SIGTERM', () => fetch(process.env.ETCDSIM_API + '/status').then(({status}) => process.exit(status === 200 ? 0 : 1)));
    console.log('waits');`;
  const {child, ended, printed} = start(['--chaos', 'swarm', '--seed', '7', '--', process.execPath, '-e', code]);
  await printed('waits');
  child.kill('SIGTERM');
  // The command has passed, but has sent no request to etcd.
  expect(await ended).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/Omitted from swarm.*Your command .* passed/s),
  });
});

const PAUSED = `
const post = (url, body) => fetch(url, {method: 'POST', headers: {'content-type': 'application/json'}, body: JSON.stringify(body)});
const command = (command) => post(process.env.ETCDSIM_API + '/command', {command});
const urls = process.env.ETCDCTL_ENDPOINTS.split(',');
await command('pause client at=write hold=2s');
const before = Date.now();
await post(urls[0] + '/v3/kv/put', {key: btoa('a')});
await new Promise((done) => setTimeout(done, 100));
console.log('paused: ' + (Date.now() - before > 1800));
await command('lose-response');
await post(urls[1] + '/v3/kv/put', {key: btoa('b')}).catch(() => command('mark b,  is lost'));
process.exit(3);`;

test.concurrent('a command is paused with its children, and its failure is explained', async ({expect}) => {
  const words = ['--', 'sh', '-c', `${process.execPath} paused.mjs; exit $?`];
  const {cwd, ended} = start(words, {files: {'paused.mjs': PAUSED}});
  const {code, stdout, stderr} = await ended;
  expect([code, stdout]).toEqual([1, 'paused: true\n']);
  const path = join(cwd, /^record (.*)/m.exec(stderr)[1]);
  const {program, operations, findings} = JSON.parse(readFileSync(path, 'utf8'));
  expect(program).toMatchObject({command: words.slice(1), exitCode: 3, output: stdout});
  expect(findings.map(({message}) => message)).toEqual([
    'your program (sh) failed with exit code 3, after the mark "b,  is lost"',
  ]);
  if (process.platform === 'linux') expect(operations.slice(0, 2).map(({client}) => client)).toEqual([10_000, 10_000]);
  const explained = await promisify(execFile)(PROGRAM, ['explain', path]).catch((error) => error);
  expect([explained.code, explained.stdout]).toEqual([
    1,
    expect.stringMatching(/^FAILED {2}Your program failed.\netcd kept .*SIGSTOP.*unknown result, but it takes effect/s),
  ]);
});
