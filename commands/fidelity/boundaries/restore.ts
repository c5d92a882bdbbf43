// commands/fidelity/boundaries/restore.ts: what shows the changes of `snapshot restore`.
import type {RESTORE_CHANGES} from '../../../server-core/release/ledger/restore.ts';
import type {Probes} from './probe.ts';
import {listed, releaseOfProbe, upgraded} from './steps.ts';

export const RESTORE_PROBES: Probes<typeof RESTORE_CHANGES> = {
  restoreOmitsSnapshot: {case: 'join-after-restore-6370'},
  restoreExitsAtLease: {case: 'restore-leased-key-7192'},
  restoreReplacesMembers: {
    others: ['3.4.23', '3.5.0'],
    show: async (context) => {
      const {cluster} = context;
      const old = await upgraded(context, '3.4.23');
      await cluster.restore(await old.snapshot(), {members: ['m4'], release: releaseOfProbe(context)});
      const m4 = cluster.member('m4');
      await cluster.healthy();
      // It reads the member list from the database.
      await m4.restart({release: '3.5.0'});
      return listed(m4);
    },
  },
  restoreRaisesRevision: {
    show: async ({cluster, client}) => {
      await client.put('a', '1');
      const snapshot = await cluster.members[0].snapshot();
      const restored = await cluster.restore(snapshot, {members: ['m4'], bumpRevision: 1000, markCompacted: true});
      return (await restored.put('a', '2')).header.revision;
    },
  },
};
