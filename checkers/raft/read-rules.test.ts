// A leader with four followers, or two, that answers reads of a follower; each story names the rules that it breaks.
import {expect, test} from 'vitest';
import {type LeaderReader, ReadWatch} from './read-rules.ts';

const FIVE = ['a', 'b', 'c', 'd', 'e'];
const NONE: readonly string[] = [];

type Raft = {-readonly [Field in keyof LeaderReader]: LeaderReader[Field]};
type Story = (reads: ReadWatch, raft: Raft) => void;

function brokenIn(story: Story): string[] {
  const broken: string[] = [];
  const raft = {
    id: 'a',
    committed: 7,
    voters: FIVE,
    votersOutgoing: NONE,
    term: 2,
    answersEarlyReads: false,
    readAnswers: NONE,
    termAt: () => 2,
  };
  story(new ReadWatch('m1', raft, ({check}) => broken.push(check)), raft);
  return broken;
}

/** A request comes, and its heartbeat leaves. */
const begin = (reads: ReadWatch, context: string): void => {
  reads.requested(context);
  reads.asked(context);
};
const respond = (reads: ReadWatch, context: string, ...members: readonly string[]): void => {
  for (const member of members) reads.responded(member, context);
};

test.each<[string, Story]>([
  [
    'a majority has responded',
    (reads) => {
      begin(reads, 'x');
      respond(reads, 'x', 'b', 'c');
      reads.answered('x', 7);
    },
  ],
  [
    'responses to a later heartbeat confirm earlier reads',
    (reads) => {
      begin(reads, 'x');
      begin(reads, 'y');
      respond(reads, 'y', 'b', 'c');
      reads.answered('x', 7);
      reads.answered('y', 9);
    },
  ],
  [
    'the configuration changes between the responses and the answer',
    (reads, raft) => {
      raft.voters = ['a', 'b', 'c'];
      begin(reads, 'x');
      respond(reads, 'x', 'b');
      raft.voters = FIVE;
      reads.answered('x', 7);
    },
  ],
  [
    'a leader that was removed answers for the only voter',
    (reads, raft) => {
      raft.voters = ['b'];
      reads.requested('x');
      reads.answered('x', 7);
    },
  ],
  [
    'a sole voter confirms itself',
    (reads, raft) => {
      raft.voters = ['a'];
      reads.requested('x');
      reads.answered('x', 7);
    },
  ],
  [
    'a repeated request has its old name, so late responses seem to be new: #20418',
    (reads) => {
      begin(reads, 'x');
      begin(reads, 'y');
      respond(reads, 'x', 'b', 'c');
      begin(reads, 'x');
      reads.answered('y', 7);
    },
  ],
])('allowed: %s', (_name, story) => {
  expect(brokenIn(story)).toEqual([]);
});

test.each<[string, string, Story]>([
  [
    'read-after-first-commit',
    'the commit index is of an earlier term',
    (reads, raft) => {
      raft.term = 3;
      begin(reads, 'x');
      respond(reads, 'x', 'b', 'c');
      reads.answered('x', 7);
    },
  ],
  [
    'read-by-majority',
    'one of four followers has responded',
    (reads) => {
      begin(reads, 'x');
      respond(reads, 'x', 'b');
      reads.answered('x', 7);
    },
  ],
  [
    'read-by-majority',
    'the heartbeat left before the read came',
    (reads) => {
      begin(reads, 'x');
      begin(reads, 'y');
      respond(reads, 'x', 'b', 'c');
      reads.answered('y', 7);
    },
  ],
  [
    'read-by-majority',
    'one of two majorities has not responded',
    (reads, raft) => {
      raft.votersOutgoing = ['c', 'd', 'e'];
      begin(reads, 'x');
      respond(reads, 'x', 'b', 'c');
      reads.answered('x', 7);
    },
  ],
  [
    'read-index-committed',
    'an entry was committed before the read came',
    (reads) => {
      begin(reads, 'x');
      respond(reads, 'x', 'b', 'c');
      reads.answered('x', 6);
    },
  ],
])('%s: %s', (check, _name, story) => {
  expect(brokenIn(story)).toEqual([check]);
});

test.each<[string, broken: string[], responders: string[], answers: string[]]>([
  ['a leader waits for a majority', [], ['b'], []],
  ['it answers when it has one', [], ['b', 'c'], ['x']],
  ['it does not', ['read-answered'], ['b', 'c'], []],
  ['it answers another read', ['read-answered'], ['b', 'c'], ['y']],
])('%s', (_name, broken, responders, answers) => {
  const story: Story = (reads, raft) => {
    begin(reads, 'x');
    respond(reads, 'x', ...responders);
    raft.readAnswers = answers;
    reads.observe();
    if (answers[0] !== 'x') return;
    // The answer is on its way when the next response comes.
    raft.readAnswers = NONE;
    respond(reads, 'x', 'd');
    reads.observe();
  };
  expect(brokenIn(story)).toEqual(broken);
});

test.each([
  [['x'], []],
  [[], ['read-answered']],
])('the only voter has the answers %j after the request of a learner', (readAnswers, checks) => {
  const story: Story = (reads, raft) => {
    raft.voters = ['a'];
    reads.requested('x');
    raft.readAnswers = readAnswers;
    reads.observe();
  };
  expect(brokenIn(story)).toEqual(checks);
});
