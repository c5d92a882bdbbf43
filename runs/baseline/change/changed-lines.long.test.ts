// Builds of a small Go program and their diffs: which lines have code, which of them run, and when.
import {spawnSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {createTwoFilesPatch} from 'diff';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {rememberProgram} from '../../../cluster/engines/binary/build-file.ts';
import {coverageOf, functionSpecOf, withCoverage} from '../../../cluster/engines/binary/etcd-functions.ts';
import {startLinuxProcess} from '../../../sim/linux/linux-process.ts';
import {World} from '../../../sim/world.ts';
import {changeOf, compareBuilds} from './changed-functions.ts';
import {withChangedLines} from './last-changed-lines.ts';
import {readDiff} from './source-diff.ts';

const go = findGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-lines-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));
const FILE = 'server/cmd/shop.go';
const original = readFileSync(join(import.meta.dirname, 'testing/shop.go'), 'utf8');

function build(name: string, ...edits: [string, string][]) {
  const source = edits.reduce((text, [from, to]) => text.replace(from, to), original);
  mkdirSync(join(folder, 'server/cmd'), {recursive: true});
  writeFileSync(join(folder, 'server/go.mod'), 'module example.com/shop/server/v3\n\ngo 1.20\n');
  writeFileSync(join(folder, FILE), source);
  const file = join(folder, name);
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
  const options = {cwd: join(folder, 'server'), env, encoding: 'utf8'} as const;
  expect(spawnSync(go, ['build', '-ldflags=-s -w', '-o', file, './cmd'], options).stderr).toBe('');
  return {file, sha256: rememberProgram(file), version: '0', source};
}

const diffOf = (before: string, after: string, file = FILE) =>
  readDiff(createTwoFilesPatch(`a/${file}`, `b/${file}`, before, after), 'diff');
const change = (baseline, tested, diff = undefined) =>
  changeOf({build: tested, baseline}, compareBuilds(tested, baseline), diff);

function run({file: path}) {
  const world = new World({seed: 1});
  let [output, hasEnded] = ['', false];
  world.onProcessEnd(() => {
    hasEnded = true;
  });
  const program = startLinuxProcess(world.addMachine('m1'), 'shop', {
    path,
    argv: ['shop'],
    coverage: coverageOf(path),
    functions: () => functionSpecOf(path),
    output: (text) => {
      output += text;
    },
  });
  world.runUntil(5_000_000, () => !hasEnded);
  program.release();
  return {output, digest: world.digest()};
}

describe.runIf(go !== undefined)('a small Go program', () => {
  let base: ReturnType<typeof build>;
  let edited: ReturnType<typeof build>;
  let changed: ReturnType<typeof change>;
  const textOf = ({line}) => edited.source.split('\n')[line - 1].trim();
  beforeAll(() => {
    base = build('base');
    edited = build(
      'edited',
      ['count * 3', 'count * 7'],
      ['// SELL', '// A comment.\n\nif count > 50 {\nfmt.Println("many")\n}'],
      ['\t\ts.name = "closed"\n', ''],
      ['// STOCK\n\treturn s.stock', 'stock =\ns.stock\nreturn stock + 1'],
    );
    changed = change(base, edited, diffOf(base.source, edited.source));
  }, 300_000);

  test('lines that ran, also inlined or with a fault, are told from those that did not, in the same run', async () => {
    const {result, calls, executesChange} = await withCoverage(changed.changed, async () => run(edited), changed.diff);
    expect(result).toEqual({...run(edited), output: expect.stringContaining('recovered: true')});
    const lines = changed.diff.lines.map((one) => ({...one, hasRun: `${FILE}:${one.line}` in calls}));
    expect(Object.fromEntries(lines.map((one) => [textOf(one), one.hasRun]))).toMatchObject({
      'return count * 7': true,
      'if count > 50 {': true,
      'fmt.Println("many")': false,
      // It stands for the removed line after it.
      'fmt.Println("sold out")': false,
      's.stock': true,
      'return stock + 1': false,
    });
    expect(lines.map(textOf).filter((text) => /^(\/\/|}|$|s\.stock -=)/.test(text))).toEqual([]);
    expect([executesChange, changed.diff.warnings]).toEqual([true, []]);
  }, 120_000);

  test('a run that calls a changed function, but no changed line, has not executed the change', async () => {
    const diff = {...changed.diff, lines: changed.diff.lines.filter((one) => textOf(one).includes('many'))};
    const measure = (given) => withCoverage(['main.(*shop).sell'], async () => run(edited), given);
    expect(await measure(diff)).toMatchObject({calls: {'main.(*shop).sell': 3}, executesChange: false});
    expect(await measure(undefined)).toMatchObject({executesChange: true});
  });

  test('the last changed lines of a period, or without a diff the changed functions', async () => {
    const period = {fromUs: 150_000, untilUs: 280_000};
    const {result, hits} = await withChangedLines(edited, changed, period, () => run(edited));
    expect(hits.map(textOf)).toEqual(['if count > 50 {', 'return count * 7']);
    expect(hits[1]).toMatchObject({member: 'm1', file: FILE, function: 'main.price', text: 'return count * 7'});
    expect(hits[1].atUs).toBeGreaterThan(200_000);
    const whole = await withChangedLines(edited, changed, {fromUs: 0, untilUs: 5_000_000}, () => run(edited));
    expect([result, whole.result]).toEqual([run(edited), run(edited)]);
    const entries = await withChangedLines(edited, change(base, edited), period, () => run(edited));
    expect(entries.hits.map(textOf)).toEqual(['func (s *shop) sell(count int) {']);
  });

  test('a diff that does not fit is said', () => {
    const warningsOf = (diff) => change(base, edited, diff).diff.warnings.join('\n');
    expect(warningsOf(diffOf(edited.source, base.source))).toContain('does not fit the baseline');
    expect(warningsOf(diffOf(base.source, `\n${edited.source}`))).toMatch(/does not fit the binary.*shop\.go:\d+/);
    expect(warningsOf(diffOf('a\n', 'b\n', 'other/x.go'))).toMatch(/no code from any Go file.*other\/x\.go/);
    expect(warningsOf(diffOf(edited.source.replace('< 5', '< 4'), edited.source))).toContain('same machine code');
    expect(warningsOf([...diffOf('a\n', 'b\n', 'README.md'), ...diffOf('a\n', 'b\n', 'x_test.go')])).toBe('');
  });

  test('functions in which only offsets have moved count last', () => {
    const field: [string, string] = ['// FIELD', 'more [300]int'];
    const both = build('both', field, ['< 5', '< 6']);
    const compared = compareBuilds(both, base);
    expect(compared.moved).toEqual(expect.arrayContaining(['main.(*shop).sell', 'main.stockOf']));
    expect(compared.edited).toContain('main.(*shop).isLow');
    expect(change(base, both)).toEqual({changed: compared.edited, movedCount: compared.moved.length});
    const onlyMoved = {...compared, edited: []};
    expect(changeOf({build: both, baseline: base}, onlyMoved)).toEqual({changed: compared.moved});
  }, 120_000);
});
