// A few cells of docs/disk-faults.md: the table is what the command finds now.
import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {prepareCells} from '../../commands/fidelity/disk/cells.ts';
import {runChecks} from '../../commands/fidelity/disk/checks.ts';
import {diskFaultPage} from '../../commands/fidelity/disk/faults-page.ts';
import {runRow} from '../../commands/fidelity/disk-rows.ts';

const release = '3.5.16';
const prepared = prepareCells(release);
const page = readFileSync(new URL('../../docs/disk-faults.md', import.meta.url), 'utf8');

/** Lines of tables without empty cells, numbers of messages and what real members have shown. */
const linesOf = (text: string): string[] =>
  text
    .replaceAll(/ \[\d+\]| ✓/g, '')
    .split('\n')
    .filter((line) => line.startsWith('| ') && !line.startsWith('| failure'))
    .map((line) => line.replaceAll(/\|(?=\s*\|)/g, '').replaceAll(/\s+/g, ' '));

test.each([
  ['end of the WAL', 'one flipped byte', 'does not start'],
  ['end of the WAL', 'power cut before fsync', 'no effect'],
  ['snapshots (.snap)', 'all sectors flipped', 'repaired'],
  ['database: keys', 'one flipped byte', 'returns wrong values'],
  ['database', 'EIO on fsync', 'then runs'],
] as const)('%s, %s: %s', async (part, failure, verdict) => {
  const row = await runRow({release, part, failure}, prepared);
  const [line = ''] = linesOf(diskFaultPage({release, rows: [row], checks: [], isCompared: false}));
  expect(line).toContain(verdict);
  expect(linesOf(page)).toContain(line);
});

test('checks that compare members notice a damaged value, which bbolt does not', () => {
  const [none, ...checks] = runChecks(release, prepared);
  expect(none?.verdict).toBe('**wrong values**');
  expect(checks).toHaveLength(3);
  for (const {verdict} of checks) expect(verdict).toMatch(/found data inconsistency|alarm CORRUPT/);
});
