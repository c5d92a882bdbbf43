// What a user is told about a Go binary in which the supervisor does not recognise everything.
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {must} from '../../../base/assert.ts';
import {findCurrentBinaries, findRealBinaries} from '../../../base/testing/outside.ts';
import {GoTable} from '../../../sim/linux/executable/go-table.ts';
import {goNoticesOf} from './go-notices.ts';

const current = findCurrentBinaries();
const binaries = [...findRealBinaries(), ...current];
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-go-notices-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

test.runIf(binaries.length > 0)('releases of Go that lack a function by design get no notice', () => {
  expect(binaries.flatMap(([release, path]) => goNoticesOf(join(path, 'etcd'), release))).toEqual([]);
});

describe.runIf(current.has('3.7.5'))('a changed binary', () => {
  function noticesAfter(name: string, edit: (table: GoTable) => void): string[] {
    const table = new GoTable(readFileSync(join(must(current.get('3.7.5'), 'it is installed'), 'etcdutl')));
    edit(table);
    writeFileSync(join(folder, name), table.file.bytes);
    return goNoticesOf(join(folder, name)).map((text) => text.replace(/ \(go1\.[\d.]+\)/, ''));
  }

  test('with other code in its runtime, gets one sentence for each consequence', () => {
    const erased = ['selectgo', 'asyncPreempt2', '(*gcControllerState).init', 'sysmon'].map(
      (name) => `runtime.${name}`,
    );
    const notices = noticesAfter('other', ({file, functions}) => {
      for (const {address, size} of functions.filter(({fullName}) => erased.includes(fullName)))
        file.bytes.set(Buffer.alloc(size, file.processor.code.padding), file.offsetOf(address));
    });
    expect(notices.map((text) => text.replace('In other, etcdsim does not recognise ', ''))).toEqual([
      'the order of cases in select or the minimum size of the heap: two builds diverge sooner.',
      'the entry of select: a program that loops around a select without blocking cannot run.',
      'the preemption of goroutines: stalls are left out, or hold more than one goroutine.',
      'the code that sleeps, reads the counter or makes system calls: runs are slower.',
    ]);
  });

  test('with an unknown table, gets only that', () => {
    const notices = noticesAfter('unread', ({file}) => file.bytes.writeUInt8(0xf2, file.section('.gopclntab')?.offset));
    expect(notices).toEqual([expect.stringMatching(/^In unread, etcdsim does not recognise the table of functions: /)]);
  });
});
