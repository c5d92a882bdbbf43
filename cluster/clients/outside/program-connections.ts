// cluster/clients/outside/program-connections.ts: the connections of Go programs to members. Their calls are compared with the
// model, and faults that are aimed at clients can hold them or cut them.

import type {Connection} from '../../../base/env/network.ts';
import type {Machine} from '../../../sim/machine.ts';
import {ProgramConnection} from '../../engines/binary/program-connection.ts';
import type {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import type {CallId, FaultedProgram} from '../../evidence/program-activity.ts';
import type {GateTap} from './gate.ts';
import {watchProgram} from './watch-program.ts';

/** A process that has dialled a member. */
export interface Dialler {
  readonly machine: Machine;
  /** No other process of the run has it. */
  readonly number: number;
  /** Sees what the member gets, and what reaches the process. */
  readonly tap: GateTap;
  /** Its bytes are of no protocol that can be read. */
  unreadable(reason: string): void;
}

export class ProgramConnections {
  private readonly port: SimulatedCluster;
  private readonly watcher: GateTap;
  private readonly open = new Map<number, {readonly process: number; readonly to: ProgramConnection}>();
  private count = 0;

  /** `program` becomes the target of the faults that are aimed at clients. */
  constructor(port: SimulatedCluster, program: FaultedProgram) {
    this.port = port;
    this.watcher = watchProgram(port, program);
  }

  /** Returns the number of the connection, and what the process uses in place of the socket. */
  add(socket: Connection, member: string, dialler: Dialler): {readonly c: number; readonly connection: Connection} {
    const {port, watcher, open} = this;
    const {machine, number, tap, unreadable} = dialler;
    const c = ++this.count;
    port.machines.clients.rules.joined(c, number, machine.name);
    const compared = port.tapOf(member);
    const connection: ProgramConnection = new ProgramConnection(socket, {
      sent: (payload) => {
        compared?.sent(payload);
        tap.sent(c, member, payload);
        watcher.sent(c, member, payload);
      },
      received: (payload) => {
        watcher.received(c, member, payload);
        if (connection.isCut) return;
        compared?.received(payload);
        tap.received(c, member, payload);
      },
      malformed: (method, problem) => compared?.malformed?.(method, problem),
      closed: (how) => {
        open.delete(c);
        for (const one of [watcher, tap]) one.received(c, member, {kind: 'closed', how});
      },
      unreadable,
      spawn: (fiber) => void machine.process?.spawn('send', fiber),
    });
    open.set(c, {process: number, to: connection});
    return {c, connection};
  }

  hold({c, id}: CallId): () => void {
    return this.open.get(c)?.to.hold(id) ?? (() => undefined);
  }

  cut(c: number): void {
    this.open.get(c)?.to.cut();
  }

  refuse({c, id}: CallId): void {
    this.open.get(c)?.to.refuse(id);
  }

  /** The process with this number has ended. */
  ended(number: number): void {
    for (const {process, to} of this.open.values()) if (process === number) to.forget('closed');
  }
}
