// history/findings/checks/clients.ts: the checks of what clients receive.
import {checksWith} from './check.ts';

const KV = 'etcd documentation, "KV API guarantees"';
const WATCH = 'etcd documentation, "Watch API guarantees"';
const GO_CLIENT = 'the documentation of the Go packages clientv3 and concurrency';
const ROLES = 'etcd documentation, "Role-based access control"';

const ANSWER = {needs: 'clients', harm: 'wrong-answer'} as const;

const data = checksWith({...ANSWER, topic: 'data', harm: 'wrong-data', group: 'consistency', shows: ['logs', 'keys']});
const watch = checksWith({...ANSWER, topic: 'watch', group: 'watches', shows: ['keys'], service: 'Watch'});
const lease = checksWith({...ANSWER, topic: 'lease', group: 'leases', shows: ['leases']});
const auth = checksWith({...ANSWER, topic: 'auth', group: 'permissions', shows: ['auth'], service: 'Auth'});
const space = checksWith({...ANSWER, topic: 'space', group: 'api', shows: ['alarms']});
const other = checksWith({...ANSWER, topic: 'other', group: 'other', shows: []});
const client = checksWith({
  ...ANSWER,
  topic: 'other',
  group: 'api',
  shows: [],
  isBroad: true,
  independent: 'violation',
});

export const CLIENT_CHECKS = {
  durability: data('An acknowledged write was *lost*', 'a write that was acknowledged is never lost', KV, {
    harm: 'lost-write',
    group: 'durability',
  }),
  'v2-api': other(
    'The v2 API returned stale or *wrong data*',
    'writes and quorum reads of the v2 API are linearizable, and a watch omits no event that is still kept',
    'etcd 2 documentation, "etcd API"',
    {group: 'consistency', service: 'V2', isBroad: true},
  ),
  linearizability: data(
    'The responses to clients are *not linearizable*',
    'each request takes effect at one moment between request and response',
    KV,
  ),
  'serializable-read': data(
    'A serializable read returned data that never existed',
    'a serializable read returns the data of some revision',
    KV,
  ),
  'revision-monotonic': data('The revision *went back*', 'the revision that one member reports never decreases', KV),
  'revision-reuse': other(
    'A restored cluster reused revisions',
    'with --bump-revision, a restored cluster uses higher revisions than the old one',
    'etcd documentation, "Disaster recovery"',
    {group: 'consistency', shows: ['logs', 'keys']},
  ),
  expectation: other('An assertion of the case failed', 'what the case expects', 'the code of the case', {
    harm: 'assertion',
    group: 'case',
    isBroad: true,
    endsRun: true,
  }),
  'checker-disagreement': other(
    'Two checks disagree about the history',
    'all checks agree on whether a history is correct',
    'checkers/linearizable',
  ),
  compaction: data(
    'A read *ignored* a compaction',
    'revisions below the compacted one are rejected, and no others',
    'etcd documentation, "History compaction"',
    {needs: 'inside', harm: 'wrong-answer', shows: ['keys', 'compaction']},
  ),
  alarm: space(
    'Requests were *rejected* without an alarm, or accepted despite one',
    'while an alarm is active, the cluster rejects what the alarm forbids',
    'etcd documentation, "Space quota"',
  ),
  space: space(
    'A request failed with NOSPACE below the quota',
    'requests fail for lack of space only after a quota was reached',
    'etcd documentation, "Space quota"',
    {needs: 'inside'},
  ),
  lease: lease(
    'A lease did not last for its TTL',
    'keys are deleted when their lease ends, and not before',
    'etcd documentation, "Lease API"',
    {service: 'Lease'},
  ),
  lock: lease(
    'Two clients held the same lock',
    'a lock has one owner as long as its lease is alive',
    'etcd documentation, "Lock API"',
    {needs: 'raft'},
  ),
  permission: auth(
    "A user's permissions do not match its roles",
    'a request is allowed if the roles of the user allow it at that moment',
    ROLES,
  ),
  'auth-answers': auth(
    'The Auth service returned a *wrong response*',
    'the Auth service answers by the users and roles of that moment',
    ROLES,
  ),
  audit: other(
    'A healthy cluster returned a *wrong response*',
    'a request to a healthy cluster has the result that the API describes',
    'etcd documentation, "API reference"',
    {group: 'api', isBroad: true},
  ),
  rejections: data(
    'An *invalid request* succeeded, or a valid one was rejected',
    'a request is rejected only for the reason that the error names',
    'etcd documentation, "API reference"',
    {harm: 'wrong-answer', group: 'api', shows: []},
  ),
  'api-reference': other(
    'A response *contradicts the committed entries*',
    'a request has the result that the API describes for the state in which it is executed',
    'etcd documentation, "API reference"',
    {needs: 'functions', group: 'api', isBroad: true, independent: 'violation'},
  ),
  login: auth(
    'Authentication gave a *wrong result*',
    'a login succeeds with the right password, and only with it; its token is valid until it ends',
    'etcd documentation, "Authentication"',
  ),
  tls: other(
    'A listener did not enforce its *TLS settings*',
    "a caller whom the member's settings refuse gets no answer on any listener, and every other caller is served",
    'etcd documentation, "Transport security model"',
    {group: 'permissions', isBroad: true, independent: 'violation'},
  ),
  protocol: other(
    'A member sent a *malformed or unsolicited* response',
    'each response belongs to a request or to an open watch, and has the fields that the API describes',
    'etcd documentation, "API reference"',
    {group: 'api', isBroad: true},
  ),
  'watch-ordered': watch('A watch received events *out of order*', 'events are ordered by revision', WATCH),
  'watch-unique': watch('A watch received an event *twice*', 'no event is received twice', WATCH),
  'watch-atomic': watch(
    'A watch received one revision *split across responses*',
    'all events of a revision are in one response',
    WATCH,
  ),
  'watch-reliable': watch('A watch *missed an event*', 'no event between two received ones is missing', WATCH),
  'watch-resumable': watch(
    'A watch *missed an event* at its start',
    'a watch begins with the first event at or after its revision',
    WATCH,
  ),
  'watch-bookmarkable': watch(
    'A progress notification came *too early*',
    'after a progress notification, no older event follows',
    WATCH,
  ),
  'watch-filter': watch(
    'A watch received events outside its range or filter',
    'a watch receives only events of its keys and types',
    WATCH,
  ),
  'watch-start-revision': watch(
    'A watch received events from before its start revision',
    'no event below the requested revision is received',
    WATCH,
  ),
  'watch-compaction': watch(
    'A watch was *wrongly cancelled* as compacted',
    'a compaction ends exactly the watches that still need the compacted revisions',
    WATCH,
    {shows: ['keys', 'compaction']},
  ),
  'watch-is-create': watch(
    'A watch event confuses a creation with an update',
    'an event says whether it created its key',
    WATCH,
  ),
  'watch-prev-kv': watch(
    'A watch event has a *wrong prev_kv*',
    'an event has the previous value of its key if it was requested',
    WATCH,
  ),
  'watch-content': watch('A watch event differs from its write', 'an event has what was written', WATCH),
  'watch-agreement': watch(
    'Two watches received *different events* for the same revision',
    'all watches receive the same events',
    WATCH,
  ),
  'watch-header': watch(
    'A watch response has a header revision below that of its events',
    'the revision of a response is not below that of its events',
    WATCH,
  ),
  'watch-causality': watch(
    'A watch received an event before its write was sent',
    'an event follows the request that caused it',
    WATCH,
  ),
  'watch-end': watch('A watch received a response after it was cancelled', 'nothing follows the end of a watch', WATCH),
  'watch-delivery': watch('A watch *missed an event*', 'an open watch receives every event', WATCH),
  'client-retries': client(
    "etcd's Go client *retries the wrong calls*",
    'its Go client sends a write at most once, and repeats reads and logins with pauses',
    GO_CLIENT,
  ),
  'client-recovery': client(
    'A client or a proxy of etcd *did not recover*',
    'its Go client resumes watches and keep-alives, and the client and the proxies work again when the cluster does',
    GO_CLIENT,
    {harm: 'outage', group: 'recovery'},
  ),
  'client-packages': client(
    "A package of etcd's Go client *broke its contract*",
    'the packages cache, leasing, ordering and naming, and the STM of concurrency, behave as their documentation says',
    GO_CLIENT,
  ),
  'client-cleanup': client(
    "etcd's Go client *does not clean up* after a cancellation",
    'its Go client ends the calls, watches, keep-alives and waits for locks that an application has given up',
    GO_CLIENT,
  ),
};
