// What makes a process stop less often, or more cheaply, changes nothing in its run.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {runProgram} from '../testing/run-program.ts';

const go = findGo();
const root = mkdtempSync(join(tmpdir(), 'etcdsim-stops-'));
afterAll(() => rmSync(root, {recursive: true, force: true}));

function build(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(root, 'program-'));
  for (const [name, text] of Object.entries({...files, 'go.mod': 'module program\ngo 1.19\n'}))
    writeFileSync(join(folder, name), text);
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
  expect(spawnSync(go, ['build', '-ldflags=-s -w'], {cwd: folder, env, encoding: 'utf8'}).stderr).toBe('');
  return join(folder, 'program');
}

/** With `guardsSelects`, every call stops, and is read from the registers. */
const run = (path: string, seed: number, guardsSelects = false, savesWakeUps = false) =>
  runProgram({path, seed, guardsSelects, savesWakeUps});

describe.runIf(go !== undefined)('a small Go program', () => {
  test('the calls that it answers by itself or posts to the mailbox give the same run', () => {
    const path = build({'main.go': readFileSync(join(import.meta.dirname, '../testing/echo.go'), 'utf8')});
    for (const seed of [1, 2]) {
      const [prepared, stopping] = [run(path, seed), run(path, seed, true)];
      expect(prepared.output).toMatch(/^(stored .*\n){3}$/);
      expect(prepared).toMatchObject({output: stopping.output, digest: stopping.digest});
      expect(prepared.stopCount).toBeLessThan(stopping.stopCount / 2);
    }
  });

  test('that also holds if it saves wake-ups', () => {
    const path = build({'main.go': readFileSync(join(import.meta.dirname, '../testing/echo.go'), 'utf8')});
    const [prepared, stopping] = [run(path, 1, false, true), run(path, 1, true, true)];
    expect(prepared.output).toMatch(/^(stored .*\n){3}$/);
    expect(prepared).toMatchObject({output: stopping.output, digest: stopping.digest});
    expect(prepared.stopCount).toBeLessThan(run(path, 1).stopCount);
  });

  test('its own assembly code cannot read the real time stamp counter', () => {
    const path = build({
      'main.go': 'package main\nfunc ticks() uint32\nfunc main() { println("ticks", ticks()) }\n',
      'ticks.s': 'TEXT ·ticks(SB),4,$0-4\n\tRDTSC\n\tMOVL AX, ret+0(FP)\n\tRET\n',
    });
    const {output} = run(path, 1);
    expect(output).toMatch(/^ticks \d+/);
    expect(run(path, 1).output).toBe(output);
  });
});
