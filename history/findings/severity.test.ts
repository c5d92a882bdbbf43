import {expect, test} from 'vitest';
import {RULES} from './rules.ts';
import {severityOf} from './severity.ts';

const DENIED = 'PermissionDenied: etcdserver: permission denied';

test.each([
  ['access-without-permission', {}, 'security'],
  ['refused-caller-answered', {}, 'security'],
  ['access-without-permission', {program: 'grpc-proxy'}, 'security'],
  ['audit-wrong-result', {expectation: 'snapshot-permission: permission denied'}, 'security'],
  ['audit-wrong-result', {expectation: 'snapshot-permission: permission denied', error: 'EOF'}, 'data'],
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
  ['response-differs', {reason: 'hash of Maintenance'}, 'minor'],
])('%s with %j is %s', (rule, fields, severity) => {
  expect(severityOf({rule, check: RULES[rule].check, message: '', ...fields})).toBe(severity);
});
