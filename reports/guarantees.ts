// reports/guarantees.ts: what each check stands for: the failure as a user sees it, what etcd guarantees, and the source of the rule.
// A test compares the table with the checks that exist.

import type {Finding} from '../history/findings/finding.ts';
import {BY_RULE} from './rule-titles.ts';

export interface Guarantee {
  /** The failure, without a full stop. */
  readonly title: string;
  /** What etcd guarantees; follows 'etcd guarantees: '. */
  readonly rule: string;
  readonly source: string;
  /** A client can notice it. False: only the members do. */
  readonly isForClients: boolean;
}

const RAFT = 'raft thesis, figure 3.2';
const KV = 'etcd documentation, "KV API guarantees"';
const WATCH = 'etcd documentation, "Watch API guarantees"';
const MEMBERS = 'etcd documentation, "Runtime reconfiguration"';
const UPGRADES = 'etcd documentation, "Upgrading etcd clusters"';

const ofMembers = (title: string, rule: string, source: string): Guarantee => ({
  title,
  rule,
  source,
  isForClients: false,
});
const ofClients = (title: string, rule: string, source: string): Guarantee => ({
  title,
  rule,
  source,
  isForClients: true,
});

/** By the name of the check. */
export const GUARANTEES: Readonly<Record<string, Guarantee>> = {
  'election-safety': ofMembers('Two members were the leader of one term', 'a term has at most one leader', RAFT),
  'one-vote-per-term': ofMembers('A member voted twice in one term', 'a member has one vote in each term', RAFT),
  'vote-for-newer-log': ofMembers(
    'A member voted for a candidate with an older log',
    'a vote goes to a log that is at least as new',
    'raft thesis, section 3.6.1',
  ),
  'term-without-campaign': ofMembers(
    'A member entered a term without a campaign',
    'only a campaign begins a term, and a pre-vote does not',
    'raft thesis, sections 3.4 and 9.6',
  ),
  'vote-despite-leader': ofMembers(
    'A member voted against a leader that it had just heard',
    'a member that hears its leader ignores other candidates for an election timeout',
    'raft thesis, section 4.2.3',
  ),
  'campaign-of-voter': ofMembers(
    'A member that is no voter wanted to lead',
    'learners and removed members do not campaign',
    'raft thesis, section 4.2.1',
  ),
  'election-timer': ofMembers(
    'A member did not keep to its election timeout',
    'a voter campaigns after one to two election timeouts without a leader; a start leaves the leader two ticks',
    'raft thesis, section 3.4; etcd, adjustTicks',
  ),
  'pre-vote': ofMembers(
    'A member ignored --pre-vote',
    'a campaign begins with a pre-vote exactly if the member has --pre-vote',
    'raft thesis, section 9.6',
  ),
  'serves-when-ready': ofMembers(
    'A member served clients before it had caught up',
    'a member serves clients after it has applied an entry that is newer than its start',
    'etcd, ReadyNotify',
  ),
  'campaign-after-change': ofMembers(
    'A member campaigned with an old list of members',
    'a member applies committed changes of members before it campaigns',
    'etcd raft, hasUnappliedConfChanges',
  ),
  'old-message-ignored': ofMembers(
    'A member was changed by a message of an earlier term',
    'members ignore votes and entries of earlier terms',
    'raft thesis, sections 3.3 and 3.4',
  ),
  'log-replaced-by-conflict': ofMembers(
    'A follower removed entries without a reason',
    'a follower removes entries only if they differ from those of its leader',
    'raft thesis, figure 3.1',
  ),
  'follows-leader': ofMembers(
    'A member ignored its leader',
    'a follower takes the term, the entries and the commit index of its leader',
    'raft thesis, figure 3.1',
  ),
  'vote-granted': ofMembers(
    'A member rejected a candidate without a reason',
    'the first candidate whose log is new enough gets the vote',
    'raft thesis, figure 3.1',
  ),
  'commit-at-majority': ofMembers(
    'A leader did not commit an entry',
    'an entry of the current term is committed when a majority has stored it',
    'raft thesis, figure 3.1',
  ),
  'leader-replicates': ofMembers(
    'A leader did not send entries to a follower that lacks them',
    'a leader repeats its entries until every follower has them',
    'raft thesis, section 3.5',
  ),
  'flow-control': ofMembers(
    'A leader sent too many appends to a slow follower',
    'at most 512 appends to a follower are not acknowledged',
    'raft thesis, section 10.2.2',
  ),
  'right-answer': ofMembers(
    'A member gave a wrong answer to a leader or candidate, or none',
    'a member says which entries it has, and whether it grants its vote',
    'raft thesis, figure 3.1',
  ),
  'follower-progress': ofMembers(
    'A leader drew a wrong conclusion from the response of a follower',
    'a leader continues after the last entry that a follower can have',
    'raft thesis, section 3.5',
  ),
  'leader-timer': ofMembers(
    'A leader missed a heartbeat or a timeout',
    'a leader sends heartbeats at each tick, and gives a transfer one election timeout',
    'raft thesis, sections 3.4 and 3.10',
  ),
  'read-answered': ofMembers(
    'A leader did not answer a confirmed read',
    'a leader answers a read when a majority has responded to its heartbeat',
    'raft thesis, section 6.4',
  ),
  'leader-stays': ofMembers(
    'A leader stepped down without a reason',
    'a leader stays while a majority responds',
    'raft thesis, section 6.2',
  ),
  'commit-of-received': ofMembers(
    'A follower committed more than its leader had confirmed',
    'a follower commits at most up to the last entry that it has just received',
    'raft thesis, figure 3.1',
  ),
  'read-by-majority': ofMembers(
    'A leader answered a read that no majority had confirmed',
    'a majority confirms the leader after a linearizable read has come',
    'raft thesis, section 6.4',
  ),
  'read-index-committed': ofMembers(
    'A read got an index from before it',
    'a linearizable read sees all that was committed when it came',
    'raft thesis, section 6.4',
  ),
  'read-after-first-commit': ofMembers(
    'A new leader answered a read too early',
    'a leader commits an entry of its term before it answers reads',
    'raft thesis, section 6.4',
  ),
  'vote-durable': ofMembers(
    'A vote was sent before it was durable',
    'a vote survives a power failure',
    'raft thesis, section 3.8',
  ),
  'append-durable': ofMembers(
    'Entries were acknowledged before they were durable',
    'acknowledged entries survive a power failure',
    'raft thesis, section 3.8',
  ),
  'leader-begins-term': ofMembers(
    'A leader began its term without an entry',
    'a new leader adds an entry of its term, which also commits the entries before it',
    'raft thesis, section 6.4',
  ),
  'leader-without-majority': ofMembers(
    'A leader stayed although a majority followed another one',
    'a leader that hears no majority for an election timeout steps down',
    'raft thesis, section 6.2',
  ),
  'one-change-at-a-time': ofMembers(
    'Two changes of members were under way at the same time',
    'a change of members begins when the previous one is committed',
    'raft thesis, section 4.1',
  ),
  'term-monotonic': ofMembers('A member went back to an older term', 'the term of a member never decreases', RAFT),
  'leader-append-only': ofMembers('A leader changed its own log', 'a leader only appends to its log', RAFT),
  'log-matching': ofMembers(
    'Two members have different entries before one that they share',
    'logs with the same entry have the same entries before it',
    RAFT,
  ),
  'leader-completeness': ofMembers(
    'A leader lacks committed entries',
    'a leader has every entry that was committed before its election',
    RAFT,
  ),
  'state-machine-safety': ofMembers(
    'Two members applied different entries at the same index',
    'all members apply the same entry at an index',
    RAFT,
  ),
  'acknowledged-append': ofMembers(
    'A member has lost entries that it had acknowledged',
    'an entry that a member acknowledged is in its log after a restart',
    'raft thesis, section 3.8',
  ),
  'commit-by-majority': ofMembers(
    'An entry was committed that no majority had stored',
    'an entry is committed when a majority of the voters has stored it',
    'raft thesis, section 3.5',
  ),
  'commit-in-own-term': ofMembers(
    'A leader committed an entry of an older term by counting copies',
    'a leader counts copies only for entries of its own term',
    'raft thesis, section 3.6.2',
  ),
  'commit-monotonic': ofMembers('The commit index of a member went back', 'the commit index never decreases', RAFT),
  'commit-within-log': ofMembers(
    'A member committed entries that it does not have',
    'the commit index is within the log',
    RAFT,
  ),
  'applied-within-commit': ofMembers(
    'A member applied an entry before it was committed',
    'only committed entries are applied',
    RAFT,
  ),
  'applied-monotonic': ofMembers('A member applied entries again', 'each entry is applied once', RAFT),
  'state-agreement': ofMembers(
    'Members hold different data',
    'members that applied the same entries hold the same data',
    RAFT,
  ),
  'rebuilt-state': ofMembers(
    'A member does not rebuild its state correctly',
    'a start, a snapshot, a defragmentation and a restore keep the state of a member',
    'raft thesis, sections 3.8 and 5.1',
  ),
  'hash-equality': ofMembers('Members hold different data', 'members return the same hash for the same revision', KV),
  durability: ofClients('An acknowledged write was lost', 'a write that was acknowledged is never lost', KV),
  'v2-api': ofClients(
    'A client of the v2 API received old or wrong data',
    'writes and quorum reads of the v2 API are linearizable, and a watch omits no event that is still kept',
    'etcd 2 documentation, "etcd API"',
  ),
  linearizability: ofClients(
    'Responses to clients contradict each other',
    'each request takes effect at one moment between request and response',
    KV,
  ),
  'serializable-read': ofClients(
    'A serializable read returned data that never existed',
    'a serializable read returns the data of some revision',
    KV,
  ),
  'revision-monotonic': ofClients('The revision went back', 'the revision that one member reports never decreases', KV),
  'revision-reuse': ofClients(
    'A restored cluster used revisions again',
    'with --bump-revision, a restored cluster uses higher revisions than the old one',
    'etcd documentation, "Disaster recovery"',
  ),
  expectation: ofClients(
    'The case received something else than it expects',
    'what the case expects',
    'the code of the case',
  ),
  'checker-disagreement': ofClients(
    'Two checks disagree about the history',
    'a history is correct or it is not',
    'checkers/linearizable',
  ),
  compaction: ofClients(
    'A read ignored a compaction',
    'revisions below the compacted one are rejected, and no others',
    'etcd documentation, "History compaction"',
  ),
  alarm: ofClients(
    'Requests were rejected without an alarm, or accepted in spite of one',
    'while an alarm is active, the cluster rejects what the alarm forbids',
    'etcd documentation, "Space quota"',
  ),
  space: ofClients(
    'A request failed for want of space that there was',
    'requests fail for want of space only after a quota was reached',
    'etcd documentation, "Space quota"',
  ),
  snapshot: ofClients(
    'A received snapshot is damaged',
    'a snapshot is complete and holds the store at its revision',
    'etcd documentation, "Disaster recovery"',
  ),
  'hash-answers': ofClients(
    'Members return different hashes for the same revision',
    'members return the same hash for the same revision',
    'etcd documentation, "Data corruption"',
  ),
  lease: ofClients(
    'A lease did not last as long as it should',
    'keys are deleted when their lease ends, and not before',
    'etcd documentation, "Lease API"',
  ),
  lock: ofClients(
    'Two clients held the same lock',
    'a lock has one owner as long as its lease is alive',
    'etcd documentation, "Lock API"',
  ),
  permission: ofClients(
    'A user had other permissions than its roles say',
    'a request is allowed if the roles of the user allow it at that moment',
    'etcd documentation, "Role-based access control"',
  ),
  'auth-answers': ofClients(
    'A list of users or roles was wrong, or a change of them was answered in a wrong way',
    'the Auth service answers by the users and roles of that moment',
    'etcd documentation, "Role-based access control"',
  ),
  audit: ofClients(
    'A healthy cluster answered a request in a wrong way',
    'a request to a healthy cluster has the result that the API describes',
    'etcd documentation, "API reference"',
  ),
  rejections: ofClients(
    'A wrong request succeeded, or a correct one was rejected',
    'a request is rejected only for the reason that the error names',
    'etcd documentation, "API reference"',
  ),
  login: ofClients(
    'A login was answered in a wrong way',
    'a login succeeds with the right password, and only with it',
    'etcd documentation, "Authentication"',
  ),
  liveness: ofClients(
    'The cluster did not recover',
    'a cluster with a majority of healthy members serves requests',
    'etcd documentation, "Failure modes"',
  ),
  panic: ofClients(
    'A member exited on its own',
    'a member continues as long as its disk is good',
    'etcd documentation, "Failure modes"',
  ),
  'member-death': ofClients(
    'A member exited on its own',
    'a member continues as long as its disk is good',
    'etcd documentation, "Failure modes"',
  ),
  'cluster-life': ofClients('A step of the operator did not work', 'documented steps of an operator work', MEMBERS),
  'membership-agreement': ofClients(
    'Members list different members',
    'all members report the same member list',
    MEMBERS,
  ),
  'membership-equality': ofMembers(
    'Members store different member lists',
    'all members store the same member list',
    MEMBERS,
  ),
  'member-attributes': ofClients(
    'A member list lacks names or URLs',
    'a member that runs is listed with its name and its URLs',
    MEMBERS,
  ),
  'raft-membership': ofMembers('Raft and the member list differ', 'raft works with the listed members', MEMBERS),
  'cluster-version': ofClients(
    'The cluster version is wrong',
    'the cluster version is that of the oldest member',
    UPGRADES,
  ),
  'cluster-version-agreement': ofClients(
    'Members report different cluster versions',
    'all members report the same cluster version',
    UPGRADES,
  ),
  'version-progress': ofClients(
    'The cluster version did not follow the members',
    'the cluster version rises after the last member was upgraded',
    UPGRADES,
  ),
  'storage-progress': ofMembers(
    'A storage version did not follow the cluster version',
    'the storage version follows the cluster version',
    UPGRADES,
  ),
  'schema-conformance': ofMembers(
    'A database does not fit its version',
    'a database has exactly the fields of its storage version',
    UPGRADES,
  ),
  'downgrade-job': ofClients(
    'A downgrade job is in a wrong state',
    'a downgrade lasts until all members run the older release',
    'etcd documentation, "Downgrading etcd clusters"',
  ),
  'downgrade-agreement': ofClients(
    'Members report different downgrade jobs',
    'all members report the same downgrade job',
    'etcd documentation, "Downgrading etcd clusters"',
  ),
  'downgrade-progress': ofClients(
    'A downgrade did not end',
    'a downgrade ends when all members run the older release',
    'etcd documentation, "Downgrading etcd clusters"',
  ),
  'watch-ordered': ofClients('A watch received events in a wrong order', 'events are ordered by revision', WATCH),
  'watch-unique': ofClients('A watch received an event twice', 'no event is received twice', WATCH),
  'watch-atomic': ofClients(
    'A watch received one revision in parts',
    'all events of a revision are in one response',
    WATCH,
  ),
  'watch-reliable': ofClients('A watch missed an event', 'no event between two received ones is missing', WATCH),
  'watch-resumable': ofClients(
    'A watch missed an event at its start',
    'a watch begins with the first event at or after its revision',
    WATCH,
  ),
  'watch-bookmarkable': ofClients(
    'A progress notification came too early',
    'after a progress notification, no older event follows',
    WATCH,
  ),
  'watch-filter': ofClients(
    'A watch received events of other keys',
    'a watch receives only events of its keys and types',
    WATCH,
  ),
  'watch-start-revision': ofClients(
    'A watch received events from before its revision',
    'no event below the requested revision is received',
    WATCH,
  ),
  'watch-compaction': ofClients(
    'A compaction ended the wrong watch',
    'a compaction ends exactly the watches that still need the compacted revisions',
    WATCH,
  ),
  'watch-is-create': ofClients(
    'An event says wrongly whether it created its key',
    'an event says whether it created its key',
    WATCH,
  ),
  'watch-prev-kv': ofClients(
    'An event has a wrong previous value',
    'an event has the previous value of its key if it was requested',
    WATCH,
  ),
  'watch-content': ofClients('An event differs from the write', 'an event has what was written', WATCH),
  'watch-agreement': ofClients(
    'Two watches received different events for the same revision',
    'all watches receive the same events',
    WATCH,
  ),
  'watch-header': ofClients(
    'A watch response has a revision below that of its events',
    'the revision of a response is not below that of its events',
    WATCH,
  ),
  'watch-causality': ofClients(
    'A watch received an event before the write was requested',
    'an event follows the request that caused it',
    WATCH,
  ),
  'watch-end': ofClients('A watch received events after its end', 'nothing follows the end of a watch', WATCH),
  'watch-delivery': ofClients('A watch missed an event', 'an open watch receives every event', WATCH),
};

const UNKNOWN: Guarantee = ofClients('A check failed', 'see the message of the check', 'this version of etcdsim');

/** What the check of a finding stands for. Records of other versions can have checks that this one lacks. */
export function guaranteeOf({check, rule, error}: Pick<Finding, 'check' | 'rule' | 'error'>): Guarantee {
  const guarantee = GUARANTEES[check] ?? UNKNOWN;
  if (check === 'liveness' && error?.startsWith('Unauthenticated') === true)
    return {...guarantee, title: 'Clients with a correct password were rejected'};
  const exact = BY_RULE.find(([of, rules]) => of === check && rules.some((one) => one === rule));
  return exact === undefined ? guarantee : {...guarantee, title: exact[2], rule: exact[3] ?? guarantee.rule};
}
