// server-core/rafthttp/transport.ts: the member's side of the network between members: its peers, and what they dial.
// etcd: rafthttp/transport.go and http.go.

import type {Fiber, FiberHandle} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {measuresOf} from '../../base/env/measures.ts';
import type {Connection, Listener} from '../../base/env/network.ts';
import type {MemberId} from '../../base/ids.ts';
import {messageSize} from '../raftpb/codec.ts';
import type {Message} from '../raftpb/types.ts';
import type {PeerHeader} from './payloads.ts';
import {answer, payloadOf} from './payloads.ts';
import {Peer} from './peer.ts';
import {answerPeer} from './peer-http.ts';
import {PeerStatus} from './peer-status.ts';
import {PIPELINE_WORKERS, Pipeline} from './pipeline.ts';
import type {TransportContext} from './raft-port.ts';
import type {SnapshotTransfer} from './snapshot-sender.ts';

export class Transport {
  /** Takes over the connection of a client that is no member. */
  onClient = (connection: Connection): void => connection.reset();
  private readonly context: TransportContext;
  private readonly peers = new Map<MemberId, Peer>();
  /**
   * Senders that this member does not have in its list yet, because it lags, or was killed before it had any list. It answers their messages through a
   * pipeline, and learns the list from the log. etcd: rafthttp/remote.go.
   */
  private readonly remotes = new Map<MemberId, Remote>();
  private listener: Listener | undefined;

  constructor(context: TransportContext) {
    this.context = context;
  }

  /** Peers can connect from now on, but get no response before listen(). Throws NetworkError when the port is taken. */
  bind(port: number): Listener {
    this.listener ??= this.context.env.network.listen(port);
    return this.listener;
  }

  /** Serves peers; throws NetworkError when the port is taken. */
  listen(port: number): void {
    this.context.env.spawn('peer-listener', this.acceptLoop(this.bind(port)));
  }

  addPeer(id: MemberId, address: string): void {
    if (this.peers.has(id)) return;
    const peer = new Peer(this.context, id, address);
    this.peers.set(id, peer);
    peer.start();
  }

  removePeer(id: MemberId): void {
    this.peers.get(id)?.stop();
    this.peers.delete(id);
  }

  hasPeer = (id: MemberId): boolean => this.peers.has(id);

  updatePeer(id: MemberId, address: string): void {
    this.peers.get(id)?.update(address);
  }

  removeAllPeers(): void {
    for (const id of [...this.peers.keys()]) this.removePeer(id);
  }

  /** For observers. */
  get allPeers(): readonly Pick<Peer, 'id' | 'dialedAddress'>[] {
    return [...this.peers.values()];
  }

  /** Monotonic microseconds since which the peer is active; undefined while it is not. */
  activeSinceUs(id: MemberId): number | undefined {
    return this.peers.get(id)?.status.activeSinceUs;
  }

  /** Sends each message to its peer; messages to unknown members are dropped, as in etcd. */
  send(messages: readonly Message[]): void {
    for (const message of messages) (this.peers.get(message.to) ?? this.remotes.get(message.to))?.send(message);
  }

  private addRemote({from, address}: PeerHeader): void {
    if (address !== '' && !this.remotes.has(from)) this.remotes.set(from, new Remote(this.context, from, address));
  }

  /** Undefined when the peer is not known. */
  sendSnapshot(transfer: SnapshotTransfer): FiberHandle<boolean> | undefined {
    return this.peers.get(transfer.message.to)?.sendSnapshot(transfer);
  }

  stop(): void {
    this.listener?.close();
    this.removeAllPeers();
    for (const remote of this.remotes.values()) remote.stop();
    this.remotes.clear();
  }

  private *acceptLoop(listener: Listener): Fiber<void> {
    for (;;) {
      const connection = yield* until(listener.accept);
      if (connection === undefined) return;
      this.context.env.spawn('peer-connection', this.serve(connection));
    }
  }

  /** Handles the request on an incoming connection. It stays ours until a stream takes it over. */
  private *serve(connection: Connection): Fiber<void> {
    const {raft} = this.context;
    for (;;) {
      const frame = yield* until(connection.receive);
      if (frame === undefined) return connection.close();
      const payload = payloadOf(frame);
      switch (payload.kind) {
        case 'stream-request': {
          if (!this.admit(connection, payload.header)) return connection.close();
          const peer = this.peers.get(payload.header.from);
          if (peer === undefined) {
            answer(connection, 404, 'error sender not found');
            return connection.close();
          }
          answer(connection, 200, '');
          return peer.attach(payload.stream, connection);
        }
        case 'post':
          if (!this.admit(connection, payload.header)) return connection.close();
          this.received(payload.message, 0);
          if (raft.process(payload.message)) answer(connection, 204, '');
          else answer(connection, 403, 'cannot process message');
          break;
        case 'http':
          yield* answerPeer(connection, raft.http, payload);
          break;
        case 'snapshot-head':
          if (!this.admit(connection, payload.header)) return connection.close();
          yield* this.receiveSnapshot(connection, payload.message, payload.db);
          return;
        case 'settings':
          return this.onClient(connection);
        default:
          return connection.reset();
      }
    }
  }

  /**
   * The checks of streamHandler, pipelineHandler and snapshotHandler. If the result is false, the error was already
   * sent.
   */
  private admit(connection: Connection, header: PeerHeader): boolean {
    const {raft, id, clusterId, env} = this.context;
    if (header.clusterId !== clusterId) {
      answer(connection, 412, 'cluster ID mismatch');
      return false;
    }
    if (raft.isIdRemoved(header.from)) {
      answer(connection, 410, 'the member has been permanently removed from the cluster');
      return false;
    }
    if (header.to !== id) {
      answer(connection, 412, 'member ID mismatch');
      return false;
    }
    if (!this.peers.has(header.from)) {
      env.trace.mark('rafthttp: unknown sender');
      this.addRemote(header);
    }
    return true;
  }

  private received(message: Message, moreBytes: number): void {
    measuresOf(this.context.env).peer(message.from).receivedBytes += messageSize(message) + moreBytes;
  }

  private *receiveSnapshot(connection: Connection, message: Message, db: FileData): Fiber<void> {
    const {raft, env} = this.context;
    let at = 0;
    while (at < db.length) {
      const frame = yield* until(connection.receive);
      if (frame === undefined) return connection.close();
      const payload = payloadOf(frame);
      if (payload.kind !== 'snapshot-chunk' || at + payload.sizeBytes > db.length) return connection.reset();
      at += payload.sizeBytes;
    }
    this.received(message, db.length);
    env.trace.mark('rafthttp: snapshot received');
    yield* raft.saveSnapshotDb(message.snapshot?.metadata.index ?? 0, db);
    if (raft.process(message)) answer(connection, 204, '');
    else answer(connection, 403, 'cannot process message');
  }
}

/** One direction only: what this member answers to a sender that is not in its list. */
class Remote {
  private readonly pipeline: Pipeline;
  private readonly fibers: readonly FiberHandle<unknown>[];

  constructor(context: TransportContext, id: MemberId, address: string) {
    this.pipeline = new Pipeline(context, id, () => address, new PeerStatus(context.env.clock));
    this.fibers = Array.from({length: PIPELINE_WORKERS}, () => context.env.spawn(`remote/${id}`, this.pipeline.work()));
  }

  /** Drops the message if the buffer is full. */
  send(message: Message): void {
    this.pipeline.trySend(message);
  }

  stop(): void {
    for (const fiber of this.fibers) fiber.cancel();
  }
}
