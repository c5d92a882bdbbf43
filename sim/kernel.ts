// sim/kernel.ts: virtual time and the order of all events. A 4-ary heap in typed arrays, ordered by (time, tie-break,
// sequence). Time is an integer number of microseconds; idle time is skipped. The seed decides for each microsecond
// whether its events run in the order in which they were scheduled, or in the opposite one. So both orders of two events
// occur across seeds, and a third event changes neither. Schedule 1 draws a tie-break for each event instead.
// Guarantee: the order of events is a pure function of the seed and of what was scheduled; each event changes the
// digest.

import {assert, InvariantError} from '../base/assert.ts';
import {showEvent} from '../base/current-event.ts';
import {Digest} from '../base/digest.ts';
import type {Random} from '../base/random.ts';
import {SCHEDULE_VERSION, type ScheduleVersion} from '../base/schedule-version.ts';
import {countWork, WORK} from '../base/work.ts';

/** An event at a point in time. One object may be scheduled many times; `argument` identifies the occurrence. */
export interface KernelEvent {
  /** Identifies the event in the digest; the same in every run of a seed. */
  readonly traceId: number;
  fire(argument: number): void;
}

const INITIAL_CAPACITY = 4096;

/** The same number. The engine allocates numbers from a Float64Array when it stores or passes them, but not the results of integer operations. */
const asInteger = (value: number): number => ((value | 0) === value ? value | 0 : value);

export class Kernel {
  /** Microseconds since the run began. */
  nowUs = 0;
  /** Events fired so far; the number of the event that is being fired, counting from 1. */
  eventCount = 0;
  readonly digest = new Digest();
  readonly version: ScheduleVersion;
  private readonly schedule_: Random;
  private traceIdCount = 0;
  private sequenceCount = 0;

  // The heap holds slots; a slot holds one scheduled event.
  private heap = new Int32Array(INITIAL_CAPACITY);
  private size = 0;
  /** By place in the heap, not by slot: nearly every comparison needs nothing else. */
  private times = new Float64Array(INITIAL_CAPACITY);
  /** The first place is empty, because its event was fired. That event mostly schedules one that is due soon, and belongs there. */
  private isRootEmpty = false;
  private ties = new Int32Array(INITIAL_CAPACITY);
  private sequences = new Float64Array(INITIAL_CAPACITY);
  private events: (KernelEvent | undefined)[] = new Array(INITIAL_CAPACITY);
  private arguments_ = new Float64Array(INITIAL_CAPACITY);
  private free = new Int32Array(INITIAL_CAPACITY);
  private freeCount = 0;
  private slotCount = 0;

  constructor(schedule: Random, version: ScheduleVersion = SCHEDULE_VERSION) {
    countWork(WORK.world);
    this.version = version;
    this.schedule_ = schedule;
  }

  /** The stream for the scheduler's choices, unless a machine has its own. */
  get schedule(): Random {
    return this.schedule_;
  }

  /** A fresh id for a KernelEvent. */
  nextTraceId(): number {
    return ++this.traceIdCount;
  }

  /** Number of scheduled events. */
  get pendingCount(): number {
    return this.isRootEmpty ? this.size - 1 : this.size;
  }

  /** Fires the event at that time (not before now), in drawn order among those of the same microsecond. */
  at(timeUs: number, event: KernelEvent, argument: number): void {
    if (!(timeUs >= this.nowUs)) throw new InvariantError('an event in the past', {timeUs, nowUs: this.nowUs});
    const slot = this.freeCount > 0 ? (this.free[--this.freeCount] as number) : this.newSlot();
    const sequence = this.sequenceCount++;
    if (this.version === 1) this.ties[slot] = this.schedule_.int32();
    this.sequences[slot] = this.version !== 1 && this.schedule_.at(timeUs, 0) < 0 ? -sequence : sequence;
    this.events[slot] = event;
    this.arguments_[slot] = argument;
    if (this.isRootEmpty) this.fillRoot(slot, timeUs);
    else this.siftUp(slot, timeUs);
  }

  /** When the next event is due; undefined without events. */
  nextTimeUs(): number | undefined {
    this.closeRoot();
    return this.size === 0 ? undefined : this.times[0];
  }

  /** Fires the next event; false without events. */
  step(): boolean {
    this.closeRoot();
    if (this.size === 0) return false;
    const slot = this.heap[0] as number;
    this.isRootEmpty = true;
    const event = this.events[slot] as KernelEvent;
    const argument = this.arguments_[slot] as number;
    const timeUs = this.times[0] as number;
    this.events[slot] = undefined;
    this.free[this.freeCount++] = slot;
    this.nowUs = asInteger(timeUs);
    this.eventCount++;
    countWork(WORK.event);
    this.digest.u32(timeUs | 0);
    this.digest.u32(event.traceId);
    showEvent(this.eventCount);
    event.fire(asInteger(argument));
    showEvent(0);
    return true;
  }

  /** Advances time to this point; no event may be due before. */
  advanceTo(timeUs: number): void {
    const next = this.nextTimeUs();
    assert(next === undefined || next >= timeUs, 'time would skip an event', {timeUs, next});
    this.nowUs = Math.max(this.nowUs, timeUs);
  }

  private newSlot(): number {
    if (this.slotCount === this.heap.length) this.grow();
    return this.slotCount++;
  }

  private grow(): void {
    const capacity = this.heap.length * 2;
    const heap = new Int32Array(capacity);
    const times = new Float64Array(capacity);
    const ties = new Int32Array(capacity);
    const sequences = new Float64Array(capacity);
    const arguments_ = new Float64Array(capacity);
    const free = new Int32Array(capacity);
    heap.set(this.heap);
    times.set(this.times);
    ties.set(this.ties);
    sequences.set(this.sequences);
    arguments_.set(this.arguments_);
    free.set(this.free);
    this.events.length = capacity;
    Object.assign(this, {heap, times, ties, sequences, arguments_, free});
  }

  /** Of two slots with equal times. */
  private winsTie(a: number, b: number): boolean {
    const tieA = this.ties[a] as number;
    const tieB = this.ties[b] as number;
    if (tieA !== tieB) return tieA < tieB;
    return (this.sequences[a] as number) < (this.sequences[b] as number);
  }

  /** If no new event has taken the first place, the last one does. */
  private closeRoot(): void {
    if (!this.isRootEmpty) return;
    const last = --this.size;
    this.fillRoot(this.heap[last] as number, this.times[last] as number);
  }

  private siftUp(slot: number, timeUs: number): void {
    const {heap, times} = this;
    let at = this.size++;
    while (at > 0) {
      const parent = (at - 1) >> 2;
      const parentUs = times[parent] as number;
      if (parentUs < timeUs || (parentUs === timeUs && !this.winsTie(slot, heap[parent] as number))) break;
      heap[at] = heap[parent] as number;
      times[at] = parentUs;
      at = parent;
    }
    heap[at] = slot;
    times[at] = timeUs;
  }

  private fillRoot(slot: number, timeUs: number): void {
    const {heap, times, size} = this;
    this.isRootEmpty = false;
    let at = 0;
    for (let first = 1; first < size; first = at * 4 + 1) {
      const end = Math.min(first + 4, size);
      let best = first;
      let bestUs = times[first] as number;
      for (let child = first + 1; child < end; child++) {
        const childUs = times[child] as number;
        if (childUs > bestUs || (childUs === bestUs && !this.winsTie(heap[child] as number, heap[best] as number)))
          continue;
        best = child;
        bestUs = childUs;
      }
      if (timeUs < bestUs || (timeUs === bestUs && this.winsTie(slot, heap[best] as number))) break;
      heap[at] = heap[best] as number;
      times[at] = bestUs;
      at = best;
    }
    heap[at] = slot;
    times[at] = timeUs;
  }
}
