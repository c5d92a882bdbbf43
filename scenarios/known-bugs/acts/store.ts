// scenarios/known-bugs/acts/store.ts: what the acts of the known bugs in keys, compaction and the database mean.
import type {ActRules} from '../act-rule.ts';

export const STORE_ACTS: ActRules = {
  6145: {
    same: ['key'],
    say: ({member, keys}) => `${member} stops counting ${keys} at the limit of the request`,
  },
  6567: {
    say: ({member, revision}) =>
      `${member} starts at ${revision}, that of its newest record, which is below the compacted revision`,
  },
  6370: {
    say: ({member}) =>
      `the tool restores ${member} without a snapshot of raft, so a new member gets only the log, which lacks the restored keys`,
  },
  7192: {
    say: ({member, keys, lease}) =>
      `the tool that restores ${member} has no leases, and exits because ${keys} has ${lease}`,
  },
  8127: {
    say: ({member, keys}) =>
      `${member} builds its index in parts of 10,000 records, and a later part drops or ignores changes of ${keys}`,
  },
  11613: {
    say: ({member}) =>
      `${member} defragments into the file db.tmp that an interrupted defragmentation has left, with the old keys in it`,
  },
  13435: {
    say: ({member}) =>
      `${member} treats a transaction that writes nothing as one for which its full database has no space`,
  },
  13766: {
    say: ({member, entry}) =>
      `${member} commits its database with the index of ${entry}, but without the data of that entry, which it will skip after a restart`,
  },
  13922: {
    say: ({member, entry}) =>
      `${member} overwrites the index of a received database with its own older one, that of ${entry}`,
  },
  'stale-term-in-3.5': {
    say: ({member, entry}) =>
      `${member} commits its data without the index of ${entry}, because its database has a higher term from an earlier time on 3.5, so it will apply entries again after a restart`,
  },
  13937: {
    say: ({member, entry}) =>
      `${member} makes a snapshot at ${entry}, but its database has a lower index, because rejected requests did not advance it`,
  },
  14110: {
    say: ({member, how}) =>
      how === 'slow'
        ? `${member} exits when it logs a slow read-only transaction that has no result, because the client has canceled it`
        : `${member} exits in a read-only transaction, because the client has canceled it`,
  },
  14382: {
    say: ({member, entry}) =>
      `${member} makes a snapshot at ${entry}, but its database has a lower index, because requests that only read did not advance it`,
  },
  14685: {
    say: ({member}) =>
      `${member} commits its last writes for a defragmentation without their index, so it will apply them again after a crash`,
  },
  15919: {
    say: ({member, revision}) =>
      `${member} continues the interrupted compaction at ${revision}, and stores a hash of only the part that was left`,
  },
  17780: {
    say: ({member, revision}) =>
      `${member} starts at ${revision}, because an interrupted compaction has removed the deletions that came after it`,
  },
  18089: {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} compacts at ${revision}, and also removes the deletion of ${keys} at exactly that revision`,
  },
  18667: {
    say: ({member, keys}) =>
      `${member} has no waiting client, so it removes the read of ${keys} from a transaction and executes the rest; the member that checks this read rejects the whole transaction`,
  },
  18810: {
    say: ({member}) =>
      `${member} exits at the first use of its database after a failed defragmentation, which left it without a transaction`,
  },
  19179: {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} builds its index without the deletion of ${keys} at ${revision}, the only record of that key, so the next compaction removes it`,
  },
  20271: {
    say: ({member}) =>
      `${member} defragments its old database while it installs a received snapshot, and both replace the same file`,
  },
  22140: {
    say: ({member}) =>
      `${member} accepts a transaction for which there is no space, because it does not count the puts of nested transactions`,
  },
  22376: {
    say: ({member, keys, revision}) =>
      `${member} compacts at ${revision}, where a transaction deleted ${keys} and wrote it again, and removes the new value`,
  },
  '92a0f08': {
    say: ({member, revision}) =>
      `${member} answers a transaction that changed nothing with ${revision}, which does not exist yet`,
  },
};
