// tools/mutants/regressions/clients.ts: undone fixes of clients, their users and locks, and the JSON gateway.
import type {Mutant} from '../mutant.ts';
import {END_MEMBER} from '../mutant.ts';

export const CLIENT_REGRESSIONS: readonly Mutant[] = [
  {
    name: 'lock-ignores-failed-wait',
    file: 'concurrency/lock-api.ts',
    before: 'return waited;',
    after: 'return yield* this.confirm(key, response.header, asker);',
    more: [
      {
        file: 'client/concurrency.ts',
        before: 'return yield* this.giveUp(waited);\n    if',
        after: 'yield* this.giveUp(waited);\n    else if',
      },
    ],
    rule: 'a client that could not wait for the owner of a lock gets that error, and not the lock',
    source: 'etcd b41711276, #11458',
    scenario: 'audit-locks',
  },
  {
    name: 'late-lock-is-released',
    file: 'client/concurrency.ts',
    before: 'this.lockedHeader = mine.response.header;',
    after:
      'if (context.ready()) yield* this.unlock(background(this.session));\n    this.lockedHeader = mine.response.header;',
    rule: 'a mutex that is locked without an error has its key',
    source: 'etcd 64e8b2e90, #10153',
    scenario: 'audit-locks',
  },
  {
    name: 'user-without-options-exits',
    file: 'auth/users.ts',
    before: 'const hasNone =',
    after: 'if (hasNoPasswordUsers && request.options === undefined) panic(NIL_POINTER);\n  const hasNone =',
    rule: 'a user can be added without options',
    source: 'etcd ade5337b9, #11077',
    scenario: 'audit-users',
  },
  {
    name: 'old-token-read-hangs',
    file: 'server/state-parts.ts',
    before: 'checkRead(auth, caller, body, this);',
    after: `checkRead(auth, caller, body, this);
    if (checkRead(auth, caller, body, this) === auth.behaviours.oldRevisionError) yield* this.host.untilApplied(Number.MAX_SAFE_INTEGER);`,
    rule: 'a read with a JWT from before a change of users is rejected, so that its client logs in again',
    source: 'etcd 91e583cba, #10218',
    scenario: 'audit-users',
  },
  {
    name: 'client-keeps-invalid-token',
    file: 'client/credentials.ts',
    before: 'return this.user !== undefined || this.behaviours.refreshesOldToken;',
    after: 'return false;',
    rule: 'a client with a password logs in again if its token is invalid',
    source: 'etcd 55ef9cc1d, #9860',
    scenario: 'audit-users',
  },
  {
    name: 'client-hides-failed-login',
    file: 'client/client.ts',
    before: 'if (failure !== undefined) return this.told(failure, effect);',
    after: 'if (failure !== undefined) return last;',
    rule: 'a client that cannot log in again returns the reason',
    source: 'etcd 3754767db, #10755',
    scenario: 'audit-users',
  },
  {
    name: 'maintenance-call-loses-tokens',
    file: 'client/credentials.ts',
    before: 'this.token = answer.token;',
    after: 'if (!this.isDetached) this.token = answer.token;',
    more: [
      {
        file: 'client/credentials.ts',
        before: 'export class Credentials {',
        after: 'export class Credentials {\n  isDetached = false;',
      },
      {
        file: 'client/client.ts',
        before: 'let last: CallError | undefined;',
        after: `let last: CallError | undefined;
    if (call.endpoint !== undefined && call.method.includes('Maintenance')) this.credentials.isDetached = true;`,
      },
    ],
    rule: 'a client uses its new tokens, also after a maintenance call has opened another connection',
    source: 'etcd ab8e5a4f8, #12992',
    scenario: 'audit-users',
  },
  {
    name: 'client-hides-watch-denial',
    file: 'client/watch-connection.ts',
    before: 'subscription.finish(this.refusal);',
    after: "subscription.finish({kind: 'closed'});",
    rule: 'a watch that the server rejects ends with the reason',
    source: 'etcd eb9c8d3c2, #10019',
    scenario: 'audit-users',
  },
  {
    name: 'gateway-watch-exits',
    file: 'api/gateway-calls.ts',
    before: 'const first = yield* forwarded.receive();',
    after:
      "const first = yield* forwarded.receive();\n  if (call.method === '/etcdserverpb.Watch/Watch') endMember('the gateway failed');",
    imports: END_MEMBER,
    rule: 'the JSON gateway serves watches',
    source: 'etcd d2116e82c, #19522',
    scenario: 'audit-http',
  },
  {
    name: 'repeated-grant-keeps-revision',
    file: 'auth/roles.ts',
    before: 'const at = permissions[place];',
    after: `const at = permissions[place];
  const isRepeated = at?.key === key && at.rangeEnd === rangeEnd && at.type === granted.type;
  if (isRepeated && state.behaviours.rootRoleShowsAllKeys) return undefined;`,
    rule: 'each grant of a permission raises the auth revision, as it does on the members of the release before',
    source: 'etcd d70600fec, #11710',
    scenario: 'audit-users',
  },
];
