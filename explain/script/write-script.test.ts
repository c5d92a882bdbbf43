// Requests of HTTP keep their headers, and what the cluster has chosen becomes a variable there too. Faults become steps.

import {expect, test} from 'vitest';
import {Transcript} from '../../cluster/control/members/transcript.ts';
import {writeScript} from './write-script.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const spec = {release: '3.7.5', flags: {}, initialCluster: [], initialClusterState: 'new'};

function scriptOf({pages = [], timeline = [], restarts = []}) {
  const transcript = new Transcript();
  transcript.starts.push(...MEMBERS.map((member) => ({atUs: 0, member, spec})), ...restarts);
  transcript.pages.push(...pages);
  const record = {members: MEMBERS, timeline, statistics: {simulatedUs: 100}};
  return writeScript(record, transcript, 100, 'shell')
    .filter((action) => action.do !== 'identify')
    .slice(1);
}

const page = (atUs, path, body, rest, headers = {}) => ({
  ...{purpose: 'test', member: 'm1', atUs, rest},
  request: {method: 'POST', path, headers, body},
  response: {atUs, status: 200, body: ''},
});

test('a token, a lease and a peer URL in requests of the gateway', () => {
  const pages = [
    page(1, '/v3/auth/authenticate', '{}', '{"token":"abc.7"}'),
    page(2, '/v3beta/lease/grant', '{"TTL":"7"}', '{"ID":"8339663061230204187"}', {authorization: 'abc.7'}),
    page(3, '/v3/kv/put', '{"lease":"8339663061230204187"}', '{}', {authorization: 'abc.70'}),
    page(4, '/v3/cluster/member/add', '{"peerURLs":["http://elsewhere:1"]}', '{}'),
  ];
  expect(scriptOf({pages}).slice(1)).toMatchObject([
    {gatewayRpc: 'Lease/LeaseGrant', headers: {authorization: [{$: 'token', name: 'token1'}]}, body: ['{"TTL":"7"}']},
    {headers: {authorization: ['abc.70']}, body: ['{"lease":"', {$: 'lease', name: 'lease1'}, '"}']},
    {body: ['{"peerURLs":["', {$: 'url', name: 'absent1'}, '"]}']},
  ]);
});

test('a link stays cut until its last partition has ended', () => {
  const isolated = (member, atUs, untilUs) => ({kind: 'fault', fault: 'partition', members: [member], atUs, untilUs});
  const actions = scriptOf({timeline: [isolated('m1', 1, 3), isolated('m2', 2, 4)]});
  expect(
    actions.map(({links}) =>
      links
        .map((link) => link.join('-'))
        .sort()
        .join(' '),
    ),
  ).toEqual(['m1-m2 m1-m3', 'm1-m2 m1-m3 m2-m3', 'm1-m2 m2-m3', '']);
});

test('a restart in one microsecond leaves the member running', () => {
  const timeline = [{kind: 'stop', how: 'kill', member: 'm1', atUs: 5}];
  const actions = scriptOf({timeline, restarts: [{atUs: 5, member: 'm1', spec}]});
  expect(actions.map((action) => action.do)).toEqual(['stop', 'start']);
});
