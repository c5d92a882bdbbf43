// Two builds of a small Go program make the same choices at the same times, although one of them does more.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {runProgram} from '../testing/run-program.ts';

const go = findGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-schedule-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));
const source = readFileSync(join(import.meta.dirname, '../testing/choices.go'), 'utf8');

function build(name: string, added: string): string {
  writeFileSync(join(folder, 'main.go'), source.replace('// MORE', added));
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
  const built = spawnSync(go, ['build', '-ldflags=-s -w', '-o', name, 'main.go'], {cwd: folder, env, encoding: 'utf8'});
  expect(built.stderr).toBe('');
  return join(folder, name);
}

function choicesOf(path: string, options, prepare = undefined): string[] {
  const {output} = runProgram({path, ...options}, prepare);
  const lines = output.split('\n').filter((line) => line.startsWith('chose'));
  expect(lines, output).toHaveLength(10);
  return lines;
}

const CHANGES = {
  'an allocation': 'kept = append(kept, make([]byte, 8))',
  'a log line': 'if round == 0 { log.Print("more") }',
  'a reading of the clock': 'if round == 0 && time.Now().IsZero() { panic("never") }',
  'a timer': 'if round == 0 { time.AfterFunc(3*time.Millisecond, func() {}) }',
};

describe.runIf(go !== undefined)('a small Go program', () => {
  let base: string;
  beforeAll(() => {
    base = build('base', '');
  });

  test.each(Object.entries(CHANGES))('%s changes no choice and no time', (name, added) => {
    const changed = build(name.replaceAll(' ', '-'), added);
    for (const seed of [1, 2, 3]) expect(choicesOf(changed, {seed})).toEqual(choicesOf(base, {seed}));
  });

  test('with schedule 1, a log line moves what follows it', () => {
    const options = {seed: 1, schedule: 1};
    expect(choicesOf(build('logging', CHANGES['a log line']), options)).not.toEqual(choicesOf(base, options));
  });

  test('another seed gives other choices of each kind', () => {
    const [first, second] = [1, 2].map((seed) => choicesOf(base, {seed}).map((line) => line.split(' ')));
    for (const column of [2, 3, 4])
      expect(first.map((row) => row[column])).not.toEqual(second.map((row) => row[column]));
  });

  test('a new future keeps the past', () => {
    const whole = choicesOf(base, {seed: 1});
    const other = choicesOf(base, {seed: 1}, (world) => world.reseedAt(45_000, 'other'));
    expect(other.slice(0, 3)).toEqual(whole.slice(0, 3));
    expect(other.at(-1)).not.toEqual(whole.at(-1));
  });
});
