// scenarios/known-bugs/membership.ts: known bugs of changes of the members.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const MEMBERSHIP_BUGS = {
  '15096': {
    title: 'A learner that never started can be promoted',
    releases: '3.4.0-3.4.23, 3.5.0-3.5.6',
    affects:
      'Automation that promotes a learner right after it was added. The cluster has one voter more that does not run, and can lose its quorum.',
    workaround: 'Upgrade to 3.4.24, 3.5.7 or newer. Promote a learner only after it serves clients.',
    story: 'If the leader had not applied the addition yet, it did not find the learner, and skipped the check.',
    sources: '#15095 #15096 #15097; etcdserver/server.go: isLearnerReady',
    case: 'promote-unstarted-learner-15096',
  },
  '21694': {
    title: 'An update of its peer URL makes a learner look like a voter',
    releases: '3.4, 3.5.0-3.5.30, 3.6.0-3.6.11',
    affects: 'Learners whose peer URL is changed. They serve clients, but cannot be promoted any more.',
    workaround: copyFirst('Upgrade to 3.5.31, 3.6.12 or newer. Remove the learner and add it again.'),
    story: 'The update replaced the whole record, without the mark that it is a learner.',
    sources: '#21694 #21736 #21737; membership/cluster.go: UpdateRaftAttributes',
    case: 'member-update-learner-21694',
  },
  '20792': {
    title: 'With authentication, a learner can be promoted only at the leader',
    releases: '3.4, 3.5.0-3.5.27, 3.6.0-3.6.5',
    affects: 'Clusters with authentication: `member promote` fails with a timeout if another member receives it.',
    workaround: 'Upgrade to 3.5.28, 3.6.6 or newer, or send the request to the leader.',
    story: 'The request was forwarded without the token of the user.',
    sources: '#20757 #20792 #20874 #21494; etcdserver/server.go: PromoteMember',
    case: 'promote-through-follower-20792',
  },
  '21667': {
    title: 'A member cannot be added while another one is down',
    releases: '3.1-3.4, 3.5.0-3.5.29, 3.6.0-3.6.10',
    affects: 'Operators that want to replace a dead member: `etcdserver: unhealthy cluster`.',
    workaround: copyFirst(
      'Remove the dead member first, then add the new one. From 3.5.30 and 3.6.11 on, a quorum of connected members is enough, also after the addition.',
    ),
    story: 'The check required a connection to all voters.',
    sources: '#21640 #21667 #21669; etcdserver/server.go: mayAddMember',
    case: 'add-while-one-is-down-21667',
  },
  '11633': {
    title: 'A learner cannot be promoted in a cluster of two',
    releases: '3.4.0-3.4.3',
    affects: 'Operators that grow a cluster with learners.',
    workaround: 'Upgrade to 3.4.4 or newer.',
    story: 'The check counted the quorum of the cluster after the promotion wrongly.',
    sources: '#11633; etcdserver/server.go: mayPromoteMember',
    case: 'promote-second-member-11633',
  },
  '9173': {
    title: 'A peer URL without a host ends the whole cluster',
    releases: '3.0-',
    affects: 'Automation that sends a wrong URL to `member add` or `member update`.',
    workaround: 'Check URLs before you send them. Members exit at each start until the entry is in a snapshot.',
    story: 'The URL is parsed again by each member when it connects, and an error there ends the process.',
    sources: '#9173; rafthttp/urlpick.go',
    case: 'member-update-mailto-9173',
    isOpen: true,
  },
  '13196': {
    title: 'After an upgrade to 3.5.0, removed members return',
    releases: '3.5.0',
    affects: 'Upgrades from 3.4 to 3.5.0 of clusters whose members were replaced earlier.',
    workaround: 'Upgrade to 3.5.1 or newer directly; use the newest 3.5.',
    story: '3.5.0 took the member list from the database, where older releases had left removed members.',
    sources: '#13196 #13119 #13348; membership/cluster.go: Recover',
    case: 'removed-members-return-13196',
  },
  '20340': {
    title: '3.6 does not start after a promoted member was removed',
    releases: '3.6.0-3.6.3',
    affects: 'Clusters of 3.6.0 to 3.6.3 that replace members with learners, as kubeadm does, at the next restart.',
    workaround: 'Upgrade to 3.6.4 or newer: the same data directory works.',
    story:
      'At the start, the promotion is found in the log again, but the member does not exist any more. 3.6.0 exits; 3.6.1 to 3.6.3 skip a part of it and then find too many learners.',
    sources: '#20051 #20340 #20387; membership/cluster.go: PromoteMember',
    case: 'removed-learner-20340',
  },
  '21966': {
    title: 'A removed member panics at a request for its status',
    releases: '3.4-',
    affects: 'Members that monitoring asks for their status in the second between their removal and their exit.',
    workaround: 'None is needed: the member would have stopped a moment later.',
    story: 'The status says whether the member is a learner, and the lookup panics if the member list lacks it.',
    sources: '#21966; membership/cluster.go: IsLocalMemberLearner',
    notShown: 'it is a finding only if the exemption panic-after-removal is switched off',
    isOpen: true,
  },
} as const satisfies KnownBugs;
