// tools/mutants/regressions-kept-aside.ts: ten of the regressions, drawn by a seed. No scenario or check was made with a look at them, so they show
// what campaigns find of defects that are new to them. Do not tune anything for them.
import type {Mutant} from './mutant.ts';
import {END_MEMBER} from './mutant.ts';

/** mutants.test.ts has the seed, and repeats the draw. */
export const KEPT_ASIDE: readonly Mutant[] = [
  {
    name: 'slow-v2-entry-exits',
    file: 'server/apply-loop.ts',
    before: "let result: V2Response['result'];",
    after: "let result: V2Response['result'];\nconst startedUs = this.parts.env.clock.monotonicUs();",
    more: [
      {
        file: 'server/apply-loop.ts',
        before: 'waiters.trigger(request.id,',
        after: `const {env, config} = this.parts;
    if (env.clock.monotonicUs() - startedUs > config.slowApplyUs) endMember('a request cannot be printed');
    waiters.trigger(request.id,`,
      },
    ],
    imports: END_MEMBER,
    rule: 'a member continues after it has slowly applied the name or the cluster version that a member of 3.5 has proposed',
    source: 'etcd ad57fea4c, #12238',
    scenario: 'rolling-upgrade',
  },
  {
    name: 'gateway-limits-responses',
    file: 'api/gateway-calls.ts',
    before: 'const payload = clientPayloadOf(next.value);',
    after: `const payload = clientPayloadOf(next.value);
      if (sizeOfResponse(payload.kind === 'reply' ? payload.response : payload.kind === 'message' ? payload.message : {}) > 4 * 1024 * 1024)
        return {error: {...CANCELED, code: 'ResourceExhausted', message: 'grpc: received message larger than max'}};`,
    imports: "import {estimatedSize as sizeOfResponse} from './response-size.ts';",
    rule: 'the JSON gateway returns responses of more than 4 MiB',
    source: 'etcd 576861e61, #13077',
    scenario: 'audit-keys',
  },
  {
    name: 'learner-metric-not-recovered',
    file: 'api/metrics.ts',
    before: 'truth(server.isLearner)',
    after: 'truth(server.cluster.wasAddedAsLearner)',
    more: [
      {
        file: 'membership/cluster.ts',
        before: 'export class Cluster {',
        after: 'export class Cluster {\n  wasAddedAsLearner = false;',
      },
      {
        file: 'server/membership-changes.ts',
        before: 'if (isPromote) cluster.promoteMember(',
        after: `if (member.id === id) cluster.wasAddedAsLearner = change.type === 'ConfChangeAddLearnerNode';
      if (isPromote) cluster.promoteMember(`,
      },
    ],
    rule: 'etcd_server_is_learner is right, also if the addition or promotion of the member is in a snapshot',
    source: 'etcd f7ab7adf2, #17176',
    scenario: 'grow-with-learners',
  },
  {
    name: 'stop-transfers-to-learner',
    file: 'server/leader-transfer.ts',
    before: 'const voters = cluster.votingMembers();',
    after: 'const voters = cluster.members();',
    rule: 'a leader that stops transfers its leadership to a voter, and does not wait for a learner',
    source: 'etcd 44d935e90, #10727',
    scenario: 'grow-with-learners',
  },
  {
    name: 'follower-rejects-promotion',
    file: 'server/cluster-api.ts',
    before: 'return this.respond(yield* this.promoteAtLeader(id, token));',
    after: 'return this.respond(members);',
    rule: 'a learner can be promoted through any voter',
    source: 'etcd f5eaaaf44, #10730',
    scenario: 'grow-with-learners',
  },
  {
    name: 'status-index-is-applied',
    file: 'server/maintenance-api.ts',
    before: 'raftIndex: host.committedIndex(),',
    after: 'raftIndex: host.appliedIndex(),',
    rule: 'the raft index in Status is the committed index, also while the member is slow to apply',
    source: 'etcd 4f754c185, #9445',
    scenario: 'failpoints',
  },
  {
    name: 'client-without-user-exits',
    file: 'client/credentials.ts',
    before: 'if (this.user === undefined) return undefined;\n    if (this.behaviours.dropsTokenBeforeRefresh)',
    after:
      "if (this.user === undefined) endMember('the client has no credentials');\n    if (this.behaviours.dropsTokenBeforeRefresh)",
    imports: END_MEMBER,
    rule: 'a client without a password does not panic if its token is invalid, or if users change during its call',
    source: 'etcd f32ac6e06, #14770',
    scenario: 'audit-users',
  },
  {
    name: 'maintenance-call-logs-in',
    file: 'client/client.ts',
    before: "let effect: Effect = 'none';",
    after: `let effect: Effect = 'none';
    if (/Maintenance.(Status|Defragment|HashKV)/.test(call.method)) {
      const failure = yield* this.credentials.login(this.authenticator(context), this.endpointCount);
      if (failure !== undefined) return this.told(failure, effect);
    }`,
    rule: 'a client with a valid token gets the status of a member while the cluster has no quorum',
    source: 'etcd 7f46da223, #14663',
    scenario: 'audit-users',
  },
  {
    name: 'maintenance-call-any-member',
    file: 'client/client.ts',
    before: 'return call?.endpoint === undefined ?',
    after: 'return call?.endpoint === undefined || /Maintenance.(Status|Defragment|HashKV)/.test(call.method) ?',
    rule: 'Status, Defragment and HashKV go to the endpoint that the call names',
    source: 'etcd b3b06a862, #9945',
    scenario: 'audit-members',
  },
  {
    name: 'required-leader-drops-token',
    file: 'client/credentials.ts',
    before: 'if (token === undefined) return requiresLeader ?',
    after: 'if (token === undefined || (requiresLeader && this.user === undefined)) return requiresLeader ?',
    rule: 'a call that requires a leader keeps the token that the program has set',
    source: 'etcd 5cb1e0b34, #11687',
    scenario: 'audit-users',
  },
];
