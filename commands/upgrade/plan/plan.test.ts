// The plan fits the way in which the members are run and reached.
import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {configsOf} from '../../../deployment/config/read-config.ts';
import {siteOf} from '../../../deployment/plan/site-of.ts';
import {factsOf, machineVariables} from '../../../deployment/plan/variables.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {partsText} from '../../../reports/upgrade/upgrade-page.ts';
import {planOf} from './plan-of.ts';
import {planLines} from './testing/plan-lines.ts';

const PKI = '/etc/kubernetes/pki/etcd';
const MANIFEST = `apiVersion: v1
kind: Pod
spec:
  containers:
  - command:
    - etcd
    - --cert-file=${PKI}/server.crt
    - --trusted-ca-file=${PKI}/ca.crt
    - --listen-client-urls=https://127.0.0.1:2379,https://192.0.2.1:2379
    - --advertise-client-urls=https://192.0.2.1:2379
    - --initial-cluster-token=very-secret
    - --experimental-initial-corrupt-check=true
    - --snapshot-count=10000
    image: images.example/etcd:3.6.5-0
    name: etcd
`;

function plan(stages, {files = [], facts = undefined, by = 'in-place', halfWay = undefined, ...given} = {}): string {
  const route = stages.map((stage) => (typeof stage === 'string' ? {release: stage} : stage));
  const configs = configsOf(files);
  const flags = given.flags ?? flagsOfConfigs(configs, [route[0].release]).flags;
  return planLines(stepsOf(route, {by, flags}), siteOf({upgrade: {flags}, facts, configs, halfWay})).join('\n');
}

test('a manifest is changed only outside the folder of kubelet, and gets its snapshot count back', () => {
  const text = plan([{release: '3.6.5', snapshot: true}, '3.7.1'], {
    files: [{path: 'copy.yaml', form: 'static-pod', text: MANIFEST}],
  });
  const turns = [...text.split('You are done')[0].matchAll(/may_restart &&.*?stop_member.*?start_changed/gs)].map(
    ([turn]) => turn,
  );
  const diffOf = (part: string) => [...part.matchAll(/# {3}([+-]) +(.*)/g)].map(([, sign, line]) => sign + line).sort();
  expect(turns.map(diffOf)).toEqual([
    ['+- --snapshot-count=10', '-- --snapshot-count=10000'],
    [
      '+- --feature-gates=InitialCorruptCheck=true',
      '+- --snapshot-count=10000',
      '+image: images.example/etcd:3.7.1-0',
      '-- --experimental-initial-corrupt-check=true',
      '-- --snapshot-count=10',
      '-image: images.example/etcd:3.6.5-0',
    ],
  ]);
  expect(diffOf(text)).toHaveLength(8);
  expect(text).toMatch(/crictl\s+pull\s+images.example\/etcd:3.7.1-0/);
  expect(text).not.toMatch(/systemctl|very-secret|manifests\/etcd\.yaml\.\w/);
});

test("kubeadm's paths in the flags mean a static pod, and its certificate for clients", () => {
  const text = plan(['3.5.33', '3.6.14'], {
    flags: {'cert-file': `${PKI}/server.crt`, 'trusted-ca-file': `${PKI}/ca.crt`},
  });
  expect(text).toContain(`export ETCDCTL_CACERT=${PKI}/ca.crt\n    export ETCDCTL_CERT=${PKI}/healthcheck-client.crt`);
  expect(text).not.toContain('systemctl');
});

test('systemd reads a changed unit before the start', () => {
  const unit =
    '[Service]\nExecStart=/usr/bin/etcd \\\n  --enable-v2=true \\\n  --data-dir=/srv/data --wal-dir=/srv/log\n';
  const text = plan(['3.5.33', '3.6.14'], {files: [{path: 'my etcd.service', form: 'systemd-unit', text: unit}]});
  expect(text).toMatch(
    /unit='my etcd'.*start_changed\(\) {\s+systemctl daemon-reload.*# {3}- +--enable-v2=true.*start_changed/s,
  );
  expect(text).toMatch(/dir=\/srv\/data wal=\/srv\/log.*check v2store --data-dir "\$dir" --wal-dir "\$wal"/s);
});

test.each(['docker run -v log:/log example.com/etcd --wal-dir=/log/wal\n', 'etcd --wal-dir=$LOG\n'])(
  'a log whose path is not known gets a placeholder: %j',
  (text) => {
    const lines = plan(['3.5.33', '3.6.14'], {files: [{path: 'file', form: 'command-line', text}]});
    expect(lines).toMatch(/ wal=<WAL-DIR>.*check v2store .* --wal-dir "\$wal"/s);
  },
);

test('names and URLs stay text', () => {
  const members = [{id: '1', name: 'a\n    reboot', clientUrls: ["https://h/$(id)'"]}];
  const text = plan(['3.5.33', '3.6.14'], {facts: {members, hasAuth: true}});
  expect(text).toContain(String.raw`Members: a\n    reboot (`);
  expect(text).toContain(String.raw`client='https://h/$(id)'\'''`);
  expect(text).toContain(`read -rsp 'Password of root: ' password`);
});

test('a flag that was added for one minor is removed for the next', () => {
  const text = plan(['3.3.27', {release: '3.4.45', servesV2: true}, '3.5.33']);
  expect(text).toMatch(/add --enable-v2.*3\.4\.45 -> 3\.5\.33.*remove --enable-v2/s);
});

test('the tools are those that the releases have', () => {
  expect(plan(['3.3.27', '3.4.45'])).toContain('export ETCDCTL_API=3');
  expect(plan(['3.3.27', '3.4.45'])).not.toMatch(/etcdutl|next-cluster-version/);
  expect(plan(['3.5.33', '3.6.14', '3.5.33'])).toMatch(
    /Put etcdctl 3\.6\.14.*has_release 3\.6 etcdctl.*downgrade validate/s,
  );
});

test('the v2 store is checked after the step that empties it', () => {
  const text = plan([{release: '3.5.33', emptiesV2: true}, '3.6.14']);
  expect(text).toMatch(/begin 1\b.*can_check_v2_store 3\.5\.\d+.*begin 2/s);
  expect(text.indexOf('check v2store')).toBeGreaterThan(text.lastIndexOf('delete_v2_keys'));
});

test('a member that was replaced does not come back on its data', () => {
  const text = plan(['3.5.33', '3.6.14'], {by: 'replacing'});
  const [rollback] = /^4\. Only to roll back.*Only to restore/ms.exec(text);
  expect(rollback).toMatch(/new machine with etcd 3\.5\.33.*add_new.*runs_release 3\.5\.33.*remove_old/s);
  expect(rollback).not.toContain('start_');
});

test('the point of no return is the cluster version, is named before the move, and is checked before a rollback', () => {
  const text = plan(['3.5.16', '3.5.33', '3.6.14']);
  expect(text).toMatch(/^3\. .*\n +Part 5 rolls this back, at any time/m);
  expect(text).toMatch(
    /^4\. .*\n +Point of no return: the cluster version becomes 3\.6.*\n.*part 6 rolls back.*\n.*part 7/m,
  );
  expect(text).toMatch(/6\. Only to roll back part 4.*is_still 3\.5 3\.6.*stop_member.*7\. Only to restore/s);
});

test('a downgrade is cancelled on a member that reports the job', () => {
  expect(plan(['3.6.14', '3.5.33'])).toMatch(/if_serving cancel_job.*stop_member.*on_each cancel_job/s);
});

test('a restore has the tool and the options of the release of the backup', () => {
  expect(plan(['3.4.23', '3.5.33'])).toMatch(/etcdctl snapshot restore .*-token restored &&/s);
  expect(plan(['3.5.33', '3.6.14'])).toMatch(/etcdutl snapshot restore .*--mark-compacted &&/s);
});

test.each([
  ['config-file', 'experimental-peer-skip-client-san-verification: true\n', 'peer-transport-security.skip-client-san'],
  ['environment', 'ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION=true\n', 'ETCD_PEER_SKIP_CLIENT_SAN'],
])('settings are named as the form %s writes them', (form, text, written) => {
  const lines = plan([{release: '3.6.14', snapshot: true}, '3.7.1'], {files: [{path: 'file', form, text}]});
  expect(lines).toContain(`use ${written}`);
  expect(lines).not.toMatch(/--peer-skip|--experimental|--snapshot-count/);
});

test('a key of the wrong type is corrected and not removed, and the rollback undoes that', () => {
  const files = [{path: 'file', form: 'config-file', text: 'peer-transport-security:\n  allowed-cn: peer\n'}];
  expect(plan(['3.4.23', '3.5.33'], {files}).match(/[-+] +allowed-cn.*/g)).toEqual([
    '-  allowed-cn: peer',
    '+  allowed-cn: ["peer"]',
    '-  allowed-cn: ["peer"]',
    '+  allowed-cn: peer',
  ]);
});

test("Flatcar's wrapper gets another tag, and no binary", () => {
  const text = '[Service]\nEnvironment=ETCD_IMAGE_TAG=v3.4.23\nExecStart=/usr/lib/flatcar/etcd-wrapper\n';
  const files = [{path: 'etcd-member.service', form: 'systemd-unit', text}];
  expect(plan(['3.4.23', '3.5.33'], {files})).toContain('# set ETCD_IMAGE_TAG to v3.5.33');
});

test('a state of the cluster comes before the first command, and one that prevents the runs leaves no plan', () => {
  const upgrade = {route: [{release: '3.5.33'}, {release: '3.6.14'}], by: 'in-place', flags: {}};
  const answer = {upgrade, problems: [], steps: stepsOf(upgrade.route, upgrade)};
  const state = {what: 'a is a learner', advice: 'Promote it'};
  expect(planOf({...answer, states: [state]})).toContain('   First: a is a learner. Promote it.');
  const problem = {what: 'it has expired', advice: 'Replace a certificate first: it has expired'};
  expect(planOf({...answer, restartProblems: [problem]})).toContain('   Replace a certificate first: it has expired.');
  expect(planOf({...answer, states: [{...state, preventsVerdict: true}]})).toEqual([expect.stringMatching(/^No plan/)]);
});

const FORMS = [
  {path: 'etcd.yaml', form: 'static-pod', text: MANIFEST},
  {path: 'etcd.service', form: 'systemd-unit', text: '[Service]\nExecStart=/usr/bin/etcd --wal-dir=/srv/log\n'},
  {path: 'run.sh', form: 'command-line', text: 'docker run --name etcd -v d:/d example.com/etcd --data-dir=/d\n'},
  {path: 'compose.yaml', form: 'compose', text: 'services: {a: {image: "example.com/etcd:v3.5.33"}}\n'},
  {
    path: 'set.yaml',
    form: 'kubernetes',
    text: 'kind: StatefulSet\nmetadata: {name: etcd}\nspec: {template: {spec: {containers: [{image: example.com/etcd}]}}}\n',
  },
];

test.each(FORMS.flatMap((file) => ['in-place', 'replacing', 'restoring'].map((by) => [file.form, by, file])))(
  'the plan for the form %s, %s, fits a terminal, and is valid bash',
  (_, by, file) => {
    const stages = [{release: '3.5.33', emptiesV2: true, urls: true}, '3.6.14', '3.5.33'];
    const text = plan(by === 'restoring' ? ['3.5.33', '3.6.14'] : stages, {files: [file], by});
    const lines = text.split('\n');
    expect(lines.filter((line) => line.length > 120)).toEqual([]);
    const input = lines.filter((line) => line.startsWith('    ')).join('\n');
    execFileSync('bash', ['-O', 'extglob', '-n'], {input: input.replace(/<[A-Z-]+>/g, 'x')});
  },
);

test('a StatefulSet is scaled down only for a restore, and a pod is deleted only while the others are healthy', () => {
  for (const by of ['in-place', 'replacing'])
    expect(plan(['3.5.33', '3.6.14'], {files: FORMS.slice(-1), by}).match(/^1\. .*^5\. /ms)[0]).not.toContain(
      'stop_member',
    );
  const text = plan(['3.5.33', '3.6.14'], {files: FORMS.slice(-1)}).split(/^1\. /m)[1];
  expect(text.match(/\b[a-z_]+(?= &&\s+(secure_backup 3.6 &&\s+)?delete_pod)/g)).toEqual([
    'may_restart',
    'may_roll_back',
  ]);
});

test('step 1 needs each image on the machine, and an etcdctl that can move the leader', () => {
  expect(plan(['3.6.5', '3.7.1'], {files: [FORMS[0]]})).toContain(
    'has_image images.example/etcd:3.7.1-0 crictl inspecti',
  );
  expect(plan(['3.5.4', '3.5.33'], {by: 'replacing'})).toMatch(/Put etcdctl 3\.5\.3\d .*^ +can_move_leader &&$/ms);
});

test('half-way, only the first move is limited to the members that still need their turn', () => {
  const text = plan(['3.5.33', '3.6.14', '3.7.1'], {halfWay: {way: 'on', members: ['c']}});
  expect(text.match(/(?<=begin )[\d.]+(?= c &&)/g)).toEqual(['3.1', '3.2', '3.3']);
  const ended = plan(['3.5.33', '3.6.14'], {halfWay: {way: 'on', members: []}});
  expect(ended.match(/^3\. .*^4\. /ms)[0]).not.toContain('stop_member');
});

test('the way back from half-way needs no copy of the old manifest', () => {
  const text = plan(['3.5.33', '3.6.5'], {files: [FORMS[0]], halfWay: {way: 'back', members: ['a', 'b']}});
  expect(text.match(/^[2-9]\. .*/gm)).toEqual(['2. Roll back: return to 3.5.33 and keep the data']);
  expect(text).toMatch(/has_image \S+:3\.5\.33-0.*begin 2\.1 a b .*is_still 3\.5 3\.6.*\+ +image: \S+:3\.5\.33-0/s);
});

test('a title stays on its line', () => {
  expect(partsText([{title: 'a\nreboot\x1b', lines: []}])).toEqual([String.raw`0. a\nreboot\u001b`]);
});

test.each([
  [['2.3.8', '3.0.17'], {}, /^No plan: .* before 3\.0.* 2\) 2\.3\.8 -> 3\.0\.17/],
  [['3.5.33', '3.6.14'], {'data-dir': '/var/lib/rancher/k3s/server/db/etcd'}, /^No plan: k3s .*k3s etcd-snapshot save/],
])('%j with %j gets no commands that were never tried', (releases, flags, expected) => {
  const upgrade = {route: releases.map((release) => ({release})), by: 'in-place', flags};
  const lines = planOf({upgrade, problems: [], steps: stepsOf(upgrade.route, upgrade)});
  expect(lines.join(' ')).toMatch(expected);
  expect(lines.filter((line) => line.startsWith(' ') || line.length > 120)).toEqual([]);
});

test('the files of all members give their URLs, and those of some give only their own', () => {
  const unit = (name) => ({
    path: `${name}.service`,
    form: 'systemd-unit',
    text: `[Service]\nExecStart=/usr/bin/etcd --name ${name} --advertise-client-urls http://${name}:2379\n`,
  });
  const membersOf = (names) =>
    siteOf({upgrade: {flags: {}, size: {counts: [3]}}, configs: configsOf(names.map(unit))}).members;
  expect(membersOf(['a', 'b', 'c']).map(({clientUrl}) => clientUrl)).toEqual(
    ['a', 'b', 'c'].map((one) => `http://${one}:2379`),
  );
  expect(membersOf(['a', 'b'])).toEqual([]);
});

test('the commands for any member do not name the unit of the first', () => {
  const files = ['a', 'b'].map((name) => ({
    path: `etcd-${name}.service`,
    form: 'systemd-unit',
    text: `[Service]\nExecStart=/usr/bin/etcd --name ${name}\n`,
  }));
  expect(plan(['3.5.33', '3.6.14'], {files})).toContain('unit=<UNIT>');
  expect(plan(['3.5.33', '3.6.14'], {files: files.slice(1)})).toContain('unit=etcd-b');
});

test('a relative bind mount is next to the Compose file', () => {
  const text = `services:
  etcd:
    image: images.example/etcd:v3.6.5
    command: [etcd, --name=a, --data-dir=/data]
    volumes: [./store:/data]
`;
  const configs = configsOf([{path: 'deploy/compose.yaml', form: 'compose', text}]);
  const site = siteOf({upgrade: {flags: {}}, configs});
  expect(machineVariables(site, factsOf(configs[0]))).toMatchObject({dir: '"$PWD"/deploy/store'});
});
