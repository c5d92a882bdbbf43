// sim/linux/calls/calls.long.test.ts on arm64: the emulated system calls give what those of Linux give.
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findArm64Machine, findGo} from '../../base/testing/outside.ts';
import {COMPARED_CALLS, callsRun, upToDifference} from '../../sim/linux/testing/compared-calls.ts';
import {NEW_MACHINE, OLD_MACHINE} from './testing/machine.ts';
import {buildProgram, runPrograms} from './testing/programs.ts';

const [parts, go] = [findArm64Machine(), findGo()];
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-calls-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

const runs = Object.fromEntries(COMPARED_CALLS.map((part) => [part, callsRun('programs/calls', part)]));
const script = COMPARED_CALLS.map((part) => `programs/${runs[part].argv.join(' ')} >out/${part}`).join('\n');

describe.runIf(parts !== undefined && go !== undefined).each([OLD_MACHINE, NEW_MACHINE])('on $cpu', (machine) => {
  let made: Awaited<ReturnType<typeof runPrograms>>;
  beforeAll(async () => {
    buildProgram(go, folder, 'calls', 'calls');
    made = await runPrograms(parts, machine, folder, {runs, script});
  });

  test.each(COMPARED_CALLS)('a Go program that makes seeded calls on %s prints the same as on Linux', (part) => {
    const native = readFileSync(join(made.out, part), 'utf8');
    const [emulated, wanted] = upToDifference(made.results[part].output, native);
    expect(emulated).toEqual(wanted);
    expect(native.split('\n').length).toBeGreaterThan(100);
    expect(made.results[part].unsupported).toEqual([]);
  });
});
