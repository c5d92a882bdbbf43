// The page of limits matches the table in the code.
import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {LIMITS_PAGE, limitsPage} from './limits-docs.ts';

test('docs/limits.md is as `node tools/limits-docs.ts` writes it', () => {
  expect(readFileSync(LIMITS_PAGE, 'utf8')).toBe(limitsPage());
});
