// Breakpoints at every instruction, and long series of steps, in small Go programs: the run must stay the same.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {buildGo} from '../../../base/testing/go-build.ts';
import {findGo} from '../../../base/testing/outside.ts';
import {runProgram} from '../testing/run-program.ts';

const go = findGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-debugged-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

const races = {path: join(folder, 'races'), guardsSelects: true};
const echo = {path: join(folder, 'echo'), isFullMachine: true};
/** The supervisor replaces code in these, or makes a goroutine call them. */
const CHANGED =
  '(\\.Syscall6|^runtime\\.(futex|usleep|rand|selectgo|memhash64|cputicks|asyncPreempt2|clone|sigtramp))$';

function expectSame(run, looks) {
  const plain = runProgram(run);
  const {seen, ...debugged} = runProgram({...run, looks});
  expect(debugged).toEqual(plain);
  expect(plain.how).toBe('stop');
  return seen;
}

describe.runIf(go !== undefined)('under a debugger', () => {
  beforeAll(() => {
    for (const name of ['races', 'echo'])
      buildGo(go, join(import.meta.dirname, '../testing'), ['build', '-o', join(folder, name), `${name}.go`]);
  }, 300_000);

  test.each([
    ['alone', {}],
    ['with coverage', {counted: []}],
    ['with counted blocks', {counted: ['main.count']}],
    ['with a trap that does not act', {trap: {at: 'main.count'}}],
    ['with a hold inside', {stall: {at: 'main.count#1', us: 100_000}}],
    ['with a hold at the entry', {trap: {at: 'main.count', action: {stallUs: 100_000}}}],
  ])('a breakpoint %s stops once for each call', (_, shared) => {
    expect(expectSame({...races, ...shared}, {at: '^main\\.count$'}).entries).toEqual({'main.count': 1});
  });

  test('code that the supervisor has replaced can have breakpoints', () => {
    const {entries} = expectSame({...races, stall: {at: 'main.count#1', us: 100_000}}, {at: CHANGED});
    expect(Object.keys(entries)).toEqual(
      expect.arrayContaining(['runtime.futex', 'runtime.selectgo', 'runtime.asyncPreempt2', 'runtime.clone']),
    );
  });

  test('steps lead through a hold and through system calls', () => {
    const held = {...races, stall: {at: 'main.count#1', us: 100_000}};
    expect(expectSame(held, {at: '^main\\.count$', steps: 20_000}).stepCount).toBeGreaterThan(10_000);
  });

  test('and through sockets, files and the handler of a signal', () => {
    expect(Object.keys(expectSame(echo, {at: CHANGED, steps: 30}).entries)).toContain('runtime.sigtramp');
  });
});
