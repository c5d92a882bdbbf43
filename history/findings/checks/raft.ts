// history/findings/checks/raft.ts: the checks of the rules of raft.
import {checksWith} from './check.ts';

const ALGORITHM = 'raft thesis, figure 3.1';
const PROPERTIES = 'raft thesis, figure 3.2';

const OF_RAFT = {topic: 'raft', harm: 'hidden', group: 'raft', shows: ['logs']} as const;

/** Messages and logs show whether these hold. */
const raft = checksWith({...OF_RAFT, needs: 'raft'});
/** These need the state of a member before and after a single step. */
const step = checksWith({...OF_RAFT, needs: 'inside'});

export const RAFT_CHECKS = {
  'election-safety': raft('Two leaders were elected in one term', 'a term has at most one leader', PROPERTIES, {
    dependsOn: ['elections'],
  }),
  'one-vote-per-term': raft('A member voted *twice* in one term', 'a member has one vote in each term', PROPERTIES, {
    dependsOn: ['message', 'elections'],
  }),
  'vote-for-newer-log': raft(
    'A member voted for a candidate with a stale log',
    'a member votes only for a candidate whose log is at least as up to date as its own',
    'raft thesis, section 3.6.1',
    {dependsOn: ['message', 'elections']},
  ),
  'term-without-campaign': step(
    'A member raised its term without an election',
    'only a campaign begins a term, and a pre-vote does not',
    'raft thesis, sections 3.4 and 9.6',
    {dependsOn: ['elections']},
  ),
  'vote-despite-leader': step(
    "A member granted a vote within its leader's lease",
    'a member that hears its leader ignores other candidates for an election timeout',
    'raft thesis, section 4.2.3',
    {dependsOn: ['elections']},
  ),
  'campaign-of-voter': step(
    'A learner or a removed member campaigned',
    'learners and removed members do not campaign',
    'raft thesis, section 4.2.1',
    {dependsOn: ['elections']},
  ),
  'campaign-configuration': raft(
    'A member campaigned with voters that are *two changes old*',
    'the voters of a candidate differ by at most one change from the newest in its log',
    'raft thesis, section 4.1; etcd-io/raft#558',
    {dependsOn: ['elections']},
  ),
  'election-timer': step(
    'A member did not honour its election timeout',
    'a voter campaigns after one to two election timeouts without a leader; a start leaves the leader two ticks',
    'raft thesis, section 3.4; etcd, adjustTicks',
    {dependsOn: ['elections']},
  ),
  'pre-vote': step(
    'A member *ignored* --pre-vote',
    'a campaign begins with a pre-vote exactly if the member has --pre-vote',
    'raft thesis, section 9.6',
    {dependsOn: ['elections']},
  ),
  'serves-when-ready': step(
    'A member served clients before it had caught up',
    'a member serves clients after it has applied an entry that is newer than its start',
    'etcd, ReadyNotify',
    {group: 'consistency'},
  ),
  'campaign-after-change': step(
    'A member campaigned with an unapplied configuration change',
    'a member applies committed changes of members before it campaigns',
    'etcd raft, hasUnappliedConfChanges',
    {dependsOn: ['elections']},
  ),
  'old-message-ignored': step(
    'A member acted on a message from a stale term',
    'members ignore votes and entries of earlier terms',
    'raft thesis, sections 3.3 and 3.4',
  ),
  'log-replaced-by-conflict': step(
    'A follower truncated its log without a conflict',
    'a follower removes entries only if they differ from those of its leader',
    ALGORITHM,
  ),
  'follows-leader': step(
    'A member *ignored* its leader',
    'a follower takes the term, the entries and the commit index of its leader',
    ALGORITHM,
  ),
  'vote-granted': step(
    'A member *rejected* a candidate without a reason',
    'the first candidate whose log is new enough gets the vote',
    ALGORITHM,
    {dependsOn: ['message', 'elections']},
  ),
  'commit-at-majority': step(
    'A leader did not commit an entry that a quorum had stored',
    'an entry of the current term is committed when a majority has stored it',
    ALGORITHM,
    {dependsOn: ['commit', 'logs']},
  ),
  'leader-replicates': step(
    'A leader did not send entries to a follower that lacks them',
    'a leader repeats its entries until every follower has them',
    'raft thesis, section 3.5',
  ),
  'flow-control': step(
    'A leader exceeded its limit of in-flight appends',
    'at most 512 appends to a follower are not acknowledged',
    'raft thesis, section 10.2.2',
  ),
  'right-answer': step(
    'A member sent a *wrong raft response*, or none',
    'a member says which entries it has, and whether it grants its vote',
    ALGORITHM,
  ),
  'follower-progress': step(
    "A leader tracked a follower's *progress wrongly*",
    'a leader continues after the last entry that a follower can have',
    'raft thesis, section 3.5',
  ),
  'leader-timer': step(
    'A leader missed a heartbeat or a timeout',
    'a leader sends heartbeats at each tick, and gives a transfer one election timeout',
    'raft thesis, sections 3.4 and 3.10',
    {dependsOn: ['elections']},
  ),
  'read-answered': step(
    'A leader did not answer a confirmed read',
    'a leader answers a read when a majority has responded to its heartbeat',
    'raft thesis, section 6.4',
    {dependsOn: ['read']},
  ),
  'leader-stays': step(
    'A leader stepped down without a reason',
    'a leader stays while a majority responds',
    'raft thesis, section 6.2',
    {dependsOn: ['elections']},
  ),
  'commit-of-received': step(
    'A follower committed more than its leader had confirmed',
    'a follower commits at most up to the last entry that it has just received',
    ALGORITHM,
    {dependsOn: ['commit', 'logs']},
  ),
  'read-by-majority': step(
    'A leader served a read that no quorum had confirmed',
    'a majority confirms the leader after a linearizable read has come',
    'raft thesis, section 6.4',
    {dependsOn: ['read']},
  ),
  'read-index-committed': step(
    'A linearizable read got a stale read index',
    'a linearizable read sees all that was committed when it came',
    'raft thesis, section 6.4',
    {dependsOn: ['read']},
  ),
  'read-after-first-commit': step(
    'A new leader served a read *before its first commit*',
    'a leader commits an entry of its term before it answers reads',
    'raft thesis, section 6.4',
    {dependsOn: ['read']},
  ),
  'vote-durable': raft(
    'A vote was sent before it was durable',
    'a vote survives a power failure',
    'raft thesis, section 3.8',
    {dependsOn: ['elections']},
  ),
  'append-durable': raft(
    'Entries were acknowledged before they were durable',
    'acknowledged entries survive a power failure',
    'raft thesis, section 3.8',
  ),
  'leader-begins-term': step(
    'A new leader did not append an empty entry',
    'a new leader adds an entry of its term, which also commits the entries before it',
    'raft thesis, section 6.4',
  ),
  'leader-without-majority': step(
    'A leader did not step down after it had lost its quorum',
    'a leader that hears no majority for an election timeout steps down',
    'raft thesis, section 6.2',
    {dependsOn: ['elections']},
  ),
  'one-change-at-a-time': step(
    'Two configuration changes were pending at once',
    'a change of members begins when the previous one is committed',
    'raft thesis, section 4.1',
  ),
  'term-monotonic': raft('A member *went back* to an older term', 'the term of a member never decreases', PROPERTIES, {
    dependsOn: ['message', 'elections'],
  }),
  'leader-append-only': raft('A leader overwrote its own log', 'a leader only appends to its log', PROPERTIES),
  'log-matching': raft(
    'Two logs *diverge* before an entry that they share',
    'logs with the same entry have the same entries before it',
    PROPERTIES,
    {dependsOn: ['logs']},
  ),
  'leader-completeness': raft(
    'A leader lacks committed entries',
    'a leader has every entry that was committed before its election',
    PROPERTIES,
    {dependsOn: ['elections', 'logs']},
  ),
  'state-machine-safety': raft(
    'Two members applied *different entries* at the same index',
    'all members apply the same entry at an index',
    PROPERTIES,
    {dependsOn: ['logs']},
  ),
  'acknowledged-append': raft(
    'A member has *lost* entries that it had acknowledged',
    'an entry that a member acknowledged is in its log after a restart',
    'raft thesis, section 3.8',
  ),
  'commit-by-majority': raft(
    'An entry was committed without a quorum',
    'an entry is committed when a majority of the voters has stored it',
    'raft thesis, section 3.5',
    {dependsOn: ['commit', 'logs']},
  ),
  'commit-in-own-term': raft(
    'A leader committed an entry of an older term by counting replicas',
    'a leader counts copies only for entries of its own term',
    'raft thesis, section 3.6.2',
    {dependsOn: ['commit', 'logs']},
  ),
  'commit-monotonic': raft('The commit index of a member *went back*', 'the commit index never decreases', PROPERTIES, {
    dependsOn: ['commit', 'logs'],
  }),
  'commit-within-log': step(
    "A member's commit index is beyond its log",
    'the commit index is within the log',
    PROPERTIES,
    {dependsOn: ['commit', 'logs']},
  ),
  'applied-within-commit': step(
    'A member applied an entry before it was committed',
    'only committed entries are applied',
    PROPERTIES,
  ),
  'applied-monotonic': step('A member applied entries twice', 'each entry is applied once', PROPERTIES),
};
