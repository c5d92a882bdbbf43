// The functions of the script keep the rules of functions.ts, and those of the managers take no silence for an answer.
import {spawnSync} from 'node:child_process';
import {readdirSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import {temporaryFolder} from '../../files/temporary-folder.ts';
import {COMMON_FUNCTIONS} from '../runbook.ts';
import type {Manager} from '../site.ts';
import {functionLines, readFunctions} from './functions.ts';
import {managerFunctions} from './manager-functions.ts';

test('conditions are written with if', () => {
  const files = readdirSync(import.meta.dirname, {recursive: true, encoding: 'utf8'}).filter((one) =>
    one.endsWith('.sh'),
  );
  const definitions = files.flatMap((file) => Object.values(readFunctions([file], new Proxy({}, {get: () => 'x'}))));
  const chained = definitions
    .flatMap((definition) => definition.replace(/ awk [^\n]*'\n.*|'\$2 [^']*'/s, '').split('\n'))
    .filter((line) =>
      /&&|\|\|/.test(
        line
          .replace(/\[\[ .* \]\]|\|\| (return|exit)\b( \d)?(?= ?;|\\n| {3}#|$)/g, '')
          .replace(/\b(if|elif|while) .*?(; then|; do|$)/g, ''),
      ),
    );
  expect(definitions.length).toBeGreaterThan(200);
  expect(chained).toEqual([]);
});

function run(manager: Manager, standIn: string, ...commands: readonly string[]): string[] {
  const cwd = temporaryFolder();
  const functions = {...COMMON_FUNCTIONS, ...managerFunctions(manager, 3, false)};
  return commands.map((command) => {
    const script = [
      'exec 2>&1; unit=etcd compose_file=. service=etcd dir=data',
      standIn,
      ...functionLines(functions, command),
      command,
    ];
    return spawnSync('bash', ['-c', script.join('\n')], {cwd, encoding: 'utf8'}).stdout;
  });
}

describe.runIf(process.platform === 'linux')('a manager', () => {
  const SYSTEMD = {kind: 'systemd', unit: 'etcd'} as const;
  /** As systemd 252 prints them. `idle` did not run before. */
  const SYSTEMCTL = String.raw`systemctl() {
    [ "$1" != "$failing" ] || return 1
    case "$1 $(echo "$@" | sed 's/.* //')" in
      'show etcd') printf '%s\n' "UpheldBy=idle.service $upholder" 'RequiredBy=patroni.service idle.service' 'ConsistsOf="a\\x2db.service"' ;;
      'show patroni.service') printf '%s\n' 'RequiredBy=' 'BoundBy=proxy.service etcd.service' ;;
      'is-active idle.service') echo inactive; return 3 ;;
      is-active*) if [ -e stopped ]; then echo inactive; return 3; else echo active; fi ;;
      stop*) : >stopped; echo stopped ;;
      start*) rm stopped; printf '%s\n' "$*" ;;
    esac
  }`;
  const START = String.raw`start -- patroni.service a\x2db.service proxy.service`;

  test('starts once what systemd has stopped with etcd, also after a second stop', () => {
    const outputs = run(SYSTEMD, SYSTEMCTL, 'stop_member', 'stop_member', 'start_dependents', 'start_dependents');
    expect(outputs.slice(2)).toEqual([expect.stringContaining(`${START}\n`), '']);
  });

  test.each(['show', 'is-active'])('stops nothing if systemctl %s fails', (failing) => {
    expect(run(SYSTEMD, SYSTEMCTL, `failing=${failing}; stop_member || echo refused`)).toEqual(['refused\n']);
  });

  test.each(['knows_member', 'stop_member'])('%s refuses a unit that an active one upholds', (call) => {
    const [output] = run(SYSTEMD, SYSTEMCTL, `upholder=guard.target; ${call} || echo refused`);
    expect(output).toMatch(/^STOP: guard.target upholds etcd.*\nrefused\n$/s);
  });

  test('names the units that do not start, and tries them again', () => {
    const outputs = run(SYSTEMD, SYSTEMCTL, 'stop_member', 'failing=start; start_dependents', 'start_dependents');
    expect(outputs.slice(1)).toEqual([
      expect.stringMatching(/STOP: .* patroni.service.*systemctl status/s),
      expect.stringContaining(START),
    ]);
  });

  test('neither stops nor starts a service of which Compose has no container', () => {
    const compose = {kind: 'compose', file: 'compose.yaml', services: ['etcd']} as const;
    const docker = 'docker() { [ "$4" = ps ] || echo "$4"; }';
    for (const output of run(compose, docker, 'stop_member', 'start_member'))
      expect(output).toMatch(/^STOP: Compose has no container.*COMPOSE_PROJECT_NAME/s);
  });
});
