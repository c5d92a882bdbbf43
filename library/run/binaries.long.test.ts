// Cases on real binaries in the virtual world: certificates, host names, and members that crash or never return.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {writeCertificate} from '../../cluster/engines/real/certificate.ts';
import {withCodeAt} from '../../sim/linux/testing/changed-program.ts';
import {recordOf} from '../journal/record.ts';
import {replayCase} from '../journal/replay.ts';
import {outcomeOf} from './outcome.ts';
import {runCase} from './simulate.ts';

const real = findRealBinaries();
const binary = real.get('3.5.16');
const directory = mkdtempSync(join(tmpdir(), 'etcdsim-binaries-'));
afterAll(() => rmSync(directory, {recursive: true, force: true}));

/** A member whose handler of Put begins with this machine code gets one put. */
function putOnPatched(code: number[]) {
  const file = withCodeAt(join(binary, 'etcd'), 'etcdserver.(*EtcdServer).Put', code);
  const patched = join(directory, `etcd-${code.join('-')}`);
  writeFileSync(patched, file, {mode: 0o755});
  return runCase({binary: patched, members: 1}, async ({client}) => void (await client.put('a', '1').catch(() => {})));
}

const INVALID_INSTRUCTION = [0x0f, 0x0b];

describe.runIf(real.size > 0)('binaries', () => {
  test.each([...real])('%s repeats a power cut exactly', async (_, folder) => {
    const run = () =>
      runCase({binary: folder}, async ({cluster, client}) => {
        await client.put('a', '1');
        const fault = await cluster.fault({kind: 'power-off', on: await cluster.leader()});
        fault.stop();
        await cluster.healthy();
        expect((await client.get('a')).kvs).toMatchObject([{value: '1'}]);
      });
    const [first, second] = [await run(), await run()];
    expect([first.verdict, first.failure, second.digest]).toEqual(['ok', undefined, first.digest]);
  });

  test('a case that has lacked a binary has no verdict, also if its code has caught the error', async () => {
    const run = runCase({binary, members: 1}, async ({cluster}) => {
      await cluster.members[0].restart({release: '3.6.14'}).catch(() => undefined);
      throw new Error('it was not upgraded');
    });
    await expect(run).rejects.toThrow('no binary of etcd 3.6.14');
  });

  test('certificates of peers expire by the virtual clock, and the record replays', async () => {
    writeCertificate(directory, 'peer', ['m1', 'm2', 'm3']);
    const flags = {'peer-cert-file': 'peer.crt', 'peer-key-file': 'peer.key', 'peer-trusted-ca-file': 'peer.crt'};
    const options = {binary, directory, flags, date: new Date().toISOString()};
    const run = await runCase(options, async ({cluster, client}) => {
      await client.put('a', '1');
      const [follower] = await cluster.followers();
      const inTwoDays = await cluster.fault({kind: 'clock', on: follower, step: '48h'});
      await cluster.fault({kind: 'reset-connections', on: follower});
      await cluster.sleep('500ms');
      inTwoDays.stop();
      const back = await cluster.fault({kind: 'clock', on: follower, step: '-48h'});
      back.stop();
    });
    expect([run.verdict, run.failure, run.urls.m1.peerUrl]).toEqual(['ok', undefined, 'https://m1:2380']);
    const record = recordOf(run, {title: 'TLS', name: 'tls.case.ts', options, seed: 1, isBroken: false});
    const lines = [];
    const replayed = replayCase(record, 'the record', {log: ({line}) => lines.push(line)});
    expect(replayed.sim.digest()).toBe(run.digest);
    expect(lines.join('\n')).toContain('x509: certificate has expired');
  });

  test.each([
    ['the model', {}],
    ['a binary', {binary}],
  ])('%s is not reached while its name is unknown', async (_, on) => {
    const run = await runCase(on, async ({cluster}) => {
      const [follower] = await cluster.followers();
      const connected = cluster.client({members: [follower]});
      await connected.put('a', '1');
      const fault = await cluster.fault({kind: 'unknown-host', on: follower});
      await connected.put('a', '2');
      await expect(cluster.client({members: [follower], timeout: '1s'}).put('b', '1')).rejects.toThrow();
      fault.stop();
      await cluster.client({members: [follower]}).put('b', '2');
    });
    expect([run.verdict, run.failure]).toEqual(['ok', undefined]);
  });

  test('founding members do not wait a second for each of their peers', async () => {
    const run = await runCase({binary, members: 5}, async ({client}) => void (await client.put('a', '1')));
    expect([run.verdict, run.virtualUs < 4_000_000]).toEqual(['ok', true]);
  });

  test('a case with a flag that only the model has in this release says so', async () => {
    const flags = {'snapshot-catchup-entries': 5};
    const {findings} = outcomeOf(await runCase({binary: real.get('3.4.23'), flags}, async () => undefined), {});
    expect(findings[0]).toMatchObject({kind: 'unknown', message: expect.stringContaining('3.4.23 lacks it')});
  });

  test("a crash is a finding with Go's stack", async () => {
    const {verdict, findings} = await putOnPatched(INVALID_INSTRUCTION);
    expect(verdict).toBe('violation');
    expect(findings.find(({rule}) => rule === 'member-exited').stack).toContain('(*EtcdServer).Put');
  });

  test('a thread that spins has no verdict, and is named', async () => {
    const JUMP_TO_ITSELF = [0xeb, 0xfe];
    const {verdict, findings} = await putOnPatched(JUMP_TO_ITSELF);
    expect([verdict, findings[0].rule]).toEqual(['unknown', 'thread-spins']);
    expect(findings[0].message).toContain('(*EtcdServer).Put');
  });

  test('a failure after an unknown system call has no verdict', async () => {
    const CALL_IO_URING_SETUP = [0xb8, 0xa9, 0x01, 0, 0, 0x0f, 0x05];
    const {verdict, findings} = await putOnPatched([...CALL_IO_URING_SETUP, ...INVALID_INSTRUCTION]);
    expect([verdict, findings[0].message]).toEqual(['unknown', expect.stringContaining('system call io_uring_setup')]);
  });
});
