// server-core/wal/file-pipeline.ts: the next segment is prepared while the present one is written. etcd: wal/file_pipeline.go.
// Modelled: a fiber that keeps one preallocated file (0.tmp and 1.tmp by turns) on offer. A file that a crash left under such a name
// is taken as it is, not emptied: so does etcd. 2.x prepares nothing: a segment is made when it is needed, and grows.
import type {DiskFile} from '../../base/env/disk.ts';
import {DiskFault} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, FiberHandle} from '../../base/env/fiber.ts';
import {condition, Signal, until} from '../../base/env/fiber.ts';
import {WalError} from './wal-error.ts';

export class FilePipeline {
  private readonly env: Pick<Env, 'disk' | 'spawn'>;
  private readonly directory: string;
  private readonly sizeBytes: number;
  private readonly changed = new Signal();
  private readonly fiber: FiberHandle<void> | undefined;
  private madeCount = 0;
  private offered: DiskFile | undefined;
  private failure: DiskFault | WalError | undefined;
  private isClosing = false;

  /** `preparesAhead`: false in 2.x. */
  constructor(env: Pick<Env, 'disk' | 'spawn'>, directory: string, sizeBytes: number, preparesAhead: boolean) {
    this.env = env;
    this.directory = directory;
    this.sizeBytes = sizeBytes;
    if (preparesAhead) this.fiber = env.spawn('wal-file-pipeline', this.run());
  }

  /**
   * The file for that path, locked, with a temporary name; rename it before requesting the next one. Throws the reason if
   * there is none.
   */
  *take(path: string): Fiber<DiskFile> {
    if (this.fiber === undefined) return yield* this.open(`${path}.tmp`, true);
    yield* until(condition(this.changed, () => this.offered !== undefined || this.failure !== undefined));
    if (this.offered === undefined) throw this.failure;
    const file = this.offered;
    this.offered = undefined;
    this.changed.notify();
    return file;
  }

  /** Ends the fiber; what it had prepared is deleted. */
  *close(): Fiber<void> {
    if (this.fiber === undefined) return;
    this.isClosing = true;
    this.changed.notify();
    yield* until(this.fiber.ended);
  }

  private *run(): Fiber<void> {
    for (;;) {
      try {
        this.offered = yield* this.prepare();
      } catch (error) {
        if (!(error instanceof DiskFault) && !(error instanceof WalError)) throw error;
        this.failure = error; // the next cut throws it, and the member exits
        this.changed.notify();
        return;
      }
      this.changed.notify();
      yield* until(condition(this.changed, () => this.offered === undefined || this.isClosing));
      if (this.isClosing) break;
    }
    if (this.offered === undefined) return;
    yield* this.env.disk.remove(this.offered.path);
    this.offered.close();
  }

  private *prepare(): Fiber<DiskFile> {
    const file = yield* this.open(`${this.directory}/${this.madeCount % 2}.tmp`, false);
    try {
      yield* file.preallocate(this.sizeBytes);
    } catch (error) {
      file.close();
      throw error;
    }
    this.madeCount++;
    return file;
  }

  private *open(path: string, truncate: boolean): Fiber<DiskFile> {
    const file = yield* this.env.disk.open(path, {create: true, truncate});
    if (!file.tryLock()) throw new WalError('locked', path, 0, 'another process holds the lock of the next segment');
    return file;
  }
}
