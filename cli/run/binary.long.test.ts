// `--binary` as a user meets it: a real bug from a seed, its record, and files that are not what they should be.
import {spawnSync} from 'node:child_process';
import {chmodSync, cpSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, describe, expect, test, vi} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {LOST_WRITE, planText} from '../../scenarios/testing/plans.ts';
import {newFolder, resultsIn, startEtcdsim} from '../testing/campaigns.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const real = findRealBinaries();
const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

// With the user's own state, a replay would find any copy of its binary that another command has named.
const OWN_ENV = {...process.env, XDG_CACHE_HOME: join(cwd, 'cache'), XDG_STATE_HOME: join(cwd, 'state')};
const etcdsim = (...args: string[]) => spawnSync(PROGRAM, args, {cwd, encoding: 'utf8', env: OWN_ENV});
const read = (path: string) => readFileSync(join(cwd, path), 'utf8');
const SHORT = ['healthy', '--members', '1', '--for', '100ms', '--seed', '1', '--set', 'traffic.workloads={}'];

const WITHOUT_KOFFI = `const modules = require('node:module');
const resolve = modules._resolveFilename;
modules._resolveFilename = (name, ...rest) => resolve(name === 'koffi' ? 'koffi-is-not-installed' : name, ...rest);`;

/** A seccomp filter that answers ptrace with EPERM, as a strict container does. */
const WITHOUT_PTRACE = `const koffi = require('node:module').createRequire(${JSON.stringify(PROGRAM)})('koffi');
const prctl = koffi.load('libc.so.6').func('int prctl(int, long, void*, long, long)');
const filter = new Uint32Array([0x20, 0, 0x01000015, 101, 6, 0x50001, 6, 0x7fff0000]);
const memory = koffi.alloc('uint32_t', filter.length);
new Uint32Array(koffi.view(memory, filter.byteLength)).set(filter);
prctl(38, 1, null, 0, 0);
prctl(22, 2, new BigUint64Array([4n, koffi.address(memory)]), 0, 0);`;

describe.runIf(real.size > 0)('--binary', () => {
  test('bisect continues after a case that needs another binary', () => {
    const old = join(import.meta.dirname, '../../scenarios/cases/ttl-on-0.4.case.ts');
    const {status, stdout} = etcdsim('bisect', old, '19557', '14370', '--binary', real.get('3.5.16'));
    expect(stdout).toMatch(
      /unknown none of the binaries.*\n.*\n {2}unknown 3.5.16: no binary of etcd 3.6.*\n.*\n {2}passes {2}3.5.16/,
    );
    expect(status).toBe(3);
  });

  test('finds the lost write of 3.3.25, and replays it with the file of that hash, wherever it is', () => {
    cpSync(join(real.get('3.3.25'), 'etcd'), join(cwd, '3.3.25/etcd'));
    const short = {
      cluster: {memberCount: 1, release: '3.3.25'},
      faults: LOST_WRITE.faults.slice(0, 1),
      safetyUs: 3_200_000,
    };
    writeFileSync(join(cwd, 'lost.json'), planText({...LOST_WRITE, ...short}));
    const search = ['lost.json', '--binary', '3.3.25/etcd', '--seeds', '1..20'];
    const found = etcdsim('run', ...search, '--max-failures', '1', '--no-explain', '--out', 'lost');
    expect([found.status, found.stdout]).toEqual([1, expect.stringMatching(/write was lost|same revision/)]);
    const {folder, digest} = resultsIn(join(cwd, 'lost')).find(({verdict}) => verdict === 'violation');
    const record = join('lost', folder, 'run.json');
    expect(read(join('lost', folder, 'm1.log'))).toContain('etcd Version: 3.3.25');

    renameSync(join(cwd, '3.3.25'), join(cwd, 'moved'));
    const missing = etcdsim('replay', record);
    expect([missing.status, missing.stderr]).toEqual([2, expect.stringContaining('Give that binary with --binary')]);
    // Without the recorded binary, nothing says how often it fails.
    const other = etcdsim('replay', join('lost', folder), '--binary', real.get('3.5.16'));
    expect([other.status, other.stdout]).toEqual([3, expect.stringMatching(/^UNDECIDED .* Add its own binary/)]);
    for (const command of ['logs', 'bug-report']) {
      const {status, stderr} = etcdsim(command, join('lost', folder), '--binary', real.get('3.5.16'));
      expect([status, stderr]).toEqual([2, expect.stringContaining('was not recorded with this file')]);
    }
    const again = etcdsim('replay', record, '--binary', 'moved');
    expect([again.status, again.stdout]).toEqual([1, expect.stringContaining(`${digest}, as recorded`)]);
  });

  test('takes the archive of a release, and gives the digest of the program in it', () => {
    const folder = real.get('3.5.16');
    expect(spawnSync('tar', ['-chf', 'etcd.tar', '-C', join(folder, '..'), '3.5.16/etcd'], {cwd}).status).toBe(0);
    const [ofArchive, ofFolder] = ['etcd.tar', folder].map((path) => etcdsim('run', ...SHORT, '--binary', path));
    expect([ofArchive.status, ofFolder.status]).toEqual([0, 0]);
    expect(/digest \w+/.exec(ofArchive.stdout)[0]).toBe(/digest \w+/.exec(ofFolder.stdout)[0]);
  });

  test('a campaign checks itself on the binary', () => {
    const args = ['healthy', '--members', '1', '--for', '100ms', '--seeds', '1..2', '--out', 'night', '--json'];
    const {status, stdout} = etcdsim('campaign', ...args, '--binary', real.get('3.5.16'));
    expect([status, stdout]).toEqual([0, expect.stringContaining('ack-before-fsync')]);
  });

  test('says in one message why a file cannot run', () => {
    const etcd = readFileSync(join(real.get('3.5.16'), 'etcd'));
    const arm = Buffer.from(etcd.subarray(0, 4096));
    arm.writeUInt16LE(183, 18);
    const files = {arm, cut: etcd.subarray(0, 1 << 20), script: '#!/bin/sh\ntouch ran\n', text: 'etcd'};
    for (const [name, content] of Object.entries(files)) writeFileSync(join(cwd, name), content, {mode: 0o755});
    writeFileSync(join(cwd, 'plain'), etcd);
    chmodSync(join(cwd, 'plain'), 0o644);
    symlinkSync(join(real.get('3.5.16'), 'etcdutl'), join(cwd, 'tool'));
    const expected = {
      arm: /a program for arm64.*--real-time RELEASE=PATH/,
      cut: /the file is incomplete/,
      script: /it is a script/,
      text: /it is not a program/,
      plain: /run chmod \+x/,
      tool: /this is not etcd/,
      '/bin/sh': /not a Go program/,
      '3.5.16=tool': /give only the path/,
    };
    for (const [path, message] of Object.entries(expected)) {
      const {status, stderr} = etcdsim('run', 'healthy', '--binary', path);
      expect([status, stderr.trim().split('\n')]).toEqual([2, [expect.stringMatching(message)]]);
    }
  });

  test.each([
    ['the optional package koffi', WITHOUT_KOFFI],
    ['ptrace is forbidden here', WITHOUT_PTRACE],
  ])('names what this computer lacks, and the model still runs: %s', (reason, script) => {
    writeFileSync(join(cwd, 'lack.cjs'), script);
    const env = {...process.env, NODE_OPTIONS: '--require ./lack.cjs'};
    const run = (...args: string[]) => spawnSync(PROGRAM, ['run', ...SHORT, ...args], {cwd, encoding: 'utf8', env});
    const {status, stderr} = run('--binary', real.get('3.5.16'));
    expect([status, stderr]).toEqual([2, expect.stringMatching(`^etcdsim: .*${reason}.*--real-time RELEASE=PATH\n$`)]);
    expect(run().status).toBe(0);
  });

  test('no member survives kill -9', async () => {
    const long = ['healthy', '--members', '3', '--seed', '1', '--for', '10m'];
    const {child, end} = startEtcdsim(['run', ...long, '--binary', real.get('3.5.16')], cwd);
    const table = () => spawnSync('ps', ['-e', '-o', 'pid=,ppid=,stat=,comm='], {encoding: 'utf8'}).stdout;
    const members = () => [...table().matchAll(/^ *(\d+) +(\d+) +[^Z ]\S* +etcd$/gm)];
    const own = () => members().flatMap(([, pid, parent]) => (Number(parent) === child.pid ? [pid] : []));
    await vi.waitFor(() => expect(own().length).toBeGreaterThan(1), {timeout: 120_000, interval: 100});
    const pids = own();
    child.kill('SIGKILL');
    await end();
    await vi.waitFor(() => expect(members().filter(([, pid]) => pids.includes(pid))).toEqual([]), {timeout: 30_000});
  });
});
