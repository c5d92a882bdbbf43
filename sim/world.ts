// sim/world.ts: one virtual world: kernel, network, machines, trace. It does not depend on etcd.
// Guarantee: a run is a pure function of the options, the programs and the seed; digest() identifies a run.

import {assert, must} from '../base/assert.ts';
import type {Random, StreamFamily} from '../base/random.ts';
import {Random as RandomStreams, reseed} from '../base/random.ts';
import type {ScheduleVersion} from '../base/schedule-version.ts';
import type {DiskOptions} from './disk.ts';
import {Kernel} from './kernel.ts';
import type {LinkOptions} from './link.ts';
import {Machine} from './machine.ts';
import {SimNetwork} from './network.ts';
import type {Process, ProcessEnd, SchedulingOptions} from './process.ts';
import {SCHEDULING_DEFAULTS} from './process.ts';
import {TraceRecorder} from './trace.ts';

export interface WorldOptions {
  /** A whole number below 2^53. */
  readonly seed: number;
  readonly schedule?: ScheduleVersion | undefined;
  /** Keep every trace line; the run is the same, but slower. */
  readonly traced?: boolean;
  readonly scheduling?: Partial<SchedulingOptions>;
  readonly link?: Partial<LinkOptions>;
}

export type ProcessEndListener = (machine: Machine, process: Process, end: ProcessEnd) => void;

export class World {
  readonly kernel: Kernel;
  readonly random: Random;
  readonly trace: TraceRecorder;
  readonly network: SimNetwork;
  readonly scheduling: SchedulingOptions;
  private readonly timing: StreamFamily = {salt: '', streams: []};
  private readonly machineByName = new Map<string, Machine>();
  private readonly endListeners: ProcessEndListener[] = [];

  constructor({seed, schedule, traced = false, scheduling = {}, link = {}}: WorldOptions) {
    this.random = RandomStreams.fromSeed(seed);
    this.scheduling = Object.freeze({...SCHEDULING_DEFAULTS, ...scheduling});
    this.kernel = new Kernel(this.random.stream('schedule', this.timing), schedule);
    this.trace = new TraceRecorder(this.kernel, traced);
    this.network = new SimNetwork({
      kernel: this.kernel,
      random: this.random.stream('network', this.timing),
      trace: this.trace,
      link,
    });
  }

  /** A new machine, off. Names are hosts on the network. */
  addMachine(name: string, disk: Partial<DiskOptions> = {}): Machine {
    assert(!this.machineByName.has(name), 'two machines of one name', {name});
    const machine = new Machine(
      {
        kernel: this.kernel,
        network: this.network,
        trace: this.trace,
        random: this.random,
        timing: this.timing,
        scheduling: this.scheduling,
        onProcessEnd: (...event) => {
          for (const listener of this.endListeners) listener(...event);
        },
      },
      name,
      disk,
    );
    this.machineByName.set(name, machine);
    return machine;
  }

  machine(name: string): Machine {
    return must(this.machineByName.get(name), 'no machine of that name', {name});
  }

  /** Machines in the order in which they were added. */
  get machines(): readonly Machine[] {
    return [...this.machineByName.values()];
  }

  /** Called for every process that ends, in the event in which it ends. */
  onProcessEnd(listener: ProcessEndListener): void {
    this.endListeners.push(listener);
  }

  /**
   * The run stays as it is until that time. After it, scheduling, network and disks get other random numbers. The
   * programs keep theirs, so clients send the same requests as far as they can.
   */
  reseedAt(timeUs: number, salt: string): void {
    const {kernel} = this;
    kernel.at(timeUs, {traceId: 0, fire: () => reseed(this.timing, salt)}, 0);
  }

  get nowUs(): number {
    return this.kernel.nowUs;
  }

  /** Fires the next event; false without events. */
  step(): boolean {
    return this.kernel.step();
  }

  /**
   * Fires all events up to this time and advances to it; `afterEach` runs after each event and ends the run early by
   * returning false.
   */
  runUntil(timeUs: number, afterEach?: () => boolean): void {
    const {kernel} = this;
    for (;;) {
      const next = kernel.nextTimeUs();
      if (next === undefined || next > timeUs) return kernel.advanceTo(timeUs);
      kernel.step();
      if (afterEach !== undefined && !afterEach()) return;
    }
  }

  /** 64 bits over every event so far, 16 hex digits. */
  digest(): string {
    return this.kernel.digest.hex();
  }
}
