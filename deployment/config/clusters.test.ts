import {expect, test} from 'vitest';
import {clustersOf} from './clusters.ts';
import {fileOf} from './form-of.ts';
import {changesOnRoute} from './on-route.ts';
import {configsOf} from './read-config.ts';

const read = (files) => configsOf(Object.entries(files).map(([path, text]) => fileOf(path, text)));
const clustersIn = (files) => clustersOf(read(files)).map(({name, configs}) => `${name} ${configs.length}`);

const listOf = (...hosts) => hosts.map((host) => `${host}=http://${host}:2380`).join();
const unit = (name, ...flags) => `[Service]\nExecStart=/usr/bin/etcd --name ${name} ${flags.join(' ')}\n`;
const member = (name, ...hosts) => unit(name, `--initial-cluster ${listOf(...hosts)}`);

const statefulSet = (namespace, name, more = '', flags = '') => `---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  replicas: 1
  template:
    spec:
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v3.5.16
          command: [etcd, --data-dir=/data${flags}]
${more}`;

test('members that list each other are one cluster, also if the first lists only itself', () => {
  const files = {
    'a/1.service': member('a1', 'a1'),
    'b/1.service': member('b1', 'b1', 'b2'),
    'a/3.service': member('a3', 'a1', 'a2', 'a3'),
    'b/2.service': member('b2', 'b1', 'b2'),
    'a/2.service': member('a2', 'a1', 'a2'),
  };
  expect(clustersIn(files)).toEqual(['a 3', 'b 2']);
});

test('files that name no other member are one cluster, or join the one beside them', () => {
  expect(clustersIn({'1.service': unit('m1'), '2.service': unit('m2')})).toEqual(['1.service 2']);
  expect(clustersIn({'x/1.service': member('m1', 'm1', 'm2'), 'y/2.service': unit('m2')})).toHaveLength(1);
  const two = {'a/1.service': member('a1', 'a1'), 'b/1.service': member('b1', 'b1'), 'b/2.service': unit('b2')};
  expect(clustersIn(two)).toEqual(['a/1.service 1', 'b 2']);
});

test('sites with the same names and URLs differ by their folders', () => {
  const site = (folder) => ['m1', 'm2'].map((name) => [`${folder}/${name}/etcd.service`, member(name, 'm1', 'm2')]);
  expect(clustersIn(Object.fromEntries([...site('sites/east'), ...site('sites/west')]))).toEqual([
    'sites/east 2',
    'sites/west 2',
  ]);
});

test('a unit and the command line of its process show one member', () => {
  const files = {'etcd.service': member('m1', 'm1'), 'ps.txt': `etcd --name m1 --initial-cluster ${listOf('m1')}\n`};
  expect(clustersIn(files)).toHaveLength(1);
});

test('StatefulSets in one file are clusters of their own, unless they list each other', () => {
  const short = `, "--initial-cluster=${listOf('etcd-0.etcd')}"`;
  const zones = `, "--initial-cluster=${listOf('a-0.a.t.svc', 'b-0.b.u.svc')}"`;
  const inOne = (...sets) => clustersIn({'all.yaml': sets.join('')});
  expect(inOne(statefulSet('t', 'a'), statefulSet('t', 'b'))).toEqual(['t/a 1', 't/b 1']);
  expect(inOne(statefulSet('t', 'etcd', '', short), statefulSet('u', 'etcd', '', short))).toEqual([
    't/etcd 1',
    'u/etcd 1',
  ]);
  expect(inOne(statefulSet('t', 'a', '', zones), statefulSet('u', 'b', '', zones))).toEqual(['t/a 2']);
  expect(clustersIn({'east.yaml': statefulSet('t', 'a'), 'west.yaml': statefulSet('t', 'a')})).toEqual([
    'east.yaml:t/a 1',
    'west.yaml:t/a 1',
  ]);
});

test('each StatefulSet gets the ConfigMap of its own namespace, also after a change', () => {
  const withMap = (namespace, count) =>
    `${statefulSet(namespace, 'etcd', '          envFrom: [{configMapRef: {name: env}}]\n')}---
apiVersion: v1
kind: ConfigMap
metadata: {name: env, namespace: ${namespace}}
data: {ETCD_SNAPSHOT_COUNT: "${count}"}
`;
  const configs = read({'all.yaml': withMap('t', 111) + withMap('u', 222)});
  const countOf = ({settings}) => settings.find(({name}) => name === 'snapshot-count').value;
  expect(configs.map(countOf)).toEqual(['111', '222']);
  const changed = configs.map((config) => changesOnRoute(config, ['3.5.16', '3.6.18'])[0].config);
  expect(changed.map((config) => `${config.release} ${countOf(config)}`)).toEqual(['3.6.18 111', '3.6.18 222']);
});

test.each([
  [['a', 'b'].map((name) => statefulSet(name, 'etcd').replace('---\n', '')), 'line 13: a second "kind"'],
  [['a', 'b'].map((name) => `services: {${name}: {image: etcd:v3.5.16}}\n`), 'line 2: a second "services"'],
])('files that were joined without --- are refused, because the last would hide the others', (texts, message) => {
  expect(() => clustersIn({'all.yaml': texts.join('')})).toThrow(`all.yaml: ${message}`);
});
