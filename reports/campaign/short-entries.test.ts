// Each cause is one short entry, with its status, its label, its rate, and where it was seen.

import {expect, test} from 'vitest';
import {factsText, labelText} from './cause-words.ts';
import {summaryMarkdown} from './markdown.ts';
import {finalLines} from './terminal.ts';
import {EXIT, LOST_WRITE, NIGHT} from './testing/sample-report.ts';
import {TEN_CAUSES} from './testing/ten-causes.ts';
import {sortedCauses} from './words.ts';

test('ten causes of a binary fit in 40 lines of 120 characters', () => {
  const lines = finalLines(TEN_CAUSES, 'report/index.html');
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(lines.filter(({length}) => length > 120)).toEqual([]);
  const text = lines.join('\n');
  for (const {title} of TEN_CAUSES.causes) expect(text).toContain(title.slice(0, 60));
  for (const {command} of TEN_CAUSES.causes.filter(({status}) => status === 'new')) expect(text).toContain(command);
  expect(text).toMatch(/20 of 40 scenarios did not run.*\n40 scenarios and 1 case, /s);
});

const severities = ['minor', 'availability', 'data', 'minor', 'security'];
const FIRST_NIGHT = {
  ...TEN_CAUSES,
  causes: Array.from({length: 45}, (_, at) => ({
    ...TEN_CAUSES.causes[0],
    name: `cause-${at}`,
    title: `Cause ${at}`,
    severity: at > 4 && at % 5 === 4 ? 'minor' : severities[at % 5],
    status: at === 2 ? 'open' : 'new',
    component: 'server',
    handler: {name: 'shelf.(*lender).Renew', file: 'shelf/lender.go', line: 12},
    request: 'Shelf/Renew {ID: 7}',
  })),
};

test('new causes come first, and of those the worst', () => {
  const kinds = sortedCauses(FIRST_NIGHT).map(({status, severity}) => `${status} ${severity}`);
  expect([...new Set(kinds)]).toEqual(['new security', 'new data', 'new availability', 'new minor', 'open data']);
});

test('45 causes fit in 40 lines, which begin with the worst one and its place, and count the rest', () => {
  const lines = finalLines(FIRST_NIGHT, 'report/index.html');
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(lines.slice(2, 6).join('\n')).toMatch(
    /NEW +security +Cause 4 .*\n.*\n +In server, handled by shelf.\(\*lender\).Renew \(shelf\/lender.go:12\)\n +Request: Shelf/,
  );
  const shownCount = lines.filter((line) => /^ {2}(NEW|OPEN) /.test(line)).length;
  expect(lines.join('\n')).toContain(`${45 - shownCount} further causes in the report: `);
  const unfolded = summaryMarkdown(FIRST_NIGHT).replaceAll(/<details>.*?<\/details>/gs, 'folded');
  expect(unfolded.split('\n').filter(Boolean).length).toBeLessThanOrEqual(40);
});

test('the summary has a row for each cause, and folds the commands', () => {
  const whole = summaryMarkdown(TEN_CAUSES);
  const shown = whole.replaceAll(/<details>.*?<\/details>/gs, '');
  expect(shown.match(/^\| [A-Z]+ \|/gm)).toHaveLength(10);
  for (const part of ['etcdsim debug', '--bisect'])
    expect([whole.includes(part), shown.includes(part)]).toEqual([true, false]);
});

test.each([
  [0, 'Root cause: unknown · first seen tonight · build 6e91f2986'],
  [3, 'Not yet explained · 2 of 7 nights, first 16 December · builds 5e91f2985 and 6e91f2986'],
  [6, 'Possibly a known bug: etcd #18089 · 4 of 7 nights, first 14 December · builds 3e91f2983 to 6e91f2986'],
  [9, 'Root cause: unknown · 6 of 7 nights, last 16 December · builds 0e91f2980 to 5e91f2985'],
])('cause %i: %s', (at, text) => {
  expect(factsText(TEN_CAUSES.causes[at], TEN_CAUSES)).toBe(text);
});

test('of several releases, only those that fail are named', () => {
  const report = {...NIGHT, releases: ['3.4.2', '3.4.20', '3.5.0']};
  expect(factsText({...EXIT, releases: ['3.4.2']}, report)).toMatch(/ · etcd 3\.4\.2$/);
});

test.each([
  [{fixedIn: '3.5.1', certainty: 'proven'}, 'Fixed in 3.5.1'],
  [{fixedIn: '3.5.1', certainty: 'possible'}, 'Possibly fixed in 3.5.1'],
  [{isDifference: true}, 'No violation was found'],
  [{isReal: true}, 'Root cause: unknown'],
])('%j has the label %s', (fields, label) => {
  expect(labelText({...EXIT, ...fields})).toBe(label);
});

test('a reproduction whose shrinking was cut short is not called minimal', () => {
  const report = {...NIGHT, causes: [{...LOST_WRITE, small: {...LOST_WRITE.small, isCutShort: true}}]};
  for (const text of [finalLines(report).join('\n'), summaryMarkdown(report)])
    expect(text.match(/minimal|partly shrunk/gi)?.map((one) => one.toLowerCase())).toEqual(['partly shrunk']);
});

test('a difference from the model has its nights too', () => {
  const cause = {...TEN_CAUSES.causes[0], name: 'differs', isDifference: true};
  const nights = TEN_CAUSES.nights.map((night, at) => (at < 5 ? night : {...night, differences: {differs: 2}}));
  expect(factsText(cause, {...TEN_CAUSES, nights})).toContain('2 of 7 nights, first 16 December');
});
