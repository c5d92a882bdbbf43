// commands/fidelity/boundaries/raft.ts: what shows the changes of raft, reads and proposals.
import {must} from '../../../base/assert.ts';
import {putRequest} from '../../../server-core/etcdserverpb/types.ts';
import type {RAFT_CHANGES} from '../../../server-core/release/ledger/raft.ts';
import type {Probe, ProbeContext, Probes} from './probe.ts';
import type {Raw} from './raw.ts';

async function raftIndex(raw: Raw): Promise<number> {
  const status = await raw.call('Maintenance/Status');
  return typeof status === 'string' ? 0 : Number(status['raftIndex']);
}

/** Does a single member start again after a crash? */
async function restarts({members: [m1]}: ProbeContext['cluster']): Promise<boolean> {
  await m1.kill();
  await m1.start();
  return true;
}

/** Kills a member that leads; the positions of both others. */
async function killLeader({cluster}: ProbeContext): Promise<number[]> {
  const leader = await cluster.leader();
  const others = cluster.members.flatMap((member, i) => (member === leader ? [] : [i]));
  await leader.kill();
  return others;
}

/** A put to the last member of three: its error, and after how many seconds it came. */
const PUT_WITHOUT_QUORUM: Probe = {
  members: 3,
  show: async (context) => {
    const raw = await context.raw();
    const [killed = 0, last = 0] = await killLeader(context);
    await must(context.cluster.members[killed], 'there are three').kill();
    await context.cluster.sleep('3s');
    const startedMs = Date.now();
    const reply = await raw.call('KV/Put', {key: 'a', value: '1'}, {}, last);
    return [reply, Math.round((Date.now() - startedMs) / 1000)];
  },
};

export const RAFT_PROBES: Probes<typeof RAFT_CHANGES> = {
  campaignsEarly: {notShown: 'needs an election timeout between two steps of raft; raw-node.test.ts has them'},
  readsByIndex: {
    show: async ({client, raw}) => {
      const calls = await raw();
      await client.put('a', '1');
      const before = await raftIndex(calls);
      await calls.call('KV/Range', {key: 'a'});
      await calls.call('KV/Range', {key: 'a'});
      return (await raftIndex(calls)) - before >= 2;
    },
  },
  readsByIndexAtOnce: {notShown: 'only a cluster with members of 3.0 has this cluster version'},
  answersEarlyReads: {notShown: 'the read must arrive in the milliseconds before the first commit of a term'},
  retriesReadIndex: {case: 'late-read-index-20418'},
  exitsAtReadRetry: {case: 'read-without-leader-14420'},
  retriesWithSameId: {case: 'late-read-index-20418'},
  refusesIndexAfterLeaderChange: {notShown: 'a new leader and the response must arrive in one step of raft'},
  endsReadsWithLeader: {
    members: 3,
    show: async (context) => {
      const raw = await context.raw();
      const [follower = 0] = await killLeader(context);
      return raw.call('KV/Range', {key: 'a'}, {}, follower);
    },
  },
  refusesBacklog: {notShown: '5000 entries must wait to be applied'},
  addsElectionsToTimeout: PUT_WITHOUT_QUORUM,
  answersDroppedProposal: PUT_WITHOUT_QUORUM,
  mapsContextErrors: PUT_WITHOUT_QUORUM,
  handsLeadershipOn: {
    members: 3,
    show: async ({cluster, raw}) => {
      const calls = await raw();
      const leader = await cluster.leader();
      const other = cluster.members.findIndex((member) => member !== leader);
      const id = await leader.id();
      await leader.stop();
      const status = await calls.call('Maintenance/Status', {}, {}, other);
      return typeof status === 'string' ? status : status['leader'] === id;
    },
  },
  forgetsPendingConfChange: {notShown: 'the second change must reach raft between two steps of the first'},
  acknowledgesBeforeStored: {case: 'sole-member-loses-write-14370'},
  refusesForeignMessages: {notShown: 'a member must still send to the former id of an address'},
  losesIndexOfDenied: {
    flags: {'snapshot-count': 10},
    show: async ({cluster, client, raw}) => {
      for (const name of ['root', 'u']) await client.userAdd({name, password: 'p'});
      await client.roleAdd({name: 'root'});
      await client.userGrantRole({user: 'root', role: 'root'});
      await client.authEnable();
      const {token} = await client.authenticate({name: 'u', password: 'p'});
      const calls = await raw();
      for (let i = 0; i < 40; i++) await calls.call('KV/Put', putRequest('a', '1'), {token});
      return restarts(cluster);
    },
  },
  losesIndexOfReads: {
    flags: {'snapshot-count': 10},
    show: async ({cluster, raw}) => {
      const calls = await raw();
      for (let i = 0; i < 40; i++) await calls.call('Maintenance/Alarm');
      return restarts(cluster);
    },
  },
  promotesLessorAtOnce: {notShown: 'a lease must end in the milliseconds before the first entry of a term is applied'},
  syncsAlways: {
    show: async ({cluster, raw}) => {
      const calls = await raw();
      const before = await raftIndex(calls);
      await cluster.sleep('2s');
      return (await raftIndex(calls)) > before;
    },
  },
};
