// docs/new-minor.md as a test: it fails until everything that depends on the list of minors contains the newest one.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {DOWNGRADE_PATHS, SINGLE_RELEASES, UPGRADE_PATHS} from '../scenarios/operations/default-paths.ts';
import {FAILPOINTS} from '../server-core/release/failpoints.ts';
import {flagsOf} from '../server-core/release/flags.ts';
import type {Change} from '../server-core/release/ledger/change.ts';
import {releasesOfChange} from '../server-core/release/ledger/change.ts';
import {columnsOf, LEDGER_MINORS} from '../server-core/release/ledger/columns.ts';
import {LEDGER} from '../server-core/release/ledger/ledger.ts';
import {minorOf} from '../server-core/release/release.ts';
import {newestOf, RELEASED} from '../server-core/release/released.ts';
import {withNewMinor} from './ledger-docs.ts';
import {ROOT} from './source-files.ts';

const newest = LEDGER_MINORS.at(-1) ?? '';

test('every released minor from 3.0 on is supported', () => {
  const minors = new Set(RELEASED.map(({minor}) => minor).filter((minor) => minor.startsWith('3.')));
  expect([...minors]).toEqual(LEDGER_MINORS);
});

test('every set of releases has a column for it', () => {
  const changes = Object.values(LEDGER).flatMap((table) => Object.values<Change>(table));
  for (const columns of [...changes.map(releasesOfChange), ...Object.values(FAILPOINTS)]) columnsOf(columns);
  expect(flagsOf(newestOf()).length).toBeGreaterThan(50);
});

test('scenarios draw it, upgrades end with it, and downgrades start from it', () => {
  const hasNewest = (releases: readonly string[]): boolean => releases.map(minorOf).includes(newest);
  expect(hasNewest(fc.sample(SINGLE_RELEASES, 300))).toBe(true);
  expect(hasNewest(fc.sample(UPGRADE_PATHS, 300).map((path) => path.at(-1) ?? ''))).toBe(true);
  expect(hasNewest(fc.sample(DOWNGRADE_PATHS, 300).map((path) => path[0] ?? ''))).toBe(true);
});

test.each([
  ["since: '- - - 14 0-24 2-5,9 0 0',", "since: '- - - 14 0-24 2-5,9 0 0 0',"],
  ["bugIn: '0 0 0 0 0-24 2-5,9 0 0-1',", "bugIn: '0 0 0 0 0-24 2-5,9 0 0-1 -',"],
  ["['bool', 'version', '- - - - - - - -'] // 3.7", "['bool', 'version', '- - - - - - - - -'] // 3.7"],
])('%s gets a column for the next minor', (code, expected) => {
  expect(withNewMinor(code)).toBe(expected);
});

test.each(['etcd-files/import-data.ts', 'README.md'])('%s names it', (path) => {
  expect(readFileSync(join(ROOT, path), 'utf8')).toContain(path.endsWith('.md') ? newest : `'${newest}'`);
});
