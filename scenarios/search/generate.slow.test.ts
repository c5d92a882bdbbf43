// What the generator draws. Nothing runs here.
import {describe, expect, test} from 'vitest';
import {Random} from '../../base/random.ts';
import {isWrite} from '../../cluster/clients/requests/request-contents.ts';
import {apiCallsOf} from '../../cluster/clients/requests/request-schema.ts';
import {AWAITED_STATE_NAMES} from '../../cluster/evidence/awaited-states.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {NO_EXEMPTIONS_OVERRIDE} from '../../history/overrides.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {parsePlan} from '../plan/plan.ts';
import {planOf} from '../run-scenario.ts';
import {avoidedTraffic, constrained} from './constraints.ts';
import {Sampler} from './sample.ts';
import {FAULTS} from './space/faults.ts';
import {Script} from './space/script.ts';
import {SITUATIONS} from './space/situations.ts';
import {TOPICS} from './space/topics.ts';

const BINARY = onBuilds({'3.7.5': {file: 'etcd', sha256: '0', version: '3.7.5', hasFailpoints: true}});
const plansOf = (count, overrides = []) =>
  Array.from({length: count}, (_, seed) => planOf('search', {seed, overrides}));
const plans = plansOf(400, overridesFor(BINARY));
const onModel = plansOf(200, [{path: 'cluster.memberCount', value: 3}]);
const calls = plans.flatMap(({requests}) => apiCallsOf(requests));
const codec = sharedCodec();

test('a build with the race detector stalls at every lock for the whole run, and gets the same plan otherwise', () => {
  const racing = onBuilds({'3.7.5': {...BINARY.binaries['3.7.5'], hasRaceDetector: true}});
  for (const [seed, {faults, ...rest}] of plansOf(10, overridesFor(racing)).entries()) {
    expect(faults[0]).toMatchObject({kind: 'stalls', at: 'locks', oneIn: 1, atUs: 0, durationUs: rest.safetyUs});
    expect({...rest, faults: faults.slice(1)}).toEqual(plans[seed]);
  }
});

/** `Message.field`, and `Message.field=VALUE` for enums. */
function fieldsIn(type, value, found) {
  for (const [name, given] of Object.entries(value)) {
    const {kind, message} = codec.fieldsOf(type).get(name);
    found.add(`${type}.${name}`);
    for (const item of [given].flat()) {
      if (kind === 'enum') found.add(`${type}.${name}=${item}`);
      if (kind === 'message' && item.$ === undefined) fieldsIn(message, item, found);
    }
  }
}

function declaredIn(type, all) {
  for (const [name, {message, values}] of codec.fieldsOf(type)) {
    if (all.has(`${type}.${name}`)) continue;
    for (const suffix of ['', ...values.map((value) => `=${value}`)]) all.add(`${type}.${name}${suffix}`);
    if (message !== undefined) declaredIn(message, all);
  }
}

describe('over many seeds', () => {
  test('every RPC of the model is in the schema, and is sent', () => {
    const sent = new Set(calls.map(({rpc}) => codec.rpc(rpc).path));
    expect(Object.keys(RPCS).filter((path) => !sent.has(path))).toEqual([]);
  });

  test('every field and every value of an enum is sent', () => {
    const [found, declared] = [new Set(), new Set()];
    for (const {rpc, request = {}} of calls) fieldsIn(codec.rpc(rpc).requestType, request, found);
    for (const name of codec.names) declaredIn(codec.rpc(name).requestType, declared);
    expect([...declared].filter((name) => !found.has(name))).toEqual([]);
  });

  test('every user sends requests', () => {
    expect([...new Set(calls.map(({as = 'auto'}) => as))].sort()).toEqual([
      'alice',
      'auto',
      'bob',
      'dave',
      'forged',
      'nameless',
      'nobody',
      'stale',
    ]);
  });

  test('every entry of the tables is used, and a run has few of them', () => {
    const used = new Set([...plans, ...onModel].flatMap(({subset}) => subset));
    const entries = [TOPICS, FAULTS, SITUATIONS].flatMap(Object.entries).filter(([, {percent}]) => percent > 0);
    expect(entries.map(([name]) => name).filter((name) => !used.has(name))).toEqual([]);
    const direct = plans.filter(({through}) => through === undefined);
    // A blocked log comes only in its own situation.
    const kinds = [...Object.keys(FAULTS), 'block-log', 'no-descriptors'];
    expect(new Set(direct.flatMap(({faults}) => faults.map(({kind}) => kind)))).toEqual(new Set(kinds));
    const usual = plans.map(({subset}) => subset.filter((name) => SITUATIONS[name]?.comesLast !== true));
    expect(Math.max(...usual.map(({length}) => length))).toBeLessThanOrEqual(12);
  });

  test('a third of the runs on a binary go through its client, a tenth through a proxy, and none on the model', () => {
    const driver = {file: 'driver', sha256: '0', features: []};
    const withDriver = plansOf(400, overridesFor(onBuilds({'3.7.5': {...BINARY.binaries['3.7.5'], driver}})));
    const percentOf = (among, pattern) => among.filter(({through}) => pattern.test(through?.program)).length / 4;
    expect(percentOf(withDriver, /clientv3/)).toSatisfy((percent) => percent > 25 && percent < 40);
    expect(percentOf(withDriver, /proxy|gateway/)).toSatisfy((percent) => percent > 4 && percent < 13);
    expect([percentOf(plans, /clientv3/), percentOf(onModel, /clientv3|proxy|gateway/)]).toEqual([0, 0]);
    for (const plan of withDriver.filter(({through}) => through !== undefined)) expect(parsePlan(plan)).toEqual(plan);
  });

  test('requests and faults wait for each rare state', () => {
    const statesOf = (moves) => new Set(moves.flatMap(({when}) => when?.state ?? []));
    const frequent = ['appended', 'applied'];
    const rare = new Set(AWAITED_STATE_NAMES.filter((state) => !frequent.includes(state)));
    expect(statesOf([...plans, ...onModel].flatMap(({requests}) => requests))).toEqual(rare);
    expect(statesOf([...plans, ...onModel].flatMap(({faults}) => faults))).toEqual(rare);
  });

  test('users meet snapshots, and random requests meet an upgrade', () => {
    const has = ({requests}, wanted) => apiCallsOf(requests).some(({rpc}) => rpc === wanted);
    expect(
      onModel.some((plan) => has(plan, 'Auth/AuthEnable') && plan.subset.includes('snapshot after a partition')),
    ).toBe(true);
    expect(onModel.some((plan) => has(plan, 'KV/Txn') && plan.steps.some(({kind}) => kind === 'replace-binary'))).toBe(
      true,
    );
    expect(onModel.flatMap(({faults}) => faults).filter(({kind}) => kind === 'function' || kind === 'stalls')).toEqual(
      [],
    );
  });
});

describe('constraints', () => {
  const withCall = (call, others = {}) =>
    parsePlan(
      {
        planVersion: 1,
        cluster: {release: '3.7.5'},
        requests: [{atUs: 0, target: {who: 'all'}, calls: [call]}],
        ...others,
      },
      'x',
    );
  const allowed = (call, others) => constrained(withCall(call, others)).requests[0]?.calls[0];
  const progress = {op: 'send', rpc: 'Watch/Watch', stream: 0, request: {progress_request: {}}};

  test('a running member is not removed by a request, but an unknown one may be', () => {
    const remove = (ID) => ({op: 'call', rpc: 'Cluster/MemberRemove', request: {ID}});
    expect(allowed(remove({$: 'member', index: 1}))).toBeUndefined();
    expect(allowed(remove(5))).toEqual(remove(5));
  });

  test('a downgrade is enabled only with a target that etcd must reject', () => {
    const enable = (version) => ({op: 'call', rpc: 'Maintenance/Downgrade', request: {action: 'ENABLE', version}});
    const sent = ['3.6', '3.6.4', '3.5.0', '3.7.0', ''].filter((version) => allowed(enable(version)) !== undefined);
    expect(sent).toEqual(['3.5.0', '3.7.0', '']);
  });

  test('a known bug is avoided only in its releases, and not without exemptions', () => {
    const old = {cluster: {release: '3.5.5'}};
    expect([allowed(progress), allowed(progress, old), allowed(progress, {...old, exemptions: false})]).toEqual([
      progress,
      undefined,
      progress,
    ]);
    expect(avoidedTraffic(withCall(progress, old))).toContain('progress-requests');
    expect(avoidedTraffic(withCall(progress))).toEqual([]);
  });

  test('the options of the user count', () => {
    const release = {path: 'cluster.release', value: '3.5.5'};
    const asksForProgress = (overrides) => JSON.stringify(plansOf(8, overrides)).includes('progress_request');
    expect([asksForProgress([release]), asksForProgress([release, NO_EXEMPTIONS_OVERRIDE])]).toEqual([false, true]);
    const unsynced = plansOf(8, [{path: 'cluster.flags', value: {'unsafe-no-fsync': 'true'}}]);
    expect(JSON.stringify(unsynced.map(({faults}) => faults))).not.toContain('power-off');
  });
});

test('a run of an hour has a plan within the limits, also with an operator', () => {
  const long = plansOf(6, [{path: 'safetyUs', value: 3_600_000_000}]).map((plan) => parsePlan(plan, 'long'));
  expect(new Set(long.map(({steps}) => steps.length > 0)).size).toBe(2);
});

test('no member is added while two of four voters are down', () => {
  const plan = parsePlan(
    {planVersion: 1, cluster: {memberCount: 4, release: '3.7.5', flags: {'strict-reconfig-check': 'false'}}},
    'test',
  );
  const quorums = Array.from({length: 200}, (_, seed) => {
    const script = new Script(plan, 'all', Random.fromSeed(seed));
    new Sampler(script, {faults: [], situations: ['shutdown', 'restart', 'learner']}).next();
    const at = script.steps.findIndex(({kind}) => kind === 'add');
    return at < 0 ? [] : new Script({...plan, steps: script.steps.slice(0, at)}, 'all', script.random).up.length;
  });
  expect(new Set(quorums.flat())).toEqual(new Set([3, 4]));
});

describe('a run with three stretches', () => {
  const long = Array.from({length: 60}, (_, seed) =>
    planOf('search', {seed, overrides: overridesFor(BINARY), stretchCount: 3}),
  );
  const short = plans.slice(0, long.length);
  const ratioOf = (countIn) => {
    const sumOf = (all) => all.reduce((sum, plan) => sum + countIn(plan), 0);
    return sumOf(long) / sumOf(short);
  };

  test('is a valid plan, with more faults, kinds of moves and writes', () => {
    for (const plan of long) expect(parsePlan(plan, 'a plan')).toEqual(plan);
    expect(ratioOf(({faults}) => faults.length)).toBeGreaterThan(2);
    expect(ratioOf(({subset}) => subset.length)).toBeGreaterThan(1.7);
    expect(ratioOf(({requests}) => apiCallsOf(requests).filter(isWrite).length)).toBeGreaterThan(3);
  });

  test('has as many members as the short run of its seed, and its situations with peers in each stretch', () => {
    expect(long.map(({cluster}) => cluster.memberCount)).toEqual(short.map(({cluster}) => cluster.memberCount));
    const withPeers = ({subset}) => subset.filter((name) => SITUATIONS[name]?.needs?.includes('peers')).length;
    expect(ratioOf(withPeers)).toBeGreaterThan(2);
  });

  test('has the requests of the short run if that has large values', () => {
    const seed = plans.findIndex(({subset}) => subset.includes('large values'));
    const {requests} = planOf('search', {seed, overrides: overridesFor(BINARY), stretchCount: 3});
    expect(requests).toEqual(plans[seed].requests);
  });
});
