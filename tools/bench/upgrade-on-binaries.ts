// tools/bench/upgrade-on-binaries.ts: what one route of `upgrade --binary` costs: CPU time for the kubeadm sample, and
// memory for large databases.
import {once} from 'node:events';
import {existsSync, readdirSync, readlinkSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {must} from '../../base/assert.ts';
import {sharedFolder} from '../../base/testing/outside.ts';
import {readGivenData} from '../../cli/upgrade/upgrade-data.ts';
import {call, type Endpoint} from '../../cluster/engines/real/endpoint.ts';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../cluster/engines/real/start-etcd.ts';
import {BinaryWorld} from '../../commands/upgrade/on-binaries/binary-world.ts';
import {settingsOfRoute} from '../../commands/upgrade/on-binaries/run-routes.ts';
import {allowedWith, largestDatabase, type UserData} from '../../deployment/data/user-data.ts';
import {temporaryFolder} from '../../deployment/files/temporary-folder.ts';
import {cpuSeconds} from './against-real.ts';
import type {Figure} from './figure.ts';

const [FROM, VIA, TO] = ['3.5.16', '3.5.33', '3.6.14'];
const MEMBERS = ['m1', 'm2', 'm3'];
const MB = 1e6;
const BLOCK_BYTES = 512;
const VALUE = 'v'.repeat(40_000);
const PUTS_AT_ONCE = 25;
const ATTEMPTS_MAX = 30;

const dataIn = async (dataDir: string): Promise<UserData> =>
  must(await readGivenData({dataDir}, {from: FROM, next: [], configuredWalDirs: []}), 'directories were given');

/** All runs of the route. Returns their CPU seconds. */
async function runRoute(
  folder: string,
  releases: readonly string[],
  data: UserData,
  onStep = (): void => {},
): Promise<number> {
  const before = cpuSeconds();
  const world = new BinaryWorld(
    releases.map((release) => join(folder, release)),
    [],
    Date.now(),
  );
  const route = releases.map((release) => ({release}));
  const upgrade = {route, by: 'in-place', flags: {}, data: data.members, facts: data.facts, onStep} as const;
  for (const setting of settingsOfRoute({upgrade, allowed: allowedWith(data)})) {
    const failure = await world.failureOf(upgrade, setting);
    if (failure !== undefined) throw new Error(`bench: ${failure.message}`);
  }
  return cpuSeconds() - before;
}

export async function kubeadmRoute(folder: string): Promise<Figure[]> {
  const data = await dataIn(join(sharedFolder(), 'data/kubeadm/kubeadm-3.5.16.tar.gz/aged'));
  const value = await runRoute(folder, [FROM, VIA, TO], data);
  return [{name: `kubeadm, ${FROM} -> ${VIA} -> ${TO}`, value, unit: 'CPU s', goal: 15, better: 'lower'}];
}

/** The members may be starting, or electing a leader. */
async function putMegabyte(endpoint: Endpoint, prefix: string): Promise<unknown> {
  const puts = Array.from({length: PUTS_AT_ONCE}, (_, i) => ({key: `${prefix}/${i}`, value: VALUE}));
  for (let attempt = 1; ; attempt++) {
    try {
      return await Promise.all(puts.map((put) => call(endpoint, '/etcdserverpb.KV/Put', put)));
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error;
      await sleepMs(1000);
    }
  }
}

/** Real members write them in real time. */
export async function largeDirectories(etcd: string, megabytes: number): Promise<string[]> {
  const folder = temporaryFolder();
  const reserved = await reservePorts(2 * MEMBERS.length);
  const url = (index: number): string => `http://127.0.0.1:${reserved.ports[index]}`;
  const members = MEMBERS.map((name, i) => ({name, clientUrl: url(2 * i), peerUrl: url(2 * i + 1)}));
  const flags = ['--quota-backend-bytes=8000000000', '--snapshot-count=1000'];
  const children = members.map((member) => startEtcd(etcd, [...plainFlags(member, members, folder), ...flags]));
  const ended = children.map((child) => once(child, 'exit'));
  const endpoint = {url: new URL(url(0)), tls: {}, dialMs: 10_000, commandMs: 10_000};
  try {
    for (let i = 0; i < megabytes; i++) await putMegabyte(endpoint, `key/${i}`);
  } finally {
    for (const child of children) child.kill();
    await Promise.all(ended);
    reserved.release();
  }
  return MEMBERS.map((name) => join(folder, name));
}

/** The files that the members have mapped. Real members have them in the page cache. */
const mappedBytes = (): number =>
  readdirSync('/proc/self/fd')
    .map((fd) => `/proc/self/fd/${fd}`)
    .filter((path) => existsSync(path) && readlinkSync(path).startsWith('/memfd:etcdsim'))
    .reduce((sum, path) => sum + statSync(path).blocks * BLOCK_BYTES, 0);

export async function largeDatabases(folder: string, quick: boolean): Promise<Figure[]> {
  const data = await dataIn((await largeDirectories(join(folder, FROM, 'etcd'), quick ? 200 : 2_000)).join());
  let mapped = 0;
  const seconds = await runRoute(folder, [FROM, VIA], data, () => {
    mapped = Math.max(mapped, mappedBytes());
  });
  const databases = MEMBERS.length * largestDatabase(data.members);
  const beyond = process.resourceUsage().maxRSS * 1024 + Math.max(0, mapped - databases);
  return [
    {name: 'three databases', value: databases / MB, unit: 'MB', better: 'higher'},
    {name: 'mapped by the members', value: mapped / MB, unit: 'MB', better: 'lower'},
    {
      name: "peak memory beyond the members' own",
      value: beyond / MB,
      unit: 'MB',
      goal: quick ? undefined : 4_000,
      better: 'lower',
    },
    {name: `${FROM} -> ${VIA}`, value: seconds, unit: 'CPU s', better: 'lower'},
  ];
}
