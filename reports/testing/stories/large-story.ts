// reports/testing/stories/large-story.ts: a story as large as they get: 9 lanes, 150 messages, 60 requests, logs of 200 entries.
import type {DrawnMessage, DrawnOperation, MemberState, Story} from '../../story/story.ts';
import {lostWrite} from './lost-write.ts';
import {member} from './rows.ts';

const START_US = 1_000_000;
const END_US = 2_600_000;
const MEMBERS = ['m1', 'm2', 'm3', 'm4', 'm5'];
const CLIENTS = ['c1', 'c2', 'c3', 'c4'];

/** One request after the other; each fifth belongs to an event. */
function operations(): DrawnOperation[] {
  return Array.from({length: 60}, (_, index) => {
    const fromUs = START_US + index * 24_000;
    const outcome = index % 7 === 6 ? 'unknown' : index % 5 === 4 ? 'rejected' : 'ok';
    const text = `put k${index % 4} = value-${index} -> ${outcome === 'ok' ? `ok, revision ${index + 2}` : outcome}`;
    const event = index % 10 === 0 ? index / 10 : undefined;
    return {
      lane: CLIENTS[index % 4] ?? 'c1',
      fromUs,
      toUs: fromUs + 9_000 + (index % 3) * 14_000,
      text,
      outcome,
      event,
    };
  });
}

/** Three for each of the first 50 requests: forwarded, replicated and acknowledged. */
function messages(): DrawnMessage[] {
  return Array.from({length: 150}, (_, index): DrawnMessage => {
    const round = Math.floor(index / 3);
    const step = index % 3;
    const sentUs = START_US + round * 24_000 + step * 2_300 + 500;
    const follower = MEMBERS[1 + (round % 4)] ?? 'm2';
    const [from, to] = [
      [CLIENTS[round % 4] ?? 'c1', 'm1'],
      ['m1', follower],
      [follower, 'm1'],
    ][step] as [string, string];
    const text = [`put k${round % 4}`, `entry ${round + 150}`, `${round + 150} stored`][step] ?? '';
    const isLost = index % 41 === 40;
    return {
      from,
      to,
      sentUs,
      receivedUs: isLost ? undefined : sentUs + 1_100,
      text,
      event: round % 10 === 0 ? round / 10 : undefined,
    };
  });
}

function states(): MemberState[] {
  return MEMBERS.flatMap((name, position) =>
    Array.from({length: 50}, (_, round): MemberState => {
      const terms = Array.from({length: 150 + round - position}, (_entry, index) => (index < 90 ? 1 : 2));
      return {
        atUs: START_US + round * 24_000,
        member: name,
        role: position === 0 ? 'leader' : 'follower',
        term: 2,
        release: '3.6.0',
        log: {firstIndex: 1, terms, syncedIndex: terms.length - 2, lost: []},
        commitIndex: terms.length - 1,
        appliedIndex: terms.length - 1,
        facts: [{title: 'keys', lines: [`k0 = value-${round}, revision ${round + 2}`], wrong: []}],
        store: [`k0 = value-${round}, revision ${round + 2}`],
        members: [],
        otherMembers: [],
      };
    }),
  );
}

export function largeStory(): Story {
  const events = Array.from({length: 6}, (_, index) => ({
    atUs: START_US + index * 240_000 + 3_000,
    lane: index % 2 === 0 ? 'm1' : 'c1',
    text: [`m1 replicates entry ${150 + 10 * index}, while four clients send requests.`],
    isBad: index === 3,
  }));
  const lanes = [
    ...CLIENTS.map((name) => ({name, kind: 'client' as const, spans: [], releases: []})),
    ...MEMBERS.map((name) => member(name, [[START_US, name === 'm1' ? 'leader' : 'follower', 2]], END_US, '3.6.0')),
  ];
  const faults = [{fromUs: 1_500_000, toUs: 1_700_000, members: ['m2', 'm4', 'm5'], text: 'network partition'}];
  const picture = {
    showsLogs: true,
    fromUs: START_US,
    toUs: END_US,
    lanes,
    operations: operations(),
    messages: messages(),
    faults,
    states: states(),
  };
  return {...lostWrite, events, picture};
}
