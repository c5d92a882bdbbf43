// Which input decides the size of the cluster, and what follows from it.
import {expect, test} from 'vitest';
import {fileOf} from '../config/form-of.ts';
import {flagsOfConfigs} from '../config/on-route.ts';
import {configsOf} from '../config/read-config.ts';
import {usualIn} from '../steps/setting.ts';
import {failureOf} from '../steps/walk.ts';
import {clusterSize} from './cluster-size.ts';

const image = 'quay.io/coreos/etcd:v3.6.13';
const list = (names: string): string =>
  `--initial-cluster=${[...names].map((name, i) => `${name}=http://host${i}:2380`).join()}`;
const pod = (...flags: string[]) => ({containers: [{image, command: ['etcd', ...flags]}]});
const workload = (kind: string, replicas: number | undefined, ...flags: string[]): string =>
  JSON.stringify({kind, metadata: {name: 'e'}, spec: {replicas, template: {spec: pod(...flags)}}});
const staticPod = (...flags: string[]): string => JSON.stringify({kind: 'Pod', spec: pod(...flags)});
const compose = (...services: object[]): string =>
  JSON.stringify({services: Object.fromEntries(services.map((more, i) => [`e${i}`, {image, ...more}]))});

function sizeOf(texts: readonly string[], more = {}) {
  const configs = configsOf(texts.map((text, i) => fileOf(`file${i}`, text)));
  return clusterSize({facts: undefined, chosen: undefined, configs, ...flagsOfConfigs(configs, ['3.6.13']), ...more});
}

test.each([
  ['replicas', [workload('Deployment', 1, list('a'))], [1]],
  ['replicas of a StatefulSet that joins', [workload('StatefulSet', 2, '--initial-cluster-state=existing')], [2]],
  ['no replicas', [workload('StatefulSet', undefined)], undefined],
  ['a workload that is scaled down', [workload('StatefulSet', 0, list('abc'))], [3]],
  ['one service', [compose({})], [1]],
  ['services and their replicas', [compose({}, {deploy: {replicas: 3}})], [4]],
  ['one service that finds its peers', [compose({command: 'etcd --discovery-srv=example.com'})], undefined],
  ['a list with two URLs of one member', [`etcd ${list('aab')}`], [2]],
  ['a list in a variable', ['etcd --initial-cluster=$PEERS'], undefined],
  ['two configurations', ['etcd --name=a', 'etcd --name=b'], [2]],
  ['two files of one member', [staticPod('--name=a'), 'etcd --name=a'], undefined],
  ["kubeadm's first member", [staticPod(list('a'))], undefined],
  ["kubeadm's second member", [staticPod(list('ab'))], [3, 5, 2]],
  ['a member that has joined', [`etcd ${list('abcd')} --initial-cluster-state=existing`], [4, 5]],
  ['a member that was forced', [`etcd ${list('a')} --force-new-cluster`], undefined],
])('%s', (_, texts, counts) => expect(sizeOf(texts)?.counts).toEqual(counts));

test.each([
  [{}, [3], /1 member, according to the replicas in file0, but the answer is for the larger/],
  [{chosen: [5]}, [5], /3 members, according to --initial-cluster in file0, but the answer is for --members 5/],
  [{facts: {members: [{}, {}, {isLearner: true}]}}, [2], /3 members, .* for the 2 of its member list/],
])('a contradiction is named (%j)', (more, counts, note) => {
  const size = sizeOf([workload('Deployment', 1, list('abc'))], more);
  expect([size?.counts, size?.notes.at(-1)]).toEqual([counts, expect.stringMatching(note)]);
});

test('a crash of one of two members is no failure of the upgrade', async () => {
  const setting = usualIn({members: ['2'], trouble: ['kill']});
  const route = [{release: '3.6.13'}, {release: '3.6.14'}];
  expect(await failureOf({route, setting, by: 'in-place', flags: {}})).toBeUndefined();
});
