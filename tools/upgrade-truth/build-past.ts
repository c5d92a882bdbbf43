// tools/upgrade-truth/build-past.ts: lets a past happen to real members, and the rolling upgrade that changes only the binary.
import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {allServe, call, clusterVersionIs, http, idOf, leaderLast, put, V2_KEY} from './clients.ts';
import {initialOf, type RealMachine, type RealMachines, run} from './machines.ts';
import {type PastEvent, SNAPSHOT_COUNT} from './past.ts';
import {CannotGoOn} from './waiting.ts';

const PASSWORD = 'secret-of-root';
const WRITERS = 20;
export const MANY = SNAPSHOT_COUNT + WRITERS;

/** Afterwards the members run. */
export async function buildPast(cluster: RealMachines): Promise<void> {
  const {created, size, events} = cluster.past;
  cluster.members = Array.from({length: size}, () => cluster.newMachine(created));
  await startNew(cluster, 'first');
  for (const event of [{kind: 'few-writes'} as const, ...events]) {
    await happen(cluster, event);
    await allServe(cluster);
  }
}

/** One member after the other, the leader last. `change` is done while the member is stopped. */
export async function roll(cluster: RealMachines, change: (machine: RealMachine) => void): Promise<void> {
  for (const machine of await leaderLast(cluster)) {
    await cluster.stop(machine);
    change(machine);
    cluster.start(machine);
    await allServe(cluster);
  }
  await clusterVersionIs(cluster, memberAt(cluster, 0).release);
}

export function memberAt({members}: RealMachines, position: number): RealMachine {
  const machine = members[position % members.length];
  if (machine === undefined) throw new CannotGoOn('the cluster has no member');
  return machine;
}

async function startNew(cluster: RealMachines, token: string): Promise<void> {
  for (const machine of cluster.members) {
    machine.initial = initialOf(cluster.members, 'new', token);
    cluster.configure(machine);
    cluster.start(machine);
  }
  await allServe(cluster);
  await clusterVersionIs(cluster, memberAt(cluster, 0).release);
}

/** `done`: the error that says that an earlier attempt has succeeded. */
export function change(
  cluster: RealMachines,
  machine: RealMachine,
  path: string,
  body: object,
  done = /already/,
): Promise<unknown> {
  return cluster.until(path, () =>
    call(cluster, machine, path, body).catch((error: Error) => {
      if (!done.test(error.message)) throw error;
    }),
  );
}

async function happen(cluster: RealMachines, event: PastEvent): Promise<unknown> {
  const first = memberAt(cluster, 0);
  switch (event.kind) {
    case 'few-writes':
      return write(cluster, 3);
    case 'many-writes':
      return write(cluster, MANY);
    case 'v2-keys':
      return cluster.until('a v2 key', async () => {
        const {status, text} = await http(first, `${V2_KEY}?value=10.1.0.0`, {method: 'PUT'});
        if (status === 404) throw new CannotGoOn('the v2 API is off');
        if (status >= 300) throw new Error(text);
      });
    case 'auth':
      return enableAuth(cluster, first);
    case 'fill':
      return fill(cluster, first);
    case 'restart':
      return roll(cluster, () => undefined);
    case 'upgrade':
      return roll(cluster, (machine) => {
        machine.release = event.release;
        cluster.configure(machine);
      });
    case 'kill':
      await cluster.stop(memberAt(cluster, event.member), 'SIGKILL');
      return cluster.start(memberAt(cluster, event.member));
    case 'move':
      return move(cluster, memberAt(cluster, event.member));
    case 'remove':
      return remove(cluster, memberAt(cluster, event.member));
    case 'join':
      return addMember(cluster, event.asLearner);
    case 'restore':
      return restore(cluster, first);
    case 'force-new':
      return forceNew(cluster, first);
  }
}

export async function write(cluster: RealMachines, count: number, folder = 'app'): Promise<void> {
  const machine = memberAt(cluster, cluster.members.length - 1);
  const one = (i: number) =>
    cluster.until('a write', () => put(cluster, machine, `/${folder}/${i % 50}`, `${count}-${i}`));
  // The first one logs in for all.
  await one(0);
  for (let done = 1; done < count; done += WRITERS)
    await Promise.all(Array.from({length: Math.min(WRITERS, count - done)}, (_, i) => one(done + i)));
}

async function enableAuth(cluster: RealMachines, machine: RealMachine): Promise<void> {
  await change(cluster, machine, 'auth/user/add', {name: 'root', password: PASSWORD});
  await change(cluster, machine, 'auth/user/add', {name: 'app', password: 'secret-of-app'});
  await change(cluster, machine, 'auth/role/add', {name: 'root'});
  await change(cluster, machine, 'auth/user/grant', {user: 'root', role: 'root'});
  await change(cluster, machine, 'auth/enable', {}, /user name is empty/);
  cluster.password = PASSWORD;
}

export function fill(cluster: RealMachines, machine: RealMachine): Promise<void> {
  return cluster.until('the quota', async () => {
    try {
      for (let i = 0; i < 40; i++) await put(cluster, machine, '/large', 'x'.repeat(200_000));
    } catch (error) {
      if ((error as Error).message.includes('database space exceeded')) return;
      throw error;
    }
    throw new CannotGoOn('the quota is too large to be reached');
  });
}

async function move(cluster: RealMachines, machine: RealMachine): Promise<void> {
  const url = cluster.newUrl();
  await change(cluster, machine, 'cluster/member/update', {ID: await idOf(cluster, machine), peerURLs: [url]});
  await cluster.stop(machine);
  machine.peerUrl = url;
  machine.initial = {...machine.initial, ...initialOf(cluster.members, 'existing', 'first')};
  cluster.configure(machine);
  cluster.start(machine);
}

async function remove(cluster: RealMachines, machine: RealMachine): Promise<void> {
  if (cluster.members.length < 3) throw new CannotGoOn('a member is only removed from three or more');
  const ID = await idOf(cluster, machine);
  await cluster.stop(machine);
  cluster.forget(machine);
  await change(cluster, memberAt(cluster, 0), 'cluster/member/remove', {ID}, /not found/);
}

async function addMember(cluster: RealMachines, isLearner: boolean): Promise<void> {
  const machine = cluster.newMachine(memberAt(cluster, 0).release);
  machine.initial = initialOf([...cluster.members, machine], 'existing', 'first');
  cluster.configure(machine);
  await admit(cluster, machine, isLearner);
}

/** Makes a configured machine a voter. */
export async function admit(cluster: RealMachines, machine: RealMachine, isLearner: boolean): Promise<void> {
  const first = memberAt(cluster, 0);
  const body = {peerURLs: [machine.peerUrl], ...(isLearner ? {isLearner} : {})};
  await change(cluster, first, 'cluster/member/add', body);
  const lists = () =>
    Promise.all(
      cluster.members.map(async (one) => {
        const {members} = await call<{members: {ID: string; peerURLs: string[]}[]}>(
          cluster,
          one,
          'cluster/member/list',
        );
        const added = members.find(({peerURLs}) => peerURLs.includes(machine.peerUrl));
        if (added === undefined) throw new Error(`${one.name} does not list it`);
        return added.ID;
      }),
    );
  // The new member exits if the one that it calls does not list it yet. One voter of two cannot log a client in.
  const [ID] = isLearner || cluster.members.length > 1 ? await cluster.until('the new member', lists) : [];
  const leader = isLearner ? (await leaderLast(cluster)).at(-1) : undefined;
  cluster.members.push(machine);
  cluster.start(machine);
  if (leader !== undefined) await change(cluster, leader, 'cluster/member/promote', {ID}, /promote a learner member"/);
}

export async function saveBackup(cluster: RealMachines, first: RealMachine, file: string): Promise<void> {
  const env = {ETCDCTL_API: '3', ...(cluster.password === undefined ? {} : {ETCDCTL_USER: `root:${cluster.password}`})};
  const etcdctl = join(cluster.folderOf(first.release), 'etcdctl');
  const {ca, cert, key} = cluster.pki;
  const files = cluster.past.tls === undefined ? [] : ['--cacert', ca, '--cert', cert, '--key', key];
  await cluster.until('a backup', () =>
    run(etcdctl, ['--endpoints', first.clientUrl, ...files, 'snapshot', 'save', file], {env}),
  );
}

async function restore(cluster: RealMachines, first: RealMachine): Promise<void> {
  const file = join(cluster.site.root, 'restored.db');
  await saveBackup(cluster, first, file);
  await restoreAll(cluster, () => file);
  await write(cluster, 3);
}

export async function restoreAll(cluster: RealMachines, backupOf: (machine: RealMachine) => string): Promise<void> {
  await cluster.killAll();
  const token = `restored-${cluster.newUrl().split(':').at(-1)}`;
  const {'initial-cluster': all} = initialOf(cluster.members, 'new', token);
  for (const machine of cluster.members) {
    const {name, dataDir, walDir, peerUrl, release} = machine;
    for (const path of [dataDir, walDir ?? dataDir]) rmSync(path, {recursive: true, force: true});
    const flags = [`--name=${name}`, `--data-dir=${dataDir}`, `--initial-advertise-peer-urls=${peerUrl}`];
    flags.push(`--initial-cluster=${all}`, `--initial-cluster-token=${token}`);
    if (walDir !== undefined) flags.push(`--wal-dir=${walDir}`);
    await run(cluster.fileTool(release), ['snapshot', 'restore', backupOf(machine), ...flags], {
      env: {ETCDCTL_API: '3'},
    });
  }
  await startNew(cluster, token);
}

async function forceNew(cluster: RealMachines, first: RealMachine): Promise<void> {
  await cluster.stop(first);
  await cluster.killAll();
  cluster.members = [first];
  cluster.configure(first, {'force-new-cluster': 'true'});
  cluster.start(first);
  await allServe(cluster);
  cluster.configure(first);
}
