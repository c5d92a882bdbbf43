import {expect, test} from 'vitest';
import {hasFlagNamed} from './flags.ts';
import {isIn} from './ledger/release-set.ts';
import {fixesOf, minorOf, numberedBuild} from './release.ts';
import {
  isNewerThanTables,
  memberReleaseProblem,
  minorsBetween,
  modelOf,
  newestOf,
  releaseOfMinorBefore,
  releaseProblem,
  releasesBetween,
} from './released.ts';

const NEXT = `3.${Number(minorOf(newestOf()).slice(2)) + 1}.0-alpha.0`;

test('a release that the table lacks behaves like the nearest one', () => {
  expect([NEXT, '3.6.99', '3.6.0-rc.1', '4.0.0'].map(modelOf)).toEqual([
    newestOf(),
    newestOf('3.6'),
    '3.6.0',
    newestOf(),
  ]);
  expect(['3.6.14', '3.6.14+build2', '2.3.99', 'main'].filter(isNewerThanTables)).toEqual([]);
  expect(hasFlagNamed(NEXT, 'feature-gates')).toBe(true);
  expect(isIn(`${minorOf(newestOf())}.0`, NEXT)).toBe(false);
});

test('main is the next minor', () => {
  expect(minorsBetween(newestOf(), NEXT)).toBe(1);
  expect(releaseOfMinorBefore(NEXT)).toBe(newestOf());
  expect(releasesBetween('3.6.14', NEXT).at(-1)).toBe(newestOf());
  expect(minorsBetween(newestOf(), '4.0.0')).toBeGreaterThan(1);
});

test('a plan may name it, and a question to the model points to --binary', () => {
  expect(memberReleaseProblem(NEXT)).toBeUndefined();
  expect(releaseProblem('3.6.99')).toContain('--binary 3.6.99');
});

test('the number of a build is no fix', () => {
  expect(fixesOf(`${numberedBuild('3.5.2', 2)}+13766`)).toEqual(['13766']);
  expect(releaseProblem(numberedBuild('3.5.2', 2))).toBeUndefined();
});
