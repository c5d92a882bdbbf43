// tools/upgrade-truth/outages/outages.test.ts: the parts of the measurement of `recover` that need no real server.
import {expect, test} from 'vitest';
import {drawOutage, leavesTrace} from './draw-outage.ts';
import {judgeLoss} from './judge-loss.ts';
import type {Advice} from './operate.ts';
import {MISTAKES, type Outage} from './outage.ts';
import {Score, summaryLines} from './score.ts';
import {Writer} from './writer.ts';

const RELEASES = ['3.3.25', '3.4.23', '3.5.16'];

test('a seed always gives the same outage, and the seeds cover all mistakes', () => {
  const outages = Array.from({length: 60}, (_, at) => drawOutage(at + 1, RELEASES));
  expect(drawOutage(7, RELEASES)).toEqual(outages[6]);
  expect(new Set(outages.flatMap(({mistakes}) => mistakes))).toEqual(new Set(MISTAKES));
  expect(new Set(outages.map(({past}) => past.created))).toEqual(new Set(RELEASES.slice(1)));
});

test.each<[Partial<Outage>, boolean]>([
  [{damages: [['old-disk']]}, false],
  [{damages: [['old-disk']], backup: 'newer'}, true],
  [{damages: [['old-disk'], [], ['gone']]}, true],
  [{damages: [['old-disk'], [], ['gone']], lagging: 1}, false],
  [{damages: [['wiped']], restart: 'runs', backup: 'old'}, false],
  [{damages: [['zeroed-wal']]}, true],
  [{damages: [['zeroed-wal']], end: 'kill'}, false],
  [{damages: [['zeroed-wal', 'old-database']]}, false],
  [{damages: [['gone']], oldCopies: {members: [0], are: 'beside'}}, false],
])('whether some input shows the rollback in %j: %s', (outage, is) => {
  const plain = {end: 'stop', restart: undefined, lagging: undefined, backup: undefined, oldCopies: undefined} as const;
  expect(leavesTrace({...drawOutage(1, RELEASES), ...plain, ...outage})).toBe(is);
});

test.each([
  [0, {}, {}, []],
  [0, {}, {lostCount: 1}, ['prediction', 'exitCode']],
  [0, {}, {lacksV2Key: true}, ['prediction', 'exitCode']],
  [0, {}, {revision: 8}, ['exactness']],
  [1, {loss: {keyCount: 5}}, {lostCount: 5}, []],
  [1, {loss: {keyCount: 5}}, {lostCount: 6}, ['prediction']],
  [1, {loss: {keyCount: 5}}, {lostCount: 1}, ['exactness']],
  [1, {doubts: ['The logs of a quorum are missing.']}, {lostCount: 6}, []],
])('exit code %i with the prediction %j, where members keep %j, violates %j', (exitCode, predicted, kept, rules) => {
  const score = new Score();
  const advice = {exitCode, examinedCount: 0, chosen: {revision: 9, doubts: [], ...predicted}} as unknown as Advice;
  judgeLoss(score, [advice], {lostCount: 0, lacksV2Key: false, revision: 9, ...kept}, new Writer());
  expect([...score.judged].flatMap(([rule, violation]) => (violation === undefined ? [] : rule))).toEqual(rules);
});

test('a rule counts only where it was put to the test, and a later success does not undo a violation', () => {
  const [wrong, right] = [new Score(), new Score()];
  wrong.judge('quorum', 'no member serves');
  for (const score of [wrong, right]) score.judge('quorum', false);
  const text = summaryLines([wrong, right, new Score()]).join('\n');
  expect(text).toMatch(/keeps its quorum.* 1 of 2\n/);
  expect(text).toMatch(/exit code 0.* 0 of 0\n/);
});
