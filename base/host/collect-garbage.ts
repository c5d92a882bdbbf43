// base/host/collect-garbage.ts: keeps a thread's garbage small between two inputs. On a large machine, V8 lets a heap
// grow to four times its live size, and a thread that waits collects nothing.
import {getHeapStatistics, setFlagsFromString} from 'node:v8';
import {runInNewContext} from 'node:vm';

/** A collection takes about a tenth of a second, and runs on binaries leave this much in about ten seconds. */
const GARBAGE_BYTES_MAX = 150e6;

let collect: (() => void) | undefined;
let leastBytes = 0;

function usedBytes(): number {
  const {used_heap_size, external_memory} = getHeapStatistics();
  return used_heap_size + external_memory;
}

export function collectIfGrown(): void {
  leastBytes = Math.min(leastBytes, usedBytes());
  if (usedBytes() - leastBytes < GARBAGE_BYTES_MAX) return;
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
  leastBytes = usedBytes();
}
