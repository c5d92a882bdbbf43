// commands/fidelity/boundaries/compaction.ts: what shows the changes of compaction, defragmentation and the database.
import type {COMPACTION_CHANGES} from '../../../server-core/release/ledger/compaction.ts';
import type {Probes} from './probe.ts';

const HOURS = 'takes hours; server/compactor.test.ts tests it';

export const COMPACTION_PROBES: Probes<typeof COMPACTION_CHANGES> = {
  compactsEveryHour: {notShown: HOURS},
  compactsByTenths: {case: 'periodic-compactor-9443'},
  skipsSameRevision: {notShown: 'changes only the time of a later compaction; server/compactor.test.ts tests it'},
  compactsInSmallBatches: {notShown: 'changes only pauses'},
  blocksAtSnapshot: {case: 'snapshot-during-compaction-11817'},
  keepsTombstoneAtCompaction: {case: 'deletion-at-compaction-18089'},
  dropsPutAfterTombstone: {case: 'delete-range-then-put-22376'},
  restoresLoneTombstone: {case: 'lone-deletion-19179'},
  startsBelowCompaction: {case: 'revision-below-compaction-6567'},
  buildsIndexInParts: {case: 'deleted-keys-return-8127'},
  raisesRevisionToScheduledCompaction: {case: 'crash-in-compaction-17780'},
  hashesAtCompactRevision: {
    show: async ({cluster, client, raw}) => {
      for (const value of ['1', '2', '3']) await client.put('a', value);
      await client.compact({revision: 3, physical: true});
      await cluster.members[0].restart(); // forgets the hash of the compaction
      const reply = await (await raw()).call('Maintenance/HashKV', {revision: 3});
      return typeof reply === 'string' ? reply : reply['hash'];
    },
  },
  keepsCompactionHashes: {
    show: async ({client, raw}) => {
      for (const value of ['1', '2', '3', '4']) await client.put('a', value);
      for (const revision of [3, 5]) await client.compact({revision, physical: true});
      const reply = await (await raw()).call('Maintenance/HashKV', {revision: 3});
      return typeof reply === 'string' ? reply : reply['hash'];
    },
  },
  storesPartialHashes: {case: 'resumed-compaction-15919'},
  commitsDeletionsAtUnlock: {notShown: 'the old value must be read before the next commit, within 100 ms'},
  omitsFreelist: {notShown: 'only releases before 3.1.11 and 3.2.10 notice it'},
  opensWithoutFreelist: {notShown: 'needs a database of 3.3'},
  breaksAfterFailedDefrag: {notShown: 'a full disk also ends the member at the next write to its log'},
  defragmentsDuringSnapshot: {notShown: 'both must run in the same milliseconds; server/defragment.test.ts tests it'},
};
