// A command that blocks its main thread still shows that it is at work, and only on standard error.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {expect, test} from 'vitest';

/** Blocks until its standard input ends. */
const SCRIPT = `
import {readFileSync} from 'node:fs';
import {showBusy} from '${new URL('./busy.ts', import.meta.url)}';
showBusy('at work', 0);
readFileSync(0);
console.log('result');`;

test('a log gets a line while the main thread is blocked', async () => {
  const env = {...process.env, ETCDSIM_PROGRESS: '1'};
  const child = spawn(process.execPath, ['--input-type=module', '-e', SCRIPT], {env});
  const [line] = await once(child.stderr, 'data');
  child.stdin.end();
  const [result] = await once(child.stdout, 'data');
  expect([`${line}`, `${result}`]).toEqual([expect.stringMatching(/^at work, \d+ s\n$/), 'result\n']);
});
