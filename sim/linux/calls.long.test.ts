// The emulated system calls give what those of Linux give, or the run is told that they are not emulated.
import {spawnSync} from 'node:child_process';
import {cpSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {NEVER} from '../../base/env/fiber.ts';
import {findGo} from '../../base/testing/outside.ts';
import {World} from '../world.ts';
import {startLinuxProcess} from './linux-process.ts';

const go = findGo();
const root = mkdtempSync(join(tmpdir(), 'etcdsim-calls-'));
const path = join(root, 'calls');
afterAll(() => rmSync(root, {recursive: true, force: true}));

function simulated(words: readonly string[], prepare = (_world: World): void => undefined) {
  const world = new World({seed: 1});
  const machine = world.addMachine('host');
  machine.disk.setPermissions('/tmp', 0o777);
  const unsupported: string[] = [];
  let [output, hasEnded] = ['', false];
  prepare(world);
  const program = startLinuxProcess(machine, 'calls', {
    path,
    argv: ['calls', ...words],
    isFullMachine: true,
    guardsSelects: true,
    unsupported: (what) => unsupported.push(what),
    exited: () => {
      hasEnded = true;
    },
    output: (text) => {
      output += text;
    },
  });
  world.runUntil(600_000_000, () => !hasEnded);
  program.release();
  return {lines: output.split('\n'), unsupported, machine};
}

describe.runIf(go !== undefined)('a Go program that makes seeded calls', () => {
  beforeAll(() => {
    cpSync(join(import.meta.dirname, 'testing/calls'), root, {recursive: true});
    writeFileSync(join(root, 'go.mod'), 'module calls\ngo 1.21\n');
    const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
    expect(spawnSync(go, ['build'], {cwd: root, env, encoding: 'utf8'}).stderr).toBe('');
  });

  test.each(['files', 'locks', 'sockets', 'epoll', 'timers', 'machine'])(
    'on %s prints the same as on Linux',
    (part) => {
      const words = [part, '1', '20'];
      const native = spawnSync(path, words, {encoding: 'utf8', env: {...process.env, TMPDIR: root}});
      expect([native.status, native.stderr]).toEqual([0, '']);
      const wanted = native.stdout.split('\n');
      const {lines, unsupported} = simulated(words);
      // Later lines follow from the first difference.
      const differs = wanted.findIndex((line, at) => line !== lines[at]);
      const around = (all) => (differs < 0 ? all : all.slice(Math.max(0, differs - 25), differs + 1));
      expect(around(lines)).toEqual(around(wanted));
      expect(wanted.length).toBeGreaterThan(100);
      expect(unsupported).toEqual([]);
    },
  );

  test('is told about each option that is neither emulated nor a hint', () => {
    const {lines, unsupported} = simulated(['unknown', '1', '1']);
    expect(lines.slice(1, -1)).toEqual(['<nil>', ...Array(5).fill('function not implemented')]);
    expect(unsupported).toEqual([
      'the socket option 18 of level 1',
      'listening for UDP',
      'listening on an address of another machine',
      'a socket of the family 17 and the type 3',
      'fallocate mode 8',
    ]);
  });

  test('has durable writes with O_SYNC and O_DSYNC', () => {
    const {disk} = simulated(['sync', '1', '1']).machine;
    const durable = (name) => Buffer.from(disk.durable(name, 0, 4)).toString();
    expect(['/sync', '/dsync', '/plain'].map((name) => durable(name) === 'data')).toEqual([true, true, false]);
  });

  test.each(['partition', 'power cut'])('ends a connection after TCP_USER_TIMEOUT in a %s', (fault) => {
    const {lines} = simulated(['timeout', '1', '1'], (world) => {
      const peer = world.addMachine('peer');
      peer.start('peer', function* (env) {
        env.network.listen(80);
        for (;;) yield NEVER;
      });
      const fire = () => (fault === 'partition' ? world.network.cut([['host', 'peer']]) : peer.powerOff());
      world.kernel.at(1_000_000, {traceId: world.kernel.nextTraceId(), fire}, 0);
    });
    expect(lines[1]).toBe('true 3s');
  });
});
