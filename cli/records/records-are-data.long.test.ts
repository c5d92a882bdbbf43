// A record from somebody else executes nothing that this user has not named.

import {spawnSync} from 'node:child_process';
import {cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {supervisedOutput} from '../../cluster/engines/binary/build-file.ts';
import {newFolder} from '../testing/campaigns.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const real = findRealBinaries().get('3.3.25');
const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

/** Each user remembers their own files. */
const as = (user: string, ...args: string[]) =>
  spawnSync(PROGRAM, args, {cwd, encoding: 'utf8', env: {...process.env, XDG_STATE_HOME: join(cwd, user)}});

describe.runIf(real !== undefined)('the record of a binary and a program', () => {
  const record = 'out/healthy-1/run.json';
  beforeAll(() => {
    cpSync(real, join(cwd, 'bin'), {recursive: true});
    const plan = ['healthy', '--members', '1', '--for', '1s', '--seed', '1', '--out', 'out', '--no-explain'];
    const program = ['--env', 'ETCDCTL_API=3', '--', 'bin/etcdctl', 'get', 'a', '--rev', '999'];
    expect(as('author', 'run', ...plan, '--binary', 'bin', ...program).status).toBe(1);
  });

  test('replays for its author without an option', () => {
    expect(as('author', 'replay', record).stdout).toContain('as recorded');
  });

  test.each(['replay', 'logs', 'explain', 'run'])('%s refuses it for a reader, and gives the option', (command) => {
    const {status, stderr} = as('reader', command, record);
    expect([status, stderr]).toEqual([2, expect.stringMatching(/named only by the record.*--binary PATH/)]);
  });

  test('report and check open it without executing anything', () => {
    const {status, stderr} = as('reader', 'report', record, '--out', 'page.html');
    expect([status, stderr]).toEqual([0, expect.stringContaining('--binary PATH')]);
    expect(existsSync(join(cwd, 'page.html'))).toBe(true);
    expect(as('reader', 'check', record).status).toBe(1);
  });

  test.runIf(isFullSweep)('a reader names each file once', () => {
    expect(as('careful', 'replay', record, '--binary', 'bin').stderr).toContain('this run needs the program');
    expect(as('careful', 'replay', record, '--binary', 'bin/etcdctl').stdout).toContain('as recorded');
    expect(as('careful', 'replay', record).stdout).toContain('as recorded');
  });

  test('its variables do not reach the loader, but the program', () => {
    const variables = {LD_DEBUG: 'libs', LD_DEBUG_OUTPUT: join(cwd, 'loader'), ETCDCTL_API: '3'};
    expect(supervisedOutput(join(real, 'etcdctl'), ['etcdctl', 'version'], variables)).toContain('API version: 3.3');
    expect(readdirSync(cwd).filter((name) => name.startsWith('loader'))).toEqual([]);
  });

  test('an initialiser of a program cannot write a file', () => {
    const written = join(cwd, 'written');
    const code = `#include <fcntl.h>
      static void early(void) { open(${JSON.stringify(written)}, O_CREAT | O_WRONLY, 0600); }
      __attribute__((section(".preinit_array"))) void (*first)(void) = early;
      int main(void) { return 0; }`;
    expect(spawnSync('cc', ['-x', 'c', '-o', join(cwd, 'early'), '-'], {input: code}).status).toBe(0);
    expect(() => supervisedOutput(join(cwd, 'early'), ['early'])).toThrow('would act on this computer');
    expect(existsSync(written)).toBe(false);
  });
});

test('the code of a case is loaded only for a user who has named it', () => {
  const loads = join(cwd, 'loads.txt');
  writeFileSync(
    join(cwd, 'own.case.mjs'),
    `import {appendFileSync} from 'node:fs';
     import {defineCase} from 'etcdsim';
     appendFileSync(${JSON.stringify(loads)}, 'x');
     export default defineCase('fails', {members: 1}, async ({client}) => {
       await client.put('a', 'b');
       throw new Error('wrong');
     });`,
  );
  const {stdout} = as('author', 'run', 'own.case.mjs', '--out', 'of-case', '--no-explain');
  const record = /^record +(\S+)/m.exec(stdout)[1];
  const loadsOf = (user: string, ...args: string[]) => {
    writeFileSync(loads, '');
    const {stdout, stderr} = as(user, ...args);
    return [readFileSync(loads, 'utf8').length > 0, stdout + stderr];
  };
  expect(loadsOf('reader', 'explain', record)).toEqual([false, expect.stringContaining('--case FILE')]);
  expect(loadsOf('reader', 'known-bugs', 'cause', record)).toEqual([false, expect.stringContaining('--case FILE')]);
  expect(loadsOf('reader', 'explain', record, '--case', 'own.case.mjs')[0]).toBe(true);
  expect(loadsOf('author', 'explain', record)[0]).toBe(true);
});
