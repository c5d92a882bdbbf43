// server-core/rafthttp/snapshot-sender.ts: a snapshot message followed by the whole database, on a separate connection.
// etcd: rafthttp/snapshot_sender.go. The receiver stores the database before raft processes the snapshot.

import type {Fiber} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {measuresOf} from '../../base/env/measures.ts';
import type {Connection} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import type {MemberId} from '../../base/ids.ts';
import {messageSize} from '../raftpb/codec.ts';
import type {Message} from '../raftpb/types.ts';
import {frameOf, payloadOf} from './payloads.ts';
import type {PeerStatus} from './peer-status.ts';
import type {TransportContext} from './raft-port.ts';
import {headerTo} from './raft-port.ts';

/** io.Copy's buffer. */
const CHUNK_SIZE = 32 * 1024;
/**
 * Only a probe of TCP shows that the receiver has lost power; etcd has a timeout for the body of the answer, but none for its start. etcd:
 * NewTimeoutTransport, KeepAlive.
 */
const KEEP_ALIVE_US = 30_000_000;

export interface SnapshotTransfer {
  readonly message: Message;
  readonly db: FileData;
}

/** Sends it and reports the outcome to raft. Returns whether the peer took it. */
export function* sendSnapshot(
  context: TransportContext,
  peer: {readonly id: MemberId; readonly address: string; readonly status: PeerStatus},
  transfer: SnapshotTransfer,
): Fiber<boolean> {
  const {env, raft} = context;
  let connection: Connection | undefined;
  try {
    connection = yield* env.network.dial(peer.address, context.dialTimeoutUs);
    if (yield* post(context, peer.id, connection, transfer)) {
      measuresOf(env).peer(peer.id).sentBytes += messageSize(transfer.message) + transfer.db.length;
      peer.status.activate();
      raft.reportSnapshot(peer.id, 'finish');
      env.trace.mark('rafthttp: snapshot sent');
      return true;
    }
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
  } finally {
    connection?.close();
  }
  env.trace.mark('rafthttp: snapshot not sent');
  measuresOf(env).peer(peer.id).failedCount++;
  peer.status.deactivate();
  raft.reportUnreachable(peer.id);
  raft.reportSnapshot(peer.id, 'failure');
  return false;
}

function* post(context: TransportContext, to: MemberId, connection: Connection, {message, db}: SnapshotTransfer) {
  const {env, raft} = context;
  const header = headerTo(context, to);
  yield* connection.send(frameOf({kind: 'snapshot-head', header, message, db}, messageSize(message)));
  for (let at = 0; at < db.length; at += CHUNK_SIZE) {
    const sizeBytes = Math.min(CHUNK_SIZE, db.length - at);
    yield* connection.send(frameOf({kind: 'snapshot-chunk', sizeBytes}, sizeBytes));
  }
  const answer = () => select(env, {frame: connection.receive, idle: after(env.clock, KEEP_ALIVE_US)});
  let reply = yield* answer();
  if (reply.kind === 'idle') {
    yield* connection.send(frameOf({kind: 'snapshot-chunk', sizeBytes: 0}, 0));
    reply = yield* answer();
  }
  const payload = reply.kind === 'frame' && reply.value !== undefined ? payloadOf(reply.value) : undefined;
  if (payload?.kind === 'status' && payload.status === 410) raft.memberRemoved();
  return payload?.kind === 'status' && payload.status === 204;
}
