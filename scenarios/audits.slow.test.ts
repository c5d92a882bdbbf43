// Audits find known bugs and deliberate defects, and accept only plans in which a request has one right result. scenarios.long.test.ts runs them on
// correct members, and .ci/run with a mutant for each part that 3.3 has.

import {expect, test} from 'vitest';
import {sampled} from '../base/testing/sample.ts';
import {fixableBugsIn} from './known-bugs/catalogue.ts';
import {parsePlan} from './plan/plan.ts';
import {PLAN_VERSION} from './plan/plan-schema.ts';
import {runPlan} from './plan/run-plan.ts';
import {runScenario} from './run-scenario.ts';

function planWith(part: string, cluster: object, rest: object = {}) {
  const steps = [{kind: 'wait-healthy'}, {kind: 'audit', part, rounds: 2}];
  return parsePlan(
    {
      planVersion: PLAN_VERSION,
      cluster: {release: '3.6.14', memberCount: 1, ...cluster},
      steps,
      safetyUs: 1_000_000,
      ...rest,
    },
    'plan',
  );
}

test.each([
  ['users', {release: '3.4.20'}, '3.4.22', 'permission denied"; expected success'],
  [
    'leases',
    {release: '3.5.1', flags: {'experimental-enable-lease-checkpoint': 'true'}},
    '3.5.1+13508',
    'after a checkpoint',
  ],
])('the audit of %s finds the bug of %j, and nothing in %s', (part, cluster, release, message) => {
  const findings = [1, 2, 3].flatMap((seed) => runPlan(planWith(part, cluster), {seed}).record.findings);
  expect(findings).toContainEqual(expect.objectContaining({check: 'audit', message: expect.stringContaining(message)}));
  expect(runPlan(planWith(part, {...cluster, release}), {seed: 1}).record.findings).toEqual([]);
});

test.each(sampled(['keys', 'watches', 'leases', 'users', 'members'], 2))(
  'the audit of %s is repeated after an upgrade',
  (part) => {
    const {findings, timeline} = runScenario(`audit-${part}`, {
      seed: 3,
      overrides: [{path: 'path', value: '3.5.33,3.6.14'}],
    });
    expect(findings).toEqual([]);
    expect(timeline.filter((event) => event.kind === 'note' && event.text === `audit of ${part}`)).toHaveLength(2);
  },
);

test.each([
  [{release: '3.2.32'}, {steps: [{kind: 'audit', part: 'users', rounds: 1}]}, 'etcd 3.3 or newer'],
  [{flags: {'auto-compaction-retention': '1'}}, {}, 'members without automatic compaction'],
  [{}, {traffic: {watcherCount: 1}}, 'watcherCount and leaseHolderCount 0'],
  [{}, {faults: [{kind: 'kill', atUs: 1, durationUs: 1, target: {who: 'all'}}]}, 'a cluster without faults'],
])('a plan with %j %j is rejected', (cluster, rest, need) => {
  expect(() => planWith('keys', cluster, rest)).toThrow(`an audit needs ${need}`);
});

test.each(['keys', 'watches', 'leases', 'users', 'members'])(
  'the audit of %s accepts an old release with all fixes, so causes can be proven',
  (part) => {
    const plan = planWith(part, {release: '3.5.4', memberCount: 3});
    expect(runPlan(plan, {seed: 1, fixes: fixableBugsIn(['3.5.4'])}).record.findings).toEqual([]);
  },
);

test.each([
  ['http', '3.4.0', 1],
  ['locks', '3.4.0', 1],
  ['clients', '3.4.0', 1],
  // Its full database rejects a transaction that only deletes. Most other seeds show #11651.
  ['maintenance', '3.4.0', 4],
  // Its members start together, and wait for each other's hashes.
  ['maintenance', '3.6.14', 3],
])('the audit of %s accepts a correct %s', (part, value, seed) => {
  const {findings, timeline} = runScenario(`audit-${part}`, {seed, overrides: [{path: 'cluster.release', value}]});
  expect(findings).toEqual([]);
  expect(timeline).toContainEqual(expect.objectContaining({kind: 'note', text: `audit of ${part}`}));
});

test.each([
  ['http', {release: '3.3.25'}, 'etcd 3.4 or newer'],
  ['http', {flags: {'enable-grpc-gateway': 'false'}}, '--enable-grpc-gateway=true'],
  ['maintenance', {flags: {'quota-backend-bytes': '500000'}}, '--quota-backend-bytes of 1000000 or more'],
])('the audit of %s rejects %j', (part, cluster, need) => {
  expect(() => planWith(part, cluster)).toThrow(`an audit needs ${need}`);
});

test('an audit of a cluster with a stopped member says that it was not executed', () => {
  const steps = [{kind: 'wait-healthy'}, {kind: 'stop', member: 'm3'}, {kind: 'audit', part: 'keys', rounds: 1}];
  const {verdict, findings} = runPlan(planWith('keys', {memberCount: 3}, {steps}), {seed: 1}).record;
  expect([verdict, findings[0]?.message]).toEqual(['unknown', expect.stringContaining('not executed')]);
});

test('the audit of clients takes the quorum away only after a lease was first renewed', () => {
  const overrides = [{path: 'cluster.release', value: '3.5.33'}];
  expect(runScenario('audit-clients', {seed: 6385168928000009, overrides}).findings).toEqual([]);
});

test.each([
  ['users', '20792', '3.5.27', 'request timed out'],
  ['members', '15096', '3.5.6', 'Cluster/MemberPromote'],
  ['watches', '17557', '3.5.12', 'the response to a progress request'],
])('without exemptions, the audit of %s finds #%s', (part, bug, release, text) => {
  const steps = [{kind: 'wait-healthy'}, {kind: 'audit', part, rounds: 1}];
  const plan = planWith(part, {release, memberCount: 3}, {steps, exemptions: false});
  const fixes = fixableBugsIn([release]).filter((id) => id !== bug);
  expect(runPlan(plan, {seed: 1, fixes}).record.findings[0]?.message).toContain(text);
});

test('an audit ends with the parts that can also follow a run, and reports them as its own findings', () => {
  const {findings} = runPlan(planWith('members', {memberCount: 3}), {seed: 1, plant: 'stale-read'}).record;
  expect(findings).toContainEqual(
    expect.objectContaining({rule: 'audit-forbidden', expectation: 'answered-without-quorum: a linearizable Range'}),
  );
});

test('those parts leave nothing that a later audit would not expect', () => {
  const steps = ['locks', 'watches', 'leases', 'keys'].map((part) => ({kind: 'audit', part, rounds: 1}));
  const plan = planWith('locks', {}, {steps: [{kind: 'wait-healthy'}, ...steps]});
  expect(runPlan(plan, {seed: 1}).record.findings).toEqual([]);
});
