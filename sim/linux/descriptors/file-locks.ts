// sim/linux/descriptors/file-locks.ts: the advisory locks of one process. A machine has one process at a time, so nobody else has any.
// flock(2), and fcntl(2) with its locks of processes and of open files.
import type {DiskNode} from '../../disk-names.ts';

export interface FileLock {
  /** An open file, or the process. */
  readonly owner: object;
  /** Locks of flock and of fcntl do not see each other. */
  readonly isFlock: boolean;
  readonly isExclusive: boolean;
  readonly start: number;
  /** Behind its last byte. */
  readonly end: number;
}

const overlap = (a: FileLock, b: FileLock): boolean => a.isFlock === b.isFlock && a.start < b.end && b.start < a.end;

export class FileLocks {
  private readonly byFile = new Map<DiskNode, readonly FileLock[]>();

  /** One that keeps this lock from being taken. */
  conflictOf(file: DiskNode, wanted: FileLock): FileLock | undefined {
    return this.byFile
      .get(file)
      ?.find(
        (held) => held.owner !== wanted.owner && overlap(held, wanted) && (held.isExclusive || wanted.isExclusive),
      );
  }

  /** It replaces what its owner has in that range. False: another lock is in the way. */
  tryLock(file: DiskNode, wanted: FileLock): boolean {
    // flock gives up its old lock before it asks for the new one.
    if (wanted.isFlock) this.unlock(file, wanted);
    if (this.conflictOf(file, wanted) !== undefined) return false;
    this.unlock(file, wanted);
    this.byFile.set(file, [...(this.byFile.get(file) ?? []), wanted]);
    return true;
  }

  unlock(file: DiskNode, range: FileLock): void {
    this.keep(file, (held) => {
      if (held.owner !== range.owner || !overlap(held, range)) return [held];
      return [
        {...held, end: range.start},
        {...held, start: range.end},
      ].filter(({start, end}) => start < end);
    });
  }

  /** Closing any descriptor of a file also ends the locks that the process has on it. */
  closed(file: DiskNode, openFile: object): void {
    this.keep(file, (held) => (held.owner === openFile || held.owner === this ? [] : [held]));
  }

  private keep(file: DiskNode, rest: (held: FileLock) => FileLock[]): void {
    const kept = this.byFile.get(file)?.flatMap(rest) ?? [];
    if (kept.length === 0) this.byFile.delete(file);
    else this.byFile.set(file, kept);
  }
}
