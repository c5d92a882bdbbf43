// The steps for a StatefulSet. The values are those with which they ran against the controllers of Kubernetes 1.34.
import {spawnSync} from 'node:child_process';
import {beforeAll, describe, expect, test} from 'vitest';
import {answerFor, filesOf, happen, without} from '../testing/outages.ts';

const [oneDamaged, twoLost] = [{}, {}];

beforeAll(() =>
  happen({release: '3.6.18'}, async ({cluster, client}) => {
    for (const [at, member] of cluster.members.entries()) await member.restart({flags: {name: `etcd-${at}`}});
    await client.put('key', 'value');
    await client.put('key', 'other');
    for (const member of cluster.members) await member.stop();
    const [first, second, third] = cluster.members.map(filesOf);
    Object.assign(oneDamaged, {a: first, b: second, c: without(third, '.wal')});
    Object.assign(twoLost, {a: first});
  }),
);

function setOf(container = {}, spec = {}) {
  const etcd = {
    name: 'etcd',
    image: 'quay.io/coreos/etcd:v3.6.18',
    command: ['etcd', '--name=$(POD_NAME)', '--data-dir=/data'],
    env: [{name: 'POD_NAME', valueFrom: {fieldRef: {fieldPath: 'metadata.name'}}}],
    volumeMounts: [{name: 'data', mountPath: '/data'}],
    ...container,
  };
  const template = {spec: {containers: [etcd]}};
  const metadata = {name: 'etcd', namespace: 'db'};
  const set = {apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: {replicas: 3, template, ...spec}};
  return {'set.json': JSON.stringify(set, undefined, 2)};
}

const textOf = (parts, kind) =>
  parts
    .flatMap(({lines}) => lines.flatMap((line) => (kind === undefined || line.kind === kind ? line.text : [])))
    .join('\n');
const replacing = async (set = setOf()) => (await answerFor({...oneDamaged, ...set}, 'replace')).steps;
const restoring = async (set = setOf(), more = {}) =>
  (await answerFor({...twoLost, ...set}, 'force-etcd-0', more)).steps;

test.each([
  ['whenScaled', setOf({}, {persistentVolumeClaimRetentionPolicy: {whenScaled: 'Delete'}})],
  ['lifecycle.preStop', setOf({lifecycle: {preStop: {exec: {command: ['etcdctl', 'member', 'remove', '1']}}}})],
  ['lifecycle.postStart', setOf({lifecycle: {postStart: {httpGet: {path: '/join'}}}})],
])('%s withholds the steps', async (key, set) => {
  expect(await restoring(set)).toMatch(new RegExp(`^No steps: .*${key}`, 's'));
});

test('the template is the configuration of each pod', async () => {
  const env = [{name: 'ETCD_INITIAL_CLUSTER_STATE', value: 'new'}];
  const text = textOf(await replacing(setOf({env, securityContext: {runAsUser: 1001}})));
  expect(text).toContain('set ETCD_INITIAL_CLUSTER_STATE=existing in the template of the StatefulSet');
  expect(text.match(/owner=1001/g)).toHaveLength(3);
  const command = ['etcd', '--name=$(POD_NAME)', '--data-dir=/data', '--force-new-cluster'];
  expect(textOf(await restoring(setOf({command})))).toContain('remove force-new-cluster from the template');
});

test('only three members or more get a rolling update afterwards', async () => {
  expect(textOf((await restoring()).slice(-1))).toContain('restarts one pod at a time');
  const text = textOf((await restoring(setOf(), {without: ['etcd-2']})).slice(-1));
  expect(text).toMatch(/replicas of the StatefulSet to 2.*Keep that until there are three members/s);
});

describe.runIf(process.platform === 'linux')('in bash', () => {
  /** Returns the changes that kubectl was asked for, and the reasons to stop. `live`: what the server has. */
  function run([setUp], command, live = '') {
    const script = `${textOf([setUp], 'shell').replaceAll('<DATA-DIR>', 'absent')}
      whenScaled=Retain order=OrderedReady readiness= first=True count=3; ${live}
      kubectl() {
        case "$*" in
          *whenScaled*) echo $whenScaled ;; *podManagementPolicy*) echo $order ;; *readinessProbe*) echo $readiness ;;
          *spec.replicas*) echo $count ;; *Ready*) echo $first ;; *' get '*) ;; *) echo "$3 $5" ;;
        esac
      }
      ${command} 2>&1`;
    const {stdout} = spawnSync('bash', ['-c', script], {encoding: 'utf8'});
    return stdout.split('\n').filter((line) => /^\S/.test(line));
  }

  test('a stop deletes its pod, because the controller does not while two are not ready', async () => {
    const steps = await restoring();
    expect(run(steps, 'stop_member')).toEqual(['patch etcd', 'scale etcd', 'delete etcd-2']);
    expect(run(steps, 'stop_member', 'whenScaled=Delete')).toEqual(['STOP: scaling down would delete the volumes.']);
  });

  test('the shell of a broken pod does not stop the others without consent', async () => {
    const steps = await restoring();
    const serving = 'member_state() { [ "$1" = "$client" ] && echo closed || echo serving; }';
    expect(textOf([steps[2]])).toContain('may_stop_all');
    expect(run(steps, 'may_stop_all', serving)).toEqual([expect.stringContaining('this step stops every pod')]);
    expect(run(steps, 'may_stop_all', `downtime=yes; ${serving}`)).toEqual([]);
  });

  test('with OrderedReady, all pods start only without a readiness probe', async () => {
    const steps = await restoring();
    expect(run(steps, 'start_member', 'readiness=some')).toEqual([expect.stringContaining('STOP: with OrderedReady')]);
    expect(run(steps, 'start_member', 'readiness=some order=Parallel')).toEqual(['scale etcd']);
    expect(run(steps, 'start_member')).toEqual(['scale etcd']);
  });

  test('a pod is deleted only if the controller would create it again', async () => {
    const steps = await replacing();
    expect(run(steps, 'start_member', 'first=False')).toEqual([expect.stringContaining('would wait for etcd-0')]);
    expect(run(steps, 'start_member', 'first=False order=Parallel')).toEqual(['delete etcd-2']);
    expect(run(steps, 'start_member')).toEqual(['delete etcd-2']);
  });
});
