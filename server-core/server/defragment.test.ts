// A defragmentation that runs while the member installs a received snapshot (etcd-io/etcd#20271).
import {expect, test} from 'vitest';
import type {Direction} from '../../sim/network.ts';
import {Lab, three} from './testing/lab.ts';

const SNAPSHOTS = {snapshotCount: 20, snapshotCatchUpEntries: 5};
const TO_M3: readonly Direction[] = [
  ['m1', 'm3'],
  ['m3', 'm1'],
  ['m2', 'm3'],
  ['m3', 'm2'],
];

test.each([
  ['3.5.22', ["m3 main: ServerEnded: failed to find database snapshot file (snap: snapshot file doesn't exist)"]],
  ['3.5.23', []],
])('%s: the old database replaces the received one, or the snapshot waits', (release, deaths) => {
  const lab = new Lab(three);
  lab.startAll(release, SNAPSHOTS);
  const cut = lab.world.network.cut(TO_M3);
  lab.pass(3);
  lab.put(100);
  cut.lift();
  const {maintenance} = lab.server('m3');
  const slow = {kind: 'delay', delayUs: 5_000_000} as const;
  lab.world.machine('m3').failpoints?.arm('defragBeforeRename', {action: slow});
  lab.run(() => maintenance.defragment());
  lab.pass(2);
  expect(lab.server('m3').applier.store.currentRevision).toBe(101);
  lab.kill('m3');
  lab.start('m3', release, SNAPSHOTS);
  lab.pass(8);
  expect(lab.deaths).toEqual(deaths);
  expect(lab.world.trace.acts().some(({change}) => change === '20271')).toBe(deaths.length > 0);
});
