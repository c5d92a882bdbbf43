// Real Compose and a real kube-apiserver accept the commands of a plan, and the files that its diffs lead to.

import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findKubernetes, findRealBinaries, findWorkflowChecks} from '../../../base/testing/outside.ts';
import {changedConfig} from '../../../deployment/config/changed-config.ts';
import {fileOf} from '../../../deployment/config/form-of.ts';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {configsOf} from '../../../deployment/config/read-config.ts';
import {word} from '../../../deployment/plan/lines.ts';
import {pastedParts} from '../../../deployment/plan/pasted.ts';
import {siteOf} from '../../../deployment/plan/site-of.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {runbookFor} from '../instructions.ts';
import {startApiServer} from './testing/api-server.ts';

const [CHECKS, KUBERNETES, ETCD] = [findWorkflowChecks(), findKubernetes(), findRealBinaries().get('3.5.16')];
const [FROM, TO] = ['3.6.14', '3.7.1'];
const [FLAG, VARIABLE] = ['--experimental-initial-corrupt-check=true', 'ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK'];
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-managers-'));
afterAll(() => rmSync(folder, {recursive: true}));

/** The set-up and the steps of the plan, and the file after each of its two changes: a temporary setting, and the move. */
function planFor(text: string) {
  const configs = configsOf([fileOf('my etcd.yaml', text)]);
  const upgrade = {by: 'in-place', flags: flagsOfConfigs(configs, [FROM]).flags};
  const steps = stepsOf([{release: FROM, snapshot: true}, {release: TO}], upgrade);
  const parts = pastedParts(runbookFor(steps, siteOf({upgrade, configs})));
  const lines = parts.slice(1).flatMap((part) => part.lines);
  const of = (kind: string) => [...new Set(lines.filter((line) => line.kind === kind).map((line) => line.text))];
  const changes = [{to: FROM, added: {'snapshot-count': '10'}}, {to: TO}];
  const files = changes.map((change) => changedConfig(configs[0], {from: FROM, ...change}).text);
  const newLines = files.flatMap((file) => file.split('\n')).filter((line) => !text.split('\n').includes(line));
  expect(of('diff')).toEqual(expect.arrayContaining(newLines.map((line) => `+${line}`)));
  const [{lines: setUp}] = parts;
  const shellOf = (some) => some.filter(({kind}) => kind === 'shell').map((line) => line.text);
  return {
    setUp: shellOf(setUp).map((line) => line.replace('<NUMBER>', '0').replace(/<[A-Z-]+>/g, 'x')),
    steps: shellOf(lines),
    files,
  };
}

/** With `file` as the user's file. No Docker daemon is needed, so its address leads nowhere. */
function bash(lines: readonly string[], file: string): string {
  writeFileSync(join(folder, 'my etcd.yaml'), file);
  const env = {PATH: `${CHECKS}:${KUBERNETES}:/usr/bin:/bin`, HOME: folder, DOCKER_HOST: `unix://${folder}/none`};
  const options = {cwd: folder, env, encoding: 'utf8', stdio: 'pipe', timeout: 120_000};
  return execFileSync('bash', ['-ec', lines.join('\n')], options);
}

/** `read`: the file as its manager understands it. */
function expectChanges(text: string, read: (file: string) => string): void {
  const [temporary, moved] = planFor(text).files.map(read);
  expect(temporary).toMatch(/snapshot.count\W+(value\W+)?10\b/i);
  expect(moved).toContain(`etcd:v${TO}`);
  expect(moved).toMatch(/feature.gates\W+(value\W+)?InitialCorruptCheck=true/i);
  expect(moved).not.toMatch(/experimental|snapshot.count/i);
}

const indented = (text: string, width: number): string => text.replace(/^/gm, ' '.repeat(width));

describe.runIf(CHECKS !== undefined)('Compose', () => {
  const compose = (fields: string) =>
    `services:\n  store:\n    image: example.com/etcd:v${FROM}\n${indented(fields, 4)}\n`;
  const read = (file: string) => bash(["docker-compose -f 'my etcd.yaml' config"], file);

  test.each([
    `command: etcd ${FLAG}`,
    `command: >\n  etcd --name=a\n  ${FLAG}`,
    `command: [etcd, "${FLAG}"]`,
    `command:\n- etcd\n- ${FLAG}`,
    `environment:\n- ${VARIABLE}=true`,
    `environment:\n  ${VARIABLE}: "true"`,
    `environment: {${VARIABLE}: "true"}`,
  ])('the changes of %j fit its schema', (fields) => expectChanges(compose(fields), read));

  test('it has the options and the service of each command, and rejects others', () => {
    const file = compose(`command: etcd ${FLAG}`);
    const commands = [...planFor(file).setUp, 'member_log', 'stop_member', 'start_changed'];
    // With --help, it parses the options and does nothing.
    const docker = 'docker() { shift; docker-compose "$@" --help && docker-compose "$1" "$2" config -q "$service"; }';
    expect(bash([docker, ...commands], file).match(/(?<=Usage: +docker compose )\w+/g)).toEqual(['logs', 'stop', 'up']);
    bash([docker, ...planFor(file).setUp, 'knows_member'], file);
    expect(() => bash([docker, 'docker compose -f x up --no-such'], file)).toThrow('unknown flag');
    expect(() => read(compose('comand: etcd'))).toThrow('not allowed');
  });
});

describe.runIf(KUBERNETES !== undefined && ETCD !== undefined)('a StatefulSet', () => {
  const statefulSet = (fields: string) => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store, namespace: shop}
spec:
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      containers:
      - name: etcd
        image: example.com/etcd:v${FROM}
${indented(fields, 8)}
`;
  const plain = statefulSet(`command: [etcd, ${FLAG}]`);
  let kubectl = '';
  const read = (file: string) => bash([`${kubectl} replace --dry-run=server -f 'my etcd.yaml' -o json`], file);

  beforeAll(async () => {
    const server = await startApiServer(KUBERNETES, join(ETCD, 'etcd'), folder);
    kubectl = ['command', 'kubectl', ...server.kubectlOptions].map(word).join(' ');
    // No controller runs, which would create the account and the pod.
    const setUp = [
      'create namespace shop',
      'create serviceaccount default',
      "create -f 'my etcd.yaml'",
      'run store-0 --image=example.com/etcd',
    ];
    bash(
      setUp.map((command) => `${kubectl} -n shop ${command}`),
      plain,
    );
    return server.stop;
  }, 300_000);

  test.each([
    `command: [etcd, ${FLAG}]`,
    `args:\n- ${FLAG}`,
    `command:\n- sh\n- -c\n- |\n  exec etcd \\\n    ${FLAG}`,
    `env:\n- name: ${VARIABLE}\n  value: "true"`,
    `env: [{name: ${VARIABLE}, value: "true"}]`,
  ])('the server accepts the changes of %j', (fields) => expectChanges(statefulSet(fields), read));

  test('the server rejects a value of the wrong type', () => {
    expect(() => read(statefulSet('env: [{name: A, value: 10}]'))).toThrow('cannot unmarshal number');
  });

  test('the server accepts each command', () => {
    writeFileSync(join(folder, 'backup.members'), 'a\nb\nc\n');
    const {setUp, steps} = planFor(plain);
    expect(steps.join('\n')).toMatch(/set_on_delete.*delete_pod/s);
    const output = bash(
      [
        `kubectl() { if [ "$3" = get ]; then ${kubectl} "$@"; else ${kubectl} "$@" --dry-run=server; fi; }`,
        // While the plan waits, the controller would delete the pod.
        `sleep() { ${kubectl} -n shop delete pod store-0; }`,
        ...setUp,
        'backup=backup.db',
        'member_log() { :; }',
        ...['knows_member', 'set_on_delete', 'delete_pod', 'stop_member', 'start_member'],
      ],
      plain,
    );
    expect(output.match(/patched|deleted|scaled/g)).toEqual(
      'patched deleted patched scaled deleted deleted scaled'.split(' '),
    );
  });

  test('step 1 stops if scaling down would delete the volumes, whatever the file says', () => {
    const policy = `'{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Delete"}}}'`;
    const lines = [`kubectl() { ${kubectl} "$@"; }`, `kubectl -n shop patch statefulset store -p ${policy}`];
    expect(() => bash([...lines, ...planFor(plain).setUp, 'knows_member'], plain)).toThrow('would delete the volumes');
  });
});
