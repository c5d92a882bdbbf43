import {expect, test} from 'vitest';
import {EXIT} from '../../reports/campaign/testing/sample-report.ts';
import {oneForEachBug, SameBugs} from './same-bugs.ts';

const cause = (name, fields = {}) => ({...EXIT, name, scenarios: [{scenario: 'search', runCount: 2}], ...fields});
const merged = (...causes) => oneForEachBug(causes, (name) => (name === 'symptom' ? 'bug' : undefined));

test('a symptom is listed in the entry of its bug, which counts its runs', () => {
  expect(merged(cause('symptom'), cause('bug'), cause('other'))).toMatchObject([
    {name: 'bug', status: 'open', scenarios: [{runCount: 4}], symptoms: [{name: 'symptom', runCount: 2}]},
    {name: 'other'},
  ]);
});

test('a new symptom makes the entry new', () => {
  expect(merged(cause('bug'), cause('symptom', {status: 'new'}))).toMatchObject([{name: 'bug', status: 'new'}]);
});

test.each([{status: 'accepted'}, {status: 'resolved'}, {severity: 'minor'}])(
  'a bug with %j hides no symptom',
  (fields) => {
    expect(merged(cause('bug', fields), cause('symptom')).map(({name}) => name)).toEqual(['bug', 'symptom']);
  },
);

test('the causes of one public bug share an entry, and so do leaks with the same runs', () => {
  const group = (name, check, seeds, publicBug) => {
    const runs = seeds.map((seed) => ({scenario: 'search', seed, finding: {check, rule: check}}));
    return {name, publicBug, runs, counts: [{like: runs[0], count: runs.length}]};
  };
  const groups = [
    ...[group('a', 'leaks', [1, 2]), group('b', 'leaks', [2, 1]), group('c', 'leaks', [1])],
    ...[group('d', 'panic', [3]), group('e', 'panic', [3])],
    ...[group('f', 'panic', [4], '21829'), group('g', 'panic', [5], '21829')],
  ];
  new SameBugs({causes: []}).joinPlainOnes(groups);
  expect(groups.map(({symptomOf = '-'}) => symptomOf).join('')).toBe('-a----f');
});
