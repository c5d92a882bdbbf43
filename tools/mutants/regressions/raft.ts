// tools/mutants/regressions/raft.ts: undone fixes of raft and the reads that it confirms.
import type {Mutant} from '../mutant.ts';

export const RAFT_REGRESSIONS: readonly Mutant[] = [
  {
    name: 'page-skips-entries',
    file: 'raft/ready.ts',
    before: 'log.acceptApplying(lastApplying.index,',
    after: 'log.acceptApplying(log.committed,',
    more: [{file: 'raft/step.ts', before: 'appliedTo(node, last.index,', after: 'appliedTo(node, node.log.applying,'}],
    rule: 'committed entries that do not fit into one batch are applied with the next one',
    source: 'etcd 7a8ab37bf, #10063',
    scenario: 'crash-restart',
  },
  {
    name: 'pre-candidate-keeps-leader',
    file: 'raft/roles.ts',
    before: "node.role = {kind: 'pre-candidate',",
    after: "node.role = {kind: 'pre-candidate', leader: node.role.leader,",
    more: [
      {
        file: 'raft/node.ts',
        before: 'export interface CandidateRole {',
        after: 'export interface CandidateRole {\n  readonly leader?: MemberId | undefined;',
      },
      {
        file: 'raft/node.ts',
        before: 'default:\n      return NO_MEMBER;',
        after: 'default:\n      return node.role.leader ?? NO_MEMBER;',
      },
    ],
    rule: 'a member that no longer hears its leader reports that it has none',
    source: 'etcd 23731bf9b, #8334',
    scenario: 'audit-members',
  },
  {
    name: 'old-prevote-unanswered',
    file: 'raft/step.ts',
    before: 'refuseStalePreVote(node, message);',
    after: '',
    rule: 'a connected quorum elects a leader, also if the member with the longest log has a lower term',
    source: 'etcd 8597361f0, #8525',
    scenario: 'leader-churn',
  },
  {
    name: 'learner-never-votes',
    file: 'raft/election.ts',
    before: 'const granted = mayVoteFor(node, message)',
    after: 'if (node.isLearner) return;\n  const granted = mayVoteFor(node, message)',
    rule: 'a connected quorum elects a leader, also if one of its members has not yet applied its own promotion',
    source: 'etcd c30c2e345, #10998',
    scenario: 'chain-shapes',
  },
  {
    name: 'snapshot-omits-learners',
    file: 'raft/configuration.ts',
    before: 'return switchToConfig(node, result);',
    after: 'return {...switchToConfig(node, result), learners: []};',
    rule: 'the configuration in a snapshot has the learners',
    source: 'etcd 11fa4f027, #9116',
    scenario: 'grow-with-learners',
  },
  {
    name: 'new-learner-refuses-snapshot',
    file: 'raft/configuration.ts',
    before: 'log.restore(snapshot);',
    after: 'if (!node.isLearner && confState.learners.includes(node.id)) return false;\n  log.restore(snapshot);',
    rule: 'a new learner catches up with a snapshot',
    source: 'etcd 6f009d211, #10864',
    scenario: 'grow-with-learners',
  },
  {
    name: 'append-after-compacted-entry',
    file: 'raft/replication.ts',
    before: 'node.log.term(prevIndex);',
    after: 'node.log.termOrZero(prevIndex);',
    more: [
      {
        file: 'raft/log.ts',
        before: '!this.matchTerm(prevIndex, prevTerm)',
        after: 'this.termOrZero(prevIndex) !== prevTerm',
      },
    ],
    rule: 'a follower with a full send window receives a snapshot if its next entries were compacted',
    source: 'etcd-io/raft 76f124981, #31',
    scenario: 'chain-losses',
  },
  {
    name: 'new-leaders-block-raft',
    file: 'server/read-loop.ts',
    before: 'yield* until(appliedWait.satisfies((index) => index >= confirmed));',
    after: `{
        const applied = appliedWait.satisfies((index) => index >= confirmed);
        const waited = yield* select(env, {applied, second: leaderEpoch.satisfies((now) => now > epoch + 1)});
        if (waited.kind === 'second') this.host.raft.stop();
        yield* until(applied);
      }`,
    rule: 'raft continues if the leader changes twice while a read waits for entries',
    source: 'etcd f3f642758, #10094',
    scenario: 'chain-overlaps',
  },
  {
    name: 'learner-read-unanswered',
    file: 'raft/leader-reads.ts',
    before: 'isSingleton()) return answerRead(node, request,',
    after: 'isSingleton()) return answerRead(node, {...request, from: node.id},',
    rule: 'the only voter confirms the reads of a learner, which its health checks need',
    source: 'etcd 5088d70d6, #10590',
    scenario: 'chain-shapes',
  },
  {
    name: 'restart-hurries-election',
    file: 'server/raft-start.ts',
    before: 'const node = new RawNode(raftConfig(env, config, id, storage));',
    after:
      'const node = new RawNode(raftConfig(env, config, id, storage));\n  for (let i = 1; i < config.electionTicks; i++) node.tick();',
    rule: 'a follower that restarts gives the leader time to reach it, and does not replace it',
    source: 'etcd 9680b8a15, #9415',
    scenario: 'chain-shapes',
  },
];
