// docs/contributors/new-minor.md as a test: it fails until everything that depends on the list of minors contains the newest one.

import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {releasesIn} from '../library/file/release-range.ts';
import {DOWNGRADE_PATHS, SINGLE_RELEASES, UPGRADE_PATHS} from '../scenarios/operations/default-paths.ts';
import {FAILPOINTS} from '../server-core/release/failpoints.ts';
import {flagsOf} from '../server-core/release/flags.ts';
import type {Change} from '../server-core/release/ledger/change.ts';
import {releasesOfChange} from '../server-core/release/ledger/change.ts';
import {LEDGER} from '../server-core/release/ledger/ledger.ts';
import {isIn, LEDGER_MINORS} from '../server-core/release/ledger/release-set.ts';
import {minorOf} from '../server-core/release/release.ts';
import {newestFrom, newestOf, SIMULATED} from '../server-core/release/released.ts';
import {ROOT, sourceFiles} from './source-files.ts';

const newest = LEDGER_MINORS.at(-1) ?? '';

test('most sets of releases reach it, and cases read them in the same way', () => {
  const changes = Object.values(LEDGER).flatMap((table) => Object.values<Change>(table));
  const sets = [...changes.map(releasesOfChange), ...Object.values(FAILPOINTS)];
  expect(sets.filter((set) => isIn(set, newestOf())).length).toBeGreaterThan(sets.length / 2);
  expect(flagsOf(newestOf()).length).toBeGreaterThan(50);
  const all = [...SIMULATED.values()].flat();
  for (const set of new Set(sets)) expect(releasesIn(set, set)).toEqual(all.filter((release) => isIn(set, release)));
});

test('scenarios draw it, upgrades end with it, and downgrades start from it', async () => {
  const hasNewest = (releases: readonly string[]): boolean => releases.map(minorOf).includes(newest);
  expect(hasNewest(await fc.sample(SINGLE_RELEASES, 300))).toBe(true);
  expect(hasNewest((await fc.sample(UPGRADE_PATHS, 300)).map((path) => path.at(-1) ?? ''))).toBe(true);
  expect(hasNewest((await fc.sample(DOWNGRADE_PATHS, 300)).map((path) => path[0] ?? ''))).toBe(true);
});

test('the README names it', () => {
  expect(readFileSync(join(ROOT, 'README.md'), 'utf8')).toContain(newest);
});

test('no scenario or case spells out the newest patch of a minor that is still maintained', () => {
  const patches = newestFrom('3.5').filter((release) => !release.endsWith('.0'));
  const sources = sourceFiles().filter(({path}) => /^scenarios\/(?!known-bugs).*(?<!\.test)\.ts$/.test(path));
  expect(sources.length).toBeGreaterThan(100);
  const spelling = sources.filter(({text}) => patches.some((release) => text.includes(`'${release}'`)));
  expect(spelling.map(({path}) => path)).toEqual([]);
});
