// commands/diagnose/troubles/members.ts: members that do not fit their cluster, and changes that a cluster rejects.

import {copyFirst} from '../../../base/copy-first.ts';
import type {Member} from '../../../library/run/member.ts';
import {ERR_TOO_MANY_LEARNERS} from '../../../server-core/rpctypes/errors.ts';
import type {Troubles} from '../trouble.ts';

async function emptied(member: Member): Promise<void> {
  await member.kill();
  await member.wipe();
}

const REPLACE = copyFirst(
  'Only if the other members have a quorum and the data that you want: remove the member with `etcdctl member remove`, add it again with `etcdctl member add`, and start it on an empty directory with --initial-cluster-state=existing.',
);

export const MEMBER_TROUBLES = {
  'already-bootstrapped': {
    title: 'A member that the cluster already knows has started on an empty data directory',
    check: 'Look for a changed --data-dir, a volume that is not mounted, or a pod without a persistent volume.',
    remedy: `Give it its data back, unless that is lost. ${REPLACE}`,
    leadsTo: ['no-quorum', 'slow-disk', 'no-answer', 'stopped-from-outside'],
    provocations: [{members: 3, run: ({last, restart}) => emptied(last).then(() => restart(last))}],
  },
  'lost-log': {
    title: 'A member has lost log entries that it had acknowledged',
    check:
      'Its directory was emptied or replaced by an older copy, or its disk ignores fsync. Index 0 in the message means an empty log. A follower that rejects entries at the same index again and again shows the same, unless it soon catches up.',
    remedy: REPLACE,
    // The view of the leader, in raft. etcd-io/etcd#3453.
    reported: {
      stuck: ['received msgapp rejection', 'received msgappresp(rejected'].map(
        (phrase) => [phrase, /(?:lastindex:|hint: \(index) \d+[^)]*\)+ from \w+/] as const,
      ),
    },
    leadsTo: ['no-quorum', 'slow-disk', 'no-answer', 'stopped-from-outside'],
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
    remedy: copyFirst(
      "If the other members have a quorum, run `etcdctl member add`, and start it on an empty directory with --initial-cluster-state=existing. If Bitnami's chart gives the pods a preStop hook, update the chart: newer ones have none. k3s and RKE2 join again at their next start.",
    ),
    // The others are those of Bitnami's script and of k3s.
    reported: {
      decisive: ['the member has been permanently removed from the cluster'],
      other: ['remote member id is different from the local member id', 'this node has been removed from the cluster'],
    },
    leadsTo: [
      'unknown-member',
      'lost-member-id',
      'no-voter-left',
      'no-quorum',
      'slow-disk',
      'no-answer',
      'stopped-from-outside',
    ],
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
  'no-voter-left': {
    title: 'A new cluster was forced from the data of a member that had been removed',
    check: 'It follows --force-new-cluster, or --cluster-reset of k3s, on such a member. etcd does not support that.',
    remedy: copyFirst('Use the directory of a member that still belonged to the cluster, or a backup.'),
    // etcd-io/etcd#13848.
    reported: {decisive: ['removed all voters']},
  },
  'forced-beyond-wal': {
    title: 'A new cluster was forced from a member whose database is ahead of its write-ahead log',
    check:
      'It follows --force-new-cluster, or --cluster-reset of k3s. Before 3.5.36, 3.6.17 and 3.7.4, the member then panics at each start, because its commit index is out of range.',
    remedy: copyFirst('The database has the newest data, so restore the cluster from it, with the steps of `recover`.'),
    // etcd-io/etcd#22646, #22655.
    reported: {
      decisive: ['exceeds the last wal entry index', 'adjusted commit index is ahead of the last wal entry'],
      decisiveInContext: [['is out of range [', 'state.commit'], 'wal: slice bounds out of range'],
      context: ['forcing restart member'],
    },
    refines: 'damaged-wal',
  },
  'other-cluster': {
    title: 'A member has the data of another cluster',
    check:
      '`etcdctl endpoint status -w json` shows different cluster ids. The member once started alone, or with another --initial-cluster, token or snapshot.',
    remedy: `Later changes of --initial-cluster have no effect on existing data. ${REPLACE}`,
    // The second one is Bitnami's.
    reported: {decisive: ['cluster id mismatch', 'remote cluster id is different from the local cluster id']},
    leadsTo: ['no-quorum', 'slow-disk', 'no-answer', 'stopped-from-outside'],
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
  'other-id': {
    title: 'A member runs under another id than the one by which the others know it',
    check:
      'Compare local-member-id in its log with `etcdctl member list`. It was added again but has kept its old data, or has started empty with the state `new`, or two members have the same peer URL.',
    remedy: REPLACE,
    // etcd: rafthttp/http.go. etcd-io/etcd#9613.
    reported: {other: ['ignored streaming request; id mismatch', 'streaming request ignored (id mismatch']},
    leadsTo: ['unknown-member', 'no-quorum', 'no-answer'],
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
    remedy: copyFirst(
      'Start that member, or remove it if it is lost for good. After a restart, wait five seconds before a change.',
    ),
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
    title: 'The member list still has an entry with this peer URL or name',
    check: '`etcdctl member list` shows it, often from a machine that was reset without `member remove`.',
    remedy: copyFirst(
      'If that entry is not a running member, remove it with `etcdctl member remove`, in k3s and RKE2 with `kubectl delete node`, and join again. If it is, give the new machine another name and address.',
    ),
    // k3s-io/k3s#4210.
    reported: {decisive: ['duplicate node name found']},
    provocations: [{run: ({client, first, refused}) => refused(client.memberAdd({peerUrls: [first.peerUrl]}))}],
  },
  'open-learner': {
    title: 'A learner has not started or has not caught up',
    check:
      '`etcdctl member list -w table` shows a learner. A cluster accepts one by default, and it answers only serializable reads.',
    remedy: copyFirst(
      'Start the learner, open its peer port, and promote it when it has caught up; or remove it. Send clients to voting members.',
    ),
    // The panic of a bug has these words too, but not from etcdserver. k3s-io/k3s#7510, #8446.
    reported: {
      decisive: [[ERR_TOO_MANY_LEARNERS.message, 'etcdserver: ']],
      other: ['stalled at raftappliedindex'],
    },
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
  'skipped-minor': {
    title: 'An upgrade has skipped a minor release',
    check:
      'A member may be at most one minor ahead of the cluster. Compare `etcd --version` with the cluster version, which /version on a running member shows.',
    remedy:
      'Leave the data as it is. Start the member with the minor that follows the cluster version, and upgrade all members to that one first. `etcdsim upgrade --from OLD --to NEW --steps` has the whole way.',
    shownBy: ['skipped-minor'],
    leadsTo: ['v2-entries-in-3.7', '12988', '12913', 'older-binary', 'v2-data', 'no-quorum', 'no-answer'],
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
