// The picture of a story: no text covers another one, and everything of the explanation is in it.
import {expect, test} from 'vitest';
import {textWidth} from '../../svg.ts';
import {failedUpgrade} from '../../testing/stories/failed-upgrade.ts';
import {largeStory} from '../../testing/stories/large-story.ts';
import {lostWrite} from '../../testing/stories/lost-write.ts';
import {lostWriteOfOneMember} from '../../testing/stories/one-member.ts';
import type {Story} from '../story.ts';
import type {Box} from './free-space.ts';
import {layoutPicture, needsOf, POINT_RADIUS} from './picture-layout.ts';
import type {PictureLayout} from './picture-parts.ts';
import {placeTimes, timeSteps} from './time-scale.ts';

const WIDTH = 900;

function layoutOf(story: Story): PictureLayout {
  const steps = timeSteps(needsOf(story, 'events'));
  const stops = placeTimes(steps[0]?.fromUs ?? 0, steps, WIDTH, {start: 26, end: 64});
  const x = (us: number) => {
    const next = stops.findIndex(({atUs}) => atUs > us);
    const [from, to] = [stops[next - 1], stops[next]];
    if (from === undefined || to === undefined) return next === -1 ? WIDTH : 0;
    return from.x + ((us - from.atUs) * (to.x - from.x)) / (to.atUs - from.atUs);
  };
  return layoutPicture(story, {
    x,
    width: WIDTH,
    period: {fromUs: -Infinity, toUs: Infinity},
    textWidth: (text) => textWidth(text, 11),
  });
}

const overlap = (a: Box, b: Box) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

test.each(Object.entries({lostWrite, lostWriteOfOneMember, failedUpgrade, large: largeStory()}))(
  '%s: texts cover neither each other nor bars nor numbers',
  (_name, story) => {
    const {texts, points, roles, operations} = layoutOf(story);
    const numbers = points.map(({x, y}) => ({x: x - POINT_RADIUS, y: y - POINT_RADIUS, width: 18, height: 18}));
    expect(texts.length).toBeGreaterThan(2);
    for (const [index, text] of texts.entries()) {
      expect(text.x).toBeGreaterThanOrEqual(0);
      expect(text.x + text.width).toBeLessThanOrEqual(WIDTH);
      for (const other of [...texts.slice(index + 1), ...numbers, ...roles, ...operations]) {
        expect(overlap(text, other), `${text.text} covers ${JSON.stringify(other)}`).toBe(false);
      }
    }
    for (const [index, number] of numbers.entries()) {
      for (const other of numbers.slice(index + 1)) expect(overlap(number, other)).toBe(false);
    }
  },
);

test('messages between the same members at the same time keep their texts', () => {
  const texts = layoutOf(lostWrite).texts.filter(({kind}) => kind === 'message');
  const words = texts.map(({text}) => text);
  for (const text of ['put', 'propose', 'entry 9', '9 stored', 'commit 9', 'ok']) expect(words).toContain(text);
  expect(words.filter((text) => text === '9 stored')).toHaveLength(2);
  expect(words).not.toContain('heartbeat');
});

test('a long request keeps its start and its result', () => {
  const [operation, ...others] = lostWrite.picture.operations;
  if (operation === undefined) throw new Error('the story has requests');
  const text = `txn if ${'version(k0) = 0, '.repeat(9)} then put k0 = 1 -> ok, revision 2`;
  const {texts, operations} = layoutOf({
    ...lostWrite,
    picture: {...lostWrite.picture, operations: [{...operation, text}, ...others]},
  });
  expect(texts.find(({kind, text: shown}) => kind === 'operation' && shown.startsWith('txn'))?.text).toMatch(
    /^txn if version\(k0\).*… → ok, revision 2$/,
  );
  expect(operations[0]?.tip).toContain('then put k0 = 1 → ok, revision 2');
});

test('requests of one client at the same time are next to each other', () => {
  const more = {lane: 'c1', fromUs: 1_437_000, toUs: 1_439_000, text: 'get k1 -> timeout', outcome: 'unknown'} as const;
  const {operations} = layoutOf({
    ...lostWrite,
    picture: {...lostWrite.picture, operations: [...lostWrite.picture.operations, more]},
  });
  expect(operations).toHaveLength(3);
  for (const [index, bar] of operations.entries()) {
    for (const other of operations.slice(index + 1)) expect(overlap(bar, other)).toBe(false);
  }
});

test('each event has its number, also in the other lanes where it happened', () => {
  const {points} = layoutOf(lostWrite);
  expect(points.map(({event, lane}) => `${event + 1} ${lane}`)).toEqual([
    '1 c1',
    '2 m1',
    '3 m3',
    '3 m2',
    '4 c1',
    '5 m1',
    '6 m1',
    '7 c1',
  ]);
});

test('what is broken is red: an answer of a member, but neither a request nor a step of the operator', () => {
  const bad = (story: Story) => {
    const {messages, operations} = layoutOf(story);
    return [...messages, ...operations].filter(({isBad}) => isBad).map(({text}) => text);
  };
  expect(bad(lostWrite)).toEqual(['9 stored', '9 stored', 'get k0 → not found, revision 1']);
  expect(bad(failedUpgrade)).toEqual([]);
});

test('releases are drawn if they differ, and a fault covers neighbouring lanes as one band', () => {
  expect(layoutOf(lostWrite).releases).toEqual([]);
  expect(layoutOf(lostWrite).lanes.map(({note}) => note)).toEqual(['client', '3.6.0', '3.6.0', '3.6.0']);
  expect(new Set(layoutOf(failedUpgrade).releases.map(({rank}) => rank))).toEqual(new Set([0, 1]));
  expect(layoutOf(lostWrite).faults).toHaveLength(1);
  expect(layoutOf(largeStory()).faults).toHaveLength(2);
});

test('only a message that has arrived reaches a bar, and a late one does not go straight', () => {
  const {toUs} = lostWrite.picture;
  // The lane of m1 is between theirs.
  const sent = {from: 'm3', to: 'm2', sentUs: 1_439_000, text: 'entry 9', event: 1};
  const messages = [
    sent,
    {...sent, receivedUs: toUs + 1, isDelayed: true},
    {...sent, receivedUs: 3_000_000, isDelayed: true},
    {...sent, receivedUs: 1_440_000},
  ];
  const layout = layoutOf({...lostWrite, picture: {...lostWrite.picture, messages}});
  const barAt = (y = 0) => layout.lanes.find((lane) => y >= lane.y && y <= lane.y + lane.height)?.name;
  expect(layout.messages.map(({fate, path}) => [fate, path.length, barAt(path.at(-1)?.[1])])).toEqual([
    ['lost', 2, undefined],
    ['waiting', 2, undefined],
    ['late', 4, 'm2'],
    ['delivered', 2, 'm2'],
  ]);
});

test('a client with 60 concurrent requests has a visible bar for each', () => {
  const [first] = lostWrite.picture.operations;
  const operations = Array.from({length: 60}, () => ({...first, event: undefined}));
  const layout = layoutOf({...lostWrite, picture: {...lostWrite.picture, operations}});
  expect(layout.operations.filter(({height}) => height > 0)).toHaveLength(60);
});
