// cluster/evidence/database-moments.ts: when the database of a running binary is worth reading. The file is what a kill at
// that moment would leave behind, so reading it finds a half-stored entry without the luck and the cost of a crash.
// Reading it after every commit makes a run slower, so a plan must ask for that.
import type {DatabaseMoment} from '../../history/findings/rules/model.ts';
import {PAGE_SIZE_DEFAULT} from '../../server-core/backend/bolt/format.ts';
import type {Machine} from '../../sim/machine.ts';

/** A commit of bbolt ends with a write to one of its two meta pages, and a sync. A kill keeps that write. */
const META_BYTES = 2 * PAGE_SIZE_DEFAULT;

/**
 * Calls `look` at the end of each stall, and at the first write to the database after a defragmentation or a received
 * snapshot has written another file for it. With `atCommits`, also at each commit. Returns what ends that.
 */
export function onDatabaseMoments(
  {disk, traps}: Machine,
  snapFolder: string,
  look: (moment: DatabaseMoment) => void,
  atCommits: boolean,
): () => void {
  const database = `${snapFolder}/db`;
  let replacedBy: DatabaseMoment | undefined;
  const stopListening = disk.onWrite(({path, offset}) => {
    // etcd: backend.defrag and Snapshotter.SaveDBFrom name these files.
    if (path.startsWith(`${database}.tmp`)) replacedBy = 'defragmentation';
    else if (path.startsWith(`${snapFolder}/tmp`)) replacedBy = 'snapshot';
    else if (path === database && replacedBy !== undefined) {
      look(replacedBy);
      replacedBy = undefined;
    } else if (atCommits && path === database && offset < META_BYTES) look('commit');
  });
  traps.onStallEnd = () => look('stall');
  return () => {
    stopListening();
    traps.onStallEnd = undefined;
  };
}
