// commands/diagnose/troubles/members.ts: members that do not fit their cluster, and changes that a cluster rejects.
import type {Member} from '../../../library/run/member.ts';
import type {Troubles} from '../trouble.ts';

async function emptied(member: Member): Promise<void> {
  await member.kill();
  await member.wipe();
}

const REPLACE =
  'Remove the member with `etcdctl member remove`, add it again with `member add`, and start it on an empty directory with --initial-cluster-state=existing.';

export const MEMBER_TROUBLES = {
  'already-bootstrapped': {
    title: 'A member that the cluster already knows has started on an empty data directory',
    check: 'Look for a changed --data-dir, a volume that is not mounted, or a pod without a persistent volume.',
    remedy: `Give it its data back. If that is lost: ${REPLACE}`,
    provocations: [{members: 3, run: ({last, restart}) => emptied(last).then(() => restart(last))}],
  },
  'lost-log': {
    title: 'A member has lost log entries that it had acknowledged',
    check:
      'Its directory was emptied or replaced by an older copy, or its disk ignores fsync. Index 0 in the message means an empty log.',
    remedy: REPLACE,
    provocations: [
      {
        members: 3,
        run: async ({cluster, write, restart}) => {
          await write(5);
          const [follower = cluster.members[0]] = await cluster.followers();
          await emptied(follower);
          await restart(follower, {}, {initialClusterState: 'existing'});
        },
      },
    ],
  },
  'removed-member': {
    title: 'A member that was removed from the cluster still starts on its old data',
    check: '`etcdctl member list` on another member does not have its id. A stop hook can remove members.',
    remedy: 'Delete its data directory, run `etcdctl member add`, and start it with --initial-cluster-state=existing.',
    provocations: [
      {
        members: 3,
        run: async ({cluster, last, restart}) => {
          await last.kill();
          await cluster.sleep('6s');
          await last.remove();
          await restart(last);
        },
      },
    ],
  },
  'other-cluster': {
    title: 'A member has the data of another cluster',
    check:
      '`etcdctl endpoint status -w json` shows different cluster ids. The member once started alone, or with another --initial-cluster, token or snapshot.',
    remedy: `Later changes of --initial-cluster have no effect on existing data. ${REPLACE}`,
    provocations: [
      {
        members: 3,
        run: async ({cluster, last, restart}) => {
          await emptied(last);
          await restart(last, {flags: {'initial-cluster-token': 'other'}});
          await cluster.sleep('3s');
        },
      },
    ],
  },
  'join-mismatch': {
    title: 'The --initial-cluster of a joining member differs from the member list of the cluster',
    check:
      'Compare it with `etcdctl member list`: `member add` is missing, an old member is still listed, or a peer URL differs.',
    remedy: 'Run `etcdctl member add` first, and use exactly the --initial-cluster that it prints.',
    provocations: [false, true].map((isAdded) => ({
      run: async ({cluster, client, first, restart}) => {
        const joining = cluster.member('m2');
        if (isAdded) await client.memberAdd({peerUrls: ['http://127.0.0.1:2390']});
        await restart(joining, {}, {initialCluster: [first, joining], initialClusterState: 'existing'});
      },
    })),
  },
  'join-unanswered': {
    title: 'A member with --initial-cluster-state=existing has reached no running member',
    check: 'Request /members on a peer URL from its machine. If no cluster exists yet, the state must be `new`.',
    remedy:
      'Start the other members first, and open the peer port. For a new cluster, use --initial-cluster-state=new.',
    provocations: [
      {
        run: async ({cluster, first, restart}) => {
          const joining = cluster.member('m2');
          await first.kill();
          await restart(joining, {}, {initialCluster: [first, joining], initialClusterState: 'existing'});
        },
      },
    ],
  },
  'change-rejected': {
    title: 'etcd rejects a change of the members because it could lose the quorum',
    check: '`etcdctl member list` and `endpoint health --cluster` show a member that is down or has never started.',
    remedy: 'Remove that member first, or start it. After a restart, wait five seconds before a change.',
    provocations: [
      {
        members: 3,
        run: async ({cluster, first, last, refused}) => {
          await last.kill();
          await cluster.sleep('4s');
          await refused(first.client.memberAdd({peerUrls: [cluster.member('m4').peerUrl]}));
        },
      },
      {
        members: 2,
        run: async ({cluster, client, last, refused}) => {
          await cluster.sleep('6s');
          await client.memberAdd({peerUrls: [cluster.member('m3').peerUrl]});
          await refused(client.memberAdd({peerUrls: [cluster.member('m4').peerUrl]}));
          await refused(client.memberRemove({id: await last.id()}));
        },
      },
    ],
  },
  'member-exists': {
    title: 'The member list still has an entry with this peer URL',
    check: '`etcdctl member list` shows it, often from a machine that was reset without `member remove`.',
    remedy: 'Remove that entry, and then add the member again.',
    provocations: [{run: ({client, first, refused}) => refused(client.memberAdd({peerUrls: [first.peerUrl]}))}],
  },
  'open-learner': {
    title: 'A learner has not started or has not caught up',
    check:
      '`etcdctl member list -w table` shows a learner. A cluster accepts one by default, and it answers only serializable reads.',
    remedy: 'Start the learner and promote it when it has caught up, or remove it. Send clients to voting members.',
    provocations: [
      {
        since: '3.4.0',
        run: async ({cluster, client, refused, write}) => {
          await write(5);
          const add = (name: string) => client.memberAdd({peerUrls: [cluster.member(name).peerUrl], isLearner: true});
          const {member} = await add('m2');
          await refused(client.memberPromote({id: member?.id ?? ''}));
          await cluster.sleep('6s');
          await refused(add('m3'));
        },
      },
      {
        since: '3.4.0',
        run: async ({cluster, refused}) => {
          const learner = await cluster.addMember('m2', {learner: true});
          await refused(learner.client.put('k', 'v'));
        },
      },
    ],
  },
  'older-binary': {
    title: 'The binary is older than the version of the cluster',
    check:
      'Compare `etcd --version` with the cluster version in the message. An image tag was changed, or a newer release ran once.',
    remedy: 'Start the newer release again. To go back, follow `etcdsim upgrade --from NEW --to OLD --steps`.',
    needsOlder: true,
    provocations: [
      {
        since: '3.4.0',
        run: async ({cluster, first, restart, older}) => {
          const release = older();
          await cluster.healthy();
          await restart(first, {}, {release});
        },
      },
      {
        since: '3.4.0',
        run: async ({cluster, restart, older}) => {
          const [release, joining] = [older(), cluster.member('m2')];
          await cluster.healthy();
          const others = await cluster.announce(joining, {learner: false});
          await restart(joining, {}, {release, initialCluster: [...others, joining], initialClusterState: 'existing'});
        },
      },
    ],
  },
  'v2-data': {
    title: 'The cluster has keys of the v2 API, on which 3.6 does not start',
    check:
      '`etcdutl check v2store` of the newest 3.5 finds them. Patroni, flannel and older Calico have written such keys.',
    remedy:
      'Start 3.5 again. Move the clients and their keys to the v3 API, and follow `etcdsim upgrade --to 3.6 --data-dir DIR --steps`.',
    needsOlder: true,
    provocations: [
      {
        since: '3.6.0',
        before: '3.7.0',
        beginsOlder: true,
        flags: {'3.5:enable-v2': true, 'snapshot-count': 10},
        run: async ({first, write, restart, release}) => {
          await first.http('/v2/keys/a', {method: 'PUT', body: 'value=1'});
          await write(15);
          await restart(first, {}, {release});
        },
      },
    ],
  },
} satisfies Troubles;
