import {describe, expect, it} from 'vitest';
import {findBuildWithDriver} from '../../cluster/engines/binary/driver/testing/with-driver.ts';
import {onBuilds} from '../../history/engine.ts';
import {INTERMEDIARIES} from '../../history/through.ts';
import {usesDriver} from '../../history/uses-driver.ts';
import {recordOf} from '../journal/record.ts';
import {replayCase} from '../journal/replay.ts';
import {runCase} from './simulate.ts';

const build = await findBuildWithDriver('3.7.5');
const run = (options, body) => runCase({members: 1, engine: onBuilds({'3.7.5': build}), ...options}, body);
const puts = ({evidence}) => evidence.operations.filter(({request}) => request.kind === 'put');

it.each([
  [{through: 'grpc-proxy'}, /through grpc-proxy need real members.*--binary/],
  [{through: 'gateway', etcd: {'3.7.5': '/etcd'}}, /through gateway need real members/],
  [{through: 'proxy'}, /through: use one of clientv3, grpc-proxy, gateway/],
])('rejects %j', async (options, message) => {
  await expect(runCase(options, async () => {})).rejects.toThrow(message);
});

describe.skipIf(build === undefined)('a case with a client or proxy of etcd', () => {
  it.each(INTERMEDIARIES)('goes through %s, which a fault can hit, and its journal replays', async (through) => {
    const done = await run({through}, async ({cluster, client}) => {
      const watch = client.watch('a');
      await watch.created();
      await client.put('a', '1');
      await cluster.fault({kind: 'kill', on: through, for: '2s'});
      await expect(client.with({timeout: '500ms'}).get('a')).rejects.toThrow();
      await cluster.eventually(() => client.get('a'));
      expect((await watch.next()).value.kv.value).toBe('1');
    });
    expect([done.failure, done.findings]).toEqual([undefined, []]);
    expect(puts(done)).toHaveLength(1);
    const record = recordOf(done, {title: 'through', name: 'through', options: {}, seed: 1});
    expect(usesDriver(record.plan)).toBe(through === 'clientv3');
    expect(replayCase(record, 'the record', {}).fingerprint.digest).toBe(done.digest);
  });

  it('finds that grpc-proxy replaces the id of a watch (#21880)', async () => {
    const withId = async ({client}) => {
      const stream = client.watchStream();
      stream.createWatch('a', {watchId: 7});
      await stream.next();
    };
    const {findings} = await run({through: 'grpc-proxy'}, withId);
    expect(findings).toMatchObject([{rule: 'watch-id-replaced', program: 'grpc-proxy'}]);
    expect((await run({through: 'clientv3'}, withId)).findings).toEqual([]);
  });

  it('gives the program its flags', async () => {
    const through = {program: 'grpc-proxy', flags: {colour: true}};
    await expect(run({through}, async () => {})).rejects.toThrow(/grpc-proxy rejects its flags.*colour/);
  });

  it('records a call once if it goes through a program that the case has started', async () => {
    const done = await run({}, async ({cluster, client}) => {
      const args = ['grpc-proxy', 'start', '--endpoints=m1:2379', '--listen-addr=127.0.0.1:2379'];
      const relay = cluster.exec([build.file, ...args], {name: 'relay'});
      await cluster.sleep('1s');
      await client.setEndpoints([relay]);
      await client.put('a', '1');
      await client.setEndpoints(cluster.members);
      await client.put('a', '2');
    });
    expect([done.failure, done.findings]).toEqual([undefined, []]);
    expect(puts(done).map(({request}) => request.value)).toEqual(['1', '2']);
  });
});
