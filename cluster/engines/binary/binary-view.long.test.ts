// Each source of evidence shows a defect of real etcd that the test has caused, and nothing without it.
import {join} from 'node:path';
import {describe, expect, test} from 'vitest';
import {fromBytes} from '../../../base/byte-string.ts';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {onBuilds} from '../../../history/engine.ts';
import {putRequest} from '../../../server-core/etcdserverpb/types.ts';
import {command} from '../../protocol/etcdctl/commands.ts';
import {SimulatedCluster} from '../simulated/simulated-cluster.ts';
import {findBuilds} from './find-builds.ts';

const real = findRealBinaries();
const NAMES = ['m1', 'm2', 'm3'];
const SECOND_US = 1_000_000;
const DATABASE = 'member/snap/db';

/** Runs `use` when the members serve. */
function withCluster(release, {names = NAMES, flags = {}, ...options}, use) {
  const engine = onBuilds(findBuilds([{path: join(real.get(release), 'etcd'), place: 'the test'}]));
  const cluster = new SimulatedCluster({seed: 1, engine, ...options});
  const initialCluster = names.map((name) => ({name, peerUrl: cluster.urls(name).peerUrl}));
  const spec = {release, flags, initialCluster, initialClusterState: 'new', forceNewCluster: false};
  const start = (name) => cluster.start(name, spec);
  const kill = (name) => cluster.signal(name, 'SIGKILL');
  const until = (holds) => expect(cluster.runUntil(holds, 30 * SECOND_US)).toBe(true);
  const client = cluster.host('client');
  const put = (value) => {
    const answers = [];
    client.spawn('put', function* (env) {
      answers.push(yield* command(env, ['m1'], '/etcdserverpb.KV/Put', putRequest('key', value)));
    });
    until(() => answers.length > 0);
    expect(answers[0].kind).toBe('ok');
    // Until every database has it.
    cluster.passTime(SECOND_US / 2);
  };
  const end = () => {
    const seen = cluster.endOfRun(true);
    until(() => seen.ready());
    return {...seen.take(), leftOut: [...cluster.recorder.leftOut]};
  };
  try {
    for (const name of names) start(name);
    until(() => cluster.serving.length === names.length);
    use({cluster, start, kill, until, put, end, found: () => cluster.observed.map(({check}) => check)});
  } finally {
    for (const name of names) kill(name);
  }
}

describe.runIf(real.size > 0)('binaries, seen from outside', () => {
  test.each([...real.keys()])(
    '%s: a new leader after a power cut is no finding, and the log has the writes',
    (release) =>
      withCluster(release, {}, ({cluster, start, until, put, end, found}) => {
        put('first');
        const elected = [];
        cluster.states.once('elected', (member) => elected.push(member));
        for (const name of NAMES) cluster.machines.machine(name).powerOff();
        for (const name of NAMES) start(name);
        until(() => cluster.serving.length === NAMES.length);
        put('second');
        until(() => cluster.leader() !== undefined);
        expect(elected).toEqual([cluster.leader()]);
        expect(end()).toMatchObject({applied: [{value: 'first'}, {value: 'second'}], leftOut: []});
        expect(found()).toEqual([]);
      }),
  );

  test.each([...real.keys()])('%s: members have their roles as soon as a write has succeeded', (release) =>
    withCluster(release, {}, ({cluster, put}) => {
      const servedUs = cluster.nowUs();
      put('first');
      const roles = cluster.recorder.timeline.filter(({kind}) => kind === 'role');
      const {member, term} = roles.find(({role}) => role === 'leader');
      // No status shows a candidate.
      expect(roles).toContainEqual(expect.objectContaining({member, term, role: 'candidate'}));
      const early = NAMES.map((name) => roles.findLast((one) => one.member === name && one.atUs <= servedUs)?.role);
      expect(early.sort()).toEqual(['follower', 'follower', 'leader']);
    }),
  );

  test('the log of a single member has its last writes, although no message shows their commit', () =>
    withCluster('3.5.16', {names: ['m1']}, ({put, end}) => {
      for (const value of ['a', 'b', 'c']) put(value);
      expect(end().applied.map(({value}) => value)).toEqual(['a', 'b', 'c']);
    }));

  test('messages show a vote that syncs without effect have not made durable', () =>
    withCluster('3.5.16', {defects: {acknowledgeBeforeFsync: true}}, ({found}) => {
      expect(found()).toContain('vote-durable');
    }));

  test('the WAL shows that a member has lost entries that it had acknowledged', () =>
    withCluster('3.4.23', {}, ({cluster, start, kill, until, put, found}) => {
      until(() => cluster.leader() !== undefined);
      const name = NAMES.findLast((one) => one !== cluster.leader());
      const segment = cluster.files.list(name).find((path) => path.endsWith('.wal'));
      const earlier = cluster.machines.machine(name).disk.peek(`/etcd/${segment}`, 0, 65_536);
      put('lost');
      kill(name);
      cluster.files.write(name, segment, earlier);
      start(name);
      expect(found()).toEqual(['acknowledged-append']);
    }));

  test.each([
    [false, ['state-agreement']],
    [true, []],
  ])('databases show a changed value; excused: %s', (isExcused, checks) =>
    withCluster('3.5.16', {}, ({cluster, kill, put, end, found}) => {
      put('a value to change');
      kill('m2');
      const bytes = cluster.files.read('m2', DATABASE).slice();
      bytes[fromBytes(bytes).indexOf('a value to change')] ^= 1;
      cluster.files.write('m2', DATABASE, bytes);
      if (isExcused) cluster.excuseData('m2');
      end();
      expect(found()).toEqual(checks);
    }),
  );

  test('with TLS between members, the run says that messages were not checked', () =>
    withCluster('3.5.16', {hasPeerTls: true, flags: {'peer-auto-tls': 'true'}}, ({put, end, found}) => {
      put('hidden');
      expect(end()).toMatchObject({applied: [{value: 'hidden'}], leftOut: ['raft-messages']});
      expect(found()).toEqual([]);
    }));
});
