// A campaign with a diff on real etcd, in shards. The diff is made up from the table of the binary.
import {readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {withCoverage} from '../../cluster/engines/binary/etcd-functions.ts';
import {runCase} from '../../library/run/simulate.ts';
import {planText} from '../../scenarios/testing/plans.ts';
import {tableOf} from '../../sim/linux/executable/go-table.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));
const [release, binary] = [...findCurrentBinaries()].at(-1) ?? [];
const FILE = 'server/etcdserver/v3_server.go';

test.runIf(binary !== undefined)('a merge reports the changed lines that its shards never ran', async () => {
  const table = tableOf(join(binary, 'etcd'));
  const [put, never] = ['Put', 'RoleDelete'].map((name) => {
    const {address} = table.functions.find((one) => one.name === `etcdserver.(*EtcdServer).${name}`);
    return table.framesAt(address)[0].line;
  });
  const hunks = [put, never].map((line) => `@@ -${line} +${line} @@\n-old\n+new\n`);
  writeFileSync(join(cwd, 'x.diff'), `--- a/${FILE}\n+++ b/${FILE}\n${hunks.join('')}`);
  writeFileSync(join(cwd, 'p.json'), planText({cluster: {memberCount: 1, release}, safetyUs: 1_500_000}));
  const options = ['--binary', binary, '--baseline', binary, '--diff', 'x.diff', '--seeds', '1..2', '--jobs', '1'];
  for (const shard of ['1', '2']) {
    const words = ['campaign', 'p.json', ...options, '--shard', `${shard}/2`, '--out', shard];
    const {code, stdout, stderr} = await startEtcdsim(words, cwd).end();
    expect(code, stdout + stderr).toBe(0);
  }
  const {stdout} = await startEtcdsim(['campaign', 'merge', '1', '2', '--out', 'all'], cwd).end();
  expect(stdout).toContain(`changed lines that were executed: 1 of 2; never ran: ${FILE}:${never}`);
  expect(readFileSync(join(cwd, 'all/changed-lines.cover'), 'utf8')).toContain(`./${FILE}:${put}.1,${put + 1}.1 1 1\n`);
});

test.runIf(binary !== undefined)('the calls of changed functions in libraries are counted', async () => {
  const counted = ['grpc.NewServer', 'grpc.Dial', 'runtime.mallocgc'];
  const {calls} = await withCoverage(counted, () => runCase({binary, members: 1}, ({client}) => client.put('a', '1')));
  expect(Object.keys(calls)).toEqual(['grpc.NewServer']);
});
