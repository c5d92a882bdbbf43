// checkers/lease/check-locks.ts: locks and elections: one session at a time has the lock or leads, and those that wait get their turn in order.
// Each session has a key below the name, attached to its lease; the oldest key owns the lock. So the guarantee concerns revisions: at the revision of
// the response, the client's key existed and was the oldest. It does not concern time: a client whose lease has expired may still assume that it
// has the lock. See https://etcd.io/docs/v3.6/learning/why/ ("Notes on the usage of lock and lease") and clientv3/concurrency, Mutex.Lock.
// A candidate does not look for its own key when its turn comes (Election.Campaign), so only the older keys must be gone when the call returns.
import {z} from 'zod';
import {type ByteString, prefixEnd} from '../../base/byte-string.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {KeyValue} from '../../history/operation.ts';
import type {ReplayStore} from '../models/replay-store.ts';
import type {RequestTimes} from '../watch/causality.ts';

export interface LockEvidence {
  readonly calls: readonly LoggedCall[];
  /** All revisions of the store, as members applied them. */
  readonly store: ReplayStore;
  readonly times: RequestTimes;
}

const named = z.object({name: z.string()});
const header = z.object({revision: z.int()});
const lockResponse = z.object({key: z.string(), header});
const leaderKey = z.object({name: z.string(), key: z.string(), revision: z.int()});
const campaignResponse = z.object({leader: leaderKey});
const proclaimRequest = z.object({leader: leaderKey, value: z.string()});
const headerResponse = z.object({header});
const leaderResponse = z.object({header, kv: z.object({key: z.string(), createRevision: z.int()})});

/** One finding at most: after the first, the others follow from it. */
export function checkLocks(evidence: LockEvidence): Finding[] {
  for (const call of evidence.calls) {
    const problem = problemOf(call, evidence);
    if (problem !== undefined) return [problem];
  }
  return [];
}

/** Who made a call, and when it returned. */
interface Caller {
  readonly client: number;
  readonly method: string;
  readonly member: string | undefined;
  readonly atUs: number;
}

function problemOf(call: LoggedCall, evidence: LockEvidence): Finding | undefined {
  const {client, method, outcome, request, returnUs} = call;
  if (outcome.kind !== 'ok' || returnUs === undefined) return undefined;
  const {store} = evidence;
  const {response, member} = outcome;
  const caller = {client, method, member, atUs: returnUs};
  switch (method) {
    case 'Lock/Lock':
    case 'concurrency/Mutex.Lock': {
      const asked = named.safeParse(request);
      const got = lockResponse.safeParse(response);
      return asked.success && got.success ? lockProblem(store, asked.data.name, got.data, caller) : undefined;
    }
    case 'Election/Campaign':
    case 'concurrency/Election.Campaign': {
      const got = campaignResponse.safeParse(response);
      return got.success ? campaignProblem(evidence, got.data.leader, caller) : undefined;
    }
    case 'Election/Proclaim': {
      const asked = proclaimRequest.safeParse(request);
      const got = headerResponse.safeParse(response);
      return asked.success && got.success
        ? proclaimProblem(store, asked.data, got.data.header.revision, caller)
        : undefined;
    }
    case 'Election/Leader': {
      const asked = named.safeParse(request);
      const got = leaderResponse.safeParse(response);
      if (!asked.success || !got.success) return undefined;
      const {revision} = got.data.header;
      const leader = oldestKey(store, asked.data.name, revision);
      if (store.at(revision) === undefined || leader?.key === got.data.kv.key) return undefined;
      return finding('wrong-election-leader', {
        ...caller,
        name: asked.data.name,
        key: got.data.kv.key,
        revision,
        leader: leader?.key,
      });
    }
    default:
      return undefined;
  }
}

/** The keys of all sessions below a name; none if the revision is not known. */
const keysAt = (store: ReplayStore, name: ByteString, revision: number): readonly KeyValue[] =>
  store.at(revision)?.scan(`${name}/`, prefixEnd(`${name}/`)) ?? [];

function oldestKey(store: ReplayStore, name: ByteString, revision: number): KeyValue | undefined {
  let oldest: KeyValue | undefined;
  for (const kv of keysAt(store, name, revision)) {
    if (oldest === undefined || kv.createRevision < oldest.createRevision) oldest = kv;
  }
  return oldest;
}

function lockProblem(
  store: ReplayStore,
  name: ByteString,
  {key, header: {revision}}: z.infer<typeof lockResponse>,
  caller: Caller,
): Finding | undefined {
  const state = store.at(revision);
  if (state === undefined) return undefined;
  if (state.get(key) === undefined) {
    return finding('lock-without-session', {...caller, name, key, revision});
  }
  const owner = oldestKey(store, name, revision);
  if (owner === undefined || owner.key === key) return undefined;
  return finding('lock-held-twice', {...caller, name, key, revision, owner});
}

function campaignProblem(
  {store, times}: LockEvidence,
  {name, key, revision}: z.infer<typeof leaderKey>,
  caller: Caller,
): Finding | undefined {
  for (const older of keysAt(store, name, revision)) {
    if (older.createRevision >= revision) continue;
    const deletedAt = deletionOf(store, older, revision);
    const found = () => finding('elected-out-of-turn', {...caller, name, key, revision, owner: older, deletedAt});
    if (deletedAt === undefined) return found();
    const request = times.lastRequestFor(deletedAt);
    if (request !== undefined && request.callUs > caller.atUs) return found();
  }
  return undefined;
}

/** The first revision without the pair; undefined: it is in the newest state. */
function deletionOf(store: ReplayStore, {key, createRevision}: KeyValue, sinceRevision: number): number | undefined {
  const isGone = (revision: number) => store.getAt(key, revision)?.createRevision !== createRevision;
  if (!isGone(store.revision)) return undefined;
  let low = sinceRevision;
  let high = store.revision;
  while (low + 1 < high) {
    const middle = (low + high) >>> 1;
    if (isGone(middle)) high = middle;
    else low = middle;
  }
  return high;
}

function proclaimProblem(
  store: ReplayStore,
  {leader: {name, key, revision: created}, value}: z.infer<typeof proclaimRequest>,
  revision: number,
  caller: Caller,
): Finding | undefined {
  const state = store.at(revision);
  const kv = state?.get(key);
  // etcd only compares the revision in the request with that of the key, and a missing key has 0. Election.Proclaim.
  const expected = created === 0 ? revision : created;
  if (state === undefined || (kv?.createRevision === expected && kv.value === value)) return undefined;
  return finding('proclaimed-without-leading', {
    ...caller,
    name,
    key,
    revision,
    createRevision: created,
    exists: kv !== undefined,
  });
}
