// cluster/evidence/program-rules/locks.ts: who holds which lock, as far as the requests of all programs show it, and the
// rule that a write must not rely on a lock that has expired. etcd: concurrency.Mutex and Election; issue #11457.
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {isSessionKey, type Keys, overlap, parentOf} from './key-ranges.ts';
import {type ClientRule, type ProgramClient, Recent} from './program-client.ts';

export interface HeldLock {
  readonly client: ProgramClient;
  readonly key: string;
  readonly lease: string;
  readonly lockedUs: number;
  /** It was gone by this revision. Undefined: nothing shows that it has expired. */
  lostRevision: number | undefined;
}

const nameOfLock = (key: string): string => (isSessionKey(key) ? parentOf(key) : key);

/** The last holder of each lock. */
export class Locks {
  private readonly holders = new Recent<string, HeldLock>();

  taken(lock: HeldLock, revision: number): void {
    const before = this.holders.get(nameOfLock(lock.key));
    if (before !== undefined && before.lease !== lock.lease) before.lostRevision ??= revision;
    this.holders.set(nameOfLock(lock.key), lock);
  }

  released(lock: HeldLock): void {
    if (this.holders.get(nameOfLock(lock.key)) === lock) this.holders.delete(nameOfLock(lock.key));
  }

  /** A member has said at this revision that the lease does not exist. */
  expired(lease: string, revision: number): void {
    for (const lock of this.holders.values()) if (lock.lease === lease) lock.lostRevision ??= revision;
  }

  /** The running client that has taken a lock last, and still holds it. */
  get holder(): ProgramClient | undefined {
    return [...this.holders.values()].findLast(
      ({lostRevision, client}) => lostRevision === undefined && client.endedUs === undefined,
    )?.client;
  }
}

/** A write that compares nothing, and the lock that its client believed it held. */
export interface LockedWrite {
  readonly key: string;
  readonly lock: HeldLock;
  readonly sentUs: number;
}

/** How a client writes a key. `lock`: the name of the first one under which it has done so. */
interface Habit {
  lock: string | undefined;
  lockedCount: number;
  otherCount: number;
}

/** The goroutines of a process look like one client, so a few of its writes can seem to be without their lock. */
const LOCKED_PER_OTHER = 4;

export class LockRule implements ClientRule {
  private readonly client: ProgramClient;
  private readonly locks: Locks;
  /** By name. It has not released them, although they may have expired. */
  private readonly held = new Recent<string, HeldLock>();
  /** Its keys in the queues of locks, by the revision that has created them. */
  private readonly waiting = new Recent<number, {readonly key: string; readonly lease: string}>();
  /** By the keys that it has written. */
  private readonly habits = new Recent<string, Habit>();
  private readonly found = new Recent<string, Finding>();

  constructor(client: ProgramClient, locks: Locks) {
    this.client = client;
    this.locks = locks;
  }

  queued(key: string, lease: string, revision: number): void {
    this.waiting.set(revision, {key, lease});
  }

  /** No key of the queue is older than the one that this revision has created. */
  isFirst(createRevision: number, revision: number): void {
    const own = this.waiting.get(createRevision);
    this.waiting.delete(createRevision);
    if (own !== undefined) this.took(own.key, own.lease, revision);
  }

  took(key: string, lease: string, revision: number): void {
    const lock = {client: this.client, key, lease, lockedUs: this.client.nowUs(), lostRevision: undefined};
    this.held.set(nameOfLock(key), lock);
    this.locks.taken(lock, revision);
  }

  /** The client gives up these keys, or all keys of this lease. */
  releasing(what: Keys | {readonly lease: string}): void {
    for (const [name, lock] of this.held) {
      if ('key' in what ? !overlap(lock, what) : lock.lease !== what.lease) continue;
      this.held.delete(name);
      this.locks.released(lock);
    }
  }

  /** Undefined: no lock protects this key. */
  writing(key: string): LockedWrite | undefined {
    const habit = this.habits.getOrInsertComputed(key, () => ({lock: undefined, lockedCount: 0, otherCount: 0}));
    // A client that has noticed its loss may well write other keys.
    const lock =
      habit.lock === undefined
        ? [...this.held.values()].findLast(({lostRevision}) => lostRevision === undefined)
        : this.held.get(habit.lock);
    habit.lock ??= lock && nameOfLock(lock.key);
    habit[lock === undefined ? 'otherCount' : 'lockedCount']++;
    return lock && {key, lock, sentUs: this.client.nowUs()};
  }

  wrote({key, lock, sentUs}: LockedWrite, revision: number): void {
    const {lostRevision, lockedUs} = lock;
    if (lostRevision === undefined || revision <= lostRevision || this.found.has(key)) return;
    const {replica, nowUs} = this.client;
    const facts = {replica, key, lock: nameOfLock(lock.key), lockedUs, sentUs, revision, lostRevision, atUs: nowUs()};
    this.found.set(key, finding('write-without-lock', facts));
  }

  judge(): Finding[] {
    return [...this.found].flatMap(([key, found]) => {
      // A key that is often written without any lock has never needed one.
      const {lockedCount = 0, otherCount = 0} = this.habits.get(key) ?? {};
      return lockedCount >= LOCKED_PER_OTHER * otherCount ? [found] : [];
    });
  }
}
