// Stalls move to the places that a baseline has for them, in two builds of a small Go program.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {noteOf} from '../../../history/notes.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {withCorrespondingStalls, withEqualStalls} from './corresponding-stalls.ts';

const go = findGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-go-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

const before = readFileSync(join(import.meta.dirname, '../../../sim/linux/testing/counter.go'), 'utf8');
const after = before
  .replace('package main', '\n\n\npackage main')
  .replace('\tfmt.Println("admitted", names)', '\tadded()\n\tfmt.Println("admitted", names)')
  .replace('// MORE', '//go:noinline\nfunc added() {\n\truntime.Gosched()\n}');

function build(name, source) {
  writeFileSync(join(folder, 'main.go'), source);
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
  expect(spawnSync(go, ['build', '-o', name, 'main.go'], {cwd: folder, env, encoding: 'utf8'}).stderr).toBe('');
  const table = tableOf(join(folder, name));
  return {table, own: table.functions.filter((one) => one.name.startsWith('main.'))};
}

const lineOf = (source, text) => source.split('\n').findIndex((line) => line.includes(text)) + 1;
const file = join(folder, 'main.go');
const own = (text) => `main.go:${lineOf(after, text)}`;
const old = (text) => `${file}:${lineOf(before, text)}`;
const stack = [
  {name: 'main.added', file, line: lineOf(after, 'Gosched')},
  {name: 'main.admit', file, line: lineOf(after, '\tadded()')},
];
const stalledAt = (at, name) => [
  noteOf(500, 'm2', {
    kind: 'stalls',
    at,
    places: [{name, stack}],
    stalls: [
      [500, 700, 0],
      [900, 600, 0],
    ],
  }),
];

describe.runIf(go !== undefined)('on the baseline', () => {
  let builds: Parameters<typeof withCorrespondingStalls>[2];
  beforeAll(() => {
    builds = {own: build('after', after), baseline: build('before', before)};
  }, 300_000);
  const moved = (fault, timeline) =>
    withCorrespondingStalls({faults: [{kind: 'stalls', oneIn: 1, pick: 0, ...fault}]}, timeline, builds).faults;

  test('a line keeps its place, an added one gets the next, and one of an added function that of its caller', () => {
    const lines = ['err := admit', '\tadded()', 'Gosched'].map(own);
    const [fault] = moved({at: 'lines', lines}, stalledAt('lines', own('Gosched')));
    expect(fault.lines).toEqual(['err := admit', '"admitted"', '"admitted"'].map(old));
  });

  test('of the lines that have one counterpart, the build keeps only one', () => {
    const fault = {kind: 'stalls', at: 'lines', lines: ['err := admit', '\tadded()', 'Gosched'].map(own)};
    const faults = moved(fault, stalledAt('lines', own('Gosched')));
    expect(withEqualStalls({faults: [fault]}, {faults}).faults[0].lines).toEqual([
      ...fault.lines.slice(0, 2),
      'main.go:1',
    ]);
  });

  test('a fault that names its places stalls at their counterparts', () => {
    const lines = ['err := admit', '\tadded()'].map(own);
    const [fault] = moved({at: 'lines', lines, places: lines.slice(1)}, []);
    expect(fault.places).toEqual(['main.go:1', old('"admitted"')]);
  });

  test('a lock of an added function becomes a line, for as long as it has stalled', () => {
    const [, added] = moved({at: 'locks'}, stalledAt('locks', 'main.added#1'));
    expect(added).toMatchObject({lines: [old('"admitted"')], atUs: 499, durationUs: 402, target: {names: ['m2']}});
  });
});
