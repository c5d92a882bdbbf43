// cluster/control/faults/stalls-fault.ts: the fault that stalls goroutines of a binary again and again, inside its functions.
// The length of a stall depends on its moment and not on its place, so two builds stay in step if a place has moved.
import {hashText} from '../../../base/digest.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import {Random} from '../../../base/random.ts';
import {noteOf} from '../../../history/notes.ts';
import type {Stall, StalledPlace} from '../../../history/timeline.ts';
import type {StallTrap} from '../../../sim/function-traps.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ClusterPort} from '../../port.ts';
import type {Fault} from './fault-schema.ts';
import {STALL_US_MIN} from './fault-settings.ts';
import {noteIdleFault} from './idle-faults.ts';
import {hostsOf} from './replica-faults.ts';

export type StallsFault = Extract<Fault, {kind: 'stalls'}>;

/** A request passes dozens of locks. With rests of this many of the longest stalls, it still gets through. */
const REST_STALLS = {min: 2, max: 25} as const;
/** Each stall costs five stops of the process, however short it is. */
const REST_US_MIN = {locks: 500_000, lines: 100_000} as const;
/** Lower indexes of a moment's random numbers belong to the process. */
const FIRST_INDEX = 1_000;
/** Enough to find the place in another build. A record has the stacks of hundreds of places. */
const FRAMES_KEPT = 6;

export const detailOfStalls = ({at, delayUs, places}: StallsFault): string =>
  places === undefined ? `up to ${delayUs / 1_000} ms at ${at}` : `${delayUs / 1_000} ms at ${places.join(', ')}`;

/** A number that depends only on a name, so a plan means the same places in another build. */
function lotsOf(pick: number, purpose: string): (name: string) => number {
  const random = Random.fromSeed(pick);
  return (name) => random.at(hashText(name), hashText(purpose)) >>> 0;
}

export function pickerOf({oneIn, pick}: Pick<StallsFault, 'oneIn' | 'pick'>): (name: string) => boolean {
  const lotOf = lotsOf(pick, 'place');
  return (name) => lotOf(name) % oneIn === 0;
}

function longestRestUs({at, lines, delayUs}: StallsFault): number {
  const stalls = Math.min(REST_STALLS.max, Math.max(REST_STALLS.min, lines?.length ?? REST_STALLS.max));
  return Math.max(REST_US_MIN[at], stalls * delayUs);
}

class Stalls implements StallTrap {
  readonly at: StallTrap['at'];
  readonly matches: StallTrap['matches'];
  private readonly firstRestOf: (name: string) => number;
  private readonly fault: StallsFault;
  private readonly machine: Machine;
  private readonly port: ClusterPort;
  private readonly beginUs: number;
  private readonly restUsMax: number;
  private readonly hit = new Map<string, {readonly index: number; readonly restsUntilUs: number}>();
  /** The note in the timeline shares these lists, so it is complete whenever the run ends. */
  private readonly places: StalledPlace[] = [];
  private readonly stalls: Stall[] = [];
  private readonly drawn = {atUs: -1, count: 0};
  /** Undefined: no process with a table of functions has run. */
  private placeCount: number | undefined;
  private isTooOld = false;

  constructor(fault: StallsFault, machine: Machine, port: ClusterPort) {
    this.at = fault.at === 'locks' ? 'locks' : (fault.lines ?? []);
    const {places} = fault;
    this.matches = places === undefined ? pickerOf(fault) : (name) => places.includes(name);
    this.firstRestOf = lotsOf(fault.pick, 'rest');
    this.fault = fault;
    this.machine = machine;
    this.port = port;
    this.beginUs = port.nowUs();
    this.restUsMax = longestRestUs(fault);
  }

  placed(count: number | undefined): void {
    this.isTooOld ||= count === undefined;
    this.placeCount = Math.max(this.placeCount ?? 0, count ?? 0);
  }

  /** Locks begin with a rest. Otherwise the first request would stall at all of them. */
  restsUntilUs(name: string): number {
    const firstRestUs =
      this.at === 'locks' && this.fault.places === undefined ? this.firstRestOf(name) % this.restUsMax : 0;
    return this.hit.get(name)?.restsUntilUs ?? this.beginUs + firstRestUs;
  }

  reached(name: string, stack: () => GoFrame[]): number {
    const {fault, machine, places, port, stalls} = this;
    const atUs = port.nowUs();
    const scales = Math.floor(fault.delayUs / STALL_US_MIN).toString(2).length;
    const isDrawn = fault.places === undefined;
    const delayUs = isDrawn ? Math.floor(fault.delayUs / 2 ** this.draw(scales)) : fault.delayUs;
    const index = this.hit.get(name)?.index ?? places.push({name, stack: stack().slice(0, FRAMES_KEPT)}) - 1;
    this.hit.set(name, {
      index,
      restsUntilUs: atUs + delayUs + STALL_US_MIN + (isDrawn ? this.draw(this.restUsMax) : 0),
    });
    if (stalls.push([atUs, delayUs, index]) === 1)
      port.recorder.event(noteOf(atUs, machine.name, {kind: 'stalls', at: fault.at, places, stalls}));
    // What waits for a state is aimed at the member that has it.
    if (!hostsOf(port).includes(machine.name)) port.states?.reached('stalled', machine.name);
    return delayUs;
  }

  /** Why the fault has done nothing, at least in one of the member's releases. */
  get idleReason(): string | undefined {
    if (this.isTooOld) return 'stalls inside functions need a binary that was built with Go 1.18 or later';
    if (this.stalls.length > 0) return undefined;
    if (this.placeCount === undefined) return 'stalls met no running binary with a table of functions';
    return `none of the chosen ${this.fault.at} ${this.placeCount === 0 ? 'has code in the binary' : 'was reached'}`;
  }

  private draw(limit: number): number {
    const {drawn, machine} = this;
    const nowUs = this.port.nowUs();
    if (drawn.atUs !== nowUs) Object.assign(drawn, {atUs: nowUs, count: 0});
    return (machine.entropy.at(nowUs, FIRST_INDEX + drawn.count++) >>> 0) % limit;
  }
}

/** The fault also acts in processes that start later on this machine. Returns what disarms it. */
export function armStalls(fault: StallsFault, machine: Machine, port: ClusterPort): () => void {
  const trap = new Stalls(fault, machine, port);
  const disarm = machine.traps.armStalls(trap);
  return () => {
    disarm();
    if (trap.idleReason !== undefined) noteIdleFault(port, trap.idleReason, machine.name);
  };
}
