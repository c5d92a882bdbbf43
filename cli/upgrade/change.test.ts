// What the gate makes of each difference between --before and --config, up to the point where runs would begin.
import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {parse, stringify} from 'yaml';
import {judgementOf, moveOf} from '../../commands/upgrade/change.ts';
import {Differences} from '../../deployment/config/change/differences.ts';
import {pairsOf} from '../../deployment/config/change/pairs.ts';
import {clustersOf} from '../../deployment/config/clusters.ts';
import {fileOf} from '../../deployment/config/form-of.ts';
import {problemsOnOwnRelease} from '../../deployment/config/own-release.ts';
import {surveyOf} from '../../deployment/config/read-config.ts';
import {fleetInputsOf} from './fleet-inputs.ts';

function deployed(text, path) {
  const {configs, unexamined, documents} = surveyOf([fileOf(path, text)], false, {});
  return {clusters: clustersOf(configs, unexamined), documents};
}

/** All that keeps the change from passing without a run. An unjudged field stands for its text. */
function judged(before, after, {path = 'all.yaml', ...given} = {}) {
  const [old, next] = [before, after].map((text) => deployed(text, path));
  const {predecessors, removed} = pairsOf(next.clusters, old.clusters);
  const differences = new Differences(old.documents, next.documents);
  const textsOf = (unjudged) =>
    unjudged.map(({name, text}) => (name.startsWith('change-') ? text.replace(/.*the change |, which.*/g, '') : name));
  const ofClusters = next.clusters.flatMap((cluster) => {
    if (cluster.unexamined !== undefined) return ['not-examined'];
    const {change} = fleetInputsOf(
      cluster,
      {predecessor: predecessors.get(cluster), differences},
      {from: '3.6.18', ...given},
      {},
    );
    if (change === undefined) return [];
    const {problems, unjudged, tried} = judgementOf(change);
    const move = moveOf(change);
    return [
      ...(move === undefined ? [] : [`${move.from} -> ${move.to}`]),
      ...[...problemsOnOwnRelease(change.after, ({release}) => release), ...problems].map(
        ({name, what}) => name ?? what,
      ),
      ...tried.map((flag) => `tries ${flag}`),
      ...textsOf(unjudged),
    ];
  });
  const ofOthers = differences.ofOtherDocuments().flatMap(({unjudged}) => textsOf(unjudged));
  return [...ofClusters, ...removed.map(() => 'cluster-removed'), ...ofOthers];
}

const STORE = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store, namespace: a, labels: {chart: one}}
spec:
  replicas: 3
  serviceName: peers
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store, team: x}, annotations: {checksum: a}}
    spec:
      nodeSelector: {disk: ssd}
      securityContext: {runAsUser: 1000}
      containers:
      - name: etcd
        image: quay.io/coreos/etcd:v3.6.18
        imagePullPolicy: Always
        envFrom: [{configMapRef: {name: settings-2bcdfghkmt}}]
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        resources: {requests: {cpu: 100m}, limits: {memory: 2Gi}}
        livenessProbe: {httpGet: {path: /health, port: 2379}, periodSeconds: 10}
        volumeMounts: [{name: data, mountPath: /data}]
        command:
        - etcd
        - --name=$(POD)
        - --data-dir=/data/etcd
        - --listen-client-urls=http://0.0.0.0:2379
        - --listen-peer-urls=http://0.0.0.0:2380
        - --initial-advertise-peer-urls=http://$(POD).peers:2380
        - --log-level=info
  volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 1Gi}}}}]
---
kind: ConfigMap
metadata: {name: settings-2bcdfghkmt, namespace: a}
data: {ETCD_SNAPSHOT_COUNT: "100", GOGC: "50"}
---
kind: Service
metadata: {name: peers, namespace: a}
spec: {selector: {app: store}, publishNotReadyAddresses: true, ports: [{name: peer, port: 2380}]}
---
kind: Deployment
metadata: {name: web, namespace: a}
spec: {template: {spec: {containers: [{name: web, image: "web:1", args: [--etcd-servers=peers]}]}}}
`;
const CONTAINER = 'spec.template.spec.containers[etcd]';
const inStore = (path) => `alters ${path} in the StatefulSet store`;
const LOG = '--log-level=info';

describe('a StatefulSet', () => {
  test.each([
    ['chart: one', 'chart: two'],
    ['checksum: a', 'checksum: b'],
    ['team: x', 'team: y'],
    ['cpu: 100m', 'cpu: 1'],
    ['memory: 2Gi', 'memory: 3000Mi'],
    ['periodSeconds: 10', 'periodSeconds: 20'],
    ['disk: ssd', 'disk: nvme'],
    ['Always', 'IfNotPresent'],
    [LOG, '--log-level=debug'],
    ['replicas: 3', 'replicas: "3" # of members'],
    ['quay.io', 'mirror.example.com'],
    ['web:1', 'web:2'],
    ['port: 2380}', 'port: 2380}, {name: metrics, port: 2381}'],
    ['0.0.0.0:2379', '0.0.0.0:2379,http://0.0.0.0:4001'],
    [/2bcdfghkmt/g, '4bcdfghkmt'],
    ['- --data-dir=/data/etcd', '- --data-dir\n        - /data/etcd/'],
  ])('%s -> %s is harmless', (from, to) => {
    expect(STORE.replace(from, to)).not.toBe(STORE);
    expect(judged(STORE, STORE.replace(from, to))).toEqual([]);
  });

  test.each([
    ['3.6.18', '3.7.5', ['3.6.18 -> 3.7.5']],
    ['"100"', '"200"', ['tries snapshot-count']],
    [LOG, '--pre-vote=false', ['tries pre-vote']],
    [LOG, '--quota-backend-bytes=1000', ['lower-quota-backend-bytes', 'tries quota-backend-bytes']],
    [LOG, '--wal-dir=/data/wal', ['wal-dir-changes']],
    [LOG, '--cipher-suites=TLS_AES_128_GCM_SHA256', ['flag-cipher-suites']],
    [LOG, '--listen-metrics-urls=http://0.0.0.0:2379', ['port-used-twice']],
    [/http(\S*2380\n)/g, 'https$1', ['peer-urls-change', 'peer-https-without-certificate']],
    ['0.0.0.0:2380', '127.0.0.1:2380', ['peer-urls-change']],
    ['0.0.0.0:2379', '0.0.0.0:4001', ['client-urls-change']],
    [
      'mountPath: /data',
      'mountPath: /data, subPath: x',
      ['data-dir-changes', inStore(`${CONTAINER}.volumeMounts[/data].subPath`)],
    ],
    ['replicas: 3', 'replicas: 0', ['replicas-change', inStore('spec.replicas')]],
    ['runAsUser: 1000', 'runAsUser: 1001', [inStore('spec.template.spec.securityContext.runAsUser')]],
    ['memory: 2Gi', 'memory: 2Gi, cpu: 1m', [inStore(`${CONTAINER}.resources.limits.cpu`)]],
    ['Always', 'Never', [inStore(`${CONTAINER}.imagePullPolicy`)]],
    ['nodeSelector', 'serviceAccountName: a\n      $&', [inStore('spec.template.spec.serviceAccountName')]],
    [
      /$/,
      '---\nkind: Service\nmetadata: {name: out}\nspec: {type: LoadBalancer, selector: {app: store}}\n',
      ['adds the Service out'],
    ],
    ['memory: 2Gi', 'memory: 2M', [inStore(`${CONTAINER}.resources.limits.memory`)]],
    ['periodSeconds: 10', 'periodSeconds: 1', [inStore(`${CONTAINER}.livenessProbe.periodSeconds`)]],
    [
      'checksum: a',
      'sidecar.istio.io/inject: "true"',
      [inStore('spec.template.metadata.annotations.sidecar.istio.io/inject')],
    ],
    ['{app: store, team', '{app: other, team', [inStore('spec.template.metadata.labels.app')]],
    ['quay.io/coreos/etcd:v', 'registry.k8s.io/etcd:', [inStore('image')]],
    ['GOGC: "50"', 'GOGC: "1"', ['alters data.GOGC in the ConfigMap settings-2bcdfghkmt']],
    ['publishNotReadyAddresses: true, ', '', ['alters spec.publishNotReadyAddresses in the Service peers']],
    [
      /$/,
      '---\nkind: NetworkPolicy\nmetadata: {name: deny, namespace: a}\nspec: {podSelector: {}}\n',
      ['adds the NetworkPolicy deny'],
    ],
    [
      /$/,
      '---\nkind: HorizontalPodAutoscaler\nmetadata: {name: h}\nspec: {scaleTargetRef: {kind: StatefulSet, name: store}}\n',
      ['adds the HorizontalPodAutoscaler h'],
    ],
    [/$/, '---\nkind: Certificate\nmetadata: {name: c}\nspec: {commonName: etcd}\n', ['adds the Certificate c']],
    ['{name: store, namespace', '{name: other, namespace', ['cluster-removed']],
  ])('%s -> %s: %j', (from, to, expected) => {
    expect(judged(STORE, STORE.replace(from, to))).toEqual(expected);
  });

  test('a harmless restart loses data that is on no volume', () => {
    const old = STORE.replace('mountPath: /data', 'mountPath: /other');
    expect(judged(old, old.replace('chart: one', 'chart: two'))).toEqual([]);
    expect(judged(old, old.replace('checksum: a', 'checksum: b'))).toEqual(['data-on-no-volume']);
  });

  test('an edit of any field passes unseen only if the table has that field', async () => {
    const documents = STORE.split('---\n')
      .slice(0, 3)
      .map((text) => parse(text));
    const pathsIn = (value, path) =>
      typeof value === 'object' ? Object.entries(value).flatMap(([key, one]) => pathsIn(one, [...path, key])) : [path];
    const harmless = /labels\.(chart|team)|checksum|nodeSelector|image$|imagePullPolicy|requests\.cpu|command\.6$/;
    const edited = (path, isRemoved) => {
      const copy = structuredClone(documents);
      const parent = path.slice(0, -1).reduce((one, key) => one[key], copy);
      const old = parent[path.at(-1)];
      if (!isRemoved)
        parent[path.at(-1)] = typeof old === 'string' ? `${old}x` : typeof old === 'number' ? old - 1 : !old;
      else if (Array.isArray(parent)) parent.splice(Number(path.at(-1)), 1);
      else delete parent[path.at(-1)];
      return copy;
    };
    const textOf = (all) => all.map((one) => stringify(one)).join('---\n');
    const isSeen = (after) => {
      try {
        return judged(textOf(documents), textOf(after)).length > 0;
      } catch (error) {
        if (/NotExamined|InputError/.test(error.constructor.name)) return true;
        throw error;
      }
    };
    await fc.assert(
      fc.property(fc.constantFrom(...pathsIn(documents, [])), fc.boolean(), (path, isRemoved) => {
        const isLifted = isRemoved && /limits\.memory|requests\.storage/.test(path.join('.'));
        expect(isSeen(edited(path, isRemoved)) || isLifted || harmless.test(path.join('.')), path.join('.')).toBe(true);
      }),
      {numRuns: 300},
    );
  });
});

describe('other forms', () => {
  const UNIT =
    '[Unit]\nDescription=a\n[Service]\nUser=etcd\nEnvironment="ETCD_LOG_LEVEL=info"\nExecStart=/usr/bin/etcd \\\n  --data-dir=/d\n';
  test.each([
    ['Description=a', '# now\nDescription=b', []],
    ['=info"', '=warn"\nEnvironment=ETCD_PRE_VOTE=false', ['tries pre-vote']],
    ['/d\n', '/d \\\n  --pre-vote=false\n', ['tries pre-vote']],
    ['User=etcd', 'User=etcd\nTimeoutStartSec=1', ['alters TimeoutStartSec in etcd.service']],
    ['User=etcd', 'User=etcd\nRestart=no', ['alters Restart in etcd.service']],
    ['User=etcd', 'User=etcd\nRestart=always', []],
    ['User=etcd', 'User=other', ['alters User in etcd.service']],
    ['/usr/bin', '/opt/new', ['alters ExecStart in etcd.service']],
  ])('in a unit, %s -> %s: %j', (from, to, expected) => {
    expect(judged(UNIT, UNIT.replace(from, to), {path: 'etcd.service'})).toEqual(expected);
  });

  const COMPOSE = `services:
  etcd:
    image: quay.io/coreos/etcd:v3.6.18
    command: etcd --data-dir=/data --log-level=info
    volumes: ["one:/data"]
    ports: ["2379:2379"]
  web: {image: "web:1"}
`;
  test.each([
    ['web:1', 'web:2', []],
    [' --log-level=info', '', []],
    ['3.6.18', '3.7.5', ['3.6.18 -> 3.7.5']],
    ['one:', 'two:', ['data-dir-changes', 'alters services.etcd.volumes in all.yaml']],
    ['"2379:', '"2479:', ['alters services.etcd.ports in all.yaml']],
  ])('in a Compose file, %s -> %s: %j', (from, to, expected) => {
    expect(judged(COMPOSE, COMPOSE.replace(from, to))).toEqual(expected);
  });
});

describe('installers', () => {
  const controlPlane = (version, tag, more = '') =>
    `kind: KubeadmControlPlane\nmetadata: {name: c}\nspec: {version: v${version}, kubeadmConfigSpec: {clusterConfiguration: {${more}etcd: {local: {imageTag: ${tag}-0}}}}}\n`;
  test.each([
    [
      ['1.33.13', '3.6.18'],
      ['1.33.13', '3.7.5'],
      ['3.6.18 -> 3.7.5', expect.stringContaining('which kubeadm 1.33 adds')],
    ],
    [
      ['1.35.8', '3.5.37'],
      ['1.36.4', '3.5.37'],
      ['etcd 3.5.37 does not start with --feature-gates, which kubeadm 1.36 adds'],
    ],
    [['1.34.4', '3.5.37'], ['1.35.8', '3.5.37', 'apiServer: {certSANs: [a]}, '], []],
  ])('kubeadm from %j to %j', (before, after, expected) => {
    expect(judged(controlPlane(...before), controlPlane(...after))).toEqual(expected);
  });

  test('the topology of Cluster API chooses the release, and its class can have templates', () => {
    const cluster = (version, name) => `apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata: {name: edge}
spec: {topology: {classRef: {name: usual}, version: v${version}}}
---
kind: ClusterClass
metadata: {name: usual}
spec:
  patches:
  - name: p
    enabledIf: "{{ .${name} }}"
`;
    expect(judged(cluster('1.33.1', 'a'), cluster('1.34.1', 'b'))).toEqual([
      '3.5.21 -> 3.6.4',
      'alters spec.patches[p].enabledIf in the ClusterClass usual',
    ]);
  });

  test.each(['["--pre-vote false"]', '["--pre-vote", "false"]', '["--pre-vote=false"]'])(
    'the operator takes %s',
    (options) => {
      const cluster = (list) =>
        `kind: EtcdCluster\nmetadata: {name: e}\nspec: {version: v3.6.18, etcdOptions: ${list}}\n`;
      expect(judged(cluster('["--pre-vote=true"]'), cluster(options))).toEqual(['tries pre-vote']);
    },
  );

  const kustomization = (folder, resource, more) =>
    `---\n# File: ${folder}/kustomization.yaml\nkind: Kustomization\nresources: [${resource}]\n${more}\n`;
  const tagged = (tag) => `images: [{name: quay.io/coreos/etcd, newTag: v${tag}}]`;
  const base = (more) => `---\n# File: base/store.yaml\n${STORE}${kustomization('base', 'store.yaml', more)}`;
  test.each([
    [base(tagged('3.7.5')), ['3.6.18 -> 3.7.5']],
    [base(tagged('3.6.11')) + kustomization('site', '../base', tagged('3.7.5')), ['3.6.18 -> 3.7.5']],
    [
      base('') + kustomization('one', '../base', tagged('3.7.5')) + kustomization('two', '../base', ''),
      ['not-examined'],
    ],
    [base('namePrefix: new-'), ['alters namePrefix in the Kustomization base/kustomization.yaml']],
    [base('images: [{name: web, newTag: "2"}]'), []],
  ])('Kustomizations %#', (after, expected) => {
    expect(judged(base(''), after).filter((text) => !text.startsWith('adds the Kust'))).toEqual(expected);
  });
});

test.each([
  ['3.7.5', '3.6', '3.7.5'],
  ['3.6.18', '3.6.11', '3.6.18'],
  ['3.6.11', '3.6', '3.6'],
])('with --before, a cluster on %s and --to %s go to %s', (release, to, expected) => {
  const [cluster] = deployed(STORE.replace('3.6.18', release), 'all.yaml').clusters;
  expect(fleetInputsOf(cluster, undefined, {to, before: ['old.yaml']}, {}).given.to).toBe(expected);
});
