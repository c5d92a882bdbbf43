// commands/fidelity/compare/run-plan.ts: runs a plan on two clusters at once, operation by operation, and reports differences. After
// every operation the deliveries of streams and open calls are compared too (reconcile.ts). A cluster whose time costs
// nothing (the simulated one) runs first, and shows how much to wait for from the other.

import {onlyReads} from '../../../base/rpcs.ts';
import {reasonIn} from '../../../cluster/engines/binary/last-words.ts';
import {rootAgain} from '../../../cluster/protocol/generator/auth.ts';
import {fieldsOf, metadataOfOp, NEEDS_TOKEN, resolve} from '../../../cluster/protocol/generator/bindings.ts';
import {type CallSequence, flatten, rowOf, type SingleOp} from '../../../cluster/protocol/generator/call-sequence.ts';
import type {Plain, Rpc} from '../../../cluster/protocol/generator/codec.ts';
import {ClusterStopped, type Reply} from '../wire/compared-cluster.ts';
import type {PendingCall} from '../wire/wire-calls.ts';
import {addDifference, compareReplies, compareSides} from './answers.ts';
import type {MadeOp} from './as-case.ts';
import {describeSnapshot, normaliseBody} from './comparison-rules.ts';
import {noteElection, noteGrantOnLeader, untilOneLeader, untilSettled} from './prelude.ts';
import {reconcile} from './reconcile.ts';
import {bothSides, type Run, type Side, type StreamEnd, type StreamPair} from './run.ts';
import {noteDone, settle} from './settle-waits.ts';
import {cancelV2, doV2} from './v2.ts';

/** Every missing response costs seconds, and a cluster without a quorum gives no others. */
const SILENCES_MAX = 2;
/** How long a complete snapshot may take: one with large values needs seconds on a busy computer. */
const SNAPSHOT_MS_MAX = 30_000;
/** Time for the simulated cluster after each operation, so that all its effects have arrived. */
const AFTER_OP_MS = 5;
/** How long a blocking call may take until it waits. */
const BEGIN_MS = 30;
const TAKE_BACK_MS = 50;
/** If both clusters crash, how much later the second one may do it. */
const CRASH_TOO_MS = 1_000;
/** The end of a process is seen a little after that of its connections. */
const CRASH_SEEN_MS = 300;
const UNAVAILABLE = 14;
/** Between two real clusters it is unknown what is still to come: both get this long. */
const AFTER_OP_REAL_MS = 12;

/** Runs the whole plan, or as much of it as the number of differences allows. */
export async function runSequence(run: Run, plan: CallSequence): Promise<void> {
  for (const [index, op] of flatten(plan).entries()) {
    try {
      await runOp(run, op, index);
    } catch (thrown) {
      if (!(thrown instanceof ClusterStopped)) throw thrown;
      const [left, right] = await endsOf(run, thrown);
      if (withoutMember(left) !== withoutMember(right))
        addDifference(run, index, rowOf(op), op, 'end of a cluster', left, right);
      return;
    }
    if (run.differences.length >= run.differencesMax || run.silences >= SILENCES_MAX) break;
  }
  for (const pending of run.pendings.values()) for (const call of pending.calls) call.cancel();
  for (const pair of run.streams.values()) for (const {stream} of pair.ends) stream.cancel();
  for (const slot of [...run.exchanges.keys()]) cancelV2(run, slot);
}

/** All members that apply the same entry crash, and any of them can be the first. */
const withoutMember = (end: string): string => end.replace(/^m\d: /, '');

/** `m0: what etcd said`, in the same form for both worlds. */
const endWith = (reason: string): string => {
  const [, member = '', said = reason] = /^(m\d: )(.*)$/s.exec(reason) ?? [];
  return `${member}${reasonIn(said)}`;
};

/** Why each cluster stopped. The other one has a little time to crash for the same reason: that is no difference. */
async function endsOf(run: Run, first: ClusterStopped): Promise<[string, string]> {
  const endOf = async ({world}: Side): Promise<string> => {
    if (world.name === first.cluster) return endWith(first.reason);
    try {
      await world.sleep(CRASH_TOO_MS);
      return 'continues';
    } catch (thrown) {
      if (thrown instanceof ClusterStopped) return endWith(thrown.reason);
      throw thrown;
    }
  };
  return [await endOf(run.sides[0]), await endOf(run.sides[1])];
}

async function runOp(run: Run, op: SingleOp, index: number): Promise<void> {
  if (doesNothing(run, op)) {
    run.idle++;
    return;
  }
  run.done++;
  const row = rowOf(op);
  run.calls.set(row, (run.calls.get(row) ?? 0) + 1);
  await settle(run, op);
  await catchUpMember(run, op);
  if (op.op !== 'call') keep(run, op);
  switch (op.op) {
    case 'call':
      await doCall(run, op, index);
      break;
    case 'begin':
      await doBegin(run, op, index);
      break;
    case 'send':
      await doSend(run, op);
      break;
    case 'cancel':
      await doCancel(run, op.slot);
      break;
    case 'close':
      doClose(run, op);
      break;
    case 'sleep':
      await bothSides(run, ({world}) => world.sleep(op.ms));
      break;
    case 'http':
      await doHttp(run, op, index);
      break;
    case 'v2':
      await doV2(run, op, index);
      break;
    case 'restart':
      await doRestart(run, op, index);
      break;
  }
  noteDone(run, op);
  if (op.op === 'call' && op.rpc === 'Maintenance/MoveLeader') await newLeader(run, op, index);
  await letArrive(run, op);
  await reconcile(run, op, index);
}

/** True if the operation has no effect in either cluster. It is then not sent, and not counted. */
function doesNothing(run: Run, op: SingleOp): boolean {
  switch (op.op) {
    case 'begin':
      return run.pendings.has(op.slot) || waitsUnderAuth(run, op);
    case 'send': {
      if (op.rpc !== 'Election/Observe') return false;
      const pair = run.streams.get(streamName(op));
      const isOpen = pair !== undefined && !hasEnded(pair); // it takes one request
      return isOpen || waitsUnderAuth(run, op);
    }
    case 'v2':
      return op.slot !== undefined && run.exchanges.has(op.slot);
    case 'cancel':
      return !run.pendings.has(op.slot) && !run.exchanges.has(op.slot);
    case 'close':
      return !run.streams.has(streamName(op));
    default:
      return false;
  }
}

/**
 * A client that waits for a lock or an election does so on a watch inside the server. All of these share one stream,
 * which has the permissions of the client that opened it first. Whether it is still the one from before authentication
 * is a race inside etcd. See EXCLUSIONS.
 */
function waitsUnderAuth(run: Run, op: SingleOp): boolean {
  return run.shared.authEnabled && (op.op === 'begin' || (op.op === 'send' && op.rpc === 'Election/Observe'));
}

/** Ends all waiting calls, and the streams of one RPC or of all. */
async function endWaiting(run: Run, rpc?: string): Promise<void> {
  for (const slot of [...run.pendings.keys(), ...run.exchanges.keys()]) await doCancel(run, slot);
  for (const [name, pair] of run.streams) {
    if (rpc !== undefined && pair.rpc.name !== rpc) continue;
    for (const {stream} of pair.ends) stream.cancel();
    run.streams.delete(name);
  }
}

async function newLeader(run: Run, op: SingleOp, index: number): Promise<void> {
  const [left, right] = await untilOneLeader(run);
  compareSides(run, index, op, [{statusErrors: left}, {statusErrors: right}]);
}

async function doRestart(run: Run, op: SingleOp & {op: 'restart'}, index: number): Promise<void> {
  const cancelled = [...run.pendings.keys()];
  await endWaiting(run);
  for (const slot of cancelled) noteDone(run, {op: 'cancel', slot});
  if (cancelled.length > 0) await settle(run, op);
  if (op.how === 'kill') await storeIndex(run, op.member, index);
  const servedMs = await bothSides(run, ({world}) => world.restart(op.member, op));
  await untilSettled(run);
  // A single member leads before it serves.
  if (run.sides[0].world.members.length === 1)
    for (const side of [0, 1] as const) noteElection(run.sides[side], servedMs[side]);
}

/**
 * Hash commits the batch, and with it the index of the last applied entry. Without it, an entry that wrote nothing, such as the deletion of a key that
 * does not exist, is applied and counted again after a kill if no later write was committed: a race with the commit every 100 ms. etcd: safePending.
 */
async function storeIndex(run: Run, member: number, index: number): Promise<void> {
  const hash = {op: 'call', rpc: 'Maintenance/Hash', member, as: 'auto', request: {}} as const;
  await settle(run, hash);
  await catchUpMember(run, hash);
  await doCall(run, hash, index);
}

/** The leader answers these from what it has applied, which can be less than a follower has. */
const ANSWERED_BY_LEADER = /TimeToLive$|KeepAlive$/;

/**
 * A linearizable read makes a member apply everything that the others have acknowledged. etcd waits before it checks
 * permissions.
 */
async function catchUpMember(run: Run, op: SingleOp): Promise<void> {
  if (run.sides[0].world.members.length === 1) return;
  const target = targetOf(run, op);
  const isForwarded = 'rpc' in op && ANSWERED_BY_LEADER.test(op.rpc);
  for (const member of [...run.behind].filter((one) => isForwarded || one === target)) {
    run.behind.delete(member);
    const rpc = run.codec.rpc('KV/Range');
    const request = run.codec.encode(rpc, {key: 'catch-up', count_only: true});
    await bothSides(run, ({world}) => world.call(member, rpc.path, request, {}));
  }
  const reads = op.op === 'v2' ? op.method === 'GET' : 'rpc' in op && onlyReads(op.rpc);
  if (reads || op.op === 'http') return;
  for (let member = 0; member < run.sides[0].world.members.length; member++) {
    if (member !== target) run.behind.add(member);
  }
}

/** The member that an operation is actually sent to. */
function targetOf(run: Run, op: SingleOp): number | undefined {
  if (op.op === 'send') {
    const pair = run.streams.get(streamName(op));
    if (pair !== undefined && !hasEnded(pair)) return pair.member;
  }
  return 'member' in op ? op.member : undefined;
}

/** Keeps an operation as the first cluster gets it. */
function keep({made, sides, shared}: Run, op: SingleOp): MadeOp | undefined {
  if (made === undefined) return undefined;
  const [{bindings, world}] = sides;
  const request = 'request' in op ? resolve(op.request, bindings, shared, world) : null;
  const token = 'as' in op ? metadataOfOp(op, bindings, shared)['token'] : undefined;
  const kept: MadeOp = {op, request, token, reply: undefined};
  made.push(kept);
  return kept;
}

async function doCall(run: Run, op: SingleOp & {op: 'call'}, index: number): Promise<void> {
  const rpc = run.codec.rpc(op.rpc);
  if (op.rpc === 'Auth/AuthEnable') await endWaiting(run, 'Election/Observe');
  if (op.rpc === 'Maintenance/Snapshot') return doSnapshot(run, op, rpc, index);
  const grantedId = op.rpc === 'Lease/LeaseGrant' ? Number(fieldsOf(op.request)?.['ID']) : 0;
  if (grantedId < 0) await noteGrantOnLeader(run, `${grantedId}`);
  const made = keep(run, op);
  const [left, right] = await bothSides(run, ({world, bindings}) => {
    const request = run.codec.encode(rpc, resolve(op.request, bindings, run.shared, world));
    return world.call(op.member, rpc.path, request, metadataOfOp(op, bindings, run.shared));
  });
  if (made !== undefined) made.reply = left;
  // A lost connection can be the first sign of a crash, and sleep() throws if there was one.
  if (isLost(left) || isLost(right)) await bothSides(run, ({world}) => world.sleep(CRASH_SEEN_MS));
  compareReplies(run, op, index, [left, right]);
  const isRejected = (reply: Reply): boolean => reply.kind === 'error' && NEEDS_TOKEN.test(reply.message);
  if (op.as === 'auto' && run.shared.authEnabled && isRejected(left) && isRejected(right)) {
    await doCall(run, rootAgain(op.member), index);
  }
}

const isLost = (reply: Reply): boolean => reply.kind === 'error' && reply.code === UNAVAILABLE;

async function doBegin(run: Run, op: SingleOp & {op: 'begin'}, index: number): Promise<void> {
  const rpc = run.codec.rpc(op.rpc);
  const begin = ({world, bindings}: Side): PendingCall =>
    world.begin(
      op.member,
      rpc.path,
      run.codec.encode(rpc, resolve(op.request, bindings, run.shared, world)),
      metadataOfOp(op, bindings, run.shared),
    );
  const calls = [begin(run.sides[0]), begin(run.sides[1])] as const;
  run.pendings.set(op.slot, {op, rpc, index, calls});
  // Before it waits, the call writes a key, and etcd does not report when this is done.
  await Promise.all(
    calls.map(async (call, side) => {
      const {world} = run.sides[side as 0 | 1];
      for (let waitedMs = 0; call.outcome === undefined && waitedMs < BEGIN_MS; waitedMs += 5) await world.sleep(5);
    }),
  );
}

/** The server deletes what a cancelled call has written, without a response to any client. */
async function doCancel(run: Run, slot: number): Promise<void> {
  cancelV2(run, slot);
  const pending = run.pendings.get(slot);
  if (pending === undefined) return;
  for (const call of pending.calls) call.cancel();
  run.pendings.delete(slot);
  await bothSides(run, ({world}) => world.sleep(TAKE_BACK_MS));
}

const streamName = (op: {readonly rpc: string; readonly stream: number}): string => `${op.rpc} ${op.stream}`;

async function doSend(run: Run, op: SingleOp & {op: 'send'}): Promise<void> {
  const rpc = run.codec.rpc(op.rpc);
  const name = streamName(op);
  let pair = run.streams.get(name);
  if (pair === undefined || hasEnded(pair)) {
    const open = ({world, bindings}: Side): StreamEnd => ({
      stream: world.openStream(op.member, rpc.path, metadataOfOp(op, bindings, run.shared)),
      taken: 0,
      sequences: new Map(),
      compared: new Map(),
    });
    pair = {
      rpc,
      member: op.member,
      ends: [open(run.sides[0]), open(run.sides[1])],
      closed: false,
      hasDifference: false,
    };
    run.streams.set(name, pair);
  }
  const {ends} = pair;
  await Promise.all(
    ends.map(async ({stream}, side) => {
      const {bindings, world} = run.sides[side as 0 | 1];
      const before = stream.received.length;
      stream.send(run.codec.encode(rpc, resolve(op.request, bindings, run.shared, world)));
      if (op.rpc === 'Election/Observe') stream.closeSend(); // one request, many responses
      // The response must arrive before the next operation. An observer reads first, and sends nothing without a
      // leader.
      for (let waitedMs = 0; stream.received.length === before && waitedMs < BEGIN_MS; waitedMs += 2)
        await world.sleep(2);
    }),
  );
}

function hasEnded(pair: StreamPair): boolean {
  return pair.closed || pair.hasDifference || pair.ends.every(({stream}) => stream.received.at(-1)?.kind === 'end');
}

function doClose(run: Run, op: SingleOp & {op: 'close'}): void {
  const pair = run.streams.get(streamName(op));
  if (pair === undefined) return;
  for (const {stream} of pair.ends) {
    if (op.how === 'half') stream.closeSend();
    else stream.cancel();
  }
  pair.closed = true;
  run.streams.delete(streamName(op));
}

async function doSnapshot(run: Run, op: SingleOp & {op: 'call'}, rpc: Rpc, index: number): Promise<void> {
  const results = await bothSides(run, async ({world, bindings}): Promise<Plain> => {
    const stream = world.openStream(op.member, rpc.path, metadataOfOp(op, bindings, run.shared));
    stream.send(run.codec.encode(rpc, {}));
    stream.closeSend();
    for (let waitedMs = 0; waitedMs < SNAPSHOT_MS_MAX && stream.received.at(-1)?.kind !== 'end'; waitedMs += 5) {
      await world.sleep(5);
    }
    const end = stream.received.at(-1);
    if (end?.kind !== 'end') return 'no end in time';
    const blobs = stream.received.flatMap((message) => {
      if (message.kind === 'end') return [];
      const decoded = rpc.definition.responseDeserialize(Buffer.from(message.response)) as {blob: Buffer};
      return [decoded.blob];
    });
    const content = blobs.length === 0 ? 'nothing' : describeSnapshot(Buffer.concat(blobs));
    return {code: end.code, message: end.message, content};
  });
  compareSides(run, index, op, results);
}

async function doHttp(run: Run, op: SingleOp & {op: 'http'}, index: number): Promise<void> {
  const pages = await bothSides(run, async ({world, bindings}): Promise<Plain> => {
    const {status, body} = await world.http(op.member, op.port, op.path);
    return {status, body: normaliseBody(op.path, body, bindings)};
  });
  compareSides(run, index, op, pages);
}

/**
 * Advances time: the simulated cluster follows the clock of the other, and a little further if something may be in
 * progress.
 */
async function letArrive(run: Run, op: SingleOp): Promise<void> {
  const [{world: left}, {world: right}] = run.sides;
  const isWaiting = run.streams.size > 0 || run.pendings.size > 0 || run.exchanges.size > 0;
  const free = [left, right].filter((world) => world.freeTime);
  if (free.length === 0) {
    if (isWaiting && op.op !== 'http') await bothSides(run, ({world}) => world.sleep(AFTER_OP_REAL_MS));
    return;
  }
  for (const world of free) {
    const other = world === left ? right : left;
    const lagMs = other.nowMs() - world.nowMs();
    const arriveMs = isWaiting ? AFTER_OP_MS : 0;
    if (lagMs > 0 || arriveMs > 0) await world.sleep(Math.max(lagMs, arriveMs));
  }
}
