import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {hasRaceDetector, needsClockJitter} from './go-build.ts';

const SOURCE = 'entropy: repetition count health test failed';
const FIPS = '\nbuild\tDefaultGODEBUG=fips140=on,tlssha1=1\n';

function fileWith(text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-go-build-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  writeFileSync(join(folder, 'program'), text);
  return join(folder, 'program');
}

test('the race detector is known by its setting', () => {
  expect(hasRaceDetector(fileWith('\nbuild\t-race=true\n'))).toBe(true);
  expect(hasRaceDetector(fileWith('\nbuild\t-tags=-race=true\n'))).toBe(false);
});

test.each([
  [SOURCE + FIPS, undefined, true],
  [SOURCE, 'fips140=only', true],
  [SOURCE + FIPS, 'fips140=off', false],
  [SOURCE, undefined, false],
  [FIPS, undefined, false],
])('only FIPS mode with that entropy source gets jitter: %j, GODEBUG %s', (text, debug, expected) =>
  expect(needsClockJitter(fileWith(text), debug)).toBe(expected),
);
