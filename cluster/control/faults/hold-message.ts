// cluster/control/faults/hold-message.ts: the fault that delays one raft message, as the repeated loss of one TCP segment does.
// What follows on its connection waits behind it, but messages on the member's other connections overtake it.
import {must} from '../../../base/assert.ts';
import type {Side} from '../../../sim/network-connection.ts';
import type {ClusterPort} from '../../port.ts';
import type {Fault} from './fault-schema.ts';
import {noteIdleFault} from './idle-faults.ts';

/** Returns what releases the messages. */
export function holdMessage(
  {type, afterHits}: Extract<Fault, {kind: 'hold-message'}>,
  targets: readonly string[],
  port: ClusterPort,
): () => void {
  const {network, raftMessages} = must(port.machines, 'only simulated machines have this fault');
  const missing = new Map(targets.map((member) => [member, afterHits]));
  const receivers: Side[] = [];
  const stopListening = raftMessages.listen((sender, message) => {
    const member = network.hostAt(sender.localAddress);
    const count = missing.get(member);
    if (count === undefined || message.type !== type) return;
    if (count > 1) return void missing.set(member, count - 1);
    missing.delete(member);
    port.trace.mark('network: raft message held');
    sender.peer.holdLast();
    receivers.push(sender.peer);
  });
  return () => {
    stopListening();
    for (const receiver of receivers) receiver.hurry();
    for (const member of missing.keys()) noteIdleFault(port, `hold-message met too few ${type}`, member);
  };
}
