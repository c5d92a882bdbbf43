// What members log at their start and about snapshots, and the flags that go with it. The texts are those of real servers.
import {expect, test} from 'vitest';
import type {ServerConfigInput} from './config.ts';
import type {LogLine} from './member-log.ts';
import {Lab, three} from './testing/lab.ts';

function logged(count: number, release: string, given: Partial<ServerConfigInput>) {
  const lab = new Lab(three.slice(0, count));
  const lines: LogLine[] = [];
  const options = {...given, log: (line: LogLine | string) => void (typeof line === 'object' && lines.push(line))};
  lab.startAll(release, options);
  lab.pass(4);
  const fieldsOf = (text: string) => lines.filter(({message}) => message === text).map(({fields}) => fields);
  return {lab, options, lines, fieldsOf};
}

test('the configuration and the client URL are logged', () => {
  const {fieldsOf} = logged(1, '3.6.14', {snapshotCatchUpEntries: 7, flags: {'v2-deprecation': 'gone'}});
  expect(fieldsOf('starting an etcd server')).toMatchObject([
    {
      'member-initialized': false,
      'election-timeout': '1s',
      'snapshot-catchup-entries': 7,
      'v2-deprecation': 'write-only',
    },
  ]);
  expect(fieldsOf('serving client traffic insecurely; this is strongly discouraged!')).toEqual([{address: 'm1:2379'}]);
});

test.each([
  ['3.5.17', {'enable-v2': 'true'}, []],
  ['3.5.18', {'enable-v2': 'true'}, ['--enable-v2 is deprecated in 3.5 and will be decommissioned in 3.6.']],
  ['3.6.7', {'max-snapshots': '9'}, ['--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.7.']],
  ['3.7.1', {'max-snapshots': '9'}, ['--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.']],
  ['3.6.14', {'experimental-initial-corrupt-check': 'true'}, []],
  [
    '3.6.14',
    {'experimental-corrupt-check-time': '1h'},
    [
      "--experimental-corrupt-check-time is deprecated in v3.6 and will be decommissioned in v3.7. Use '--corrupt-check-time' instead.",
    ],
  ],
])('%s with %j warns: %j', (release, flags, warnings) => {
  const {lines} = logged(1, release, {flags});
  expect(lines.filter(({caller}) => caller === 'etcdmain/config.go').map(({message}) => message)).toEqual(warnings);
});

test('a database is defragmented at the start only above the threshold', () => {
  const {lab, options, fieldsOf} = logged(1, '3.6.14', {flags: {'bootstrap-defrag-threshold-megabytes': '1'}});
  expect(fieldsOf('Skipping defragmentation')).toMatchObject([{'experimental-bootstrap-defrag-threshold': '1.0 MB'}]);
  const {backend} = lab.server('m1').applier;
  for (const value of [new Uint8Array(2 << 20), new Uint8Array(1), new Uint8Array(2)]) {
    backend.batch.put('meta', 'filler', value);
    lab.run(() => backend.commit());
  }
  expect(backend.sizeBytes).toBeGreaterThan(2 << 20);
  lab.kill('m1');
  lab.start('m1', '3.6.14', options);
  lab.pass(4);
  expect(lab.server('m1').applier.backend.sizeBytes).toBeLessThan(1 << 20);
  expect(fieldsOf('Skipping defragmentation')).toHaveLength(1);
});

test('a compaction sleeps between its batches as the flag says', () => {
  const flags = {'compaction-batch-limit': '2', 'compaction-sleep-interval': '10s'};
  const {lab, fieldsOf} = logged(1, '3.6.14', {flags});
  lab.put(3);
  lab.run(() => lab.server('m1').kv.compact({revision: 4, physical: false}));
  lab.pass(9);
  expect(fieldsOf('finished scheduled compaction')).toEqual([]);
  lab.pass(2);
  expect(fieldsOf('finished scheduled compaction')).toHaveLength(1);
});

test('--max-snapshots is how many files a purge leaves', () => {
  const {lab} = logged(1, '3.6.14', {snapshotCount: 2, flags: {'max-snapshots': '2'}});
  lab.put(30);
  lab.pass(30);
  const names = lab.world.machine('m1').disk.paths();
  expect(names.filter((name) => name.endsWith('.snap'))).toHaveLength(2);
});

test('a snapshot is logged by its sender and its receiver, and a check of compactions by the leader', () => {
  const flags = {'feature-gates': 'CompactHashCheck=true', 'compact-hash-check-time': '5s'};
  const {lab, options, fieldsOf} = logged(3, '3.6.14', {snapshotCount: 5, snapshotCatchUpEntries: 1, flags});
  lab.kill('m3');
  lab.pass(3);
  lab.put(20);
  lab.start('m3', '3.6.14', options);
  lab.pass(6);
  expect(fieldsOf('sent database snapshot')).toEqual(fieldsOf('sending database snapshot'));
  expect(fieldsOf('applySnapshot: opened snapshot backend')).toHaveLength(1);
  const index = fieldsOf('sent database snapshot')[0]?.['snapshot-index'];
  expect(fieldsOf('applied snapshot')).toMatchObject([{'current-applied-index': index}]);
  expect(fieldsOf('finished compaction hash check')[0]).toEqual({'number-of-hashes-checked': 0});
});
