// cluster/evidence/database-moments.ts: when the database of a running binary is worth reading. The file is what a kill at
// that moment would leave behind, so reading it finds a half-stored entry without the luck and the cost of a crash.
// Reading it after every commit would make a run much slower.
import type {DatabaseMoment} from '../../history/findings/rules/model.ts';
import type {Machine} from '../../sim/machine.ts';

/**
 * Calls `look` at the end of each stall, and at the first write to the database after a defragmentation or a received
 * snapshot has written another file for it. Returns what ends that.
 */
export function onDatabaseMoments(
  {disk, traps}: Machine,
  snapFolder: string,
  look: (moment: DatabaseMoment) => void,
): () => void {
  const database = `${snapFolder}/db`;
  let replacedBy: DatabaseMoment | undefined;
  const stopListening = disk.onWrite(({path}) => {
    // etcd: backend.defrag and Snapshotter.SaveDBFrom name these files.
    if (path.startsWith(`${database}.tmp`)) replacedBy = 'defragmentation';
    else if (path.startsWith(`${snapFolder}/tmp`)) replacedBy = 'snapshot';
    else if (path === database && replacedBy !== undefined) {
      look(replacedBy);
      replacedBy = undefined;
    }
  });
  traps.onStallEnd = () => look('stall');
  return () => {
    stopListening();
    traps.onStallEnd = undefined;
  };
}
