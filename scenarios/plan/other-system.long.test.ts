// Systems that do what POSIX allows, and a lack of descriptors. Each finding comes from a public bug of the release.
import {describe, expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {severityOf} from '../../history/findings/severity.ts';
import {nameOfFinding} from '../../runs/causes/names.ts';
import {runStored} from '../testing/plans.ts';

const FOLDERS = {'3.5.16': findRealBinaries().get('3.5.16'), '3.7.5': findCurrentBinaries().get('3.7.5')};
const SECOND = 1_000_000;
const ALL = {who: 'all'};

const call = (rpc, request = {}, more = {}) => ({op: 'call', rpc, request, ...more});

function run({cluster, world, calls = [], ...parts}, system, seed = 1) {
  const plan = {
    cluster: {release: '3.7.5', memberCount: 1, electionTicks: 5, ...cluster},
    world: {...world, system},
    traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0},
    requests: [{atUs: 1.5 * SECOND, target: ALL, calls}],
    safetyUs: 3 * SECOND,
    ...parts,
  };
  return runStored(plan, {seed, engine: onBuilds(findBuilds([{path: FOLDERS[plan.cluster.release], place: 'test'}]))});
}

const powerCut = {kind: 'power-off', atUs: 2.5 * SECOND, durationUs: 200_000, target: ALL};
const puts = call('KV/Put', {key: 'a', value: 'v'}, {times: 12});

describe.runIf(FOLDERS['3.5.16'] && FOLDERS['3.7.5'])('runs on another system', () => {
  test('lose the rename of a defragmentation, and say that this needs the system (#22999)', () => {
    const plan = {
      cluster: {release: '3.5.16', snapshotCount: 10},
      calls: [puts, call('Maintenance/Defragment'), call('KV/Put', {key: 'b'}), puts],
      faults: [powerCut],
    };
    const seeds = [1, 2, 3, 4, 5, 6];
    const [found] = seeds.flatMap((seed) => run(plan, 'strict-renames', seed).findings);
    expect(found).toMatchObject({system: 'strict-renames', message: expect.stringContaining('makes a rename durable')});
    expect(severityOf(found)).toBe('minor');
    expect(nameOfFinding(found, 'plan')).not.toBe(nameOfFinding({...found, system: undefined}, 'plan'));
  });

  test('keep the new files on which etcd is known to rely, unless the disk is strict', () => {
    const plan = {world: {powerCutLoses: ['wal']}, calls: [puts], faults: [powerCut]};
    const systemsOn = (system) => run(plan, system).findings.map((one) => one.system);
    expect(systemsOn('strict-renames')).toEqual([]);
    expect(new Set(systemsOn('strict-disk'))).toEqual(new Set(['strict-disk']));
  });

  test('measure a duration of zero with a coarse clock (#23180)', () => {
    const watches = {op: 'send', rpc: 'Watch/Watch', stream: 0, times: 8};
    const plan = {
      cluster: {goVariables: {'mvcc.maxWatchersPerSync': 2}},
      calls: [puts, {...watches, request: {create_request: {key: 'a', start_revision: 2}}}],
    };
    expect(run(plan).findings).toEqual([]);
    expect(run(plan, 'coarse-clock').findings).toMatchObject([
      {system: 'coarse-clock', error: 'non-positive interval for Ticker.Reset'},
    ]);
  });

  test('blame no system for a failure that the usual one has too', () => {
    const plan = {calls: [call('Maintenance/Alarm', {action: 7})]};
    const [found] = run(plan, 'coarse-clock').findings;
    expect([found.rule, found.system, severityOf(found)]).toEqual(['member-exited', undefined, 'availability']);
  });

  test('let close fail while a file has errors', () => {
    const fault = {kind: 'disk-error', file: 'db', call: 'unlink', oneIn: 1, atUs: SECOND, durationUs: SECOND};
    const plan = {calls: [call('Maintenance/Defragment')], faults: [{...fault, target: ALL}]};
    const {verdict, timeline} = run(plan, 'failing-close');
    expect(verdict).toBe('ok');
    expect(JSON.stringify(timeline)).toMatch(/close \S+db\S*: input\/output error/);
    expect(JSON.stringify(run(plan).timeline)).not.toContain('input/output error');
  });

  test('refuse descriptors for a while, after which a plain listener accepts again', () => {
    const faults = [
      {kind: 'no-descriptors', atUs: 1.4 * SECOND, durationUs: 300_000, target: ALL},
      {kind: 'reset-connections', atUs: 1.41 * SECOND, durationUs: 0, target: ALL},
    ];
    const {verdict, operations} = run({calls: [call('KV/Put', {key: 'late'})], faults});
    expect(verdict).toBe('ok');
    expect(operations.find(({request}) => request.key === 'late').returnUs).toBeGreaterThan(1.7 * SECOND);
  });
});
