// What the search draws only for binaries.
import {join} from 'node:path';
import {describe, expect, test} from 'vitest';
import {findCurrentBinaries} from '../../../base/testing/outside.ts';
import {findBuilds} from '../../../cluster/engines/binary/find-builds.ts';
import {buildOverride} from '../../../history/overrides.ts';
import {parsePlan} from '../../plan/plan.ts';
import {planOf} from '../../run-scenario.ts';
import {optionsBeyondModel} from './settings.ts';
import {thresholdsIn} from './thresholds.ts';

const path = findCurrentBinaries().get('3.7.5');

describe.runIf(path)('the search on a binary', () => {
  test('finds the thresholds of the storage in the symbols, and no short timer or default of a flag', () => {
    const names = [...thresholdsIn(join(path, 'etcd')).keys()];
    expect(names).toEqual(
      expect.arrayContaining(['mvcc.chanBufLen', 'mvcc.maxWatchersPerSync', 'wal.SegmentSizeBytes']),
    );
    expect(names.filter((name) => /default|interval|mmap/i.test(name))).toEqual([
      'lease.defaultLeaseCheckpointInterval',
    ]);
  });

  test('draws valid plans with crowds, and with connections that misbehave', () => {
    const overrides = [buildOverride('3.7.5', findBuilds([{path, place: path}])['3.7.5'])];
    const plans = Array.from({length: 200}, (_, seed) => planOf('search', {seed, overrides}));
    for (const plan of plans) expect(parsePlan(plan).checksProcesses).toBe(true);
    expect(new Set(plans.map(({examination}) => examination.awaitsTasks))).toEqual(new Set([true, false]));
    const measured = plans.flatMap(({requests = []}) => requests.flatMap((group) => group.measuresMemory ?? []));
    expect(new Set(measured)).toEqual(new Set(['healthy', 'cut-off']));
    const drawn = new Set(plans.flatMap(({subset}) => subset));
    for (const name of ['many watches', 'many waiters', 'failing reads', 'blocked log']) expect(drawn).toContain(name);
    const calls = plans.flatMap(({requests = []}) => requests.flatMap((group) => group.calls));
    const listeners = new Set(calls.flatMap((call) => (call.op === 'connect' ? call.listener : [])));
    expect([...listeners]).toEqual(expect.arrayContaining(['client', 'peer', 'metrics']));
  });

  test('takes a setting of 3.6 as its feature gate, and not also as its old flag', () => {
    const folder = findCurrentBinaries().get('3.6.18');
    const options = optionsBeyondModel('3.6.18', findBuilds([{path: folder, place: folder}])['3.6.18']);
    expect(options.filter((one) => /txn-?mode/i.test(Object.entries(one).join()))).toEqual([
      {'feature-gates': 'TxnModeWriteWithSharedBuffer=false'},
    ]);
  });

  test('adds voters while one is down only if etcd allows that', () => {
    const overrides = [buildOverride('3.7.5', findBuilds([{path, place: path}])['3.7.5'])];
    const plans = Array.from({length: 1_000}, (_, seed) => planOf('search', {seed, overrides}));
    const drawn = plans.filter(({subset}) => subset.includes('torn changes'));
    const isWritten = ({faults}) =>
      faults.some(({kind, target}) => kind === 'kill' && target.names?.includes('m5') && target.names.length === 3);
    const flagsOf = (among) => new Set(among.map(({cluster}) => cluster.flags['strict-reconfig-check']));
    expect(flagsOf(drawn)).toContain(undefined);
    expect(flagsOf(drawn.filter(isWritten))).toEqual(new Set(['false']));
  });
});
