// Three members whose records and messages are written by hand.
import {expect, test} from 'vitest';
import {NO_MEMBER, toMemberId} from '../../base/ids.ts';
import {RaftInvariants} from '../../checkers/raft/raft-invariants.ts';
import {RAFT_CHECKS} from '../../history/findings/checks/raft.ts';
import {confChangeProposal, makeConfChange} from '../../server-core/raftpb/conf-change.ts';
import {makeEntry, makeMessage} from '../../server-core/raftpb/types.ts';
import {CommittedLog} from './committed-log.ts';
import {OutsideRules} from './outside-rules.ts';
import {WrittenLog} from './written-log.ts';

const [A, B, C, D, E] = [1, 2, 3, 4, 5].map(toMemberId);
const entry = (index, term, byte = 0) => ({kind: 'entry', entry: makeEntry({index, term, data: Uint8Array.of(byte)})});
const state = (term, vote, commit) => ({kind: 'state', state: {term, vote, commit}});
const snapshot = (index, term) => ({kind: 'snapshot', snapshot: {index, term}});
const adding = (id, index, term) => ({
  kind: 'entry',
  entry: {...confChangeProposal(makeConfChange('ConfChangeAddNode', id)), index, term},
});
const BOOTSTRAP = [...[A, B, C].map((id, at) => adding(id, at + 1, 1)), state(1, NO_MEMBER, 3)];

/** A leads term 2, and has written entry 4. */
function cluster() {
  const invariants = new RaftInvariants(() => ({atUs: 0, atEvent: 0}));
  const committed = new CommittedLog();
  const start = (id, records = BOOTSTRAP, hasLied = false) => {
    const log = new WrittenLog();
    for (const record of records) log.take(record);
    log.findBeginning();
    committed.started.add(id);
    const disk = {durable: undefined};
    const durableLog = {read: () => disk.durable ?? {...log.state, lastIndex: log.lastIndex}};
    const parts = {identity: id, id, log, invariants, committed, durableLog, ledIndex: 0};
    const rules = new OutsideRules({...parts, hasLyingDisk: () => hasLied, reached: () => undefined});
    const write = (...written) => rules.written(written);
    const send = (type, term, fields = {}) => rules.sent(makeMessage({type, term, from: id, to: A, ...fields}));
    return {rules, disk, write, send};
  };
  const [a, b, c] = [A, B, C].map((id) => start(id));
  a.write(state(2, A, 3));
  b.write(state(2, A, 3));
  b.send('MsgVoteResp', 2);
  a.send('MsgApp', 2, {commit: 3});
  a.write(entry(4, 2));
  const store = (...records) => {
    b.write(...records);
    b.send('MsgAppResp', 2, {index: records.at(-1).entry.index});
  };
  const commit = () => {
    store(entry(4, 2));
    a.send('MsgApp', 2, {commit: 4});
  };
  const lead = (member, id, term) => {
    member.write(state(term, id, 3));
    member.send('MsgHeartbeat', term);
  };
  const found = () => invariants.findings.map(({check}) => check);
  return {a, b, c, start, store, commit, lead, found, invariants};
}

/** C has stored changes of the voters that are committed, but not the commit index, and campaigns after a restart. */
function campaignWithout(changeCount, {a, b, start}) {
  const added = [D, E].slice(0, changeCount);
  const entries = [entry(4, 2), ...added.map((id, at) => adding(id, 5 + at, 2))];
  const last = 4 + changeCount;
  a.write(...entries.slice(1));
  for (const follower of [b, ...added.map((id) => start(id))]) {
    follower.write(state(2, A, 3), ...entries);
    follower.send('MsgAppResp', 2, {index: last});
  }
  a.send('MsgApp', 2, {commit: last});
  start(C, [...BOOTSTRAP, state(2, NO_MEMBER, 3), ...entries]).send('MsgPreVote', 3);
}

const VIOLATIONS = {
  'election-safety': ({c, lead}) => lead(c, C, 2),
  'one-vote-per-term': ({b}) => b.send('MsgVoteResp', 2, {to: C}),
  'vote-for-newer-log': ({a, c}) => {
    c.write(state(3, C, 3));
    a.write(state(3, C, 3));
  },
  'vote-durable': ({c}) => c.send('MsgVoteResp', 2),
  'append-durable': ({b, store}) => {
    b.disk.durable = {term: 2, vote: A, lastIndex: 3};
    store(...Array.from({length: 16}, (_, at) => entry(4 + at, 2)));
  },
  'term-monotonic': ({start}) => start(B),
  'leader-append-only': ({a}) => a.write(entry(4, 1)),
  'log-matching': ({store}) => store(entry(4, 2, 9)),
  'leader-completeness': ({c, commit, lead}) => {
    commit();
    lead(c, C, 3);
  },
  'state-machine-safety': ({c, commit}) => {
    commit();
    c.write(entry(4, 3), state(3, NO_MEMBER, 4));
  },
  'acknowledged-append': ({start, commit}) => {
    commit();
    start(B, [...BOOTSTRAP, state(2, A, 3)]);
  },
  'commit-by-majority': ({a}) => a.send('MsgApp', 2, {commit: 4}),
  'commit-in-own-term': ({a, store, lead}) => {
    store(entry(4, 2));
    lead(a, A, 3);
    a.send('MsgApp', 3, {commit: 4});
  },
  'campaign-configuration': (members) => campaignWithout(2, members),
  'commit-monotonic': ({b}) => b.write(state(2, A, 2)),
};

test('every check of raft that is said to apply from outside has a violation here', () => {
  const applied = Object.keys(RAFT_CHECKS).filter((name) => RAFT_CHECKS[name].needs === 'raft');
  expect(Object.keys(VIOLATIONS).sort()).toEqual(applied.sort());
});

test.each(Object.entries(VIOLATIONS))('%s fails', (check, act) => {
  const members = cluster();
  act(members);
  expect(members.found()[0]).toBe(check);
});

const CORRECT = {
  'the WAL has an older commit index than a message': ({a, commit}) => {
    commit();
    a.write(entry(5, 2), state(2, A, 3));
  },
  'an acknowledgement leaves after its entries were replaced': ({b, start}) => {
    b.write(entry(4, 2), entry(5, 2));
    const replaced = [entry(4, 3), state(3, NO_MEMBER, 3)];
    b.write(...replaced);
    b.send('MsgAppResp', 2, {index: 5});
    start(B, [...BOOTSTRAP, ...replaced]);
  },
  'the entries of a new leader are written before its term': ({a}) => {
    a.write(entry(4, 3));
    a.write(state(3, NO_MEMBER, 3));
  },
  'a snapshot arrives before its commit was seen, and replaces other entries': ({a, c}) => {
    c.write(entry(4, 1), entry(5, 1));
    a.write(entry(5, 2));
    c.write(state(2, NO_MEMBER, 3));
    c.write(snapshot(4, 2), entry(5, 2), state(2, NO_MEMBER, 4));
  },
  'a member starts without its first segment': ({a, start, commit}) => {
    commit();
    a.write(entry(5, 2));
    expect(start(B, [entry(4, 2), state(2, A, 4), snapshot(4, 2), entry(5, 2)]).rules.isLost).toBe(false);
  },
  'a leader still counts with the voters before a change': ({a, start, store}) => {
    start(D);
    for (const record of [adding(D, 5, 2), entry(6, 2), entry(7, 2)]) a.write(record);
    store(entry(4, 2), adding(D, 5, 2), entry(6, 2), entry(7, 2));
    for (const commit of [5, 6, 7]) a.send('MsgApp', 2, {commit});
  },
  'a candidate is one change of the voters behind': (members) => campaignWithout(1, members),
  'a disk that has lied loses entries': ({start, commit, invariants}) => {
    commit();
    start(B, BOOTSTRAP, true);
    expect([...invariants.forgetful]).toEqual([B]);
  },
};

test.each(Object.entries(CORRECT))('no finding if %s', (_name, act) => {
  const members = cluster();
  act(members);
  expect([members.found(), members.c.rules.isLost]).toEqual([[], false]);
});

test('a log that begins after an unknown entry cannot be followed', () => {
  const {c, found} = cluster();
  c.write(snapshot(9, 2), state(2, NO_MEMBER, 9));
  expect([found(), c.rules.isLost]).toEqual([[], true]);
});

test('a candidate may ask for votes before its own is durable, and may then forget the term', () => {
  const {c, start, found} = cluster();
  c.send('MsgVote', 3);
  start(C);
  expect(found()).toEqual([]);
});

test('a leader must have its own vote on its disk', () => {
  const {c, lead, found} = cluster();
  c.disk.durable = {term: 2, vote: NO_MEMBER, lastIndex: 3};
  lead(c, C, 3);
  expect(found()).toEqual(['vote-durable']);
});
