// A setting is never dropped, in whichever way a form allows it to be written.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the variables are those of the files
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {planOf} from '../../commands/upgrade/plan/plan-of.ts';
import {planLines} from '../../commands/upgrade/plan/testing/plan-lines.ts';
import {withConfigs} from '../../commands/upgrade/with-configs.ts';
import {clusterSize} from '../data/cluster-size.ts';
import {siteOf} from '../plan/site-of.ts';
import {stepsOf} from '../steps/steps.ts';
import {changedConfig} from './changed-config.ts';
import {fileOf} from './form-of.ts';
import {flagsOfConfigs} from './on-route.ts';
import {configsOf} from './read-config.ts';
import {AS_FLAG, AS_KEY, AS_VARIABLE, compose, HIDDEN_WAYS, IMAGE, statefulSet, unit} from './testing/ways.ts';

const ROUTE = [{release: '3.6.14'}, {release: '3.7.1'}];
/** surroundings.test.ts has the images. */
const read = (files) =>
  configsOf(
    Object.entries(files).map(([path, text]) => fileOf(path, text)),
    false,
    {harmless: ['image']},
  );

/** The runs have found nothing, so the configuration alone decides. */
function answerFor(files, given = {}) {
  const configs = read(files);
  const flags = {...flagsOfConfigs(configs, ['3.6.14', '3.7.1']).flags, ...given};
  const size = clusterSize({configs, flags});
  return withConfigs({safety: 'no-problem-found', problems: [], upgrade: {route: ROUTE, flags, size}}, configs);
}

/** 3.7 has none of these. It exits with the flag, and loses a protection with the variable or the key. */
const FATAL = fc.constantFrom(
  ['experimental-initial-corrupt-check', 'true'],
  ['experimental-compact-hash-check-enabled', 'true'],
  ['experimental-enable-lease-checkpoint', 'true'],
);
const HARMLESS = ['max-wals', '7'];
const WAYS = Object.entries({...AS_FLAG, ...AS_VARIABLE, ...AS_KEY});

test.each(WAYS)('%s: a fatal setting is found and replaced, and a harmless one passes', async (_, way) => {
  const property = fc.property(FATAL, fc.constantFrom('', '\n', '\n# a note\n'), ([name, value], end) => {
    const files = Object.fromEntries(Object.entries(way(name, value)).map(([path, text]) => [path, text + end]));
    const {safety, configProblems, configChanges} = answerFor(files);
    expect(safety).toMatch(/^not-safe/);
    expect(configProblems.map(({setting}) => setting.name)).toEqual([name]);
    const [{config, byHand}] = configChanges;
    const names = config.settings.map((one) => one.name);
    if (byHand.length === 0) expect([names.includes('feature-gates'), names.includes(name)]).toEqual([true, false]);
  });
  await fc.assert(property, {numRuns: 5});
  const {safety, upgrade, unreadSettings} = answerFor(way(...HARMLESS));
  expect([safety, upgrade.flags['max-wals'], unreadSettings]).toEqual(['no-problem-found', '7', []]);
});

test.each(Object.entries(HIDDEN_WAYS))('%s is named, and the answer is UNDECIDED', (_, [files, named]) => {
  const {safety, unreadSettings} = answerFor(files);
  expect([safety, unreadSettings[0]?.what]).toEqual(['undecided', expect.stringContaining(named)]);
});

test('--flags gives a value that the files do not show', () => {
  const [files] = HIDDEN_WAYS['a value from a ConfigMap that is not here'];
  expect(answerFor(files, {'quota-backend-bytes': '1000000000'}).safety).toBe('no-problem-found');
});

test.each([
  ['Kubernetes, not $NAME', statefulSet('args: [--name=$A]\nenv: [{name: A, value: a}]'), undefined],
  ['Kubernetes, where $ is text for etcd', statefulSet('command: [etcd, --name=$A]\nenv: [{name: A, value: a}]'), '$A'],
  ['Kubernetes, in env', statefulSet('env: [{name: A, value: a}, {name: ETCD_NAME, value: $(A)1}]'), 'a1'],
  [
    'Kubernetes, only earlier ones',
    statefulSet('env: [{name: ETCD_NAME, value: $(A)}, {name: A, value: a}]'),
    undefined,
  ],
  ['Compose, a default', compose('command: etcd --name=${A:-a}'), 'a'],
  ['Compose, not from environment', compose('command: etcd --name=${A}\nenvironment: {A: a}'), undefined],
  ['Compose, $$ for the shell', compose('command: sh -c "etcd --name=$$A"\nenvironment: {A: a}'), 'a'],
  ['systemd, ${NAME}', unit('Environment=A=a\nExecStart=etcd --name=${A}'), 'a'],
  ['systemd, not $NAME in a word', unit('Environment=A=a\nExecStart=etcd --name=$A'), undefined],
  ['systemd, a specifier', unit('ExecStart=etcd --name=%H'), undefined],
  ['a unit, not for its container', unit(`Environment=ETCD_NAME=a\nExecStart=docker run ${IMAGE}`), undefined],
])('variables expand by the rules of %s', (_, text, name) => {
  expect(read({file: text})[0].name).toBe(name);
});

test.each([
  ['data-dir: /srv\nlisten: a\nlevel: b\n', 'mostly those of another program'],
  ['bind_addr = "127.0.0.1:4001"\n', 'is TOML'],
  ['replicaCount: 3\nimage: {repository: etcd}\n', 'values of a Helm chart'],
  ['kind: StatefulSet\nmetadata:\n  name: {{ .Release.Name }}\n', 'line 3: is a template'],
  ['ETCD_NAME={{ etcd_member_name }}\n', 'line 1: is a template'],
  ['kind: Service\n---\nkind: Etcd\n', 'has Service, Etcd, but no Pod'],
  ['services:\n  web: {image: nginx}\n', 'no service in this file starts etcd'],
  ['services:\n  ui: {image: example.com/etcdkeeper}\n', 'no service in this file starts etcd'],
  [compose('extends: {file: base.yml, service: base}'), 'extends is not read'],
])('%j is rejected for the true reason', (text, message) => {
  expect(() => read({file: text})).toThrow(InputError);
  expect(() => read({file: text})).toThrow(message);
});

test.each(['--format="{{.Id}}"', '--format={{.Id}}', '-f {{.Id}}'])('docker inspect %s is no template', (option) => {
  expect(read({file: unit(`ExecStartPre=docker inspect ${option} a\nExecStart=etcd --name=a`)})[0].name).toBe('a');
});

test('each name in a script is a member, however many there are', () => {
  const names = Array.from({length: 12}, (_, index) => `m${index}`);
  expect(read({file: names.map((name) => `etcd --name=${name} &\n`).join('')}).map(({name}) => name)).toEqual(names);
});

test('each service of a Compose file is a member with a change of its own', () => {
  const text = `x-base: &base\n  image: ${IMAGE}\nservices:\n  a:\n    <<: *base\n    command: etcd --name=a\n  b:\n    <<: *base\n    command: etcd --name=b\n`;
  const [a, b] = read({file: text});
  expect([a.name, b.name, b.release]).toEqual(['a', 'b', '3.6.14']);
  const changed = changedConfig(b, {from: '3.6.14', to: '3.6.14', added: {'max-wals': '7'}});
  expect([changed.config.name, changed.text]).toEqual(['b', text.replace('name=b', 'name=b --max-wals=7')]);
});

test.each([
  [compose('command: etcd --data-dir=/data'), 'not-safe-if'],
  [compose('command: etcd --data-dir=/data\nvolumes: ["data:/data"]'), 'no-problem-found'],
  [
    statefulSet('args: [--data-dir=/data]\nvolumeMounts: [{name: d, mountPath: /data}]', '{name: d, emptyDir: {}}'),
    'not-safe-if',
  ],
  [statefulSet('args: [--data-dir=/data/etcd]\nvolumeMounts: [{name: d, mountPath: /data}]'), 'no-problem-found'],
])('a restart with %j is %s', (text, safety) => {
  expect(answerFor({file: text}).safety).toBe(safety);
});

const COMMANDS = ['systemctl', 'docker compose', 'docker stop', 'kubectl', 'crictl', '/etc/kubernetes'];
const pod = (metadata) => `kind: Pod\nmetadata: ${metadata}\nspec: {containers: [{image: "${IMAGE}"}]}\n`;

test.each([
  [compose(''), ['docker compose']],
  [statefulSet(''), ['kubectl']],
  [pod('{name: a-0, ownerReferences: [{kind: StatefulSet, name: a}]}'), ['kubectl']],
  [pod('{name: etcd, namespace: shop}'), []],
  [pod('{name: etcd-events, namespace: kube-system}'), []],
  [pod('{name: etcd-cp1, ownerReferences: [{kind: Node, name: cp1}]}'), ['crictl', '/etc/kubernetes']],
  [`docker run --name etcd ${IMAGE}\n`, ['docker stop']],
  [unit(`ExecStart=docker run --name etcd ${IMAGE}`), ['systemctl']],
])('the plan for %j has only the commands of its form', (text, expected) => {
  const {upgrade, configs} = answerFor({file: text});
  const plan = planLines(stepsOf(ROUTE, {by: 'in-place', flags: {}}), siteOf({upgrade, configs})).join('\n');
  expect(COMMANDS.filter((command) => plan.includes(command))).toEqual(expected);
});

test('RKE2 gets its own procedure, and no command for a unit of etcd', () => {
  const answer = answerFor({file: 'data-dir: /srv/rke2\ncni: calico\n'});
  const plan = planOf({...answer, steps: stepsOf(ROUTE, {by: 'in-place', flags: {}})}).join(' ');
  expect(plan).toMatch(/^No plan: RKE2 starts and changes etcd.*systemctl restart rke2-server.*3\.6\.14 -> 3\.7\.1/);
  expect(plan).not.toMatch(/begin |\/srv/);
});

test("the tag of a vendor's build is not made up", () => {
  const [config] = read({file: compose('').replace('v3.6.14', '3.6.14-r1')});
  expect(changedConfig(config, {from: '3.6.14', to: '3.7.1'}).diff).toBe('');
});

test.each(['pa@s3cret', 'pa/s3cret', 'a:b@s3cret@c'])('the password %s in a URL is hidden', (password) => {
  const configs = read({file: `ETCD_DISCOVERY_PROXY=http://user:${password}@192.0.2.9:3128\n`});
  expect(configs[0].settings[0].value).toBe('http://(hidden)@192.0.2.9:3128');
});

test('a secret next to a setting that changes is hidden in a Compose file', () => {
  const [config] = read({file: compose('environment: {KEY: s3cret, ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK: "true"}')});
  const {diff} = changedConfig(config, {from: '3.6.14', to: '3.7.1'});
  expect([diff.includes('ETCD_FEATURE_GATES'), diff.includes('s3cret')]).toEqual([true, false]);
});

test.each([
  ['du -s /var/lib/etcd', 1],
  ['tail -f /var/log/etcd', 1],
  ['/opt/etcd', 2],
  ['gosu nobody /opt/etcd', 2],
  ['some-starter /usr/bin/etcd', 2],
])('a script with one start and `%s` has %i members', (line, count) => {
  expect(read({file: `#!/bin/sh\netcd --name=a &\n${line}\n`})).toHaveLength(count);
});

test.each([
  ['etcd --name=a &\n. ./more', 0],
  ['etcd --name=a &\n. ./more\netcd --name=a', 1],
  ['run() {\netcd --name=a\n}\n. ./more\nrun', 1],
  ['while true; do\netcd --name=a\n. ./more\ndone', 1],
])('a missing file counts only if etcd can start after it: %j', (script, count) => {
  expect(read({file: `#!/bin/sh\n${script}\n`})[0].unread).toHaveLength(count);
});

test.each([
  ['-v d:/data example.com/coreos/etcd', true],
  ['-v d:/data -w /data example.com/coreos/etcd', false],
  ['-v d:/var/lib/etcd example.com/coreos/etcd:v3.5.6', true],
  ['-v d:/var/lib/etcd example.com/coreos/etcd:v3.5.7', false],
  ['-v d:/a.etcd example.com/coreos/etcd:v3.5.6 etcd --name a', false],
  ['bitnami/etcd', true],
  ['-v d:/bitnami/etcd bitnami/etcd', false],
])('without --data-dir, the image decides whether `docker run %s` loses its data', (words, losesData) => {
  expect(read({file: `docker run ${words}\n`})[0].losesData).toBe(losesData);
});

test('a misspelt variable of etcd is kept, so that the answer names it', () => {
  expect(read({file: 'ETCD_Data_Dir=/data\n'})[0].settings.map(({written}) => written)).toEqual(['ETCD_Data_Dir']);
});

test('a file of k3s needs no key about etcd', () => {
  expect(read({file: 'disable-kube-proxy: true\n'})[0].form).toBe('k3s');
  expect(read({'k3s/config.yaml': 'selinux: true\n'})[0].form).toBe('k3s');
});

test('a flag is added to its list, and not at the anchor of the last item', () => {
  const [config] = read({file: `x-flag: &flag --pre-vote\n${compose('command: [etcd, --name=a, *flag]')}`});
  const changed = changedConfig(config, {from: '3.6.14', to: '3.6.14', added: {'max-wals': '7'}}).config;
  expect(changed.settings.map(({name}) => name)).toEqual(['name', 'max-wals', 'pre-vote']);
});
