// commands/fidelity/boundaries/snapshot.ts: what shows the changes of snapshots.

import {leaveReceivedDatabase} from '../../../scenarios/cases/received-database.ts';
import type {SNAPSHOT_CHANGES} from '../../../server-core/release/ledger/snapshot.ts';
import type {Probe, Probes} from './probe.ts';

const SNAP = 'member/snap';

/** The process ended before it put a received database in place. */
const unfinishedInstallation: Probe = {
  flags: {'snapshot-count': 10},
  show: async ({cluster, client}) => {
    const m1 = await leaveReceivedDatabase({cluster, client});
    await m1.start();
    return (await client.get('a')).kvs[0]?.version;
  },
};

export const SNAPSHOT_PROBES: Probes<typeof SNAPSHOT_CHANGES> = {
  purgesReceivedDatabases: {
    show: async ({cluster}) => {
      const [m1] = cluster.members;
      await m1.stop();
      for (let i = 1; i <= 8; i++) m1.files.write(`${SNAP}/000000000000000${i}.snap.db`, new Uint8Array(1));
      await m1.start();
      await cluster.sleep('2s');
      await m1.stop();
      return m1.files.list().filter((path) => path.endsWith('.snap.db')).length;
    },
  },
  installsReceivedSnapshot: unfinishedInstallation,
  exitsAfterInstalling: unfinishedInstallation,
  snapshotsRarely: {notShown: 'needs 10,000 writes'},
  deletesTemporaryFiles: {
    show: async ({cluster}) => {
      const [m1] = cluster.members;
      await m1.stop();
      m1.files.write(`${SNAP}/tmp123`, new Uint8Array(1));
      await m1.start();
      await m1.stop();
      return m1.files.list().filter((path) => path.includes('tmp')).length;
    },
  },
  overwritesSnapshotIndex: {notShown: 'the member must end between the snapshot and the next entry'},
  snapshotsInMemory: {
    members: 3,
    flags: {'experimental-snapshot-catchup-entries': 5},
    show: async ({cluster}) => {
      const {client} = await cluster.leader();
      const [follower] = await cluster.followers();
      await follower?.kill();
      for (let i = 0; i < 250; i++) await client.put('a', `${i}`);
      await follower?.start();
      await cluster.sleep('5s');
      await follower?.stop();
      return follower?.files.list().filter((path) => path.endsWith('.snap')).length;
    },
  },
};
