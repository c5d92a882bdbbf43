// The plan fits the way in which the members are run and reached.
import {expect, test} from 'vitest';
import {flagsOfConfigs} from '../config/on-route.ts';
import {configsOf} from '../config/read-config.ts';
import {planLines} from '../instructions.ts';
import {stepsOf} from '../steps.ts';
import {planOf} from './plan-of.ts';
import {siteOf} from './site-of.ts';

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

function plan(stages, {files = [], facts = undefined, by = 'in-place', ...given} = {}): string {
  const route = stages.map((stage) => (typeof stage === 'string' ? {release: stage} : stage));
  const configs = configsOf(files);
  const flags = given.flags ?? flagsOfConfigs(configs, [route[0].release]).flags;
  return planLines(stepsOf(route, {by, flags}), siteOf({upgrade: {flags}, facts, configs})).join('\n');
}

test('a manifest is changed only outside the folder of kubelet, and gets its snapshot count back', () => {
  const text = plan([{release: '3.6.5', snapshot: true}, '3.7.1'], {
    files: [{path: 'copy.yaml', form: 'static-pod', text: MANIFEST}],
  });
  const turns = [...text.matchAll(/mv \S+manifests\/etcd.yaml .*?mv \/etc\/kubernetes\/etcd.yaml/gs)].map(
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
  expect(text).toContain('crictl pull images.example/etcd:3.7.1-0');
  expect(text).toContain('export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379');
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
    /systemctl stop 'my etcd'\n.*# {3}- +--enable-v2=true.*daemon-reload\n +systemctl start 'my etcd'/s,
  );
  expect(text).toContain('etcdutl check v2store --data-dir /srv/data --wal-dir /srv/log');
});

test('names and URLs stay text', () => {
  const members = [{id: '1', name: 'a\n    reboot', clientUrls: ["https://h/$(id)'"]}];
  const text = plan(['3.5.33', '3.6.14'], {facts: {members, hasAuth: true}});
  expect(text).toContain(String.raw`Members: a\n    reboot (`);
  expect(text).toContain(String.raw`export ETCDCTL_ENDPOINTS='https://h/$(id)'\'''`);
  expect(text).toContain(`read -rsp 'Password of root: ' password`);
});

test('a flag that was added for one minor is removed for the next', () => {
  const text = plan(['3.3.27', {release: '3.4.45', servesV2: true}, '3.5.33']);
  expect(text).toMatch(/add --enable-v2.*3\.4\.45 -> 3\.5\.33.*remove --enable-v2/s);
});

test('the tools are those that the releases have', () => {
  expect(plan(['3.3.27', '3.4.45'])).toContain('export ETCDCTL_API=3');
  expect(plan(['3.3.27', '3.4.45'])).not.toMatch(/etcdutl|next-cluster-version/);
  expect(plan(['3.5.33', '3.6.14', '3.5.33'])).toMatch(/Put etcdctl 3\.6\.14.*etcdctl downgrade validate/s);
});

test('the v2 store is checked after the step that empties it', () => {
  const text = plan([{release: '3.5.33', emptiesV2: true}, '3.6.14']);
  expect(text.indexOf('check v2store')).toBeGreaterThan(text.indexOf('rm --recursive'));
});

test('a member that was replaced does not come back on its data', () => {
  const text = plan(['3.5.33', '3.6.14'], {by: 'replacing'});
  expect(text).toContain('until the last member of 3.5.33 is removed: replace each new member');
  expect(text).not.toContain('on the same data');
});

test('one member has no way back on its data after a new minor has started', () => {
  const text = plan(['3.5.33', '3.6.14'], {facts: {members: [{id: '1', name: 'a', clientUrls: []}]}});
  expect(text).toContain('Point of no return: the first start of 3.6.14.');
  expect(text).not.toContain('Way back');
});

test('a state of the cluster comes before the first command, and one that prevents the runs leaves no plan', () => {
  const upgrade = {by: 'in-place', flags: {}};
  const answer = {upgrade, problems: [], steps: stepsOf([{release: '3.5.33'}, {release: '3.6.14'}], upgrade)};
  const state = {what: 'a is a learner', advice: 'Promote it'};
  expect(planOf({...answer, states: [state]})[1]).toBe('   First: a is a learner. Promote it.');
  const problem = {what: 'it has expired', advice: 'Replace a certificate first: it has expired'};
  expect(planOf({...answer, restartProblems: [problem]})[1]).toBe('   Replace a certificate first: it has expired.');
  expect(planOf({...answer, states: [{...state, preventsVerdict: true}]})).toEqual([expect.stringMatching(/^No plan/)]);
});
