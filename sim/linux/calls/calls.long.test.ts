// The emulated system calls give what those of Linux give, or the run is told that they are not emulated.
import {spawnSync} from 'node:child_process';
import {cpSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {NEVER} from '../../../base/env/fiber.ts';
import {findGo} from '../../../base/testing/outside.ts';
import type {SimDisk} from '../../disk.ts';
import {COMPARED_CALLS, callsRun, upToDifference} from '../testing/compared-calls.ts';
import {runProgram} from '../testing/run-program.ts';

const go = findGo();
const root = mkdtempSync(join(tmpdir(), 'etcdsim-calls-'));
const path = join(root, 'calls');
afterAll(() => rmSync(root, {recursive: true, force: true}));

const linesOf = ({output}) => output.split('\n');

describe.runIf(go !== undefined)('a Go program that makes seeded calls', () => {
  beforeAll(() => {
    cpSync(join(import.meta.dirname, '../testing/calls'), root, {recursive: true});
    writeFileSync(join(root, 'go.mod'), 'module calls\ngo 1.21\n');
    const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
    expect(spawnSync(go, ['build'], {cwd: root, env, encoding: 'utf8'}).stderr).toBe('');
  });

  test.each(COMPARED_CALLS)('on %s prints the same as on Linux', (part) => {
    const run = callsRun(path, part);
    const native = spawnSync(path, run.argv.slice(1), {encoding: 'utf8', env: {...process.env, TMPDIR: root}});
    expect([native.status, native.stderr]).toEqual([0, '']);
    const {output, unsupported} = runProgram(run);
    const [emulated, wanted] = upToDifference(output, native.stdout);
    expect(emulated).toEqual(wanted);
    expect(native.stdout.split('\n').length).toBeGreaterThan(100);
    expect(unsupported).toEqual([]);
  });

  test('is told about each option that is neither emulated nor a hint', () => {
    const result = runProgram(callsRun(path, 'unknown', 1));
    expect(linesOf(result).slice(1, -1)).toEqual(['<nil>', ...Array(5).fill('function not implemented')]);
    expect(result.unsupported).toEqual([
      'the socket option 18 of level 1',
      'listening for UDP',
      'listening on an address of another machine',
      'a socket of the family 17 and the type 3',
      'fallocate mode 8',
    ]);
  });

  test('has durable writes with O_SYNC and O_DSYNC', () => {
    let disk: SimDisk;
    runProgram(callsRun(path, 'sync', 1), (_world, machine) => {
      disk = machine.disk;
    });
    const durable = (name) => Buffer.from(disk.durable(name, 0, 4)).toString();
    expect(['/sync', '/dsync', '/plain'].map((name) => durable(name) === 'data')).toEqual([true, true, false]);
  });

  test.each(['partition', 'power cut'])('ends a connection after TCP_USER_TIMEOUT in a %s', (fault) => {
    const result = runProgram(callsRun(path, 'timeout', 1), (world) => {
      const peer = world.addMachine('peer');
      peer.start('peer', function* (env) {
        env.network.listen(80);
        for (;;) yield NEVER;
      });
      const fire = () => (fault === 'partition' ? world.network.cut([['host', 'peer']]) : peer.powerOff());
      world.kernel.at(1_000_000, {traceId: world.kernel.nextTraceId(), fire}, 0);
    });
    expect(linesOf(result)[1]).toBe('true 3s');
  });
});
