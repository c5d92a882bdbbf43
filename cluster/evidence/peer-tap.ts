// cluster/evidence/peer-tap.ts: the raft messages that binaries send on the virtual network, when they write them to a
// socket.
import {WireError} from '../../base/wire.ts';
import type {Message} from '../../server-core/raftpb/types.ts';
import type {SimNetwork} from '../../sim/network.ts';
import type {Side} from '../../sim/network-connection.ts';
import {ProtocolError} from '../protocol/wire/byte-queue.ts';
import {PeerConnection} from '../protocol/wire/peer-connection.ts';

export interface PeerListener {
  /** Does a member of the cluster under test run on this host? */
  isMember(host: string): boolean;
  /** What it returns is called when the message arrives. */
  sent(member: string, message: Message, side: Side): (() => void) | undefined;
  /** For each frame from one member to another, with the number of messages that it completes. */
  wrote?(byteCount: number, messageCount: number): void;
  /** A member uses a connection that cannot be read. No message is reported after that. */
  hidden(): void;
}

/** A tap that the network has already keeps working. */
export function tapPeers(network: SimNetwork, peerPort: number, listener: PeerListener): void {
  const {tap: earlier, hostAt} = network;
  const ending = `:${peerPort}`;
  /** By the side that has dialed. */
  const connections = new WeakMap<Side, PeerConnection>();
  const arrivals = new WeakMap<object, (() => void)[]>();
  let isHidden = false;

  const read = (side: Side, bytes: Uint8Array): Message[] => {
    if (side.localAddress.endsWith(ending)) return connections.get(side.peer)?.fromListener(bytes) ?? [];
    if (!side.peer.localAddress.endsWith(ending) || !listener.isMember(hostAt(side.localAddress))) return [];
    const connection = connections.getOrInsertComputed(side, () => new PeerConnection());
    return connection.fromDialer(bytes);
  };

  network.tap = (verb, side, frame) => {
    earlier?.(verb, side, frame);
    if (verb === 'arrive') for (const arrived of arrivals.get(frame) ?? []) arrived();
    if (verb !== 'send' || isHidden || !(frame.payload instanceof Uint8Array)) return;
    let messages: Message[] = [];
    try {
      messages = read(side, frame.payload);
    } catch (error) {
      if (!(error instanceof ProtocolError || error instanceof WireError)) throw error;
      isHidden = true;
      listener.hidden();
    }
    if (connections.has(side) || connections.has(side.peer)) listener.wrote?.(frame.payload.length, messages.length);
    const waiting = messages.flatMap((message) => listener.sent(hostAt(side.localAddress), message, side) ?? []);
    if (waiting.length > 0) arrivals.set(frame, waiting);
  };
}
