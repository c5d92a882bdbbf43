// Faults at functions of etcd, in each layout of Go's table that Debian's binaries have.
import {describe, expect, onTestFinished, test, vi} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {withCoverage} from '../../cluster/engines/binary/etcd-functions.ts';
import {Specification} from '../../cluster/evidence/specification/specification.ts';
import {recordOf} from '../journal/record.ts';
import {replayCase} from '../journal/replay.ts';
import {runCase} from './simulate.ts';

const real = findRealBinaries();
const PUT = 'etcdserver.(*EtcdServer).Put';

const hitsOf = (record) => record.timeline.filter(({about}) => about?.kind === 'function-hit');
const recorded = (run) => recordOf(run, {title: 'stall', name: 'stall.case.ts', options: {}, seed: 1, isBroken: false});

describe.each([...real])('etcd %s', (_release, binary) => {
  test('serves reads while a put stalls, and shows that goroutine', async () => {
    const order = [];
    const stallPut = () =>
      runCase({binary, members: 1}, async ({cluster, client}) => {
        await cluster.fault({kind: 'function', name: PUT, on: 'm1', delay: '500ms'});
        const put = client.put('a', '1').then(() => order.push('put'));
        await cluster.sleep('100ms');
        await client.get('a');
        order.push('get');
        await put;
      });
    const {result, functions: ran} = await withCoverage([], stallPut);
    expect([result.failure, result.findings, order]).toEqual([undefined, [], ['get', 'put']]);
    expect(ran).toContain(PUT);
    expect(ran).not.toContain('etcdserver.(*EtcdServer).Compact');
    const record = recorded(result);
    const [{atUs, stack}] = hitsOf(record);
    expect(stack[0]).toMatchObject({name: PUT, file: expect.stringMatching(/v3_server\.go$/)});
    expect(replayCase(record, 'case', {}).sim.digest()).toBe(record.digest);

    const stacks = [];
    replayCase(record, 'case', {stacks: {atUs: atUs + 50_000, receive: (_member, text) => stacks.push(text)}});
    expect(stacks).toEqual([expect.stringMatching(/\[syscall\]:\n\S+\(\*EtcdServer\)\.Put\(/)]);
  });
});

test.runIf(real.size > 0).each([
  ['disk.beforeWrite', []],
  ['disk.afterSync', ['1']],
])('after a power cut at %s, the store has %j', async (name, values) => {
  const run = await runCase({binary: real.get('3.5.16'), members: 1}, async ({cluster, client}) => {
    await cluster.sleep('1s');
    const fault = await cluster.fault({kind: 'function', name, how: 'power-off', delay: 0, on: 'm1'});
    await expect(client.put('a', '1')).rejects.toThrow();
    await fault.stop();
    await cluster.sleep('5s');
    expect((await client.range({key: 'a'})).kvs.map(({value}) => value)).toEqual(values);
  });
  expect([run.failure, run.findings]).toEqual([undefined, []]);
});

test.runIf(real.size > 0)(
  'the database is compared with the model after a stall and after a defragmentation',
  async () => {
    const stored = vi.spyOn(Specification.prototype, 'stored');
    onTestFinished(() => stored.mockRestore());
    const counts = [];
    const run = await runCase({binary: real.get('3.5.16'), members: 1}, async ({cluster, client}) => {
      const putAndCount = async () => {
        await client.put('a', '1');
        await cluster.sleep('300ms');
        counts.push(stored.mock.calls.length);
      };
      await putAndCount();
      await putAndCount();
      await cluster.fault({kind: 'function', name: PUT, on: 'm1', delay: '120ms'});
      await putAndCount();
      await client.defragment();
      await putAndCount();
    });
    expect([run.failure, counts.map((count) => count - counts[0])]).toEqual([undefined, [0, 0, 1, 2]]);
    expect(stored.mock.calls.map(([, , , moment]) => moment)).toEqual(['stall', 'defragmentation', 'end']);
  },
);
