// reports/rule-titles.ts: the rules whose failures have another title than their check (history/findings/checks.ts).

import type {CheckName} from '../history/findings/checks.ts';
import type {RuleName} from '../history/findings/rules.ts';

const ONLY_WRITES = 'each revision comes from one write';

/** `guaranteed` is given if the guarantee of the check is about the opposite failure. */
export const BY_RULE: readonly (readonly [
  check: CheckName,
  rules: readonly RuleName[],
  title: string,
  guaranteed?: string,
])[] = [
  [
    'space',
    ['put-beyond-quota'],
    'A put was accepted *beyond the quota*',
    'a member rejects puts when its database has reached its quota',
  ],
  ['baseline-outcomes', ['refusal-lifted'], 'A request now *succeeds without a valid token or permission*'],
  ['alarm', ['write-during-alarm', 'lease-during-alarm'], 'A request was accepted despite a NOSPACE alarm'],
  ['compaction', ['read-rejected-as-compacted'], 'A read was *wrongly rejected* as compacted'],
  [
    'rejections',
    ['wrong-request-accepted', 'future-read-accepted'],
    'An *invalid request* succeeded',
    'a request that the API forbids is rejected',
  ],
  [
    'rejections',
    ['right-request-rejected', 'read-rejected-as-future', 'no-space-without-put'],
    'A valid request was *rejected*',
  ],
  [
    'login',
    ['login-rejected-for-token', 'token-rejected-without-auth', 'valid-token-rejected'],
    'A request was *wrongly rejected* for its token',
    'only a request that needs a token fails because of it, and only if the token has ended',
  ],
  [
    'lease',
    ['expired-lease-renewed', 'revoked-lease-renewed', 'revoked-lease-listed', 'key-attached-to-revoked-lease'],
    'A lease outlived its expiry or revocation',
  ],
  ['lease', ['lease-time-too-long', 'lease-time-above-limit'], 'A lease reported too long a TTL'],
  ['lock', ['lock-without-session'], 'A client acquired a lock with an expired lease'],
  [
    'lock',
    ['elected-out-of-turn', 'proclaimed-without-leading', 'wrong-election-leader'],
    'An election had a *wrong leader*',
    'the oldest candidate whose lease is alive leads an election',
  ],
  ['watch-compaction', ['compaction-not-reported', 'compaction-skipped'], 'A compaction was not reported to a watch'],
  ['audit', ['audit-response-late', 'audit-members-late'], 'A healthy cluster *did not respond* in time'],
  [
    'audit',
    ['audit-request-failed', 'audit-response-lost', 'audit-stream-ended'],
    'A request to a healthy cluster *failed*',
  ],
  ['audit', ['audit-step-failed'], "An operator's step *failed* in a healthy cluster"],
  ['watch-delivery', ['watch-never-created'], 'A watch was *never created*'],
  ['login', ['right-password-rejected'], 'A correct password was *rejected*'],
  ['panic', ['store-unreadable'], 'A member *cannot read* its own keys', 'a member serves the keys that it has stored'],
  ['linearizability', ['revision-of-two-writes'], 'Two writes received the *same revision*'],
  ['linearizability', ['stale-read'], 'A read returned *stale data*'],
  ['linearizability', ['lease-keys-deleted-early'], 'A lease ended *too early*'],
  ['linearizability', ['revision-without-write'], 'The store changed without a request'],
  ['linearizability', ['revision-beyond-writes'], 'The store has *more revisions* than clients wrote', ONLY_WRITES],
  // A final state that fits no order of the history does not show that a write is lost.
  ['durability', ['revision-without-write'], 'The store changed without a request', ONLY_WRITES],
  ['durability', ['revision-beyond-writes'], 'The store has *more revisions* than clients wrote', ONLY_WRITES],
  [
    'durability',
    [
      'response-does-not-fit',
      'operation-fits-no-order',
      'operation-out-of-order',
      'revision-below-start',
      'revision-of-two-writes',
      'stale-read',
      'read-from-future',
    ],
    "A member's final data *does not match* the clients' writes",
    'every member ends with the data that the writes produce',
  ],
  [
    'durability',
    ['lease-keys-deleted-early'],
    'A lease ended *too early*',
    'keys are deleted when their lease ends, and not before',
  ],
  [
    'compaction',
    [
      'compact-beyond-store',
      'compact-before-write',
      'compact-repeated',
      'compact-not-in-log',
      'compact-rejected-as-future',
      'compact-rejected-as-compacted',
    ],
    'Compact returned a *wrong result*',
  ],
  ['lease', ['lease-expired-late'], 'A lease expired *too late*'],
  ['v2-api', ['v2-event-omitted', 'v2-event-too-old', 'v2-events-not-kept'], 'A watch of the v2 API omitted an event'],
  ['v2-api', ['migration-lost-key', 'migration-wrong-value'], 'etcdctl migrate did not copy a key of the v2 API'],
  ['tls', ['refused-caller-answered'], 'A client that TLS must reject *was served*'],
  ['tls', ['certificate-login-accepted'], 'A client *got data without authentication*'],
  ['tls', ['api-on-metrics-listener'], 'The metrics listener *serves the API*'],
  [
    'tls',
    ['admitted-caller-not-served', 'certificate-login-rejected'],
    'A client with a valid certificate was *rejected*',
  ],
  ['tls', ['invalid-crl-used'], 'A listener uses an *invalid CRL*'],
  ['tls', ['old-certificate-presented'], 'A listener presents a *stale certificate*'],
  ['login', ['wrong-password-accepted'], 'A login *succeeded with a wrong password*'],
  ['login', ['old-token-accepted', 'idle-token-accepted'], 'An expired or revoked token *still works*'],
  [
    'client-packages',
    ['package-answer-wrong', 'stm-read-wrong', 'lease-keys-wrong', 'endpoints-never-stored'],
    'A package returned *wrong data*',
  ],
  ['client-packages', ['package-write-missing', 'stm-write-missing'], 'A package *lost a confirmed write*'],
  ['client-packages', ['package-write-repeated'], 'A package *executed a write twice*'],
  ['client-packages', ['stm-conflict-missed'], 'A transaction *missed a conflict*'],
  ['client-packages', ['endpoints-not-updated', 'ordering-went-back'], 'A package returned *stale data*'],
  ['client-packages', ['cache-not-ready', 'ordering-gave-up'], 'A package *stopped serving*'],
  ['permission', ['denied-despite-permission'], 'A user was *rejected* although its roles allow the request'],
  [
    'permission',
    ['access-without-permission', 'call-without-permission'],
    'A user received or changed data *without permission*',
  ],
];
