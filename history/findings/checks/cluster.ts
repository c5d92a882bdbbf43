// history/findings/checks/cluster.ts: the checks of the members' states, exits, lists and versions.
import {checksWith} from './check.ts';

const PROPERTIES = 'raft thesis, figure 3.2';
const KV = 'etcd documentation, "KV API guarantees"';
const FAILURES = 'etcd documentation, "Failure modes"';
const MEMBERS = 'etcd documentation, "Runtime reconfiguration"';
const UPGRADES = 'etcd documentation, "Upgrading etcd clusters"';
const DOWNGRADES = 'etcd documentation, "Downgrading etcd clusters"';

/** These checks read the cluster log. */
const OF_LOG = {topic: 'cluster', needs: 'inside', harm: 'wrong-answer', group: 'operations'} as const;

const state = checksWith({topic: 'state', needs: 'inside', harm: 'hidden', group: 'agreement', shows: []});
const exit = checksWith({topic: 'exit', needs: 'clients', harm: 'exit', group: 'exits', shows: [], isBroad: true});
const outage = checksWith({topic: 'other', needs: 'clients', harm: 'outage', group: 'recovery', shows: []});
const members = checksWith({...OF_LOG, shows: ['members']});
const versions = checksWith({...OF_LOG, shows: ['versions']});

export const CLUSTER_CHECKS = {
  'state-agreement': state(
    'Members hold *different data*',
    'members that applied the same entries hold the same data',
    PROPERTIES,
    {needs: 'raft'},
  ),
  'rebuilt-state': state(
    'A member recovered a wrong state from its disk or a snapshot',
    'a start, a snapshot, a defragmentation and a restore keep the state of a member',
    'raft thesis, sections 3.8 and 5.1',
  ),
  'hash-equality': state('Members hold *different data*', 'members return the same hash for the same revision', KV, {
    shows: ['keys', 'compaction'],
  }),
  snapshot: state(
    'A downloaded snapshot is *corrupt*',
    'a snapshot is complete and holds the store at its revision',
    'etcd documentation, "Disaster recovery"',
    {needs: 'clients', harm: 'wrong-answer', shows: ['keys']},
  ),
  'hash-answers': state(
    'Members return *different hashes* for the same revision',
    'members return the same hash for the same revision',
    'etcd documentation, "Data corruption"',
    {needs: 'clients', harm: 'wrong-answer', shows: ['keys', 'compaction']},
  ),
  liveness: outage(
    'The cluster *did not recover*',
    'a cluster with a majority of healthy members serves requests',
    FAILURES,
  ),
  panic: exit('A member *exited on its own*', 'a member continues as long as its disk is good', FAILURES),
  'member-death': exit('A member *exited on its own*', 'a member continues as long as its disk is good', FAILURES, {
    needs: 'inside',
    harm: 'outage',
  }),
  'intermediary-crash': exit(
    'A client or a proxy of etcd *crashed*',
    'its Go client and its proxies do not crash, whatever the cluster does',
    'Effective Go, "Panic"',
    {independent: 'violation'},
  ),
  'cluster-life': outage("An operator's step *failed*", 'documented steps of an operator work', MEMBERS, {
    group: 'operations',
    isBroad: true,
    endsRun: true,
  }),
  'membership-agreement': members(
    'Members report *different member lists*',
    'all members report the same member list',
    MEMBERS,
  ),
  'membership-equality': members(
    'Members store *different member lists*',
    'all members store the same member list',
    MEMBERS,
    {harm: 'hidden'},
  ),
  'member-attributes': members(
    'A member list lacks names or URLs',
    'a member that runs is listed with its name and its URLs',
    MEMBERS,
  ),
  'learner-promotion': members(
    'A learner that never ran *became a voter*',
    'a learner becomes a voter only when it has caught up with the leader',
    MEMBERS,
    {needs: 'clients', topic: 'other'},
  ),
  'raft-membership': members(
    "Raft's configuration differs from the member list",
    'raft works with the listed members',
    MEMBERS,
    {
      harm: 'hidden',
    },
  ),
  'cluster-version': versions(
    'The cluster version is wrong',
    'the cluster version is that of the oldest member',
    UPGRADES,
  ),
  'cluster-version-agreement': versions(
    'Members report *different cluster* versions',
    'all members report the same cluster version',
    UPGRADES,
  ),
  'version-progress': versions(
    'The cluster version did not follow the members',
    'the cluster version rises after the last member was upgraded',
    UPGRADES,
  ),
  'storage-progress': versions(
    'A storage version did not follow the cluster version',
    'the storage version follows the cluster version',
    UPGRADES,
    {harm: 'hidden'},
  ),
  'schema-conformance': versions(
    "A database's schema does not match its storage version",
    'a database has exactly the fields of its storage version',
    UPGRADES,
    {harm: 'hidden'},
  ),
  'downgrade-job': versions(
    'A downgrade job is in a *wrong state*',
    'a downgrade lasts until all members run the older release',
    DOWNGRADES,
  ),
  'downgrade-agreement': versions(
    'Members report *different downgrade* jobs',
    'all members report the same downgrade job',
    DOWNGRADES,
  ),
  'downgrade-progress': versions(
    'A downgrade did not finish',
    'a downgrade ends when all members run the older release',
    DOWNGRADES,
  ),
};
