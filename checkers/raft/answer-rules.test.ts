// A follower that is set by hand takes one message; each row says whether its answer breaks the rule.
import {expect, test} from 'vitest';
import {NO_MEMBER} from '../../base/ids.ts';
import {type AnsweredMessage, type AnswerReader, AnswerWatch, type RaftAnswer} from './answer-rules.ts';

type State = Partial<AnswerReader>;

/** Term 3, five entries, two of them committed; b has led, but was not heard for an election timeout. */
function isBrokenBy(
  message: Partial<AnsweredMessage>,
  answer?: Partial<RaftAnswer>,
  after: State = {},
  before: State = {},
) {
  const answers: RaftAnswer[] = [];
  const termAt = (index: number): number => [1, 1, 1, 3, 3][index - 1] ?? 0;
  const state = {
    term: 3,
    vote: NO_MEMBER,
    leader: 'b',
    committed: 2,
    lastIndex: 5,
    electionElapsed: 10,
    leaseTicks: 10,
  };
  const raft = {...state, answers, termAt, ...before};
  let isBroken = false;
  const watch = new AnswerWatch('a', raft, () => (isBroken = true));
  watch.received({type: 'MsgApp', from: 'b', term: 3, index: 5, logTerm: 3, entries: [], ...message});
  if (answer !== undefined) answers.push({term: 3, index: 0, reject: false, rejectHint: 0, logTerm: 0, ...answer});
  Object.assign(raft, after);
  watch.observe();
  return isBroken;
}

const misfit = {index: 5, logTerm: 2};
const rejects = (rejectHint: number, logTerm: number) => ({index: 5, reject: true, rejectHint, logTerm});
const vote = {type: 'MsgVote', from: 'c', term: 4};
const preVote = {...vote, type: 'MsgPreVote'};
const voted = {term: 4, vote: 'c', electionElapsed: 0};

test.each<[string, boolean, ...Parameters<typeof isBrokenBy>]>([
  ['entries are acknowledged', false, {entries: [1, 2]}, {index: 7}],
  ['only some of them', true, {entries: [1, 2]}, {index: 6}],
  ['an append gets no answer', true, {}],
  ['an append below the commit index gets that index', false, {index: 1, logTerm: 1}, {index: 2}],
  ['it gets its own index', true, {index: 1, logTerm: 1}, {index: 1}],
  ['a rejection skips the newer term', false, misfit, rejects(3, 1)],
  ['it skips nothing', true, misfit, rejects(5, 3)],
  ['it skips too much', true, misfit, rejects(2, 1)],
  ['a snapshot is acknowledged', false, {type: 'MsgSnap'}, {index: 9}, {committed: 9}],
  ['with an old index', true, {type: 'MsgSnap'}, {index: 2}, {committed: 9}],
  ['an old leader learns the term', false, {type: 'MsgHeartbeat', term: 2}, {}],
  ['it learns nothing', true, {type: 'MsgHeartbeat', term: 2}],
  ['a pre-vote is granted', false, preVote, {term: 4}],
  ['it is rejected without a reason', true, preVote, {reject: true}],
  ['it is granted to a shorter log', true, {...preVote, index: 4}, {term: 4}],
  ['it is ignored while the leader is heard', false, preVote, undefined, {}, {electionElapsed: 9}],
  ['it is granted then', true, preVote, {term: 4}, {}, {electionElapsed: 9}],
  ['a vote is granted', false, vote, {term: 4}, voted],
  ['it is not stored', true, vote, {term: 4}, {...voted, vote: NO_MEMBER}],
  ['it does not restart the timer', true, vote, {term: 4}, {...voted, electionElapsed: 10}],
])('%s', (_name, isBroken, ...story) => {
  expect(isBrokenBy(...story)).toBe(isBroken);
});
