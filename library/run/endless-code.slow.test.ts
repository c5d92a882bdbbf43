// Code that never waits for the cluster blocks its thread for ever. The process ends with one message that names the line.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {expect, test} from 'vitest';

const LIMIT_MS = 200;
const ENDLESS = new URL('./endless-code.ts', import.meta.url).href;
const NATIVE = new URL('../../sim/linux/tracing/native.ts', import.meta.url).href;

/** Runs the loop in line 3 of a program, on the main thread or on another one, as `etcdsim run` does. */
function run(loop: string, thread: 'main' | 'other') {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  try {
    const file = join(folder, 'program.mjs');
    writeFileSync(
      file,
      `import {endless, uncounted} from '${ENDLESS}';\nawait endless(async () => {\n${loop}\n}, ${LIMIT_MS});\n`,
    );
    const url = pathToFileURL(file).href;
    const start = `new (require('node:worker_threads').Worker)(new URL('${url}'))`;
    const {status, stderr} = spawnSync(process.execPath, thread === 'main' ? [file] : ['-e', start], {
      encoding: 'utf8',
      timeout: 60_000,
      killSignal: 'SIGKILL',
    });
    return {status, stderr: stderr.replace(file, 'FILE')};
  } finally {
    rmSync(folder, {recursive: true});
  }
}

test.each([
  ['while (true) await null;', 'other'],
  ['while (true) {}', 'main'],
] as const)('%s on the %s thread', (loop, thread) => {
  const {status, stderr} = run(loop, thread);
  expect(stderr).toMatch(/^The code of the case runs without end at FILE:3\. .*write await cluster\.eventually.*\n$/);
  expect(status).toBe(2);
});

test('code that waits is not stopped', () => {
  const wait = `const end = Date.now() + ${5 * LIMIT_MS}; while (Date.now() < end) await new Promise(setImmediate);`;
  expect(run(wait, 'main')).toEqual({status: 0, stderr: ''});
});

test('a long event of the simulation is not stopped', () => {
  const event = `const end = Date.now() + ${10 * LIMIT_MS}; uncounted({step() { while (Date.now() < end); }});`;
  expect(run(event, 'main')).toEqual({status: 0, stderr: ''});
});

test.runIf(process.platform === 'linux')('the process also ends with the supervisor loaded', () => {
  expect(run(`(await import('${NATIVE}')).scratch(); while (true) {}`, 'main').status).toBe(2);
});
