// A sequence of compared calls, written as a case file, does the same calls again: values that servers choose are references.

import {expect, test} from 'vitest';
import {stringify} from 'yaml';
import type {Op} from '../../../cluster/protocol/generator/call-sequence.ts';
import {loadCodec} from '../../../cluster/protocol/generator/codec.ts';
import {loadData} from '../../../library/file/load-case.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {compare, world} from '../testing/compared-worlds.ts';
import {asCaseFile} from './as-case.ts';

const codec = loadCodec();
const call = (rpc: string, request: object): Op => ({op: 'call', rpc, member: 0, as: 'auto', request}) as Op;
/** The plan as a case file, after two simulated clusters have executed it. */
async function written(plan: readonly Op[]): Promise<string> {
  const {made = [], sides} = await compare(plan, [await world(1), await world(2)]);
  const head = {title: 'as a case', cluster: {members: 1, release: '3.5.16'}};
  return stringify(asCaseFile(codec, {made, memberIds: sides[0].bindings.memberIds}, head));
}

test('leases, transactions, errors and long values', async () => {
  const lease = {$: 'lease', slot: 0};
  const compare = {key: 'b', target: 'VERSION', result: 'EQUAL', version: '0'};
  const text = await written([
    {...call('Lease/LeaseGrant', {TTL: '60'}), bind: {kind: 'lease', slot: 0}} as Op,
    call('KV/Put', {key: 'a', value: 'x'.repeat(500), lease}),
    call('KV/Txn', {compare: [compare], success: [{request_put: {key: 'b', value: '1', lease}}]}),
    call('KV/Put', {key: '', value: '1'}),
    call('Lease/LeaseRevoke', {ID: lease}),
  ]);
  expect(text).toContain('lease: $answer1.id');
  expect(text).toContain('valueSize: 500');
  expect(text).toContain('error: "etcdserver: key is not provided"');
  const [one] = loadData('one.yaml', text);
  if (one === undefined) throw new Error('the file has no case');
  const run = await runCase(one.options, one.run);
  expect([run.failure, run.findings]).toEqual([undefined, []]);
  expect(run.calls.length).toBe(5);
});

test('a wait for something that the server does in the background is a step', async () => {
  const text = await written([
    call('KV/Put', {key: 'a'}),
    call('KV/Compact', {revision: 2}),
    call('Maintenance/Hash', {}),
  ]);
  expect(text).toContain('- sleep: 250');
});

test('a restarted member', async () => {
  const text = await written([
    call('KV/Put', {key: 'a'}),
    {op: 'restart', member: 0, how: 'kill'},
    {op: 'restart', member: 0, how: 'stop', release: '3.5.21'},
    call('KV/Range', {key: 'a'}),
  ]);
  const [one] = loadData('one.yaml', text);
  if (one === undefined) throw new Error('the file has no case');
  const run = await runCase(one.options, one.run);
  expect([run.failure, run.findings]).toEqual([undefined, []]);
  expect(text).toContain('kill: $node0');
  expect(text).toContain('release: 3.5.21');
});
