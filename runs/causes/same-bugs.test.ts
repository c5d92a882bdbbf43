import {expect, test} from 'vitest';
import {EXIT} from '../../reports/campaign/testing/sample-report.ts';
import {oneForEachBug} from './same-bugs.ts';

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
