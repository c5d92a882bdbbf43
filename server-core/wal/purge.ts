// server-core/wal/purge.ts: deletes old files, the oldest first, until a given number is left. etcd:
// fileutil.PurgeFile, server.purgeFile. A segment whose lock is held is still needed, and so is everything after it.
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';

/** purgeFileInterval. */
export const PURGE_INTERVAL_US = 30_000_000;
/** embed.DefaultMaxSnapshots, DefaultMaxWALs. */
export const FILES_KEPT = 5;

export interface PurgeOptions {
  readonly directory: string;
  /** How the names end, without a dot, as etcd has it: `snap.db` files are no `snap` files. */
  readonly suffix: 'wal' | 'snap' | 'snap.db';
  readonly keptCountMax: number;
}

/** One round. Returns the names deleted. Throws DiskFault, which makes the member exit. */
export function* purgeOnce(env: Pick<Env, 'disk' | 'trace'>, options: PurgeOptions): Fiber<string[]> {
  const {directory, suffix, keptCountMax} = options;
  const names = (yield* env.disk.list(directory)).filter((name) => name.endsWith(suffix));
  const purged: string[] = [];
  for (const name of names.slice(0, Math.max(0, names.length - keptCountMax))) {
    const path = `${directory}/${name}`;
    const file = yield* env.disk.open(path);
    if (!file.tryLock()) {
      file.close();
      break;
    }
    yield* env.disk.remove(path);
    file.close();
    env.trace.mark('purge: old file deleted');
    purged.push(name);
  }
  return purged;
}

/** At once and then after each interval, until the member stops. */
export function* purgeLoop(
  env: Env,
  options: PurgeOptions,
  stopped: Waitable<unknown>,
  intervalUs = PURGE_INTERVAL_US,
): Fiber<void> {
  do yield* purgeOnce(env, options);
  while ((yield* select(env, {due: after(env.clock, intervalUs), stopped})).kind === 'due');
}
