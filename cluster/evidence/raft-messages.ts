// cluster/evidence/raft-messages.ts: tells faults of each raft message that a member sends, with its connection.
import type {Message} from '../../server-core/raftpb/types.ts';
import type {SimNetwork} from '../../sim/network.ts';
import type {Side} from '../../sim/network-connection.ts';

/** Called just after the frame that completes the message was sent. */
type Listener = (sender: Side, message: Message) => void;

export class RaftMessages {
  private readonly network: SimNetwork;
  private readonly listeners = new Set<Listener>();
  private isTapped = false;

  constructor(network: SimNetwork) {
    this.network = network;
  }

  /** Returns what ends it. */
  listen(listener: Listener): () => void {
    if (!this.isTapped) this.tapModel();
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** For messages that were decoded from the bytes of a binary. */
  sent(sender: Side, message: Message): void {
    for (const listener of this.listeners) listener(sender, message);
  }

  /** The frames of the model contain their messages as objects. */
  private tapModel(): void {
    const {network} = this;
    const {tap: earlier} = network;
    this.isTapped = true;
    network.tap = (verb, side, frame) => {
      earlier?.(verb, side, frame);
      const {kind, message} = frame.payload as {readonly kind?: string; readonly message: Message};
      if (verb === 'send' && (kind === 'raft' || kind === 'post')) this.sent(side, message);
    };
  }
}
