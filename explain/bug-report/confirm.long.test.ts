// A script is confirmed by its exit codes, with the right etcd on its PATH, and nothing of it outlives the limit.

import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test, vi} from 'vitest';
import {confirmationText} from '../../reports/confirmation.ts';
import {confirm} from './confirm.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-confirm-test-'));
afterAll(() => rmSync(folder, {recursive: true}));

/** In place of etcd, a program that decides the exit code of the script. */
function server(name: string, code: string) {
  const file = join(folder, name);
  writeFileSync(file, `#!/bin/sh\n${code}\n`, {mode: 0o755});
  return {name, file};
}

const [broken, fixed] = [server('broken', 'exit 1'), server('fixed', 'exit 0')];
const unable = server('unable', 'echo no port; exit 2');
// Only the first run can make the folder.
const racy = server('racy', `mkdir ${join(folder, 'first')}`);

test.each([
  [broken, fixed, 'Confirmed on a real server, 10 of 10 times; it passes on fixed, 2 of 2 times'],
  [racy, undefined, 'Confirmed on a real server, 9 of 10 times'],
  [fixed, fixed, 'Not confirmed on a real server: the script has failed 0 of 3 times'],
  [broken, broken, 'Not confirmed on a real server: the script fails 10 of 10 times, but also on broken, 2 of 2 times'],
  [unable, fixed, 'Not confirmed on a real server: it could not run on unable (no port)'],
  [
    broken,
    unable,
    'Not confirmed on a real server: the script fails 10 of 10 times, but it could not run on unable (no port)',
  ],
])('$name', async (failing, baseline, text) => {
  expect(confirmationText(await confirm({script: 'etcd', failing, baseline}, {seconds: 600}))).toBe(text);
});

test('a run that is ended does not count, and its processes end too', async () => {
  const [pidFile, ending] = [join(folder, 'pid'), new AbortController()];
  const failing = server('endless', `sleep 600 & echo $! >${pidFile}; wait`);
  const confirming = confirm({script: 'etcd', failing, isHeavy: true}, {seconds: 600, signal: ending.signal});
  const patiently = {timeout: 60_000};
  await vi.waitFor(() => expect(readFileSync(pidFile, 'utf8')).toMatch(/\d\n/), patiently);
  ending.abort();
  expect(confirmationText(await confirming)).toContain('no run on endless has ended in time');
  // Nobody may be there to reap it, and a zombie has no command line.
  const commandLine = (): string => {
    try {
      return readFileSync(`/proc/${readFileSync(pidFile, 'utf8').trim()}/cmdline`, 'utf8');
    } catch {
      return '';
    }
  };
  await vi.waitFor(() => expect(commandLine()).not.toContain('sleep'), patiently);
});
