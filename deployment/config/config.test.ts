// Configurations in all forms: what is read, what is changed for another release, and what is never shown.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {applyPatch} from 'diff';
import {expect, onTestFinished, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {answerUpgrade} from '../../commands/upgrade/answer.ts';
import {upgradeLines} from '../../commands/upgrade/answer-text.ts';
import {answerDocument} from '../../commands/upgrade/document/answer-document.ts';
import {configProblemsOf} from '../../commands/upgrade/document/configuration.ts';
import {withConfigs} from '../../commands/upgrade/with-configs.ts';
import {decisiveFlags, flagsOnRoute} from '../steps/flags.ts';
import {changedConfig} from './changed-config.ts';
import {changesOnRoute, flagsOfConfigs} from './on-route.ts';
import {readConfigs} from './read-config.ts';
import {readingOf} from './rules.ts';
import {configOf, SAMPLES} from './testing/samples.ts';

const ROUTE = ['3.5.16', '3.6.14', '3.7.1'];
const TO_3_6 = {from: '3.5.16', to: '3.6.14'};

test.each(Object.entries(SAMPLES))('%s gets a verdict, keeps its check up to 3.7, and shows no secret', (_, files) => {
  const config = configOf(files);
  const {flags} = flagsOfConfigs([config], ROUTE);
  expect(decisiveFlags('3.5.16', flags)).toEqual([]);
  const changes = changesOnRoute(config, ROUTE);
  let before = config;
  for (const {diffs, byHand, config: after} of changes) {
    expect(byHand).toEqual([]);
    for (const [i, {path, text}] of before.files.entries())
      expect(applyPatch(text, diffs.find((one) => one.path === path)?.diff ?? '')).toBe(after.files[i].text);
    before = after;
  }
  const last = readingOf(before.settings, '3.7.1');
  expect(last.flags['feature-gates']).toMatch(/InitialCorruptCheck=true/i);
  expect(last.remarks.map(({setting}) => setting.written).join(' ')).toMatch(
    /^(|ETCD_UNSUPPORTED_ARCH|ETCD_ROOT_PASSWORD)$/,
  );
  expect(JSON.stringify({config, changes, flags})).not.toContain('s3cret');
});

test.each([
  ['kubeadm', {form: 'static-pod', release: '3.5.16', dataDir: '/var/lib/etcd', tls: {caFile: '/etc/pki/etcd/ca.crt'}}],
  ['args and env', {name: 'm1', release: '3.5.16'}],
  ['sh -c', {dataDir: '/var/lib/etcd'}],
  ['k3s', {form: 'config-file', release: undefined, clientUrls: ['https://192.0.2.1:2379']}],
  ['RKE2', {release: '3.5.16', dataDir: '/var/lib/etcd/db', tls: {certFile: '/etc/pki/etcd/server.crt'}}],
  ['Patroni', {form: 'environment', name: 'm1'}],
  ['Debian', {form: 'systemd-unit', name: 'm1', dataDir: '/var/lib/etcd/default'}],
  ['ps', {form: 'command-line', name: 'etcd'}],
])('what is read from %s', (name, expected) => {
  expect(configOf(SAMPLES[name])).toMatchObject(expected);
});

test.each([
  [
    'kubeadm',
    '    # why\n    - --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true\n    - --initial-cluster-token\n',
  ],
  ['kubeadm', '    image: example.com/etcd:3.7.1-0\n'],
  ['args and env', 'args: ["--name", "$(NAME)", "--data-dir=/data"]'],
  ['args and env', '    - name: ETCD_FEATURE_GATES\n      value: "InitialCorruptCheck=true"\n'],
  ['sh -c', '/data \\\n        --feature-gates=InitialCorruptCheck=true >> /var'],
  ['k3s', 'feature-gates: "InitialCorruptCheck=true" # keep\nwatch-progress-notify-interval: 5000000000\n'],
  ['JSON', '{\n  "data-dir": "/d",\n  "feature-gates": "InitialCorruptCheck=true"\n}\n'],
  ['unit', '  --data-dir /var/lib/etcd\nRestart=always\n'],
])('the layout of %s stays: %j', (name, part) => {
  expect(changesOnRoute(configOf(SAMPLES[name]), ROUTE).at(-1)?.text).toContain(part);
});

test.each([
  ['etcd --name=a --snapshot-count 9\n', 'etcd --name=a --snapshot-count=10\n'],
  ['etcd \\\n  --name=a\n', 'etcd \\\n  --name=a \\\n  --snapshot-count=10\n'],
  ['--name=a\n--max-wals=1\n', '--name=a\n--max-wals=1\n--snapshot-count=10\n'],
  ['ETCD_NAME="a" # one\n', 'ETCD_NAME="a" # one\nETCD_SNAPSHOT_COUNT="10"\n'],
  [
    'data-dir: d\nsocket-options:\n  reuse-port: true\n',
    'data-dir: d\nsnapshot-count: 10\nsocket-options:\n  reuse-port: true\n',
  ],
  [
    '[Service]\nEnvironment=ETCD_NAME=a\nExecStart=etcd\n',
    '[Service]\nEnvironment=ETCD_NAME=a\nEnvironment=ETCD_SNAPSHOT_COUNT=10\nExecStart=etcd\n',
  ],
])('a flag is added to %j in its style, and removed', (text, expected) => {
  const same = {from: '3.6.14', to: '3.6.14'};
  const changed = changedConfig(configOf({file: text}), {...same, added: {'snapshot-count': '10'}});
  expect(changed.text).toBe(expected);
  const removed = changedConfig(changed.config, {...same, removed: ['snapshot-count']});
  expect(removed.text).toBe(text.replace(' --snapshot-count 9', ''));
});

test.each([
  'KEY=s3cret etcd --initial-cluster-token s3cret --enable-v2 --discovery=https://example.com/s3cret\n',
  'etcd --enable-v2 --initial-cluster-token="a s3cret" --discovery-proxy=http://u:s3cret@example.com\n',
  '[Service]\nEnvironment=A=-s3cret "B=a s3cret" ETCD_ENABLE_V2=true C=AB=s3cret\n',
  '{"data-dir": "d", "enable-v2": true, "initial-cluster-token": "s3cret"}\n',
  '{"data-dir": "d", "enable-v2": true, "other": "s3cret"}\n',
  'ETCD_ENABLE_V2=true # login: root s3cret\n',
  'kind: Pod\nspec:\n  containers:\n  - {command: [etcd, --enable-v2, --initial-cluster-token, s3cret], env: [{name: A, value: s3cret}]}\n',
])('a secret on a line that changes is hidden, and the diff says that it does not apply: %j', (text) => {
  const {diffs} = changedConfig(configOf({file: text}), TO_3_6);
  expect(diffs).toMatchObject([{applies: false, diff: expect.not.stringContaining('s3cret')}]);
});

test.each([
  [
    '3.3.25',
    '3.4.23',
    'data-dir: d\npeer-transport-security:\n  ca-file: ca\n',
    'a check of certificates',
    '  trusted-ca-file: "ca"\n  client-cert-auth: true\n',
  ],
  [
    '3.3.25',
    '3.4.23',
    'ETCD_CA_FILE=ca\n',
    'a check of certificates',
    'ETCD_TRUSTED_CA_FILE=ca\nETCD_CLIENT_CERT_AUTH=true\n',
  ],
  [
    '3.6.14',
    '3.5.16',
    'auto-compaction-retention: "8"\n',
    'automatic compaction',
    'auto-compaction-mode: "periodic"\n',
  ],
  [
    '3.6.14',
    '3.7.1',
    'experimental-peer-skip-client-san-verification: true\ndata-dir: d\n',
    'the connections of peers whose certificate has another address',
    'peer-transport-security:\n  skip-client-san-verification: true\n',
  ],
  ['3.6.14', '3.7.1', 'ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=false\n', undefined, 'InitialCorruptCheck=false'],
  ['3.6.14', '3.7.1', 'ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME=0s\n', undefined, 'ETCD_CORRUPT_CHECK_TIME=0s'],
])('%s -> %s with %j loses %s', (from, to, text, loses, part) => {
  const changed = changedConfig(configOf({file: text}), {from, to});
  expect([...changed.warned, ...changed.ignored].map((one) => one.loses)).toEqual([loses]);
  expect(changed.text).toContain(part);
  expect(readingOf(changed.config.settings, to).remarks).toEqual([]);
});

test('each release is simulated with what it takes', () => {
  const config = configOf({file: 'auto-compaction-retention: "8"\nmax-learners: 2\nsnapshot-count: 0\n'});
  const route = ['3.5.16', '3.6.14'];
  expect(flagsOnRoute(route, flagsOfConfigs([config], route).flags, false)).toEqual({
    '3.6.14:auto-compaction-retention': '8',
    '3.6.14:max-learners': '2',
  });
});

test.each([
  ['', 'file: is empty'],
  ['```\nname: etcd\n```\n', 'marks of Markdown'],
  ['$ cat etcd.yaml\nname: etcd\n', 'is no configuration of etcd'],
  ['hello\n', 'file: is no configuration of etcd'],
  ['name: a\nscope: b\n', 'file: has no setting of etcd'],
  ['data-dir: d\n  s3cret: [\n', 'not YAML'],
  ['kind: InitConfiguration\n', 'is a InitConfiguration and no Pod'],
  [
    'kind: Pod\nspec:\n  containers:\n  - command: [kube-apiserver, --etcd-servers=a]\n',
    'no container of this pod starts etcd',
  ],
  ['[Service]\nExecStart=/usr/local/bin/k3s server\n', 'file: line 2: this unit does not start etcd'],
  ['[Service]\nEnvironmentFile=/etc/etcd.env\nExecStart=etcd\n', "line 2: etcd's settings are in /etc/etcd.env"],
  ['ETCD_CONFIG_FILE=/etc/e.yml\n', 'add a copy with --config FILE'],
  ['ETCD_NAME=a\ns3cret\n', 'line 2: write it as NAME=value'],
  ['ETCD_NAME="s3cret\n', 'line 1: a quote is not closed'],
  ['etcd --name=a \\\n --pre-vote s3cret\n', 'line 2: the word after --pre-vote is no flag'],
  ['etcd grpc-proxy start\n', 'is no member'],
  ['ETCD_PROXY=on\n', 'is a proxy and no member'],
  ['etcd --enable-v3=s3cret\n', 'the nearest flag is --enable-v2'],
  ['ETCD_NAME=a\nETCD_SNAPSHOT_COUNT=many\n', 'line 2: etcd 3.5.16 does not start with ETCD_SNAPSHOT_COUNT'],
])('%j is rejected', (text, message) => {
  const read = () => flagsOfConfigs([configOf({file: text})], ROUTE);
  expect(read).toThrow(InputError);
  expect(read).toThrow(message);
  expect(read).not.toThrow('s3cret');
});

test('a file that another one names is found next to it, and each other file is a member', () => {
  const folder = mkdtempSync(join(tmpdir(), 'config-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const files = {...SAMPLES.RKE2, 'other.env': '\ufeffETCD_NAME=m2\r\n'};
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const configs = readConfigs(['etcd.yaml', 'other.env'].map((name) => join(folder, name)));
  expect(configs).toMatchObject([{dataDir: '/var/lib/etcd/db'}, {name: 'm2'}]);
  expect(() => readConfigs([join(folder, 'none')])).toThrow('no such file');
  expect(() => readConfigs([folder])).toThrow('is a folder');
});

test.each([
  [
    'ETCD_EXPERIMENTAL_WARNING_APPLY_DURATION=1s\n',
    'no-problem-found',
    'ignores it with a warning. Use `ETCD_WARNING_APPLY_DURATION=1s`',
  ],
  [
    'experimental-initial-corrupt-check: true\n',
    'not-safe-if',
    'NOT SAFE IF you keep experimental-initial-corrupt-check: 3.7.1 ignores it',
  ],
  ['etcd --experimental-initial-corrupt-check\n', 'not-safe', 'NOT SAFE. Use --feature-gates=InitialCorruptCheck=true'],
])('the answer for %j', async (text, safety, sentence) => {
  const configs = [configOf({file: text})];
  const releases = ['3.6.14', '3.7.1'];
  const allowed = {
    members: ['1'],
    past: ['fresh'],
    use: ['plain'],
    first: ['follower'],
    trouble: ['none'],
    writes: ['many'],
  } as const;
  const upgrade = {
    route: releases.map((release) => ({release})),
    by: 'in-place' as const,
    ...flagsOfConfigs(configs, releases),
  };
  const answer = withConfigs(await answerUpgrade(upgrade, {allowed, seeds: 1, onRun: () => undefined}), configs);
  expect(answer.safety).toBe(safety);
  expect(upgradeLines(answerDocument(answer)).join(' ').replace(/\s+/g, ' ')).toContain(sentence);
});

test('a key with which the new release exits is NOT SAFE, although the runs with the change pass', () => {
  const route = [{release: '3.5.16'}, {release: '3.6.14'}];
  const passed = {safety: 'no-problem-found', problems: [], upgrade: {route, flags: {}}} as unknown as UpgradeAnswer;
  const answer = withConfigs(passed, [configOf({file: 'auto-compaction-mode: ""\n'})]);
  expect(answer.safety).toBe('not-safe');
  expect(configProblemsOf(answer)).toMatchObject([
    {
      what: '3.6.14 exits with "undefined auto-compaction-mode"',
      workaround: {advice: 'Set `auto-compaction-mode: "periodic"` before a member starts with 3.6.14'},
    },
  ]);
});
