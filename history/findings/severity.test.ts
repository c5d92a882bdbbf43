import {expect, test} from 'vitest';
import {finding} from './finding.ts';
import {RULES} from './rules.ts';
import {identityOf} from './same-failure.ts';
import {severityOf} from './severity.ts';

const DENIED = 'PermissionDenied: etcdserver: permission denied';

test.each([
  ['access-without-permission', {}, 'security'],
  ['refused-caller-answered', {}, 'security'],
  ['access-without-permission', {program: 'grpc-proxy'}, 'security'],
  ['audit-wrong-result', {expectation: 'snapshot-permission: permission denied'}, 'security'],
  ['audit-wrong-result', {expectation: 'snapshot-permission: permission denied', error: 'EOF'}, 'availability'],
  ['audit-wrong-result', {expectation: 'put: ok', error: 'etcdserver: user name is empty'}, 'availability'],
  ['audit-wrong-result', {expectation: 'put: requested lease not found'}, 'data'],
  ['request-not-rejected', {error: DENIED}, 'security'],
  ['request-not-rejected', {error: 'etcdserver: requested lease not found'}, 'data'],
  ['write-lost-at-end', {}, 'data'],
  ['keys-differ', {}, 'data'],
  ['write-repeated', {program: 'clientv3'}, 'data'],
  ['package-answer-wrong', {program: 'clientv3', detail: 'leasing KV/Range value'}, 'data'],
  ['stale-read', {program: 'gateway'}, 'data'],
  ['member-exited', {}, 'availability'],
  ['service-hangs', {}, 'availability'],
  ['denied-despite-permission', {}, 'availability'],
  ['intermediary-exited', {program: 'clientv3'}, 'availability'],
  ['intermediary-exited', {program: 'grpc-proxy'}, 'minor'],
  ['stale-read', {program: 'clientv3', package: 'cache'}, 'minor'],
  ['cache-not-ready', {program: 'clientv3', detail: 'cache'}, 'minor'],
  ['goroutines-leak', {}, 'minor'],
  ['panic-recovered', {}, 'minor'],
  ['half-request-kept', {}, 'minor'],
  ['half-request-kept', {needsNoCertificate: true}, 'security'],
  ['member-exited', {needsNoCertificate: true}, 'security'],
  ['intermediary-exited', {program: 'grpc-proxy', needsNoCertificate: true}, 'minor'],
  ['response-differs', {reason: 'hash of Maintenance'}, 'minor'],
])('%s with %j is %s', (rule, fields, severity) => {
  expect(severityOf({rule, check: RULES[rule].check, message: '', ...fields})).toBe(severity);
});

const goroutine = (...names) => ['goroutine 7 [running]:', ...names.map((name) => `${name}(...)\n\ta.go:1`)].join('\n');
const HANDSHAKE = goroutine('main.verify', 'crypto/tls.(*Conn).serverHandshake');
const REQUEST = goroutine('go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).Range');

test.each([
  ['in the handshake', `panic: x\n\n${HANDSHAKE}\n\n${REQUEST}`, 'security'],
  ['in the check of a CRL', goroutine('transport.checkCRL', 'transport.(*tlsListener).acceptLoop.func2'), 'security'],
  ['in a request, beside a handshake', `panic: x\n\n${REQUEST}\n\n${HANDSHAKE}`, 'availability'],
  ['as a client of a peer', goroutine('crypto/tls.(*Conn).clientHandshake'), 'availability'],
])('a crash %s', (_, stack, severity) => {
  const exit = finding('member-exited', {member: 'm1', release: '3.7.5', error: 'x', stack});
  expect(severityOf(identityOf(exit))).toBe(severity);
});

test('a refused request is not about data', () => {
  const refusals = Object.keys(RULES).filter((rule) => /(?<!not-|candidate-)rejected|denied/.test(rule));
  expect(refusals.length).toBeGreaterThan(10);
  expect(refusals.filter((rule) => severityOf({rule, check: RULES[rule].check, message: ''}) === 'data')).toEqual([]);
});
