// Two stripped builds of a small Go program: which functions differ, which run, and faults aimed at those.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {changedFunctions} from '../executable/go-diff.ts';
import {tableOf} from '../executable/go-table.ts';
import {withCodeAt} from '../testing/changed-program.ts';
import {runProgram} from '../testing/run-program.ts';

const go = findGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-go-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));
const source = readFileSync(join(import.meta.dirname, '../testing/counter.go'), 'utf8');

function build(name: string, ...edits: [string, string][]): string {
  writeFileSync(
    join(folder, 'main.go'),
    edits.reduce((text, [from, to]) => text.replace(from, to), source),
  );
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
  const built = spawnSync(go, ['build', '-ldflags=-s -w', '-o', name, 'main.go'], {cwd: folder, env, encoding: 'utf8'});
  expect(built.stderr).toBe('');
  return join(folder, name);
}

/** Moves the functions and the variables after it. */
const ADDED: [string, string] = [
  '// MORE',
  'var unused = errors.New("unused")\nfunc init() { if unused == nil { fmt.Println("never", unused) } }',
];

const ownOf = (path: string) => tableOf(path).functions.filter(({name}) => name.startsWith('main.'));
const changedBetween = (before: string, after: string) =>
  changedFunctions(tableOf(before), tableOf(after))
    .edited.map(({name}) => name)
    .filter((name) => !name.startsWith('main.init'));

const run = (path: string, {at, action, ...options} = {}) => runProgram({path, ...options, trap: at && {at, action}});

describe.runIf(go !== undefined)('a small Go program', () => {
  let base: string;
  let changed: string;
  beforeAll(() => {
    base = build('base');
    changed = build('changed', ADDED, ['count < limit', 'count <= limit'], ['return errEmpty', 'return errFull']);
  }, 300_000);

  test('moved code is no change', () => {
    const moved = build('moved', ADDED, ['package main', '\n\n\npackage main']);
    expect(ownOf(moved).at(-1).address).not.toBe(ownOf(base).at(-1).address);
    expect(changedBetween(base, moved)).toEqual([]);
  });

  test('a closure that only has another number is no change', () => {
    const earlier = build('closure', ['func main() {', 'func main() {\ngo func() { fmt.Println(len("x")) }()']);
    expect(changedBetween(base, earlier)).toEqual(['main.main', 'main.main.func1']);
  });

  test('<= in inlined code is a change, and so is another variable', () => {
    expect(changedBetween(base, changed)).toEqual(['main.admit', 'main.release']);
  });

  test('coverage says which changed function never ran, and does not change the run', () => {
    const {digest, ran} = run(changed, {counted: []});
    expect(digest).toBe(run(changed).digest);
    expect(changedBetween(base, changed).filter((name) => !ran.includes(name))).toEqual(['main.release']);
  });

  test('the calls of chosen functions are counted, and that does not change the run either', () => {
    const thrice = build('thrice', ['if err != nil {', 'admit(nil, 0)\nadmit(nil, 0)\nif err != nil {']);
    const {digest, calls} = run(thrice, {counted: ['main.admit', 'main.release']});
    expect(digest).toBe(run(thrice).digest);
    expect(Object.entries(calls).filter(([block]) => block.endsWith('@1'))).toEqual([['main.admit@1', 3]]);
  });

  test('a trap that does not act does not change the run', () => {
    expect(run(changed, {at: 'main.admit'})).toMatchObject({place: 'main.admit', digest: run(changed).digest});
  });

  test.runIf(process.arch === 'x64')('an illegal instruction under a breakpoint ends the program', () => {
    const path = join(folder, 'illegal');
    writeFileSync(path, withCodeAt(base, 'main.admit', [0x0f, 0x0b]), {mode: 0o755});
    expect(run(path, {at: 'main.admit'}).output).toContain('SIGILL');
  });

  test('a goroutine stalls alone, and its arguments survive a collection', () => {
    expect(run(changed).output).toBe('admitted [a1 b2]\ncollected\n');
    const {output, stack} = run(changed, {at: changedBetween(base, changed)[0], action: {stallUs: 100_000}});
    expect(output).toBe('collected\nadmitted [a1 b2]\n');
    const lineOf = (text: string) => source.split('\n').findIndex((line) => line.includes(text)) + 1;
    expect(stack.slice(0, 2)).toEqual([
      {name: 'main.admit', file: expect.stringMatching(/main\.go$/), line: lineOf('func admit')},
      {name: 'main.main', file: expect.stringMatching(/main\.go$/), line: lineOf('err := admit') + 1},
    ]);
  });

  test.each(['kill', 'power-off'])('%s comes at the end of the stall', (crash) => {
    const {output, how} = run(changed, {at: 'main.admit', action: {stallUs: 100_000, crash}});
    expect([output, how]).toEqual(['collected\n', crash]);
  });

  test('without a table, a trap acts at a system call or a reading of the clock', () => {
    const {place, how} = run(changed, {at: 'main.admit', action: {stallUs: 0, crash: 'kill'}, hasTable: false});
    expect([place, how]).toEqual([expect.stringMatching(/^syscall\./), 'kill']);
  });
});
