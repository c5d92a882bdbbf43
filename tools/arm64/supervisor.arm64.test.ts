// Small Go programs under the supervisor, on two arm64 computers that differ in all that real ones can. CI runs this file.
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findArm64Machine, findGo} from '../../base/testing/outside.ts';
import {NEW_MACHINE, OLD_MACHINE} from './testing/machine.ts';
import {buildProgram, runPrograms} from './testing/programs.ts';

const [parts, go] = [findArm64Machine(), findGo()];
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-supervisor-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

const STALL = {stallUs: 100_000};
/** At one of them, a new goroutine has too little of its 2 kB left to be preempted, so its stack must grow first. */
const DEPTHS = [30, 32, 34];
const races = {path: 'programs/races', guardsSelects: true};
const runs = {
  host: {path: 'programs/host'},
  ofUser: {path: 'programs/host', isFullMachine: true},
  races,
  counted: {...races, counted: ['main.count']},
  metered: {...races, isMetered: true},
  looked: {...races, trap: {at: 'main.descend'}},
  atEntry: {...races, trap: {at: 'main.count', action: STALL}},
  killed: {...races, trap: {at: 'main.count', action: {...STALL, crash: 'kill'}}},
  ...Object.fromEntries(DEPTHS.map((count) => [count, {...races, trap: {at: 'main.descend', count, action: STALL}}])),
  atAtomic: {...races, stall: {at: 'main.count#1', us: 100_000}},
  atLine: {...races, stall: {at: 'main.go:18', us: 100_000}},
  debugged: {
    ...races,
    stall: {at: 'main.go:18', us: 100_000},
    looks: {at: '^main\\.descend$|^runtime\\.futex$', steps: 3},
  },
  choices: {path: 'programs/choices'},
  twin: {path: 'programs/twin'},
  otherSeed: {path: 'programs/choices', seed: 2},
};
const script = 'programs/host >out/native; id -u >out/user; cat /proc/sys/kernel/yama/ptrace_scope >out/scope';

describe.runIf(parts !== undefined && go !== undefined)('on arm64', () => {
  let [old, current] = [];
  const read = ({out}, name) => readFileSync(join(out, name), 'utf8');
  beforeAll(async () => {
    buildProgram(go, folder, 'host', 'arm64');
    buildProgram(go, folder, 'races', 'races.go');
    buildProgram(go, folder, 'choices', 'choices.go');
    const more = 'kept = append(kept, make([]byte, 8)); if round == 0 { log.Print(map[int]int{1: round}) }';
    buildProgram(go, folder, 'twin', 'choices.go', ['// MORE', more]);
    const machines = [OLD_MACHINE, NEW_MACHINE];
    [old, current] = await Promise.all(machines.map((one) => runPrograms(parts, one, folder, {runs, script})));
  });

  test('the user is not root, and may trace only own children', () => {
    expect([read(old, 'user'), read(old, 'scope')]).toEqual(['1000\n', '1\n']);
  });

  test('without the supervisor, each fact differs between the two computers', () => {
    const [first, second] = [old, current].map((one) => read(one, 'native').trim().split('\n'));
    expect(first).toHaveLength(5);
    expect(first.filter((line) => second.includes(line))).toEqual([]);
  });

  test('with it, both make the same runs', () => expect(current.results).toEqual(old.results));

  test('no feature and no signature reaches a program, and etcd has pages of 4 kB', () => {
    const {host, ofUser} = current.results;
    expect(host.output).toMatch(/^counter \d+ \d+\nprocessor 0 0\nsigned false\npage 4096\ncapabilities 3\n$/);
    expect(ofUser.output).toContain('page 65536\n');
  });

  test('a loop around a select is preempted', () => {
    expect(current.results.races).toMatchObject({
      how: 'stop',
      output: 'descended 102\ncounted [a1 b2 n1] 3\ncollected\n',
    });
  });

  test('breakpoints that do not act change nothing, also around an exclusive load and its store', () => {
    const {races, counted, looked} = current.results;
    expect([counted.digest, looked.digest, looked.place]).toEqual([races.digest, races.digest, 'main.descend']);
    expect(counted.ran).toEqual(expect.arrayContaining(['main.count', 'main.descend']));
    expect(Object.values(counted.calls)).toEqual(expect.arrayContaining([1, 3, 4]));
  });

  test.each([
    ['atEntry', ['main.count', 'main.main']],
    ['atAtomic', ['atomic.(*Int64).Add', 'main.count', 'main.main']],
    ['atLine', ['atomic.(*Int64).Load', 'main.count', 'main.main']],
  ])('%s: a goroutine stalls alone, and its arguments survive a collection', (name, callers) => {
    const {output, stack} = current.results[name];
    expect(output).toBe('descended 102\ncollected\ncounted [a1 b2 n1] 3\n');
    expect(stack.slice(0, callers.length).map((frame) => frame.name)).toEqual(callers);
  });

  test.each(DEPTHS)('that also holds close to the end of its stack, after %i calls', (count) => {
    expect(current.results[count].output).toBe('collected\ndescended 102\ncounted [a1 b2 n1] 3\n');
  });

  test('the breakpoints and steps of a debugger change nothing', () => {
    const {seen, ...debugged} = current.results.debugged;
    expect(debugged).toEqual(current.results.atLine);
    expect(Object.keys(seen.entries).sort()).toEqual(['main.descend', 'runtime.futex']);
  });

  test('its allocations are counted', () => expect(current.results.metered.allocators).toContain('main.count'));

  test('a crash comes at the end of the stall', () => {
    expect(current.results.killed).toMatchObject({how: 'kill', output: 'descended 102\ncollected\n'});
  });

  test('allocations and a log line change no choice and no time, and another seed does', () => {
    const choicesOf = (name) => current.results[name].output.match(/^chose .*/gm).map((line) => line.split(' '));
    expect(choicesOf('twin')).toEqual(choicesOf('choices'));
    for (const column of [2, 3, 4])
      expect(choicesOf('otherSeed').map((row) => row[column])).not.toEqual(
        choicesOf('choices').map((row) => row[column]),
      );
  });
});
