// Steps of an operator change what is allowed: a restored cluster has lost writes and starts at another revision, without being wrong.
import {describe, expect, test} from 'vitest';
import {checkHistory} from '../../checkers/check-history.ts';
import {revisionOf} from '../../history/operation.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import {runScenario} from '../run-scenario.ts';
import {passUntil} from '../testing/plans.ts';

const wait = {kind: 'wait-healthy'};
const pause = {kind: 'traffic', flow: 'pause'};
const resume = {kind: 'traffic', flow: 'resume'};
const save = {kind: 'snapshot-save', member: 'm1'};
const restore = {kind: 'snapshot-restore', members: ['m4', 'm5', 'm6'], release: '3.6.0'};

/** The checks with findings, in the run and in `etcdsim check` of its record. */
function checksOf(steps: readonly object[], accept?: readonly object[]): (readonly string[])[] {
  const overrides = [
    {path: 'cluster.memberCount', value: 3},
    {path: 'cluster.release', value: restore.release},
    {path: 'traffic.watcherCount', value: 2},
    {path: 'steps', value: steps},
    ...(accept === undefined ? [] : [{path: 'accept', value: accept}]),
  ];
  const record = runScenario('healthy', {seed: 1, overrides});
  const checked = checkHistory(encodeRunRecord(record), {place: 'run.json'});
  return [record.findings, checked.findings].map((findings) => findings.map(({check}) => check));
}

describe('snapshot restore', () => {
  test.each([
    ['1000000000, after the last write', 1_000_000_000, [pause]],
    ['1000, with writes after the snapshot, which are lost', 1000, []],
  ])('--bump-revision %s', (_name, bumpRevision, before) => {
    const restoring = {...restore, bumpRevision, markCompacted: true};
    const steps = [wait, ...before, save, {kind: 'wait', us: 500_000}, restoring, wait, resume];
    expect(checksOf(steps)).toEqual([[], []]);
  });

  test('without it, revisions after the snapshot have two meanings, which a plan can accept', () => {
    const steps = [wait, save, {kind: 'wait', us: 500_000}, restore, wait, resume];
    expect(checksOf(steps)).toEqual([['revision-reuse'], ['revision-reuse']]);
    expect(checksOf(steps, [{check: 'revision-reuse', why: 'an old backup'}])).toEqual([[], []]);
  });
});

describe('--force-new-cluster uses revisions again, which is no finding', () => {
  const force = {kind: 'force-new-cluster', member: 'm1'};
  const hasLostWrites = ({initial, earlier, operations}) =>
    operations.some((one) => one.returnUs <= earlier[0].untilUs && revisionOf(one) > initial.revision);
  const plan = {
    cluster: {release: '3.6.14', flags: {'backend-batch-interval': '5s'}},
    traffic: {clientCount: 3, operationsPerSecond: 50, watcherCount: 2, leaseHolderCount: 1},
    safetyUs: 1_000_000,
  };

  // A real member of 3.6.14 does the same if it is killed right after a put.
  test('after a power failure of its member', () => {
    const faults = [
      {kind: 'power-off', atUs: 0, durationUs: 100_000, target: {who: 'same'}, when: {step: 'stop', afterUs: 1}},
    ];
    const steps = [wait, {kind: 'wait', us: 500_000}, pause, wait, {kind: 'stop', member: 'm1'}, force, wait, resume];
    const record = passUntil({...plan, faults, steps}, hasLostWrites);
    const findings = [{check: 'revision-reuse', rule: 'revision-reused', kind: 'violation', message: 'two meanings'}];
    const stored = encodeRunRecord({...record, verdict: 'violation', findings});
    expect(checkHistory(stored, {place: 'run.json'}).verdict).toBe('ok');
  });

  test('after its member was down while the others wrote', () => {
    const steps = [wait, {kind: 'stop', member: 'm1'}, {kind: 'wait', us: 4_000_000}, force, wait];
    passUntil({...plan, steps}, hasLostWrites);
  });
});
