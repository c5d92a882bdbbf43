// A case can do what the engine can: the tables of both are compared, and each way is used once.
import assert from 'node:assert/strict';
import {expect, test} from 'vitest';
import {STEP_KINDS} from '../../cluster/setup/steps/steps.ts';
import {asCaseFile} from '../../explain/shrink/as-case.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {watchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {declaredClient, VERBS} from '../file/case-file.ts';
import {loadData} from '../file/load-case.ts';
import {recordOf} from '../journal/record.ts';
import {replayCase} from '../journal/replay.ts';
import {METHODS, OTHER_RPCS, STEPS} from '../testing/engine-tables.ts';
import {CLIENT_OPTIONS} from './client-options.ts';
import {outcomeOf} from './outcome.ts';
import {NESTED, RPC_VERBS} from './rpcs.ts';
import {runCase} from './simulate.ts';

const NO_LEADER = {message: 'etcdserver: no leader'};

/** The case passes, and its journal alone gives the same run. */
async function passes(options, body) {
  const run = await runCase(options, body);
  expect(outcomeOf(run, options).reason).toBe('');
  const record = JSON.parse(JSON.stringify(recordOf(run, {title: 't', name: 't', options, seed: 1, isBroken: false})));
  expect(replayCase(record, 't', {}).sim.digest()).toBe(run.digest);
  return run;
}

function passesYaml(text: string) {
  const [{options, run}] = loadData('t.yaml', `title: t\n${text}`);
  return passes(options, run);
}

test('each step of plans, each RPC and each method has its verbs', () => {
  expect(Object.keys(STEPS).sort()).toEqual([...STEP_KINDS].sort());
  expect([...RPC_VERBS.values(), ...Object.keys(OTHER_RPCS)].sort()).toEqual(Object.keys(RPCS).sort());
  const ways = [STEPS, OTHER_RPCS, METHODS].flatMap(Object.entries);
  const verbs = ways.flatMap(([name, way]) => (way === true ? [name] : Array.isArray(way) ? way : []));
  expect([...verbs, ...RPC_VERBS.keys()].filter((verb) => !(verb in VERBS))).toEqual([]);
});

test('case files have each field of a watch, each option of a client, and each message in a request', () => {
  expect(Object.keys(VERBS.createWatch.shape)).toEqual(expect.arrayContaining(Object.keys(watchCreateRequest.make())));
  expect([...Object.keys(declaredClient.shape), 'members'].sort()).toEqual([...CLIENT_OPTIONS].sort());
  const fields = [...RPC_VERBS.values()].flatMap((method) => Object.entries(RPCS[method].request.make()));
  const nested = fields.filter(([, zero]) => zero === undefined).map(([name]) => name);
  expect(new Set(nested)).toEqual(new Set(Object.keys(NESTED)));
});

test('on a member without a quorum, only what requires a leader ends; the other watch continues later', async () => {
  const {journal} = await passes({release: '3.5.16'}, async ({cluster, client}) => {
    const [cut] = await cluster.followers();
    const strict = cluster.client({members: [cut], requireLeader: true});
    const [silent, ending] = [cut.client.watch('a'), cut.client.watch('a', {requireLeader: true})];
    const [responses, stream] = [strict.watchResponses('a'), strict.watchStream()];
    const renewal = (await strict.lease(60)).keepAlive();
    await Promise.all([silent.created(), ending.created(), responses.next()]);
    await cluster.sleep('1s');
    const partition = await cluster.fault({kind: 'partition', on: cut});
    for (const one of [ending, responses, stream]) await assert.rejects(one.next(), NO_LEADER);
    assert.equal(await renewal.ended, 'no-leader');
    await assert.rejects(strict.put('a', '0'), {...NO_LEADER, effect: 'none'});
    await assert.rejects(cut.client.with({requireLeader: true, timeout: '9s'}).status(), NO_LEADER);
    await assert.rejects(strict.with({requireLeader: false, timeout: '1s'}).get('a'), /deadline exceeded/);
    assert.equal((await cut.client.get('a', {serializable: true})).count, 0);
    partition.stop();
    await cluster.healthy();
    await client.put('a', '1');
    assert.equal((await silent.next()).value.kv.value, '1');
  });
  const entries = journal.filter(({input}) => ['open-client', 'watch', 'call'].includes(input.do));
  const plan = {title: 't', cluster: {m1: '3.5.16'}};
  const {steps} = asCaseFile(entries, {plan, seed: 1, owners: new Map(), unitUs: undefined});
  expect(steps).toContainEqual({watch: {key: 'a'}, requireLeader: true});
  expect(steps).toContainEqual({status: {}, requireLeader: true, timeout: '9000000us'});
});

test('the same in a case file', () =>
  passesYaml(`
clients: {strict: {requireLeader: true}}
steps:
  - {member: follower, as: cut}
  - {watch: {key: a}, on: $cut, as: silent}
  - {watch: {key: a}, on: $cut, requireLeader: true, as: ending}
  - {created: $ending, expect: 1}
  - {fault: {kind: partition, on: $cut}, as: partition}
  - {nextEvent: $ending, expect: {error: no leader}}
  - {nextEvent: $silent, timeout: 10s, expect: {error: deadline exceeded}}
  - {put: {key: a, value: x}, on: $cut, client: strict, expect: {error: no leader}}
  - {put: {key: a, value: y}, on: leader}
  - end: $partition
  - sleep: 30s
  - {nextEvent: $silent, timeout: 1s, expect: {kv: {value: y}}}`));

test('watches with ids, fragments and progress on one stream, which the checks see', async () => {
  const {evidence} = await passesYaml(`
cluster: {members: 1, release: 3.5.33, flags: {max-request-bytes: 400000}}
steps:
  - {repeat: 3, step: {put: {key: a, valueSize: 350000}}}
  - {watchStream: {}, as: s}
  - createWatch: {stream: $s, key: a, watchId: 7, startRevision: 2, fragment: true}
  - {nextEvent: $s, expect: {watchId: 7, created: true}}
  - {nextEvent: $s, expect: {watchId: 7, fragment: true}}
  - {nextEvent: $s, expect: {fragment: false}, within: 1s}
  - createWatch: {stream: $s, key: b, watchId: 7}
  - {nextEvent: $s, expect: {canceled: true}}
  - requestProgress: {stream: $s}
  - {nextEvent: $s, expect: {watchId: -1, header: {revision: 4}}}
  - cancelWatch: {stream: $s, watchId: 7}
  - {nextEvent: $s, expect: {watchId: 7, canceled: true}}
  - createWatch: {stream: $s, key: c}
  - {watch: {key: b, fragment: true}, as: w}
  - created: $w
  - requestProgress: {}
  - {nextProgress: $w, expect: 4}`);
  expect(evidence.watches.map(({request}) => request.key).sort()).toEqual(['a', 'b', 'b', 'c']);
});

test('the other streams, renewals, conditions on ranges, and traffic', async () => {
  const {evidence} = await passesYaml(`
cluster: {members: 1, release: 3.7.1}
steps:
  - {leaseGrant: {ttl: 3}, as: lease}
  - {keepAliveOnce: {id: $lease.id}, expect: {ttl: 3}}
  - {keepAlive: {id: $lease.id}, as: renewal}
  - campaign: {name: e, lease: $lease.id, value: first}
  - {observe: {name: e}, as: leaders}
  - {nextEvent: $leaders, expect: {kv: {value: first}}}
  - {healthWatch: {}, as: health}
  - {nextEvent: $health, expect: {status: serving}}
  - end: $health
  - sleep: 10s
  - {rangeStream: {key: e, prefix: true}, as: range}
  - {nextEvent: $range, expect: {rangeResponse: {count: 1}}}
  - {txn: {if: [{key: e, prefix: true, version: 0}]}, expect: {succeeded: false}}
  - {txn: {if: [{key: e, version: 0}]}, expect: {succeeded: true}}
  - end: $renewal
  - {ended: $renewal, expect: cancelled}
  - {traffic: {weights: {delete: 1}, rate: 10}, as: traffic}
  - sleep: 2s
  - pauseTraffic: $traffic
  - stepClock: {member: m1, by: -10s}`);
  const drawn = evidence.operations.filter(({client}) => client >= 1_000);
  expect(new Set(drawn.map(({request}) => request.kind))).toEqual(new Set(['delete-range']));
});

test('a lock that is tried, waited for in vain, and lost', () =>
  passes({members: 1}, async ({cluster, client}) => {
    const lock = await client.tryLock('l', {ttl: 5});
    await assert.rejects(client.tryLock('l'), /Locked by another session/);
    await assert.rejects(client.with({timeout: '2s'}).lock('l'), /deadline exceeded/);
    await cluster.client().leaseRevoke({id: (await client.get(lock.key)).kvs[0].lease});
    assert.equal(await lock.ended(), 'expired');
  }));

test('clients that find other members, and notice a silent one by pings', () =>
  passes({}, async ({cluster, client}) => {
    const [one, other] = await cluster.followers();
    const pinging = cluster.client({members: [one], keepAlive: {time: '10s', timeout: '1s'}});
    const [syncing, moved] = [
      cluster.client({members: [one], autoSyncInterval: '1s'}),
      cluster.client({members: [one]}),
    ];
    const stream = pinging.watchStream();
    await cluster.sleep('3s');
    await one.pause();
    const startMs = Date.now();
    await assert.rejects(stream.next(), /connection broke/);
    assert.ok(Date.now() - startMs < 15_000);
    await one.kill();
    await moved.setEndpoints([other]);
    for (const used of [syncing, moved, client]) await used.get('a');
  }));

test('a member is killed in the state that the case waits for', async () => {
  await passes({}, async ({cluster}) => {
    const leader = await cluster.leader();
    const appended = cluster.reached('appended', {on: leader});
    const put = leader.client.with({timeout: '2s'}).put('a', '1');
    await (await appended).kill();
    await assert.rejects(put);
    assert.notEqual(await cluster.reached('elected'), leader);
    await assert.rejects(cluster.reached('snapshot-sent', {within: '1s'}), /not reached within 1s/);
  });
});

// Real members of 3.5.16 do the same.
test.each([
  ['', '{exited: {member: $one, message: is out of range}}'],
  [', members: [m3]', '{memberList: {}, on: $one, expect: {members: {length: 1}}}'],
  [', token: other', '{get: {key: a}, on: $one, timeout: 9s, expect: {error: deadline exceeded}}'],
])('one member of a running cluster is restored%s', (options, result) =>
  passesYaml(`
cluster: {release: 3.5.16}
steps:
  - {member: m3, as: one}
  - {stop: $one}
  - {leader: {}}
  - {start: $one}
  - {put: {key: a, value: old}, on: $one}
  - {snapshot: $one, as: saved}
  - stop: $one
  - restoreMember: {member: $one, from: $saved${options}}
  - start: {member: $one, wait: false}
  - ${result}
  - kill: $one`),
);

test('a damaged value raises the alarm', () =>
  passesYaml(`
cluster: {release: 3.5.33, flags: {experimental-corrupt-check-time: 2s}}
steps:
  - put: {key: a, value: a value to damage}
  - {member: follower, as: bad}
  - {get: {key: a}, on: $bad}
  - stop: $bad
  - damageValue: {member: $bad, value: a value to damage}
  - start: $bad
  - {alarm: {}, on: leader, expect: {alarms: [{alarm: corrupt}]}, within: 30s}
  - {remove: $bad, within: 30s}`));

test.each([
  ['{kill: m1, requireLeader: true}', 'step 2 (kill): requireLeader is for the calls of a client'],
  ['{nextEvent: $put}', 'step 2 (nextEvent): the reference names a result that has no next()'],
  ['{traffic: {weights: {put: 0}}}', 'at least one above 0'],
  ['{restoreMember: {member: m1, from: $put}}', 'm1 is running; stop it before'],
])('%s is a mistake in the case', (step, message) =>
  expect(passesYaml(`cluster: {members: 1}\nsteps: [{put: {key: a}, as: put}, ${step}]`)).rejects.toThrow(message),
);
