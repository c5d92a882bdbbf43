// The forms of a run's script that are tried first: for a hang, for a write that is repeated, and behind a proxy.

import {expect, test} from 'vitest';
import {portable} from '../script/write-script.ts';
import {candidatesOf} from './candidates.ts';

const spec = {release: '3.7.5', flags: {}, initialCluster: [{name: 'm1', peerUrl: 'http://m1:2380'}]};
const START = {do: 'start', starts: [{member: 'm1', spec}]};
const through = (program, flags) => ({do: 'start-proxy', through: {program, flags}, members: ['m1']});
const call = (member, rpc, request, more = {revision: 1}) => ({do: 'call', member, rpc, request, ...more});
const lines = (actions) =>
  actions.slice(1).map((one) => [one.do, one.member, one.rpc, JSON.stringify(one.request)].filter(Boolean).join(' '));

test('a crowd of waiters that give up is one burst, as in etcd #20716', () => {
  const leases = Array.from({length: 20}, (_, at) => `${100 + at}`).reverse();
  const waiters = leases.map((lease) => call('m1', 'Lock/Lock', {name: 'a', lease}, {timeoutUs: 400_000}));
  const [first] = candidatesOf([START, call('m1', 'KV/Put', {key: 'a'}), ...waiters], {check: 'hangs'});
  expect(first.slice(1)).toMatchObject([
    {do: 'burst', count: 20, counted: 'lease', timeoutUs: 400_000, request: {name: 'a', lease: '100'}},
  ]);
});

test('the write that was repeated is tried alone, and then loses its response', () => {
  const writes = ['a', 'b'].map((key) => call('proxy', 'KV/Put', {key}));
  const [alone, lossy] = candidatesOf([START, through('clientv3'), ...writes], {
    rule: 'package-write-repeated',
    key: 'a',
  });
  expect(lines(alone)).toEqual(lines(lossy).toSpliced(2, 1));
  expect(lines(lossy)).toEqual([
    'start-proxy',
    'call proxy KV/Put {"key":"a"}',
    'burst proxy KV/Put {"key":"a"}',
    'call m1 KV/Range {"key":"a"}',
  ]);
  expect(lossy[3].losesResponse).toBe(true);
});

test('what an isolated proxy cannot pass on goes to the member, and a compaction overtakes it', () => {
  const isolated = [call('proxy', 'KV/Put', {key: 'a'}), call('m1', 'KV/Compact', {revision: '7'})];
  const actions = [START, through('grpc-proxy'), {do: 'isolate', isOn: true}, ...isolated];
  const last = lines(candidatesOf(actions, {rule: 'event-missed'}).at(-1));
  expect([last[2], last.at(-1)]).toEqual([
    'call m1 KV/Put {"key":"a"}',
    'call m1 KV/Compact {"revision":{"$":"revision","name":"revision4"}}',
  ]);
});

test('with leasing, no request names a revision, because the model has other ones', () => {
  const reads = [call('proxy', 'KV/Range', {key: 'a', revision: '3'}), call('proxy', 'KV/Range', {key: 'a'})];
  const all = candidatesOf([START, through('clientv3', {package: 'leasing'}), ...reads], {
    rule: 'package-answer-wrong',
  });
  expect(all.map(lines)).toEqual([['start-proxy', 'call proxy KV/Range {"key":"a"}']]);
});

test('the members of a run with TLS reach each other without it', () => {
  const secure = {...spec, initialCluster: [{name: 'm1', peerUrl: 'https://m1:2380'}]};
  expect(portable(secure)).toEqual(spec);
});
