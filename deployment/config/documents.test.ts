// Files with several documents: each cluster is found, keeps its own settings, and gets a diff for the whole file.
import {applyPatch} from 'diff';
import {expect, test} from 'vitest';
import {parseAllDocuments, stringify} from 'yaml';
import {clusterSize} from '../data/cluster-size.ts';
import {pairsOf} from './change/pairs.ts';
import {clustersOf} from './clusters.ts';
import {fileOf} from './form-of.ts';
import {changesOnRoute} from './on-route.ts';
import {surveyOf} from './read-config.ts';

function clustersIn(files) {
  const read = Object.entries(typeof files === 'string' ? {'all.yaml': files} : files);
  const {configs, unexamined} = surveyOf(
    read.map(([path, text]) => fileOf(path, text)),
    false,
    {},
  );
  return clustersOf(configs, unexamined);
}

const namesIn = (files) => clustersIn(files).map(({name, unexamined}) => (unexamined ? `${name}?` : name));
const settingsOf = ({configs}) => configs.flatMap(({settings}) => settings.map(({name, value}) => `${name}=${value}`));

const IMAGE = 'quay.io/coreos/etcd:v3.5.16';
const workload = (namespace, container, kind = 'StatefulSet', name = 'store') =>
  `---\n${stringify({kind, metadata: {name, namespace}, spec: {replicas: 3, template: {spec: {containers: [container]}}}})}`;
const etcd = (namespace, ...flags) => workload(namespace, {image: IMAGE, command: ['etcd', '--data-dir=/d', ...flags]});
const withMap = workload('t', {image: IMAGE, command: ['etcd'], envFrom: [{configMapRef: {name: 'env'}}]});
const map = (data) => `---\n${stringify({kind: 'ConfigMap', metadata: {name: 'env', namespace: 't'}, data})}`;
const object = (apiVersion, kind, spec) =>
  `---\n${stringify({apiVersion, kind, metadata: {name: 'store', namespace: 'c'}, spec})}`;

test.each([
  ['a launcher in the official image', workload('c', {image: IMAGE, command: ['/opt/bin/run']})],
  ['a container named etcd', workload('c', {name: 'etcd', image: 'kv:1', command: ['/start.sh']})],
  ["a member's flag", workload('c', {image: 'kv:1', args: ['--initial-cluster-state=new']}, 'Deployment')],
  ["a member's variable", workload('c', {image: 'kv:1', env: [{name: 'ETCD_LISTEN_PEER_URLS', value: 'u'}]})],
  ['the peer port', workload('c', {image: 'kv:1', ports: [{containerPort: 2380}]})],
  ['a workload of another kind', workload('c', {image: IMAGE}, 'Rollout')],
  ['a configuration file that is missing', etcd('c', '--config-file=/etc/etcd.yml')],
  ["Gardener's Etcd", object('druid.gardener.cloud/v1alpha1', 'Etcd', {replicas: 3})],
  ['a control plane of RKE2', object('controlplane.cluster.x-k8s.io/v1beta1', 'RKE2ControlPlane', {})],
  ['a cluster of kOps', object('kops.k8s.io/v1alpha2', 'Cluster', {etcdClusters: [{name: 'main'}]})],
  [
    'a chart that is not rendered',
    object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', {chart: {spec: {chart: 'etcd'}}}),
  ],
  [
    'an external etcd',
    object('v1', 'KubeadmControlPlane', {kubeadmConfigSpec: {clusterConfiguration: {etcd: {external: {}}}}}),
  ],
])('%s is listed as not examined', (_, text) => {
  const clusters = clustersIn(etcd('a') + text);
  expect(clusters.map(({name}) => name)).toEqual(['a/store', 'c/store']);
  expect(clusters[1].unexamined.reason).toMatch(/^all.yaml: line \d+: /);
});

test('a service of Compose and the settings in a ConfigMap are hints too', () => {
  const services = {
    a: {image: IMAGE},
    b: {image: 'kv:1', environment: {ETCD_INITIAL_CLUSTER: 'b=u'}},
    web: {image: 'nginx'},
  };
  expect(namesIn({'compose.yaml': stringify({services})})).toEqual(['compose.yaml', 'b?']);
  const hidden = withMap.replace(IMAGE, 'kv:1').replace('- etcd', '- /run');
  expect(namesIn(hidden + map({ETCD_INITIAL_CLUSTER: 'b=u'}))).toEqual(['t/store?']);
});

test.each([
  [
    'kube-apiserver',
    workload('c', {image: 'kube-apiserver', args: ['--etcd-servers=https://etcd:2379']}, 'Deployment'),
  ],
  ['a client', workload('c', {image: 'app', env: [{name: 'ETCD_ENDPOINTS', value: 'etcd:2379'}]})],
  ['a shell for etcdctl', workload('c', {image: IMAGE, command: ['sleep', 'infinity']}, 'Deployment')],
  ['a proxy', workload('c', {image: IMAGE, command: ['etcd', 'grpc-proxy', 'start']}, 'Deployment')],
  ['an operator', workload('c', {name: 'manager', image: 'example.com/etcd-operator:v1'}, 'Deployment')],
  ['a backup', workload('c', {image: IMAGE, command: ['/backup']}, 'Job') + object('v1', 'EtcdBackup', {})],
  ['a Service', object('v1', 'Service', {ports: [{port: 2380}], selector: {app: 'etcd'}})],
])('%s is no cluster', (_, text) => expect(namesIn(etcd('a') + text)).toEqual(['a/store']));

const KUBEADM = {etcd: {local: {imageTag: '3.5.16-0', extraArgs: {'max-wals': '7'}}}};

test.each([
  ['KubeadmControlPlane', {replicas: 1, kubeadmConfigSpec: {clusterConfiguration: KUBEADM}}, 1],
  ['EtcdCluster', {version: 'v3.5.16', size: 5, etcdOptions: ['--max-wals=7']}, 5],
  ['EtcdCluster', {version: '3.5.16', size: 1, pod: {etcdEnv: [{name: 'ETCD_MAX_WALS', value: '7'}]}}, 1],
  ['EtcdCluster', {version: '3.5.16', replicas: 3, options: {maxWals: 7}}, 3],
])('the release, size and flags of a %s are read among other objects (%#)', (kind, spec, count) => {
  const [, cluster] = clustersIn(etcd('c').replace('store', 'other') + object('v1', kind, spec));
  const {name, configs} = cluster;
  expect([name, configs[0].release, settingsOf(cluster)]).toEqual(['c/store', '3.5.16', ['max-wals=7']]);
  expect(clusterSize({configs, flags: {}}).counts).toEqual([count]);
});

test('each ClusterConfiguration is a cluster, unless it comes with the static pod that is made of it', () => {
  const text = `---\n${stringify({kind: 'ClusterConfiguration', clusterName: 'k', ...KUBEADM})}`;
  const pod = `kind: Pod\nspec: {containers: [{image: "${IMAGE}", command: [etcd, --initial-cluster=a=http://a:2380]}]}\n`;
  expect(namesIn({'east.yaml': text, 'west.yaml': text})).toEqual(['east.yaml:k', 'west.yaml:k']);
  expect(namesIn({'etcd.yaml': pod, 'kubeadm.yaml': text})).toEqual(['etcd.yaml']);
});

test('sites with the same names stay apart, and each gets its own ConfigMap', () => {
  const [staging, production] = ['1', '2'].map((count) => map({ETCD_MAX_WALS: count}) + withMap);
  const seen = (text) => clustersIn(text).map((cluster) => [cluster.name, ...settingsOf(cluster)].join(' '));
  expect(seen(staging + production)).toEqual(['t/store#1 max-wals=1', 't/store#2 max-wals=2']);
  expect(seen(`# File: s\n${staging}# File: p\n${production}`)).toEqual([
    's:t/store max-wals=1',
    'p:t/store max-wals=2',
  ]);
  const unclear = clustersIn(staging + production + withMap);
  expect(unclear.map(({configs}) => configs[0].unread.length)).toEqual([1, 1, 1]);
});

test('a file that has the ConfigMap of another cluster keeps its own clusters', () => {
  expect(namesIn({'a.yaml': withMap, 'b.yaml': map({}) + etcd('b')})).toEqual(['t/store', 'b/store']);
});

const MANY = ['a', 'b', 'c'].map((namespace) => etcd(namespace, '--max-wals=7', '--enable-v2=true')).join('');
const LIST = {kind: 'List', items: parseAllDocuments(MANY).map((one) => one.toJS()), metadata: {}};

test.each([
  ['documents', MANY, true],
  ['a List', stringify(LIST), true],
  ['a List in JSON', `${JSON.stringify(LIST, undefined, 2)}\n`, true],
  ['a List in one line', `${JSON.stringify(LIST)}\n`, false],
])('in %s, lines and diffs are those of the whole file, although a member keeps only its part', (_, text, isPart) => {
  for (const [at, {configs}] of clustersIn(text).entries()) {
    const [config] = configs;
    expect([configs.length, config.text.length < text.length / 2]).toEqual([1, isPart]);
    expect(text.split('\n')[config.settings.at(-1).line - 1]).toContain('--enable-v2');
    let changed = text;
    for (const {diff} of changesOnRoute(config, ['3.5.16', '3.6.18', '3.7.5'])) changed = applyPatch(changed, diff);
    const expected = ['3.5.16 3', '3.5.16 3', '3.5.16 3'].with(at, '3.7.5 2');
    expect(clustersIn(changed).map(({configs: [one]}) => `${one.release} ${one.settings.length}`)).toEqual(expected);
  }
});

test('a cluster is found before a change by its name, its file or its place, and never by a guess', () => {
  const before = (after, old) => {
    const {predecessors, removed} = pairsOf(clustersIn(after), clustersIn({'base.yaml': old}));
    return [
      [...predecessors].map(([{name}, one]) => `${name} ${one.name ?? one}`).sort(),
      removed.map(({name}) => name),
    ];
  };
  const [one, other] = [etcd('t', '--max-wals=1'), etcd('t', '--max-wals=2')];
  expect(before(etcd('b') + etcd('c'), etcd('a') + etcd('b'))).toEqual([
    ['b/store b/store', 'c/store new'],
    ['a/store'],
  ]);
  expect(before(`# File: s\n${one}# File: p\n${other}`, `# File: p\n${one}`)).toEqual([
    ['p:t/store t/store', 's:t/store new'],
    [],
  ]);
  expect(before(other + one, one + other)[0]).toEqual(['t/store#1 t/store#1', 't/store#2 t/store#2']);
  const [a, b] = ['a', 'b'].map((zone) => etcd(zone, '--initial-cluster=a=http://a.svc:2380,b=http://b.svc:2380'));
  expect(before(b + a, a + b)).toEqual([['b/store a/store'], []]);
  expect(before(etcd('t'), one + other)).toEqual([['t/store ambiguous'], []]);
  const anywhere = etcd('t').replace(/,? *namespace: t/, '');
  expect(before(etcd('u'), anywhere)).toEqual([['u/store store'], []]);
  expect(before(etcd('u') + etcd('v'), anywhere)[0]).toEqual(['u/store ambiguous', 'v/store ambiguous']);
});
