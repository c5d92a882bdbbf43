// commands/fidelity/compare/settle-waits.ts: when a real server must be idle, so that an operation has only one correct response. etcd does
// some work in the background (syncing watches, removing compacted revisions). Responses during that work depend on a
// race inside etcd, so a comparison waits until it has ended. Each wait is listed here with its reason.

import {valuesNamed} from '../../../base/nested-fields.ts';
import {canChange} from '../../../base/rpcs.ts';
import {referencesIn, repetitionsIn} from '../../../cluster/clients/requests/request-contents.ts';
import {fieldsOf} from '../../../cluster/protocol/generator/bindings.ts';
import type {SingleOp} from '../../../cluster/protocol/generator/call-sequence.ts';
import {bothSides, type Mark, type Run} from './run.ts';

interface Wait {
  /** What has to wait, and for what. */
  readonly what: string;
  readonly before: (op: SingleOp, run: Run) => boolean;
  readonly after: Mark | ((op: SingleOp) => Mark);
  readonly ms: number;
  readonly reason: string;
}

/** Adding a member through the v2 API is the same to the servers. */
function callOf(op: SingleOp): string {
  if (op.op === 'v2') return op.method === 'POST' && op.path === '/v2/members' ? 'Cluster/MemberAdd' : '';
  return op.op === 'call' || op.op === 'begin' || op.op === 'send' ? op.rpc : '';
}

const requestOf = (op: SingleOp) =>
  'request' in op && callOf(op) === 'Watch/Watch' ? fieldsOf(op.request) : undefined;

/** A string that is repeated so often matters when responses are split (over 2 MiB). */
const LARGE_REPETITIONS = 100_000;

/** Does the operation name a revision, or depend on the oldest one? */
function isInThePast(op: SingleOp): boolean {
  if (op.op === 'http') return op.path.startsWith('/metrics');
  const request = 'request' in op ? op.request : undefined;
  return (
    ['Maintenance/HashKV', 'KV/Compact'].includes(callOf(op)) ||
    valuesNamed(request, 'revision').length > 0 ||
    referencesIn(request).some(({$}) => $ === 'rev')
  );
}

/** All waits; the operation may run `ms` after the mark. */
export const WAITS: readonly Wait[] = [
  {
    what: 'Compact after a watch that starts in the past',
    before: (op) => callOf(op) === 'KV/Compact',
    after: 'watch in the past',
    ms: 130,
    reason: 'watches are synced every 100 ms: a compaction before that cancels the watch',
  },
  {
    what: 'Compact while a client waits for a lock or an election',
    before: (op, run) => callOf(op) === 'KV/Compact' && waitsForKeys(run),
    after: 'operation',
    ms: 130,
    reason: 'locks and elections watch from a revision that they have just read: a compaction after it may end them',
  },
  {
    what: 'a write after a watch with fragments that starts in the past and has large values',
    before: (op) => canChange(callOf(op), 'keys'),
    after: 'large past',
    ms: 130,
    reason:
      'whether the write is in the same response as the older events is a race, and it may change how that is split',
  },
  {
    what: 'a progress request after a watch that starts in the past',
    before: (op) =>
      callOf(op) === 'Watch/Watch' && 'request' in op && fieldsOf(op.request)?.['progress_request'] !== undefined,
    after: 'watch in the past',
    ms: 130,
    reason: 'a progress request is answered only when every watch of the stream is synced (3.4.25, 3.5.8)',
  },
  {
    what: 'the end of a watch, or of its stream, after a watch that starts in the past',
    before: (op) => (op.op === 'close' && op.rpc === 'Watch/Watch') || requestOf(op)?.['cancel_request'] !== undefined,
    after: 'watch in the past',
    ms: 130,
    reason: 'whether the older events were sent before the cancellation is a race',
  },
  {
    what: 'Hash, HashKV, Snapshot and Defragment after a compaction',
    before: (op) => /Maintenance\/(Hash|HashKV|Snapshot|Defragment)$/.test(callOf(op)),
    after: 'compaction',
    ms: 250,
    reason: 'revisions are removed in the background; the hash of a compaction is stored at its end',
  },
  {
    what: 'a restart after any operation',
    before: ({op}) => op === 'restart',
    after: 'operation',
    ms: 250,
    reason:
      'a killed member applies again what was not committed in the last 100 ms: simple tokens of that time continue to be valid',
  },
  {
    what: 'an authentication after any operation',
    before: (op) => callOf(op) === 'Auth/Authenticate',
    after: 'operation',
    ms: 250,
    reason:
      'it writes nothing to the database, so whether a restarted member applies it again, and accepts the token, depends on the next commit',
  },
  {
    what: 'with periodic compaction, a request about older revisions after a write or a restart',
    before: (op, {setting}) => setting.compactsAll === true && isInThePast(op),
    after: 'write',
    ms: 1_050,
    reason: 'the server compacts every 300 ms to the revision that was the newest one 300 ms before',
  },
  {
    what: 'statistics of the v2 store after the end of a watch of the v2 API',
    before: (op) => op.op === 'v2' && op.path === '/v2/stats/store',
    after: 'v2 watch cancelled',
    ms: 250,
    reason: 'the server counts the watch until it notices that the client has gone',
  },
  {
    what: 'MemberAdd after the start of several members',
    before: (op, {sides}) => callOf(op) === 'Cluster/MemberAdd' && sides[0].world.members.length > 1,
    after: 'start',
    ms: 6_500,
    reason: 'etcd only adds a member when all others have been connected for five seconds',
  },
  {
    what: 'MemberAdd after one with the same URLs',
    before: (op) => callOf(op) === 'Cluster/MemberAdd',
    after: addedMark,
    ms: 1_050,
    reason:
      'the id of a new member is derived from its URLs and the time in seconds: within one second the same URLs give the same id',
  },
];

/** Conditions that are polled, without a fixed time. */
export const LOOKED_FOR: readonly string[] = [
  'after the start and after a restart: the cluster version and the storage version are those of the oldest member, all members have names, and m0 leads',
  'after MoveLeader: all members report the same leader',
  'before an operation on a member while others have newer writes: a linearizable read there, so that it has applied them',
  'after each operation: what streams and open calls delivered in one cluster also arrives in the other (2 s without it are a difference)',
];

/** Does an observer, a candidate or a client that wants a lock wait inside the server? */
function waitsForKeys({streams, pendings}: Run): boolean {
  return pendings.size > 0 || [...streams.values()].some(({rpc, closed}) => !closed && rpc.name === 'Election/Observe');
}

/** When these URLs were last added. */
function addedMark(op: SingleOp): Mark {
  const request = op.op === 'v2' ? op.content.json : 'request' in op ? op.request : undefined;
  const urls = fieldsOf(request)?.['peerURLs'];
  return `added ${JSON.stringify(urls ?? null)}`;
}

/** Waits, in both clusters, until they are idle enough for an operation. A case has these waits as steps. */
export async function settle(run: Run, op: SingleOp): Promise<void> {
  for (const wait of WAITS) {
    if (!wait.before(op, run)) continue;
    const since = run.quiet.get(typeof wait.after === 'function' ? wait.after(op) : wait.after);
    if (since === undefined) continue;
    const isEarly = run.sides[0].world.nowMs() - since[0] < wait.ms;
    if (isEarly) run.made?.push({op: {op: 'sleep', ms: wait.ms}, request: null, token: undefined, reply: undefined});
    await bothSides(run, async ({world}) => {
      const restMs = wait.ms - (world.nowMs() - since[world === run.sides[0].world ? 0 : 1]);
      if (restMs > 0) await world.sleep(Math.ceil(restMs));
    });
    if (wait.after === 'write') noteCompacted(run);
  }
}

/** The leader has compacted everything, and the other members might not have applied that yet. */
function noteCompacted({shared, sides, behind}: Run): void {
  shared.compactedRevision = shared.headRevision;
  for (const index of sides[0].world.members.keys()) behind.add(index);
}

function mark(run: Run, what: Mark): void {
  run.quiet.set(what, [run.sides[0].world.nowMs(), run.sides[1].world.nowMs()]);
}

/** Records when an operation was finished, for the waits above. */
export function noteDone(run: Run, op: SingleOp): void {
  const rpc = callOf(op);
  mark(run, 'operation');
  if (op.op === 'restart') mark(run, 'start');
  if (op.op === 'cancel') mark(run, 'v2 watch cancelled');
  // A restarted leader begins to count the time of automatic compaction.
  if (canChange(rpc, 'keys') || op.op === 'restart') mark(run, 'write');
  if (rpc === 'KV/Compact') mark(run, 'compaction');
  if (rpc === 'Cluster/MemberAdd') mark(run, addedMark(op));
  if (rpc.startsWith('KV/') && 'request' in op && repetitionsIn(op.request) >= LARGE_REPETITIONS)
    mark(run, 'large value');
  if (rpc === 'Watch/Watch' && op.op === 'send') {
    const create = fieldsOf(fieldsOf(op.request)?.['create_request']);
    if (create?.['start_revision'] === undefined) return;
    mark(run, 'watch in the past');
    if (create['fragment'] === true && run.quiet.has('large value')) mark(run, 'large past');
  }
}
