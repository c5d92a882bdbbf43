// tools/upgrade-truth/diverged/diverged.test.ts: the parts of the measurement of diverged members that need no real server.
import {expect, test} from 'vitest';
import {Score} from '../outages/score.ts';
import {ABSENT} from './conditional-clients.ts';
import {drawDivergence, WAYS} from './draw-divergence.ts';
import {judgeDivergence, judgeUpgrade, type Observed} from './judge-divergence.ts';

test('the seeds cover all ways, sizes and releases, and a directory of each side is given', () => {
  const all = Array.from({length: 60}, (_, at) => drawDivergence(at + 1, ['3.3.25', '3.4.23', '3.5.16']));
  expect(new Set(all.map(({way}) => way))).toEqual(new Set(WAYS));
  expect(new Set(all.map(({past}) => past.size))).toEqual(new Set([2, 3, 5]));
  expect(new Set(all.map(({past}) => `${past.created} ${past.route}`))).toEqual(
    new Set(['3.4.23 3.5.16', '3.5.16 3.4.23']),
  );
  for (const {sides, damages} of all)
    expect(new Set(sides.filter((_, at) => damages[at].length === 0))).toEqual(new Set(sides));
});

const [A1, B1, A2, A3] = ['a1', 'b1', 'a2', 'a3'].map((value, at) => ({value, modRevision: at + 2}));
const write = (member, key, read, state) => ({member, key, read, ...state});
const contents = (keys) => new Map(Object.entries(keys));
const NO_COUNTS = {lostCount: 0, takenBackCount: 0, broughtBackCount: 0, perhapsBroughtBackCount: 0};
const [UPDATE, DELETION] = [
  {key: 'a', value: 'a2', fate: 'taken-back'},
  {key: 'b', value: undefined, fate: 'brought-back'},
];
const WRITES = [
  write('m1', 'a', ABSENT, A1),
  write('m1', 'b', ABSENT, B1),
  write('m3', 'a', A1, A2),
  write('m3', 'b', B1, ABSENT),
];

/** Only m3 has an update and a deletion. The majority has a later update of its own, and is kept. */
const BY_MAJORITY: Observed = {
  confirmed: [...WRITES, write('m1', 'a', A1, A3)],
  copiedCount: 5,
  majority: contents({a: A3, b: B1}),
  after: [contents({a: A3, b: B1})],
  rule: 'majority',
  exitCode: 1,
  counts: {...NO_COUNTS, takenBackCount: 1, broughtBackCount: 1},
  saved: [UPDATE, DELETION],
  mode: 0o600,
};
const KEEPS_M3 = {after: [contents({a: A2})], rule: 'every-write', exitCode: 0, counts: NO_COUNTS, saved: []};
const ONLY_M3_WRITES = {confirmed: WRITES, majority: contents({a: A1, b: B1})};

test.each([
  ['the majority, with all else saved', {}, []],
  ['a minority with every write', {...KEEPS_M3, ...ONLY_M3_WRITES}, []],
  ['that minority by another rule', {...KEEPS_M3, ...ONLY_M3_WRITES, rule: 'chosen'}, ['majority', 'firstRule']],
  ['a minority that lacks a write', KEEPS_M3, ['saved', 'majority', 'firstRule']],
  ['a deletion that is not saved', {saved: [UPDATE]}, ['saved', 'counts']],
  ['an old value in the file', {saved: [{...UPDATE, value: 'a1'}, DELETION]}, ['saved']],
  [
    'a wrong fate',
    {saved: [{...UPDATE, fate: 'lost'}, DELETION], counts: {...NO_COUNTS, lostCount: 1, broughtBackCount: 1}},
    ['counts'],
  ],
  ['wrong counts with the right sum', {counts: {...NO_COUNTS, takenBackCount: 2}}, ['counts']],
  ['a file that others can read', {mode: 0o644}, ['privacy']],
  ['exit code 0 with saved keys', {exitCode: 0}, ['firstRule']],
  ['members that still differ', {after: [...BY_MAJORITY.after, contents({a: A2})]}, ['agreement']],
])('the judge on %s', (_, observed, rules) => {
  const score = new Score();
  judgeDivergence(score, {...BY_MAJORITY, ...observed});
  expect([...score.judged].flatMap(([rule, violation]) => (violation === undefined ? [] : rule))).toEqual(rules);
});

test.each([
  ['not-safe', ['alarm', 'diverged'], undefined],
  ['not-safe', ['alarm', 'behind'], 'with --endpoints, it says not-safe, and names alarm, behind'],
  ['not-safe', ['several-leaders'], undefined],
  ['not-safe', [], 'with --endpoints, it says not-safe, and names no state'],
  ['no-problem-found', ['diverged'], 'with --endpoints, it says no-problem-found, and names diverged'],
])('the judge on an upgrade that is %s, with the states %j', (safety, kinds, violation) => {
  const score = new Score();
  const states = kinds.map((kind) => ({kind, severity: 'unfit', preventsVerdict: true}));
  judgeUpgrade(score, '--endpoints', {safety, states});
  expect([...score.judged]).toEqual([['upgrade', violation]]);
});
