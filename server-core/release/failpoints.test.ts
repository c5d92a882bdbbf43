// The list of failpoints is the one in the code: a plan can name exactly those that a member reaches.
import {readdirSync, readFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {expect, test} from 'vitest';
import {FAILPOINT_NAMES, FAILPOINTS} from './failpoints.ts';
import {patchesByMinor} from './ledger/release-set.ts';
import {isReleased} from './released.ts';

const SERVER_CORE = resolve(import.meta.dirname, '..');

/** The names in every call of `failpoints.hit(…)`. */
function hitNames(): string[] {
  const files = readdirSync(SERVER_CORE, {recursive: true, encoding: 'utf8'}).filter((path) => path.endsWith('.ts'));
  const product = files.filter((path) => !/\.test\.ts$|(^|[\\/])test-/.test(path));
  const calls = product.flatMap((path) => [
    ...readFileSync(join(SERVER_CORE, path), 'utf8').matchAll(/\bhit\(([^)]*)\)/g),
  ]);
  return calls.flatMap(([, given = '']) => [...given.matchAll(/'(\w+)'/g)].map(([, name = '']) => name)).sort();
}

test('every failpoint in the code is in the list, and the other way round', () => {
  expect(hitNames()).toEqual([...FAILPOINT_NAMES].sort());
});

test.each(Object.entries(FAILPOINTS))('%s names releases that exist', (_name, releases) => {
  for (const [minor, patches] of patchesByMinor(releases)) {
    for (const patch of patches.flat().filter(Number.isFinite)) expect(isReleased(`${minor}.${patch}`)).toBe(true);
  }
});
