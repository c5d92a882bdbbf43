// The list of marks is that of the code.
import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {KNOWN_MARKS_PATH, knownMarksText} from './marks.ts';

test('runs/results/known-marks.ts is as `npm run tool -- marks` writes it', () => {
  expect(readFileSync(KNOWN_MARKS_PATH, 'utf8')).toBe(knownMarksText());
});

test('a mark of a fault is listed only if runs can have that fault', () => {
  const disk = {path: 'sim/disk.ts', text: "trace.mark('disk: stale read'); trace.mark('disk: slow fsync')"};
  const faults = {path: 'cluster/faults.ts', text: "disk.inject({kind: 'stale-read'})"};
  expect(knownMarksText([disk])).not.toContain('stale read');
  expect(knownMarksText([disk])).toContain('slow fsync');
  expect(knownMarksText([disk, faults])).toContain('stale read');
});
