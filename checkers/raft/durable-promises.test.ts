// What a member promises is compared with what its disk would keep.
import {expect, test} from 'vitest';
import {NO_MEMBER} from '../../base/ids.ts';
import {type DurableRaft, PromiseWatch} from './durable-promises.ts';

type Story = (watch: PromiseWatch) => void;

function brokenIn(durable: DurableRaft | undefined, story: Story): string[] {
  const broken: string[] = [];
  story(
    new PromiseWatch(
      'a',
      () => durable,
      ({check}) => broken.push(check),
    ),
  );
  return broken;
}

const stored = {term: 4, vote: 'b', lastIndex: 40};

test.each<[string, DurableRaft | undefined, Story]>([
  ['a stored vote', stored, (watch) => watch.voteSent(4, 'b')],
  ['a vote that leaves late, in an earlier term', stored, (watch) => watch.voteSent(3, 'c')],
  ['stored entries', stored, (watch) => watch.ackSent(40, 1)],
  ['a disk that has lied', undefined, (watch) => watch.voteSent(5, 'c')],
])('allowed: %s', (_name, durable, story) => {
  expect(brokenIn(durable, story)).toEqual([]);
});

test.each<[string, string, DurableRaft, Story]>([
  ['vote-durable', 'another vote is stored', stored, (watch) => watch.voteSent(4, 'c')],
  ['vote-durable', 'only the term is stored', {...stored, vote: NO_MEMBER}, (watch) => watch.voteSent(4, 'b')],
  ['vote-durable', 'the term is not stored', stored, (watch) => watch.voteSent(5, 'b')],
  ['append-durable', 'entries are missing', stored, (watch) => watch.ackSent(41, 1)],
  [
    'append-durable',
    'a received snapshot is not usable yet',
    stored,
    (watch) => {
      watch.ackSent(40, 1);
      watch.ackSent(42, 43);
    },
  ],
])('%s: %s', (check, _name, durable, story) => {
  expect(brokenIn(durable, story)).toEqual([check]);
});
