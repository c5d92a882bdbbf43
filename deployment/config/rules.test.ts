// Each form of a configuration has its own rules for settings that a release does not have.
import {expect, test} from 'vitest';
import {readingOf} from './rules.ts';
import {configFor, RULE_TABLE, TABLE_RELEASES} from './testing/rule-table.ts';

test.each(RULE_TABLE)('%j: %s', (given, letters) => {
  const {settings} = configFor(given);
  expect(TABLE_RELEASES.map((release) => readingOf(settings, release).remarks[0]?.effect[0] ?? 't').join('')).toBe(
    letters,
  );
});
