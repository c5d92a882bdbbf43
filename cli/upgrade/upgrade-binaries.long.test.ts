// Upgrades on real binaries: downloads from a mirror on loopback, two builds of a release, and a skipped minor.
import {mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, afterEach, beforeEach, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {type Mirror, startMirror} from '../../deployment/binaries/testing/mirror.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const real = new Map([...findRealBinaries(), ...findCurrentBinaries()]);
const cwd = newFolder();
const SMALL = '--members 1 --cluster-history fresh --use plain --was none --jobs 1'.split(' ');

let mirror: Mirror;
beforeEach(async () => {
  mirror = await startMirror();
});
afterEach(() => mirror.close());
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const folderOf = (release: string): string => real.get(release) ?? '';
const bytesOf = (release: string): Buffer => readFileSync(join(folderOf(release), 'etcd'));
const etcdsim = (...args: string[]) =>
  startEtcdsim(args, cwd, {XDG_CACHE_HOME: join(cwd, 'cache'), ETCDSIM_MIRROR: mirror.url}).end();

describe.runIf(real.has('3.4.23') && real.has('3.7.5'))('real binaries', () => {
  test('only --download gets what is missing, also for the recommended route', async () => {
    const args = ['upgrade', '--from', '3.4.23', '--to', '3.5.16', '--binary', folderOf('3.4.23'), ...SMALL];
    const before = await etcdsim(...args);
    expect([before.code, mirror.requests]).toEqual([2, []]);
    expect(before.stderr).toContain('add --binary 3.5.16, or --download');
    await mirror.publish('3.5.16', {etcd: bytesOf('3.5.16')});
    const {code, stdout} = await etcdsim(...args, '--download');
    expect([code, stdout]).toEqual([0, expect.stringContaining('3.4.23 -> 3.5.16, as requested: passes')]);
    expect(readdirSync(join(cwd, 'cache/etcdsim/binaries'))).toEqual(['v3.5.16']);
    // This answer recommends 3.5.37 first, which the mirror lacks.
    const learners = ['--members', '3', '--cluster-history', 'promoted-learner', '--binary', folderOf('3.6.18')];
    const other = await etcdsim('upgrade', '--path', '3.5.16,3.6.18', ...SMALL, ...learners, '--download');
    expect([other.code, other.stderr]).toEqual([2, expect.stringContaining('--download 3.5.37')]);
  });

  test('a release that is named twice means two builds of it', async () => {
    mkdirSync(join(cwd, 'second'));
    writeFileSync(join(cwd, 'second/etcd'), Buffer.concat([bytesOf('3.5.16'), Buffer.from('x')]), {mode: 0o755});
    const binaries = ['--binary', folderOf('3.5.16'), '--binary', 'second'];
    const {code, stdout} = await etcdsim('upgrade', '--path', '3.5.16,3.5.16', ...binaries, ...SMALL, '--steps');
    expect([code, stdout.split('\n')[0]]).toEqual([0, 'NO PROBLEM FOUND  3.5.16 -> 3.5.16+build2']);
    expect(stdout).not.toContain('"etcdserver":"3.5.16+');
  });

  test('a route that fails saves the logs of the members', async () => {
    const binaries = ['3.4.23', '3.5.16'].flatMap((release) => ['--binary', folderOf(release)]);
    const route = ['--from', '3.4.23', '--to', '3.5.16', '--flags=--debug'];
    const {code, stdout} = await etcdsim('upgrade', ...route, ...binaries, ...SMALL);
    const [, folder = ''] = /\(logs:\s+(\S+)\)/.exec(stdout) ?? [];
    expect([code, readFileSync(join(cwd, folder, 'm1.log'), 'utf8')]).toEqual([
      1,
      expect.stringContaining('flag provided but not defined: -debug'),
    ]);
  });

  test('a panic that the plan of a skipped minor expects is no violation', async () => {
    const binaries = ['3.4.23', '3.7.5'].flatMap((release) => ['--binary', folderOf(release)]);
    const args = ['--path', '3.4.23,3.7.5', '--members', '3', '--seed', '1', '--no-explain'];
    expect(await etcdsim('run', 'skip-minor', ...args, ...binaries)).toMatchObject({code: 0});
  });
});
