// commands/fidelity/boundaries/wal.ts: what shows the changes of the log on disk and of snapshot files.
import {must} from '../../../base/assert.ts';
import type {WAL_CHANGES} from '../../../server-core/release/ledger/wal.ts';
import type {Probes} from './probe.ts';

export const WAL_PROBES: Probes<typeof WAL_CHANGES> = {
  limitsRecords: {case: 'request-larger-than-wal-limit-14025'},
  exitsAtCutRecord: {
    show: async ({cluster, client}) => {
      await client.put('a', '1');
      await cluster.sleep('300ms');
      const [m1] = cluster.members;
      await m1.kill();
      const path = must(
        m1.files.list().findLast((name) => name.endsWith('.wal')),
        'there is a log',
      );
      const bytes = must(m1.files.read(path), 'it can be read');
      let end = bytes.length;
      while (bytes[end - 1] === 0) end--;
      m1.files.write(path, bytes.subarray(0, end - 16));
      const failure = await m1.start().catch(String);
      return failure?.includes('wal: max entry size limit exceeded') ?? false;
    },
  },
  exitsAfterPurge: {notShown: 'needs 320 MB of writes; server/raft-disk.test.ts tests it'},
  savesSnapshotFirst: {notShown: 'the member must crash between two writes'},
  reusesDefragmentationFile: {case: 'defragment-leftover-11613'},
  purgesWhileStopping: {notShown: 'the member must stop in the milliseconds of a purge'},
  namesMissingDatabase: {notShown: 'changes only the last message of a member that does not start'},
  writesJointConfState: {notShown: 'only visible in the file'},
  recordsConfState: {notShown: 'only visible in the file'},
  losesUnsyncedRecords: {
    show: async ({cluster, client}) => {
      const [member] = cluster.members;
      await member.restart({flags: {'unsafe-no-fsync': true}});
      for (const value of ['1', '2', '3', '4', '5', '6']) await client.put('a', value);
      const before = Number((await client.status()).raftIndex);
      await member.kill();
      await member.start();
      return Number((await client.status()).raftIndex) > before;
    },
  },
};
