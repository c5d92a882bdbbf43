// bin/load-bundle.js, with a bundle of one line.
import {execFileSync} from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {expect, test} from 'vitest';

const LOADER = new URL('../bin/load-bundle.js', import.meta.url);

/** A bundle that has been started once. */
function started() {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  const path = join(folder, 'bundle.cjs');
  const write = (word: string) =>
    writeFileSync(path, `exports.main = async () => (await lentImport('node:path')).basename('/${word}');`);
  const code = `import {loadBundle} from '${LOADER}'; process.stdout.write(await loadBundle(process.argv[1], 'main'));`;
  const start = (...words) =>
    execFileSync(process.execPath, ['--input-type=module', '-e', code, path, ...words], {encoding: 'utf8'});
  write('old');
  expect(start()).toBe('old');
  return {write, start, cache: join(folder, readdirSync(folder).find((name) => name.endsWith('.cache')) ?? 'missing')};
}

test('the second start uses the cache of the first', () => {
  const {start, cache} = started();
  const {ino} = statSync(cache);
  expect([start(), statSync(cache).ino]).toEqual(['old', ino]);
});

test('each command has its own cache, and its help does not make it', () => {
  const {start, cache} = started();
  const count = () => readdirSync(dirname(cache)).length;
  const before = count();
  start('run', '--help');
  expect(count()).toBe(before);
  start('run');
  expect(count()).toBe(before + 1);
});

test('beyond 64 MB, the caches that were not used for the longest time go', () => {
  const {start, cache} = started();
  const [older, newer] = [1, 2].map((second) => {
    const path = join(dirname(cache), `bundle.cjs.other-${second}.cache`);
    writeFileSync(path, '');
    truncateSync(path, 40 * 2 ** 20);
    utimesSync(path, second, second);
    return path;
  });
  utimesSync(cache, 0, 0);
  start();
  start('run');
  expect([cache, newer, older].map(existsSync)).toEqual([true, true, false]);
});

test('other code of the same length is not taken from the cache', () => {
  const {write, start} = started();
  write('new');
  expect(start()).toBe('new');
});

test.each([0, 100])('a cache that is cut to %i bytes is written again', (size) => {
  const {start, cache} = started();
  writeFileSync(cache, readFileSync(cache).subarray(0, size));
  expect(start()).toBe('old');
  expect(statSync(cache).size).toBeGreaterThan(size);
});

test('a cache that cannot be written does not matter', () => {
  const {start, cache} = started();
  rmSync(cache);
  mkdirSync(cache);
  expect(start()).toBe('old');
});
