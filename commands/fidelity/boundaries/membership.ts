// commands/fidelity/boundaries/membership.ts: what shows the changes of the member list.
import type {Member} from '../../../library/run/member.ts';
import type {MEMBERSHIP_CHANGES} from '../../../server-core/release/ledger/membership.ts';
import type {ProbeContext, Probes} from './probe.ts';
import {DEFAULT_LOGGER, listed, releaseOfProbe, upgraded} from './steps.ts';

/** Adds a learner and promotes it. */
const join = async ({cluster}: ProbeContext, name: string) =>
  (await cluster.addMember(name, {learner: true})).promote();

/** The member `m4` of a restored cluster. The tool of 3.4 left the old member in its database: it exists there only. */
async function withZombie(context: ProbeContext, ...releases: readonly string[]): Promise<Member> {
  const {cluster} = context;
  const old = await upgraded(context, '3.4.23');
  await cluster.restore(await old.snapshot(), {members: ['m4'], release: '3.4.23'});
  const m4 = cluster.member('m4');
  for (const release of releases) {
    await cluster.healthy();
    await m4.restart({release});
  }
  return m4;
}

export const MEMBERSHIP_PROBES: Probes<typeof MEMBERSHIP_CHANGES> = {
  checksConnections: {
    members: 3,
    flags: {'strict-reconfig-check': true},
    show: async ({cluster, raw}) => {
      const calls = await raw();
      const leader = await cluster.leader();
      const [killed, removed] = await cluster.followers();
      const id = await removed?.id();
      await killed?.kill();
      // Only the leader answers: without its follower it has no quorum.
      return calls.status('Cluster/MemberRemove', {id}, {}, cluster.members.indexOf(leader));
    },
  },
  exitsWithoutVoters: {
    flags: {'strict-reconfig-check': false},
    show: async ({cluster, raw}) => {
      const status = await (await raw()).status('Cluster/MemberRemove', {id: await cluster.members[0].id()});
      await cluster.sleep('3s');
      return status;
    },
  },
  returnsMembers: {
    show: async ({client}) => (await client.memberAdd({peerUrls: ['http://m2:2380']})).members.length,
  },
  knowsLearners: {
    show: async ({raw}) => {
      const reply = await (await raw()).call('Cluster/MemberAdd', {peerUrls: ['http://m2:2380'], isLearner: true});
      return typeof reply === 'string' ? reply : (reply['member'] as {isLearner: boolean}).isLearner;
    },
  },
  promotionCountsAsDown: {
    show: async (context) => {
      await join(context, 'm2');
      return listed(context.cluster.members[0]);
    },
  },
  learnerServesSnapshots: {
    show: async ({cluster, raw}) => {
      await cluster.addMember('m2', {learner: true});
      const stream = (await raw()).stream('Maintenance/Snapshot', {}, 1);
      stream.send({});
      const [first] = await stream.heard();
      return typeof first === 'string' ? first : 'a snapshot';
    },
  },
  promotesUnknownLearner: {
    show: async ({client, cluster}) => {
      await cluster.sleep('5s'); // a new cluster writes its version to the log
      const before = (await client.status()).raftIndex;
      const error = await client.memberPromote({id: '0000000000000007'}).catch(String);
      // The request was written to the log.
      return [error, Number((await client.status()).raftIndex) > Number(before)];
    },
  },
  listsLinearizably: {
    members: 3,
    show: async ({cluster, raw}) => {
      const calls = await raw();
      for (const member of cluster.members.slice(1)) await member.kill();
      const reply = await calls.call('Cluster/MemberList', {linearizable: true});
      return typeof reply === 'string' ? reply : 'members';
    },
  },
  forwardsPromotionToken: {
    members: 2,
    show: async ({cluster, client}) => {
      await client.userAdd({name: 'root', password: 'r'});
      await client.roleAdd({name: 'root'});
      await client.userGrantRole({user: 'root', role: 'root'});
      const [follower] = await cluster.followers();
      const id = (await follower?.id()) ?? '';
      await client.authEnable();
      const root = cluster.client({
        name: 'root',
        password: 'r',
        ...(follower === undefined ? {} : {members: [follower]}),
      });
      return root.memberPromote({id}).catch(String);
    },
  },
  addNeedsQuorum: {
    members: 4,
    show: async ({cluster, client}) => {
      await cluster.sleep('6s');
      await cluster.members[3]?.kill();
      return (await client.memberAdd({peerUrls: ['http://m5:2380']})).members.length;
    },
  },
  updateKeepsLearner: {
    show: async ({cluster, client}) => {
      const {member} = await client.memberAdd({peerUrls: ['http://m2:2380'], isLearner: true});
      await client.memberUpdate({id: member?.id ?? '', peerUrls: ['http://m3:2380']});
      return listed(cluster.members[0]);
    },
  },
  limitsLearners: {
    show: async ({cluster, client}) => {
      await cluster.members[0].restart({flags: {'max-learners': 2}});
      for (const name of ['m2', 'm3']) await client.memberAdd({peerUrls: [`http://${name}:2380`], isLearner: true});
      return listed(cluster.members[0]);
    },
  },
  answersAfterAdvance: {notShown: 'the second of two changes is rejected only if it arrives within microseconds'},
  recoversRemovedMembers: {
    others: ['3.4.23'],
    show: async (context) => listed(await withZombie(context, releaseOfProbe(context))),
  },
  backendKeepsFirstRecord: {case: 'kubeadm-learners-19557'},
  snapshotKeepsLearner: {notShown: '3.6 repairs the same records when it starts'},
  keepsZombies: {
    others: ['3.4.23', '3.6.14'],
    show: async (context) => listed(await withZombie(context, releaseOfProbe(context), '3.6.14')),
  },
  startsFromBackend: {
    others: ['3.4.23', '3.5.25'],
    show: async (context) => listed(await withZombie(context, '3.5.25', releaseOfProbe(context))),
  },
  statusExitsWhenRemoved: {notShown: 'a removed member stops as soon as another one reports the removal'},
  dropsV2Store: {
    others: ['3.4.23', '3.5.25', '3.6.0'],
    show: async (context) => {
      const release = releaseOfProbe(context);
      const m4 = await withZombie(context, '3.5.25', '3.6.0');
      await m4.restart({release, wait: false});
      await context.cluster.sleep('20s');
      // Raft has two voters if it takes them from the database.
      return m4.isServing;
    },
  },
  replayExitsAtRemovedMember: {
    flags: {'snapshot-count': 20},
    show: async (context) => {
      const learner = await context.cluster.addMember('m2', {learner: true});
      // 3.5 reads the members from the database only if there is a snapshot. The promotion must follow it.
      for (let i = 0; i < 24; i++) await context.client.put('a', `${i}`);
      await learner.promote();
      await learner.remove();
      await context.cluster.members[0].restart();
      return listed(context.cluster.members[0]);
    },
  },
  promotesInV2Store: {
    show: async (context) => {
      for (const name of ['m2', 'm3']) await join(context, name);
      await context.cluster.member('m2').remove();
      await context.cluster.members[0].restart();
      return listed(context.cluster.members[0]);
    },
  },
  forceExitsAtLearner: {
    flags: DEFAULT_LOGGER,
    show: async (context) => {
      const [m1] = context.cluster.members;
      await context.cluster.addMember('m2', {learner: true});
      await m1.kill();
      await m1.start({forceNewCluster: true});
      return listed(context.cluster.members[0]);
    },
  },
  forceKeepsApplied: {
    show: async (context) => {
      const [m1] = context.cluster.members;
      // Its entry is applied, but the commit index is stored with the next one.
      await context.client.memberAdd({peerUrls: ['http://m2:2380'], isLearner: true});
      await context.cluster.sleep('300ms');
      await m1.kill();
      await m1.start({forceNewCluster: true});
      return listed(context.cluster.members[0]);
    },
  },
  forceRemovesLearners: {
    flags: {'snapshot-count': 10},
    show: async (context) => {
      const {cluster, client} = context;
      await cluster.addMember('m2', {learner: true});
      for (let i = 0; i < 30; i++) await client.put('a', `${i}`);
      await cluster.members[0].stop();
      await cluster.members[0].start({forceNewCluster: true});
      return listed(cluster.members[0]);
    },
  },
};
