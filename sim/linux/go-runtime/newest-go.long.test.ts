// Programs of the newest Go: each patch applies and has its effect, and all that the supervisor reads is right.
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {must} from '../../../base/assert.ts';
import {buildGo} from '../../../base/testing/go-build.ts';
import {findNewestGo} from '../../../base/testing/outside.ts';
import {goMinorOf} from '../executable/go-build.ts';
import {changedFunctions} from '../executable/go-diff.ts';
import {type GoTable, tableOf} from '../executable/go-table.ts';
import {runProgram} from '../testing/run-program.ts';
import {unknownCodeIn} from '../testing/unknown-code.ts';
import {NEWEST_GO_MINOR} from './go-support.ts';

const go = findNewestGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-newest-go-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));
let count = 0;

function build(name: string, [from, to] = ['', '']): string {
  const source = readFileSync(join(import.meta.dirname, '../testing', name), 'utf8');
  writeFileSync(join(folder, 'main.go'), source.replace(from, to));
  const path = join(folder, `program-${++count}`);
  const variables = {GOTOOLCHAIN: 'local', GOROOT: ''};
  buildGo(must(go, 'the tests need Go'), folder, ['build', '-ldflags=-s -w', '-o', path, 'main.go'], variables);
  return path;
}

const tableAt = (path: string): GoTable => must(tableOf(path), 'its table can be read');

/** In the same microsecond, an allocation and a map on the heap. In another one, a `select` and a random number. */
const MORE = `kept = append(kept, make([]byte, 8))
if round == 0 {
  _ = fmt.Sprint(map[int]bool{round: true})
  time.AfterFunc(3*time.Millisecond, func() { selected(); rand.Int() })
}`;

describe.runIf(go !== undefined)('a program of the newest Go', () => {
  let memory: string;
  let races: string;
  let choices: string;
  beforeAll(() => {
    memory = build('memory.go');
    races = build('races.go');
    choices = build('choices.go');
  }, 300_000);

  test('has the release that etcdsim claims to know', () => {
    expect(goMinorOf(tableAt(memory).file)).toBe(NEWEST_GO_MINOR);
  });

  test('has only code that is recognised', () => {
    expect(unknownCodeIn(tableAt(memory))).toEqual([]);
  });

  test('makes the same choices after a change, and others with another seed', () => {
    const changed = build('choices.go', ['// MORE', MORE]);
    const choicesOf = (path: string, seed: number): string[][] => {
      const {output, unsupported} = runProgram({path, seed});
      expect([output, unsupported]).toEqual([expect.stringMatching(/^(chose .*\n){10}$/), []]);
      return output.split('\n').map((line) => line.split(' '));
    };
    const [first, second] = [choicesOf(choices, 1), choicesOf(choices, 2)];
    expect([choicesOf(changed, 1), choicesOf(changed, 2)]).toEqual([first, second]);
    for (const column of [2, 3, 4])
      expect(first.map((row) => row[column])).not.toEqual(second.map((row) => row[column]));
  });

  test('finds the keys of its maps, and does not collect a small heap', () => {
    expect(runProgram({path: memory}).output).toBe('found 2000 2000 2000 2000\ncollections 0\n');
  });

  test('ends soon after a fatal error, however many goroutines it has', () => {
    const {output, how} = runProgram({path: build('deadlock.go')});
    expect([how, output.split('\n')[0]]).toEqual(['panic', 'fatal error: all goroutines are asleep - deadlock!']);
    expect(output.split('\n').length).toBeLessThan(4_000);
  });

  test('has its allocations counted', () => {
    expect(runProgram({path: memory, isMetered: true}).objects?.['main.allocate']).toEqual({
      allocated: 300,
      freed: 200,
    });
  });

  test('only has moved code after a struct that it allocates has grown', () => {
    for (const field of ['more int', 'more [100]int']) {
      const {edited, moved} = changedFunctions(tableAt(memory), tableAt(build('memory.go', ['// FIELD', field])));
      const isAllocate = ({name}: {name: string}): boolean => name === 'main.allocate';
      expect([edited.some(isAllocate), moved.some(isAllocate)]).toEqual([false, true]);
    }
  });

  test('is preempted in a loop around a select, and stalls at and inside a function', () => {
    const lines = (options = {}): string[] =>
      runProgram({path: races, guardsSelects: true, ...options}).output.match(/^\w+/gm) ?? [];
    expect(lines()).toEqual(['descended', 'counted', 'collected']);
    const stalled = ['descended', 'collected', 'counted'];
    expect(lines({trap: {at: 'main.count', action: {stallUs: 100_000}}})).toEqual(stalled);
    expect(lines({stall: {at: 'main.count#1', us: 100_000}})).toEqual(stalled);
  });

  test('gives the same run with fewer stops', () => {
    const [prepared, stopping] = [runProgram({path: choices}), runProgram({path: choices, guardsSelects: true})];
    expect(prepared).toMatchObject({how: 'stop', output: stopping.output, digest: stopping.digest});
    expect(prepared.stopCount).toBeLessThan(stopping.stopCount);
  });
});
