import {expect, test} from 'vitest';
import {problemsOnOwnRelease} from './own-release.ts';
import {configOf} from './testing/samples.ts';

function configWith(variable, value, args = '') {
  const env = `[{name: ${variable}, valueFrom: {secretKeyRef: {name: s, key: k}}}]`;
  const container = `{name: etcd, image: 'quay.io/coreos/etcd:v3.6.18', command: [etcd${args}], env: ${env}}`;
  const set = `kind: StatefulSet\nmetadata: {name: etcd}\nspec: {template: {spec: {containers: [${container}]}}}`;
  return configOf({file: `${set}\n---\nkind: Secret\nmetadata: {name: s}\ndata: {k: ${btoa(value)}}\n`});
}

const problemsOf = (config) => problemsOnOwnRelease([config], () => '3.6.18');

test.each([
  ['ETCD_SNAPSHOT_COUNT', 's3cret\n'],
  ['ETCD_PRE_VOTE', 's3cret'],
  ['ETCD_LOG_LEVEL', 's3cret'],
  ['ETCD_FEATURE_GATES', 's3cret'],
  ['ETCD_AUTO_COMPACTION_RETENTION', 's3cret'],
  ['COUNT', 's3cret', ", '--snapshot-count=x$(COUNT)'"],
])('an invalid %s from a Secret is rejected without its value', (variable, value, args) => {
  const config = configWith(variable, value, args);
  expect(problemsOf(config)).toHaveLength(1);
  expect(JSON.stringify([problemsOf(config), config.settings])).not.toContain('s3cret');
});

test('what is no URL is hidden too', () => {
  expect(configWith('ETCD_LISTEN_PEER_URLS', 's3cret').settings).toMatchObject([{value: '(hidden)'}]);
});

test.each([
  ['ETCD_SNAPSHOT_COUNT', '500'],
  ['ETCD_HEARTBEAT_INTERVAL', '900'],
  ['ETCD_AUTO_COMPACTION_RETENTION', '5m'],
])('a well-formed %s from a Secret is still judged', (variable, value) => {
  expect(configWith(variable, value).settings).toMatchObject([{value}]);
});
