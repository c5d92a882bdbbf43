// Reading Go's code for arm64 needs no such processor: it must give what the same source gives for x86-64.

import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {buildGo} from '../../../../base/testing/go-build.ts';
import {findGo} from '../../../../base/testing/outside.ts';
import {isFullSweep} from '../../../../base/testing/sample.ts';
import {effectsIn} from '../../executable/effects.ts';
import {changedFunctions} from '../../executable/go-diff.ts';
import {tableOf} from '../../executable/go-table.ts';
import {steadyPatches} from '../../go-runtime/steady-runtime.ts';
import {stallPlacesOf} from '../../traps/stall-places.ts';

const go = findGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-arm64-code-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));
let count = 0;

function build(GOARCH: string, name: string, edits: [string, string][] = [], ...options: string[]) {
  const source = readFileSync(join(import.meta.dirname, '../../testing', name), 'utf8');
  writeFileSync(
    join(folder, 'main.go'),
    edits.reduce((text, [from, to]) => text.replace(from, to), source),
  );
  const path = join(folder, `program-${++count}`);
  buildGo(go, folder, ['build', '-ldflags=-s -w', ...options, '-o', path, 'main.go'], {GOOS: 'linux', GOARCH});
  const table = tableOf(path);
  return {table, own: table.functions.filter((one) => one.name.startsWith('main.'))};
}

function changes(before, after) {
  const {edited, moved} = changedFunctions(before.table, after.table);
  const names = (all) => all.map(({name}) => name).filter((name) => /^main\.(?!init)/.test(name));
  return {edited: names(edited), moved: names(moved)};
}

const ADDED: [string, string] = [
  '// MORE',
  'var unused = errors.New("unused")\nfunc init() { if unused == nil { fmt.Println("never", unused) } }',
];

describe.runIf(go !== undefined)('a small Go program for arm64', () => {
  test.runIf(isFullSweep)('moved code is no change, and <= in inlined code and another variable are', () => {
    const base = build('arm64', 'counter.go');
    expect(changes(base, build('arm64', 'counter.go', [ADDED]))).toEqual({edited: [], moved: []});
    const edits = [ADDED, ['count < limit', 'count <= limit'], ['return errEmpty', 'return errFull']];
    expect(changes(base, build('arm64', 'counter.go', edits))).toEqual({
      edited: ['main.admit', 'main.release'],
      moved: [],
    });
  });

  test.each(['int', '[40]int', '[400]int'])('a new field of the type %s only moves offsets', (type) => {
    const edits = [
      ['// FIELD', `more ${type}`],
      ['< 5', '< 6'],
    ];
    const {edited, moved} = changes(build('arm64', 'fields.go'), build('arm64', 'fields.go', edits));
    expect([edited, moved]).toEqual([['main.isLow'], expect.arrayContaining(['main.sell', 'main.nameOf'])]);
  });

  test('has the same places for stalls, and the same effects', () => {
    const [x86, arm] = ['amd64', 'arm64'].map((architecture) => {
      const functions = build(architecture, 'races.go');
      const {table, own} = functions;
      const places = stallPlacesOf(functions, 'locks');
      const effects = own.flatMap((one) => effectsIn(table, one).map((effect) => effect.callee ?? effect.synchronizes));
      return {
        places: places.map(({name, addresses}) => `${name} ${table.framesAt(addresses[0]).at(-1).line}`),
        effects: effects.sort(),
      };
    });
    expect(arm.places).toContain('main.count#1 16');
    expect(arm).toEqual(x86);
  });

  test.each([[[]], [['-buildmode=pie']]])('with %j, each change of the runtime recognises its code', (options) => {
    const {table} = build('arm64', 'choices.go', [], ...options);
    const functionsOf = (patches) => [...new Set(patches.map(({address}) => table.at(address)?.name ?? 'data'))];
    const parts = Object.entries(steadyPatches(table, false)).map(([part, patches]) => [part, functionsOf(patches)]);
    expect(Object.fromEntries(parts)).toEqual({
      rand: ['runtime.rand'],
      maps: ['maps.rand'],
      pointers: ['data', 'maps.AlgInit', 'maps.memHash64AES', 'maps.memHash32AES', 'maps.memHashAES'],
      select: ['runtime.selectgo'],
      heap: ['runtime.(*gcControllerState).init'],
    });
  });
});
