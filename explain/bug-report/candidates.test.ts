// The forms of a run's script that are tried first: for a hang, for a write that is repeated, and behind a proxy.

import {expect, test} from 'vitest';
import {portable} from '../script/write-script.ts';
import {candidatesOf} from './candidates.ts';
import {eventsFact} from './facts.ts';

const spec = {release: '3.7.5', flags: {}, initialCluster: [{name: 'm1', peerUrl: 'http://m1:2380'}]};
const START = {do: 'start', starts: [{member: 'm1', spec}]};
const through = (program, flags) => ({do: 'start-proxy', through: {program, flags}, members: ['m1']});
const call = (member, rpc, request, more = {revision: 1}) => ({do: 'call', member, rpc, request, ...more});
const lines = (actions) =>
  actions.slice(1).map((one) => [one.do, one.member, one.rpc, JSON.stringify(one.request)].filter(Boolean).join(' '));

test('a crowd of waiters that give up is one burst, as in etcd #20716', () => {
  const leases = Array.from({length: 20}, (_, at) => `${100 + at}`).reverse();
  const waiters = leases.map((lease) => call('m1', 'Lock/Lock', {name: 'a', lease}, {timeoutUs: 400_000}));
  const [first] = candidatesOf([START, call('m1', 'KV/Put', {key: 'a'}), ...waiters], {
    check: 'hangs',
    rule: 'service-hangs',
  });
  expect(first.slice(1)).toMatchObject([
    {do: 'burst', count: 20, counted: 'lease', timeoutUs: 400_000, request: {name: 'a', lease: '100'}},
  ]);
});

test('the write that was repeated is tried alone, and then loses its response', () => {
  const writes = ['a', 'b'].map((key) => call('proxy', 'KV/Put', {key}));
  const [alone, lossy] = candidatesOf([START, through('clientv3'), ...writes], {
    check: 'client-packages',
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
  const last = lines(candidatesOf(actions, {check: 'watch-reliable', rule: 'event-missed'}).at(-1));
  expect([last[2], last.at(-1)]).toEqual([
    'call m1 KV/Put {"key":"a"}',
    'call m1 KV/Compact {"revision":{"$":"revision","name":"revision4"}}',
  ]);
});

test('with leasing, no request names a revision, because the model has other ones', () => {
  const reads = [call('proxy', 'KV/Range', {key: 'a', revision: '3'}), call('proxy', 'KV/Range', {key: 'a'})];
  const all = candidatesOf([START, through('clientv3', {package: 'leasing'}), ...reads], {
    check: 'client-packages',
    rule: 'package-answer-wrong',
  });
  const ofProxy = all.flatMap(lines).filter((line) => line.startsWith('call proxy'));
  expect(new Set(ofProxy)).toEqual(new Set(['call proxy KV/Range {"key":"a"}']));
});

test('a run with too many requests is tried with those that its finding is about', () => {
  const others = Array.from({length: 3_000}, (_, at) => call('m1', 'KV/Put', {key: `${at}`}));
  const own = [call('m1', 'Lease/LeaseGrant', {ID: '7'}), call('m1', 'Lock/Lock', {name: 'a', lease: '7'})];
  const all = candidatesOf([START, ...others, ...own], {check: 'hangs', rule: 'service-hangs', rpc: 'Lock/Lock'});
  expect(all.map(lines)).toEqual([lines([START, ...own])]);
});

test('many like watches are requested at once, as in etcd #22294', () => {
  const watch = {do: 'watch', stream: 1, member: 'm1', rpc: 'Watch/Watch', request: {create_request: {key: 'a'}}};
  const watches = Array.from({length: 600}, () => ({...watch}));
  const [first] = candidatesOf([START, ...watches], {check: 'watch-end', rule: 'response-after-end'});
  expect(first.slice(1)).toEqual([{...watch, count: 600}]);
  const ends = watches.flatMap((_, id) => Array(id < 598 ? 1 : 2).fill({watch_id: id, compact_revision: 4}));
  expect(eventsFact(ends).value).toEqual([0, 598, 598].map((id) => `watch ${id}: compacted at revision 4`));
});

test('an outage of the client stands in for the faults of its members', () => {
  const restart = [{do: 'stop', member: 'm1'}, START];
  const actions = [START, through('clientv3'), call('proxy', 'KV/Range', {key: 'a'}), ...restart];
  const [, second] = candidatesOf(actions, {check: 'client-cleanup', rule: 'context-outlived'});
  const kinds = second.slice(2).map((one) => one.rpc ?? one.do);
  expect(kinds).toEqual(['KV/Range', 'isolate', 'KV/Put', 'KV/Put', 'KV/Compact', 'isolate']);
});

test('the members of a run with TLS reach each other without it', () => {
  const secure = {...spec, initialCluster: [{name: 'm1', peerUrl: 'https://m1:2380'}]};
  expect(portable(secure)).toEqual(spec);
});
