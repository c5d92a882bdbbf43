// server-core/backend/lock-file.ts: only one process may have a database open for writing.
import type {DiskFile} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {BackendError} from './backend-error.ts';

/** bbolt: flockRetryTimeout. */
const LOCK_RETRY_US = 50_000;

/** Waits until no other process has the file open for writing. bbolt: flock. */
export function* lockFile(env: Pick<Env, 'clock'>, file: DiskFile, waitUsMax: number): Fiber<void> {
  for (let waitedUs = 0; !file.tryLock(); waitedUs += LOCK_RETRY_US) {
    if (waitedUs >= waitUsMax) throw new BackendError('locked', file.path, 'another process has the database open');
    yield* sleepUs(env.clock, LOCK_RETRY_US);
  }
}
