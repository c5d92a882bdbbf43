// Go's race detector under the supervisor: it reports the races of a program that it reports on several cores, and no others.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {buildGo} from '../../../base/testing/go-build.ts';
import {findCompiler, findGo} from '../../../base/testing/outside.ts';
import {tableOf} from '../executable/go-table.ts';
import {HOST} from '../processors/processors.ts';
import {runProgram} from '../testing/run-program.ts';
import {stallPlacesOf} from '../traps/stall-places.ts';

const go = findCompiler() && findGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-race-'));
const path = join(folder, 'detector');
afterAll(() => rmSync(folder, {recursive: true}));

const CLEAN = ['mutex', 'channel', 'flag', 'pool', 'later'];
const run = (parts: readonly string[], more = {}) => runProgram({path, argv: ['detector', ...parts], ...more});
const raceCountIn = (output: string): number => output.split('WARNING: DATA RACE').length - 1;

describe.runIf(go)('a build with -race', () => {
  beforeAll(() => {
    buildGo(go, join(import.meta.dirname, '../testing'), ['build', '-race', '-o', path, 'detector.go'], {
      CGO_ENABLED: '1',
    });
  }, 300_000);

  test('reports as many races as without the supervisor, the same twice, and exits as if it had none', () => {
    const parts = ['counter', 'table', ...CLEAN];
    const native = spawnSync(path, parts, {env: {GORACE: 'atexit_sleep_ms=0'}, encoding: 'utf8'});
    const [first, second] = [run(parts), run(parts)];
    expect([native.stderr, first.output].map(raceCountIn)).toEqual([2, 2]);
    expect(first).toMatchObject({how: 'stop', unsupported: [], output: second.output, digest: second.digest});
    expect(first.output).toMatch(/^=+\nWARNING: DATA RACE\n/);
  });

  test('halts only a program of the user, if that is asked for', () => {
    const halting = {variables: {GORACE: 'halt_on_error=1 exitcode=5 log_path=/tmp/races'}};
    expect(raceCountIn(run(['counter', 'table'], halting).output)).toBe(2);
    const {output} = run(['counter', 'table'], {...halting, isOfUser: true, isFullMachine: true});
    expect([raceCountIn(output), output]).toEqual([1, expect.stringContaining('exit code 66')]);
  });

  test('reports a race whose first goroutine stays busy for long', () => {
    expect(raceCountIn(run(['distant']).output)).toBe(1);
  });

  test.runIf(HOST.runtime.timerContexts)('reports a race between goroutines that wait for their own timers', () => {
    expect([1, 2, 3].map((seed) => raceCountIn(run(['timers'], {seed}).output))).toEqual([1, 1, 1]);
  });

  test('reports a race that an atomic operation masks, if a goroutine stalls before that operation', () => {
    expect(raceCountIn(run(['masked']).output)).toBe(0);
    expect(raceCountIn(run(['masked'], {stall: {at: 'main.first#1', us: 10_000}}).output)).toBe(1);
  });

  test('reports nothing in synchronized code, wherever a goroutine stalls', () => {
    const table = tableOf(path);
    const own = table.functions.filter(({name}) => /^main\.(?:\(\*account\)\.withdraw$|channel|flag|later)/.test(name));
    const places = stallPlacesOf({table, own}, 'locks').map(({name}) => name);
    expect(places).toEqual(expect.arrayContaining(['main.(*account).withdraw#2', 'main.flag.func1#1']));
    for (const at of places)
      expect(run(CLEAN, {stall: {at, us: 5_000}})).toMatchObject({place: at, how: 'stop', output: ''});
    const trap = {at: 'main.(*account).withdraw', action: {stallUs: 5_000}};
    expect(run(CLEAN, {trap})).toMatchObject({place: trap.at, how: 'stop', output: ''});
  });

  test('gets a mapped file above the addresses of the shadow memory', () => {
    const {how, output} = run(['mapped']);
    expect([how, output]).toEqual(['stop', expect.stringMatching(/^(file 0x[45][\da-f]{11}\n){2}$/)]);
  });
});
