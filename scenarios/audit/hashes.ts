// scenarios/audit/hashes.ts: HashKV in the audit of keys. The audit computes each hash itself, from the events of a watch of all keys. So a
// mistake that all members make is found too. etcd: mvcc/hash.go (unsafeHashByRev, hashStorage).

import {bigEndian, concatBytes, toBytes} from '../../base/byte-string.ts';
import {crc32c} from '../../base/crc32c.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {encodeKeyValue} from '../../server-core/etcdserverpb/kv-codec.ts';
import type {HashKvResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {watchCreateRequest, watchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {COMPACTION_CHANGES} from '../../server-core/release/ledger/compaction.ts';
import {ERR_COMPACTED, ERR_FUTURE_REVISION} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import {expectEqual, forbidden, OK, wrongResult} from './expect.ts';

const COMPACTED = ERR_COMPACTED.message;
/** With more keys of other clients, hashes are only compared with each other. */
const OTHER_KEYS_MAX = 200;
/** Compactions whose hashes a member keeps. etcd: hashStorageMaxSize. */
const KEPT_MAX = 10;

/** A put or a deletion, and its key and value in the bucket `key`. */
interface Change {
  readonly revision: number;
  readonly key: string;
  readonly isPut: boolean;
  readonly bytes: Uint8Array;
}

/** `place`: among the changes of its revision. etcd: storeTxnWrite.put, storeTxnWrite.delete. */
function changeOf({type, kv}: WatchResponse['events'][number], place: number): Change {
  const {key, modRevision: revision} = kv;
  const isPut = type === 'put';
  const name = [bigEndian(Math.floor(revision / 2 ** 32), revision >>> 0), toBytes('_'), bigEndian(0, place)];
  const rest = isPut ? [encodeKeyValue(kv)] : [toBytes('t'), encodeKeyValue({...kv, modRevision: 0})];
  return {revision, key, isPut, bytes: concatBytes([...name, ...rest])};
}

export class Hashes {
  private readonly auditor: Auditor;
  /** Undefined: the store has keys whose changes are not known. */
  private changes: Change[] | undefined;
  private followedTo = 0;
  /** By revision, since the last compaction. */
  private readonly seen = new Map<number, number>();
  private compacted = 0;
  /** The compactions that all running members have executed since their start, each with the one before it. */
  private kept: {readonly revision: number; readonly previous: number}[] = [];

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  /** Writes each key again, because no response shows the place of a change in its revision. A compaction must follow. */
  *begin(): Fiber<void> {
    const {keys, revision} = yield* this.auditor.list('\0', '\0');
    if (keys.length > OTHER_KEYS_MAX) return;
    this.changes = [];
    this.followedTo = revision;
    for (const key of keys)
      yield* this.auditor.operate({kind: 'put', key, value: '', ignoreValue: true, ignoreLease: true});
  }

  /** Reads the changes up to the current revision, before a compaction removes them. */
  *follow(current: number): Fiber<void> {
    const {auditor, changes} = this;
    if (changes === undefined || this.followedTo >= current) return;
    const stream = yield* auditor.open('Watch/Watch');
    const create = watchCreateRequest.make({key: '\0', rangeEnd: '\0', startRevision: this.followedTo + 1});
    stream.send(watchRequest.make({create}));
    for (let place = 0; this.followedTo < current;) {
      const what = `an event of revision ${this.followedTo + 1}`;
      const response = yield* auditor.receive<WatchResponse>(stream, 'event-for-hash', what, SECOND_US);
      if (typeof response === 'string')
        throw wrongResult('event-for-hash', 'audit-response-lost', {what, error: response});
      for (const event of response.events) {
        place = event.kv.modRevision === this.followedTo ? place + 1 : 0;
        this.followedTo = event.kv.modRevision;
        changes.push(changeOf(event, place));
      }
    }
    stream.cancel();
  }

  /** All running members have finished a compaction. */
  *compactedAt(revision: number): Fiber<void> {
    const {auditor, compacted: previous} = this;
    this.compacted = revision;
    this.seen.clear();
    if (previous === 0 || !switchesOf(COMPACTION_CHANGES, auditor.cluster.release).keepsCompactionHashes) return;
    const latest = {revision, previous};
    this.kept = [...this.kept, latest].slice(-KEPT_MAX);
    for (const one of [latest, auditor.random.pick(this.kept)])
      yield* auditor.parts.optional('hash', () => this.compare(one.revision, one.revision, one.previous));
  }

  /** Members keep the hashes of compactions in memory only. */
  restarted(): void {
    this.kept = [];
  }

  /** The hash of a revision is the same on all members and at all times between two compactions, and each change gives another one. */
  *audit(current: number): Fiber<void> {
    const {auditor, seen, compacted} = this;
    yield* this.follow(current);
    yield* auditor.sync();
    yield* auditor.parts.each({
      future: () => auditor.call('Maintenance/HashKV', {revision: current + 1}, ERR_FUTURE_REVISION.message),
      // No compaction was at the first revision.
      past: () => auditor.call('Maintenance/HashKV', {revision: 1}, COMPACTED),
      compaction: () => this.atCompaction(),
    });
    for (const asked of [...seen.keys(), auditor.random.between(compacted, current), current - 1, current, 0].slice(
      -5,
    )) {
      const revision = asked || current;
      if (revision <= compacted || !auditor.parts.keeps('hash')) continue;
      const hash = yield* this.compare(asked, revision, compacted);
      expectEqual('hash-repeats', `the hash of revision ${revision}`, hash, seen.get(revision) ?? hash);
      if (seen.get(revision - 1) === hash)
        throw forbidden('hash-changes', `revision ${revision} has not changed the hash`);
      seen.set(revision, hash);
    }
  }

  /** A member that has kept the hash of the compaction names the compaction before it. */
  private *atCompaction(): Fiber<void> {
    const {auditor, compacted: revision} = this;
    const {hashesAtCompactRevision} = switchesOf(COMPACTION_CHANGES, auditor.cluster.release);
    const expected = hashesAtCompactRevision ? OK : [OK, COMPACTED];
    const got = yield* auditor.call<HashKvResponse>('Maintenance/HashKV', {revision}, expected);
    if (got?.compactRevision === revision) this.compareHash(got.hash, revision, revision);
  }

  /** `asked`: the revision, or 0 for the current one. Returns the hash. */
  private *compare(asked: number, revision: number, compacted: number): Fiber<number> {
    const got = yield* this.auditor.ask<HashKvResponse>('Maintenance/HashKV', {revision: asked});
    expectEqual(
      'hash-compact-revision',
      `the compact revision in the hash of revision ${revision}`,
      got.compactRevision,
      compacted,
    );
    this.compareHash(got.hash, revision, compacted);
    return got.hash;
  }

  /** A hash covers all changes after the compaction, and of the earlier ones the puts that the revision shows. */
  private compareHash(got: number, revision: number, compacted: number): void {
    const changes = this.changes?.filter((change) => change.revision <= revision) ?? [];
    const newest = new Map(changes.map((change) => [change.key, change]));
    // Without any key, the hash covers whatever the bucket still has.
    if (![...newest.values()].some(({isPut}) => isPut)) return;
    let hash = crc32c(0, toBytes('key'));
    for (const change of changes) {
      const isShown = change.isPut && newest.get(change.key) === change;
      if (isShown || change.revision > compacted) hash = crc32c(hash, change.bytes);
    }
    expectEqual('hash-of-changes', `the hash of revision ${revision}, compared with its changes`, got, hash);
  }
}
