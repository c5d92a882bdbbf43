// A member that is set by hand takes messages; each story names the rules that it breaks.
import {expect, test} from 'vitest';
import {NO_MEMBER} from '../../base/ids.ts';
import {type DutyMessage, type DutyReader, DutyWatch} from './raft-duties.ts';

type State = Partial<DutyReader & {terms: number[]}>;
type Step = readonly [message: Partial<DutyMessage> | undefined, after: State];

/** Term 3, four entries, two of them committed. */
function brokenBy(steps: readonly Step[]): string[] {
  const raft = {
    ...{id: 'a', term: 3, vote: NO_MEMBER, leader: NO_MEMBER, committed: 2, lastIndex: 4, electionElapsed: 5},
    ...{leaseTicks: 10, voters: ['a', 'b', 'c'], terms: [1, 1, 2, 3]},
    termAt: (index: number): number => raft.terms[index - 1] ?? 0,
  };
  const broken: string[] = [];
  const watch = new DutyWatch('a', raft, ({check}) => broken.push(check));
  const empty = {type: '', from: 'b', term: 3, index: 4, logTerm: 3, commit: 0, reject: false, entries: []};
  for (const [message, after] of steps) {
    if (message !== undefined) watch.received({...empty, ...message});
    Object.assign(raft, after);
    watch.observe();
  }
  return broken;
}

const follows = {leader: 'b', electionElapsed: 0};
const append = {type: 'MsgApp', entries: [{term: 3}], commit: 9};
const appended = {...follows, terms: [1, 1, 2, 3, 3]};
const leads: Step = [undefined, {leader: 'a'}];
const stepsDown: Step = [undefined, {leader: NO_MEMBER}];
const stored = (from: string, index: number, after: State = {}): Step => [{type: 'MsgAppResp', from, index}, after];

test.each<[string, readonly Step[], string[]]>([
  ['a follower appends and commits', [[append, {...appended, committed: 5}]], []],
  ['it does not commit', [[append, appended]], ['follows-leader']],
  ['it does not append', [[{...append, commit: 0}, follows]], ['follows-leader']],
  ['the entries do not fit', [[{...append, logTerm: 2}, follows]], []],
  ['it keeps its timer', [[{type: 'MsgHeartbeat'}, {leader: 'b'}]], ['follows-leader']],
  ['it ignores an old leader', [[{type: 'MsgHeartbeat', term: 2}, {}]], []],
  ['it votes', [[{type: 'MsgVote'}, {vote: 'b'}]], []],
  ['it rejects an equal log', [[{type: 'MsgVote'}, {}]], ['vote-granted']],
  ['it ignores a candidate without having a leader', [[{type: 'MsgVote', term: 4}, {}]], ['vote-granted']],
  [
    'it ignores one while it hears its leader',
    [
      [undefined, follows],
      [{type: 'MsgVote', term: 4}, {}],
    ],
    [],
  ],
  ['it rejects a shorter log', [[{type: 'MsgVote', index: 3}, {}]], []],
  ['a leader commits', [leads, stored('b', 4), stored('c', 4, {committed: 4})], []],
  ['it ignores a majority', [leads, stored('b', 4), stored('c', 4)], ['commit-at-majority']],
  ['the entry is of an older term', [leads, stored('b', 3), stored('c', 3)], []],
  ['the second is a learner', [leads, stored('b', 4), stored('d', 4)], []],
  ['it steps down with a majority', [leads, stored('b', 2), stepsDown], ['leader-stays']],
  ['the majority was counted before', [leads, stored('b', 2), [undefined, {electionElapsed: 0}], stepsDown], []],
])('%s', (_name, steps, broken) => {
  expect(brokenBy(steps)).toEqual(broken);
});
