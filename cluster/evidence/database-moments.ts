// cluster/evidence/database-moments.ts: when the database of a running binary is worth reading. The file is what a kill at
// that moment would leave behind, so reading it finds a half-stored entry without the luck and the cost of a crash.
// Reading it after every commit would make a run much slower.
import type {Machine} from '../../sim/machine.ts';

/**
 * Calls `look` at the end of each stall, and at the first write to the database after a defragmentation or a received
 * snapshot has written another file for it. Returns what ends that.
 */
export function onDatabaseMoments({disk, traps}: Machine, snapFolder: string, look: () => void): () => void {
  const database = `${snapFolder}/db`;
  let hasOtherFile = false;
  const stopListening = disk.onWrite(({path}) => {
    if (path !== database) {
      hasOtherFile ||= path.startsWith(`${snapFolder}/`) && !path.endsWith('.snap');
    } else if (hasOtherFile) {
      hasOtherFile = false;
      look();
    }
  });
  traps.onStallEnd = look;
  return () => {
    stopListening();
    traps.onStallEnd = undefined;
  };
}
