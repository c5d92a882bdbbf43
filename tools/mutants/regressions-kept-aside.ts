// tools/mutants/regressions-kept-aside.ts: ten of the regressions, drawn by a seed. No scenario or check was made with a look at them, so they show
// what campaigns find of defects that are new to them. Do not tune anything for them.
import type {Mutant} from './mutant.ts';
import {END_MEMBER} from './mutant.ts';

/** mutants.test.ts has the seed, and repeats the draw. */
export const KEPT_ASIDE: readonly Mutant[] = [
  {
    name: 'learner-read-unanswered',
    file: 'raft/leader-reads.ts',
    before: 'isSingleton()) return answerRead(node, request,',
    after: 'isSingleton()) return answerRead(node, {...request, from: node.id},',
    rule: 'the only voter confirms the reads of a learner, which its health checks need',
    source: 'etcd 5088d70d6, #10590',
    scenario: 'grow-with-learners',
  },
  {
    name: 'restart-hurries-election',
    file: 'server/raft-start.ts',
    before: 'const node = new RawNode(raftConfig(env, config, id, storage));',
    after:
      'const node = new RawNode(raftConfig(env, config, id, storage));\n  for (let i = 1; i < config.electionTicks; i++) node.tick();',
    rule: 'a follower that restarts gives the leader time to reach it, and does not replace it',
    source: 'etcd 9680b8a15, #9415',
    scenario: 'crash-restart',
  },
  {
    name: 'count-ends-at-limit',
    file: 'mvcc/tree-index.ts',
    before: 'return {found, total};',
    after: 'return {found, total: found.length};',
    rule: 'the count of a range does not depend on its limit',
    source: 'etcd 182aef6e6, #13060',
    scenario: 'audit-keys',
  },
  {
    name: 'snapshot-in-compaction-blocks',
    file: 'server/apply-loop.ts',
    before: 'applier.replace(backend);',
    after: 'applier.replace(backend);\n    if (applier.store.hasCompaction) yield* until(NEVER);',
    rule: 'a member continues after it has received a database with an unfinished compaction',
    source: 'etcd 6e8913b00, #10419',
    scenario: 'failpoints',
  },
  {
    name: 'read-in-defragmentation-exits',
    file: 'backend/backend.ts',
    before: 'while (this.readsHeld) yield',
    after: 'if (this.isDefragmenting) panic(NIL_POINTER);\n    while (this.readsHeld) yield',
    rule: 'reads wait for a defragmentation',
    source: 'etcd 6c40b2b5d, #9446',
    scenario: 'swarm',
  },
  {
    name: 'expiry-tried-once',
    file: 'lease/lessor.ts',
    before: 'queueNowUs + retryUs',
    after: 'queueNowUs + 100_000 * retryUs',
    rule: 'an expired lease is revoked, also if the first proposal for that is lost',
    source: 'etcd dc8a31eaf, #10693',
    scenario: 'leader-churn',
  },
  {
    name: 'serves-before-ready',
    file: 'api/member-ports.ts',
    before: 'yield* until(server.published);',
    after: 'yield* firstOf(env, {published: server.published, late: inUs(env.clock, 5_000_000)});',
    imports: "import {after as inUs, select as firstOf} from '../../env/fiber.ts';",
    rule: 'a member serves no client before it has caught up with its cluster',
    source: 'etcd e31de5e3c, #16677',
    scenario: 'power-loss',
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
    scenario: 'audit-watches',
  },
  {
    name: 'downgrade-rejects-newer-member',
    file: 'membership/lower-check.ts',
    before: "behaviours.downgradeJob === 'waives-check'",
    after: 'behaviours.hasDowngrades',
    rule: 'members of the newer release run and restart during a downgrade',
    source: 'etcd 758fc0f8a, #13405',
    scenario: 'rolling-downgrade',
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
