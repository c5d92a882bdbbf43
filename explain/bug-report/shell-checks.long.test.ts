// jq accepts the response that has the facts, as etcd's gateway writes it, and no other.
import {spawnSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {findJq} from '../../base/testing/outside.ts';
import {responseCheck} from './shell-checks.ts';

const LEASE = {$: 'lease', name: 'lease1'};

test.runIf(findJq()).each([
  ['count', ['kvs'], 0, {}, {kvs: [{}]}],
  ['presence', ['prev_kv'], true, {prev_kv: {}}, {}],
  ['bool', ['more'], false, {}, {more: true}],
  ['number', ['header', 'revision'], '3', {header: {revision: '3'}}, {header: {revision: '4'}}],
  ['number', ['TTL'], '0', {result: {}}, {result: {TTL: '5'}}],
  ['number', ['kvs', 0, 'lease'], LEASE, {kvs: [{lease: '255'}]}, {kvs: [{}]}],
  ['bytes', ['kvs', 0, 'value'], "'\u00ff", {kvs: [{value: 'J/8='}]}, {}],
  ['keys', ['keys'], ['a', 'b'], {keys: ['Yg==', 'YQ==']}, {keys: ['YQ==']}],
  ['leases', ['leases'], [LEASE], {leases: [{ID: '255'}]}, {}],
])('%s at %s', (kind, path, value, right, wrong) => {
  const script = `lease1=ff; jq -e ${responseCheck([{kind, path, value}])}`;
  const statusFor = (response) => spawnSync('bash', ['-c', script], {input: JSON.stringify(response)}).status;
  expect([right, wrong].map(statusFor)).toEqual([0, 1]);
});
