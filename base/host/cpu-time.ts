// base/host/cpu-time.ts: the CPU time that limits are compared with. On a busy machine the real time says little.
import {isMainThread} from 'node:worker_threads';

/**
 * CPU time of all threads since the process began, in seconds. In a thread of a campaign it is real time: the work of sixteen other threads would use up
 * the time of an explanation in two seconds, and the limit of a campaign is real time too.
 */
export function cpuSeconds(): number {
  if (!isMainThread) return performance.now() / 1000;
  const {user, system} = process.cpuUsage();
  return (user + system) / 1_000_000;
}
