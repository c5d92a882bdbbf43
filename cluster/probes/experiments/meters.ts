// cluster/probes/experiments/meters.ts: reads what all members of a cluster have cost so far. read() sends them nothing.

import {must} from '../../../base/assert.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {GoFrame, HeapReading} from '../../../base/go-process.ts';
import {MissingProgram} from '../../../base/input-error.ts';
import {isOfEtcd} from '../../../checkers/processes/go-stacks.ts';
import type {Meter} from '../../../sim/meter.ts';
import {PEER_PORT} from '../../control/members/member-program.ts';
import {tapPeers} from '../../evidence/peer-tap.ts';
import type {VirtualMachines} from '../../port.ts';
import {collectGarbage} from './garbage.ts';
import type {Hands} from './moves.ts';
import {votersOf} from './reset.ts';

/** Members probe each other with slow timers, which would fall into only some measurements. */
const PROBE_BYTES_MAX = 1_000;

export interface Reading {
  readonly atUs: number;
  /** One for each running member. */
  readonly heaps: readonly HeapReading[];
  readonly syncs: number;
  readonly writtenBytes: number;
  /** Between members: the messages of raft, and their bytes with those of snapshots. */
  readonly messages: number;
  readonly sentBytes: number;
}

export class Meters {
  private readonly hands: Hands;
  private readonly machines: VirtualMachines;
  private readonly sent = {messages: 0, sentBytes: 0};
  private areMessagesHidden = false;

  /** Before the members have connected, because their messages can only be read from the beginning. */
  constructor(hands: Hands) {
    this.hands = hands;
    this.machines = must(hands.port.machines, 'a plan with experiments needs binaries');
    tapPeers(this.machines.network, PEER_PORT, {
      isMember: (host) => hands.members.names.includes(host),
      sent: () => undefined,
      wrote: (byteCount, messageCount) => {
        this.sent.messages += messageCount;
        if (messageCount > 0 || byteCount > PROBE_BYTES_MAX) this.sent.sentBytes += byteCount;
      },
      hidden: () => {
        this.areMessagesHidden = true;
      },
    });
  }

  get nowUs(): number {
    return this.hands.port.nowUs();
  }

  private get meters(): Meter[] {
    return this.hands.members.everyone.map(({name}) => this.machines.machine(name).meter);
  }

  /** Whether allocations are counted. Throws InputError. */
  record(isOn: boolean): void {
    for (const meter of this.meters) meter.record(isOn);
  }

  /** Throws InputError. */
  read(): Reading {
    if (this.areMessagesHidden) throw new MissingProgram('etcdsim cannot read the messages between these members');
    const {meters} = this;
    return {
      atUs: this.nowUs,
      heaps: meters.flatMap(({heap}) => heap?.read() ?? []),
      syncs: meters.reduce((sum, {syncCount}) => sum + syncCount, 0),
      writtenBytes: meters.reduce((sum, {writtenBytes}) => sum + writtenBytes, 0),
      ...this.sent,
    };
  }

  /** Makes each member collect its garbage. Throws InputError. */
  *collect(): Fiber<void> {
    for (const member of votersOf(this.hands.members))
      if (!(yield* collectGarbage(this.hands.env, this.machines.machine(member))))
        throw new MissingProgram('etcdsim cannot make this binary collect its garbage');
  }

  /** The stack of each, the innermost frame first. Throws InputError. */
  goroutines(): (readonly GoFrame[])[] {
    return votersOf(this.hands.members).flatMap((member) => {
      const all = this.machines.machine(member).inspector.process?.goroutines();
      if (all === undefined) throw new MissingProgram(`etcdsim cannot read the goroutines of ${member}`);
      return all.filter(isOfEtcd).map((one) => one.stack().filter(({name}) => !name.startsWith('runtime.')));
    });
  }
}
