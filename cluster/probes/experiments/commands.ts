// cluster/probes/experiments/commands.ts: runs the commands of one experiment: tools, and servers beside the cluster.

import {must} from '../../../base/assert.ts';
import {fromUtf8Text, toBytes} from '../../../base/byte-string.ts';
import {after, type Fiber, select, sleepUs} from '../../../base/env/fiber.ts';
import {DATA_DIR} from '../../control/members/member-program.ts';
import type {GuestProcess, Guests} from '../../port.ts';
import type {MoveOf} from './experiment-schema.ts';
import {crashResult} from './outcome.ts';
import type {Site} from './reset.ts';

/** Where a tool finds the copy of a member's data directory. */
export const COPIED_DATA = '/data';

/** A command that runs for longer waits for a signal, as `etcdctl watch` does. */
const COMMAND_US = 600_000;
/** One election with etcd's default timeout, and the publication of the member. */
const START_US = 3_000_000;
/** The listeners of a server begin one after the other. */
const LISTENERS_US = 20_000;
const STOP_US = 3_000_000;
const KEEPS_RUNNING = 'keeps running';

function resultOf(guest: GuestProcess): string {
  if (!guest.ended.ready()) return KEEPS_RUNNING;
  const crash = guest.crash();
  return crash === undefined ? guest.ended.take() : crashResult(crash);
}

export class Commands {
  private readonly hands: Site;
  private readonly printed: (move: MoveOf<'command'>, line: string) => void;
  private readonly hosts = new Set<string>();
  private readonly servers = new Map<string, GuestProcess>();

  constructor(hands: Site, printed: Commands['printed']) {
    this.hands = hands;
    this.printed = printed;
  }

  private get guests(): Guests {
    return must(this.hands.port.guests, 'a plan with experiments needs binaries');
  }

  /** Returns how it has ended, or that it keeps running. */
  *run(move: MoveOf<'command'>): Fiber<string> {
    const {env, members} = this.hands;
    const {host, isServer = false} = move;
    this.prepareDisk(move);
    const {release} = must(members.all[0], 'a cluster has a member');
    const guest = this.guests.start({...move, release, printed: (line) => this.printed(move, line)});
    const {ended} = guest;
    const late = after(env.clock, isServer ? START_US : COMMAND_US);
    if (isServer) {
      this.servers.set(move.name, guest);
      yield* select(env, {ended, late, served: guest.serves});
      yield* sleepUs(env.clock, LISTENERS_US);
    } else yield* select(env, {ended, late});
    if (ended.ready()) return resultOf(guest);
    if (!isServer) this.guests.machine(host).kill();
    return KEEPS_RUNNING;
  }

  /** Stops the servers, the last one first, and empties the disks. Returns how each has ended, by the name of its move. */
  *end(): Fiber<Map<string, string>> {
    const {env} = this.hands;
    const ends = new Map<string, string>();
    for (const [name, guest] of [...this.servers].reverse()) {
      const {ended, terminate} = guest;
      if (!ended.ready()) terminate();
      yield* select(env, {ended, late: after(env.clock, STOP_US)});
      ends.set(name, resultOf(guest));
    }
    for (const host of this.hosts) {
      const machine = this.guests.machine(host);
      machine.kill();
      for (const top of new Set(machine.disk.paths().map((path) => path.split('/')[1])))
        machine.disk.removePath(`/${top}`);
    }
    return ends;
  }

  private prepareDisk({host, files = {}, dataOf}: MoveOf<'command'>): void {
    const {disk} = this.guests.machine(host);
    this.hosts.add(host);
    for (const [path, text] of Object.entries(files)) disk.importFile(path, toBytes(fromUtf8Text(text)));
    if (dataOf === undefined) return;
    const source = must(this.hands.port.machines, 'binaries have machines').machine(dataOf).disk;
    disk.removePath(COPIED_DATA);
    for (const path of source.paths().filter((one) => one.startsWith(`${DATA_DIR}/`)))
      disk.importFile(path.replace(DATA_DIR, COPIED_DATA), must(source.image(path), 'a listed file'));
  }
}
