// A follower or candidate that is set by hand takes one message; each story names the rules that it breaks.
import {expect, test} from 'vitest';
import {type MessageReader, MessageWatch, type ReceivedAppend} from './message-rules.ts';

type State = {-readonly [Field in Exclude<keyof MessageReader, 'termAt'>]: MessageReader[Field]} & {terms: number[]};

/** Term 3, four entries, two of them committed. */
function brokenBy(term: number, append: ReceivedAppend | undefined, change: (state: State) => void): string[] {
  const state: State = {term: 3, committed: 2, lastIndex: 4, voteCount: 0, terms: [1, 1, 2, 2]};
  const broken: string[] = [];
  const raft = {
    get term() {
      return state.term;
    },
    get committed() {
      return state.committed;
    },
    get lastIndex() {
      return state.lastIndex;
    },
    get voteCount() {
      return state.voteCount;
    },
    termAt: (index: number) => state.terms[index - 1] ?? 0,
  };
  const watch = new MessageWatch('a', raft, ({check}) => broken.push(check));
  watch.received(term, append);
  change(state);
  watch.observe();
  watch.observe();
  return broken;
}

const entries = (...terms: readonly number[]) => terms.map((term) => ({term}));
const nothing = (): void => undefined;

test.each<[string, number, ReceivedAppend | undefined, (state: State) => void]>([
  ['an old message changes nothing', 2, undefined, nothing],
  ['a vote of this term is counted', 3, undefined, (state) => void Object.assign(state, {voteCount: 2})],
  ['a message without a term may commit', 0, undefined, (state) => void Object.assign(state, {committed: 4})],
  ['entries arrive again', 3, {index: 2, entries: entries(2)}, nothing],
  [
    'what was received is committed',
    3,
    {index: 2, entries: entries(2)},
    (state) => void Object.assign(state, {committed: 3}),
  ],
  [
    'a conflict replaces the rest',
    3,
    {index: 1, entries: entries(1, 3)},
    (state) => void Object.assign(state, {lastIndex: 3, committed: 3, terms: [1, 1, 3]}),
  ],
  [
    'new entries follow, and all are committed',
    3,
    {index: 4, entries: entries(3)},
    (state) => void Object.assign(state, {lastIndex: 5, committed: 5, terms: [1, 1, 2, 2, 3]}),
  ],
])('allowed: %s', (_name, term, append, change) => {
  expect(brokenBy(term, append, change)).toEqual([]);
});

test.each<[string, string, number, ReceivedAppend | undefined, (state: State) => void]>([
  [
    'old-message-ignored',
    'a vote of an earlier term is counted',
    2,
    undefined,
    (state) => void Object.assign(state, {voteCount: 1}),
  ],
  [
    'old-message-ignored',
    'an old leader commits',
    2,
    {index: 4, entries: []},
    (state) => void Object.assign(state, {committed: 4}),
  ],
  [
    'log-replaced-by-conflict',
    'entries that arrive again remove those after them',
    3,
    {index: 2, entries: entries(2)},
    (state) => void Object.assign(state, {lastIndex: 3, terms: [1, 1, 2]}),
  ],
  [
    'commit-of-received',
    'the rest of the log may be that of an earlier leader',
    3,
    {index: 2, entries: entries(2)},
    (state) => void Object.assign(state, {committed: 4}),
  ],
])('%s: %s', (check, _name, term, append, change) => {
  expect(brokenBy(term, append, change)).toEqual([check]);
});
