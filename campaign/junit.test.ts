// Users' text stays text in XML.
import {expect, test} from 'vitest';
import {junitXml} from './junit.ts';

test('characters that XML does not have are replaced; others stay', () => {
  const row = {scenario: 'a\ufffe\uffff\ud800\u001b🔑<', runCount: 1, okCount: 1, acceptedCount: 0, seconds: 0};
  const counts = {violationCount: 0, errorCount: 0, unknownCount: 0};
  expect(junitXml({scenarios: [{...row, ...counts}], failures: []}, () => '')).toContain(
    'name="a\ufffd\ufffd\ufffd\ufffd🔑&lt;"',
  );
});
