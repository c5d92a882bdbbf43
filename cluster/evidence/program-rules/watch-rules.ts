// cluster/evidence/program-rules/watch-rules.ts: does a client learn of every change of the keys that it watches? It must
// recover a watch that has ended, and leave no gap before a watch.
import {SECOND_US} from '../../../base/time-units.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {WatchEnd} from '../../../history/findings/rules/program-traffic.ts';
import {type Operation, revisionOf} from '../../../history/operation.ts';
import {isSessionKey, type Keys, nameOfKeys, overlap} from './key-ranges.ts';
import {type ClientRule, type Hindsight, type ProgramClient, Recent, type Since} from './program-client.ts';
import type {OpenWatch} from './watch-stream.ts';
import {changedKeyIn, recentWritesTo} from './writes.ts';

/** A client that watches first and then reads does so at once. */
const READ_AFTER_WATCH_US = 5 * SECOND_US;
/** A client that reads so often has replaced its watch by polling. */
const POLL_COUNT = 2;
/** So many reads in a row, with shorter pauses than this, are a busy loop and not polling. */
const SPIN = {count: 500, pauseUs: 20_000};

/** The client has seen these keys as they were at this revision. */
interface Seen extends Keys {
  readonly revision: number;
  readonly atUs: number;
}

interface Ended extends Keys {
  readonly member: string;
  readonly ended: WatchEnd;
  readonly since: Since;
  readCount: number;
  /** The last read, and how many in a row came without a pause. */
  readUs: number;
  hastyCount: number;
  isWatched: boolean;
  /** A new watch has ended too, and no read came before it. */
  readonly isRepeated: boolean;
}

const isPolled = ({readCount, hastyCount}: Ended): boolean => readCount >= POLL_COUNT && hastyCount < SPIN.count;

function followedBy({
  readCount,
  hastyCount,
  isWatched,
  isRepeated,
}: Ended): 'spin' | 'no-watch' | 'no-read' | 'nothing' {
  if (hastyCount >= SPIN.count) return 'spin';
  if (readCount > 0) return 'no-watch';
  return isWatched || isRepeated ? 'no-read' : 'nothing';
}

interface Gap extends Keys {
  readonly seen: Seen;
  readonly firstRevision: number;
  readonly atUs: number;
  /** Their results may come later. */
  readonly writes: readonly Operation[];
}

export class WatchRules implements ClientRule {
  private readonly client: ProgramClient;
  private readonly operations: () => readonly Operation[];
  private readonly open = new Set<OpenWatch>();
  /** All by the names of their keys. A read counts only for the first watch after it. */
  private readonly seen = new Recent<string, Seen>();
  private readonly ended = new Recent<string, Ended>();
  private readonly gaps = new Recent<string, Gap>();
  /** When its own writes were acknowledged, by revision. */
  private readonly ownWrites = new Recent<number, number>();

  /** `operations`: of all clients. */
  constructor(client: ProgramClient, operations: () => readonly Operation[]) {
    this.client = client;
    this.operations = operations;
  }

  read({key, end}: Keys, revision: number): void {
    const keys = {key, end};
    this.seen.set(nameOfKeys(keys), {...keys, revision, atUs: this.client.nowUs()});
    for (const [name, gap] of this.gaps)
      if (overlap(gap, keys) && revision >= gap.firstRevision - 1) this.gaps.delete(name);
    const nowUs = this.client.nowUs();
    this.follow(keys, (ended) => {
      ended.readCount++;
      if (ended.hastyCount < SPIN.count)
        ended.hastyCount = nowUs - ended.readUs < SPIN.pauseUs ? ended.hastyCount + 1 : 0;
      ended.readUs = nowUs;
    });
  }

  wrote(revision: number): void {
    this.ownWrites.set(revision, this.client.nowUs());
  }

  created(watch: OpenWatch, firstRevision: number): void {
    const name = nameOfKeys(watch);
    const seen = this.seen.get(name);
    this.seen.delete(name);
    this.follow(watch, (ended) => {
      ended.isWatched = true;
    });
    const hasGap = seen !== undefined && firstRevision > seen.revision + 1;
    if (hasGap && ![...this.open].some((other) => overlap(other, watch))) this.suspectGap(watch, seen, firstRevision);
    this.open.add(watch);
  }

  closed(watch: OpenWatch, ended: WatchEnd | undefined): void {
    this.open.delete(watch);
    const {key, end, member, revision, heardUs} = watch;
    // A client that waits for a lock gives up with an error, and need not try again.
    if (ended === undefined || (end === '' && isSessionKey(key))) return;
    const name = nameOfKeys(watch);
    const earlier = this.ended.get(name);
    const isRepeated = earlier?.isWatched === true;
    const since = earlier === undefined || isPolled(earlier) ? this.client.since() : earlier.since;
    const reads = {readCount: 0, readUs: 0, hastyCount: 0};
    this.ended.set(name, {key, end, member, ended, since, ...reads, isWatched: false, isRepeated});
    if (ended.how !== 'compacted' && !this.seen.has(name)) this.seen.set(name, {key, end, revision, atUs: heardUs});
  }

  private follow(keys: Keys, note: (ended: Ended) => void): void {
    for (const [name, one] of this.ended) {
      if (!overlap(one, keys)) continue;
      note(one);
      // Without a compaction, a new watch can continue where the old one has ended; the rule of gaps checks that.
      const isWhole = one.isWatched && (one.readCount > 0 || one.ended.how !== 'compacted');
      if (isWhole) this.ended.delete(name);
    }
  }

  private suspectGap(watch: OpenWatch, seen: Seen, firstRevision: number): void {
    const isUnseen = (operation: Operation): boolean => {
      const revision = revisionOf(operation);
      const isOwn = (this.ownWrites.get(revision) ?? Number.POSITIVE_INFINITY) <= watch.sentUs;
      return operation.outcome.kind === 'open' || (revision > seen.revision && revision < firstRevision && !isOwn);
    };
    const writes = recentWritesTo(watch, this.operations(), isUnseen);
    const {key, end} = watch;
    if (writes.length > 0)
      this.gaps.set(nameOfKeys(watch), {key, end, seen, firstRevision, writes, atUs: this.client.nowUs()});
  }

  judge(hindsight: Hindsight): Finding[] {
    return [...this.unrecovered(hindsight), ...this.missed(hindsight)];
  }

  private unrecovered({untilUs, hadTime}: Hindsight): Finding[] {
    const {replica} = this.client;
    return [...this.ended.values()]
      .filter((one) => hadTime(one.since) && !isPolled(one))
      .map((one) => {
        const {key, end, member, ended} = one;
        const {atUs} = one.since;
        const facts = {replica, key, end, member, ended, atUs, waitedUs: untilUs - atUs};
        return finding('watch-not-recovered', {...facts, followed: followedBy(one)});
      });
  }

  private missed({untilUs}: Hindsight): Finding[] {
    const {replica} = this.client;
    return [...this.gaps.values()].flatMap(({key, end, seen, firstRevision, writes, atUs}) => {
      const [missed] = writes.flatMap((write) => {
        const [changed, revision] = [changedKeyIn(write, {key, end}), revisionOf(write)];
        return changed !== undefined && revision > seen.revision && revision < firstRevision
          ? [{changed, revision}]
          : [];
      });
      if (missed === undefined || untilUs - atUs < READ_AFTER_WATCH_US) return [];
      const known = {knownUs: seen.atUs, knownRevision: seen.revision};
      return [finding('gap-before-watch', {replica, key, end, atUs, firstRevision, ...known, ...missed})];
    });
  }
}
