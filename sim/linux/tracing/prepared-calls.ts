// sim/linux/tracing/prepared-calls.ts: a third of all system calls take no virtual time and have a result that is known before the
// thread runs: reads of sockets, questions for the position of a file, and wake-ups of other threads. The process answers
// them from shared memory and logs them. At its next stop, the supervisor executes the log.
// Guarantee: nothing else happens in the world in between, so a run has the same digest as if each call had stopped.
import {InvariantError} from '../../../base/assert.ts';
import {E, getWord, setWord} from '../calls/abi.ts';
import {wakeFutex} from '../calls/calls-process.ts';
import type {Descriptor} from '../descriptors/descriptor.ts';
import {OpenFile} from '../descriptors/files.ts';
import {Socket} from '../descriptors/socket.ts';
import {NR, nameOfCall} from '../processors/processors.ts';
import type {CallLog, OtherThread, Supervision} from '../supervision.ts';
import {ANSWER, ANSWER_COUNT, LOG_ENTRIES, LOGGED, PREPARED, READ_BYTES} from './call-memory.ts';
import type {NativeMemory} from './native.ts';

const NO_CALL = -1;

export class PreparedCalls implements CallLog {
  private readonly process: Supervision;
  private readonly shared: NativeMemory;
  /** The descriptors whose answers may be out of date. */
  private readonly outdated: number[] = [];
  private isAllowed = false;

  constructor(process: Supervision) {
    this.process = process;
    this.shared = process.memory.clockPage;
    this.shared.bytes.fill(NO_CALL, PREPARED.answers, PREPARED.answers + ANSWER_COUNT * ANSWER.bytes);
  }

  /** Must come before any other poller of the descriptor, because those can run a thread at once. */
  follow(fd: number, descriptor: Descriptor): void {
    const outdate = (): void => this.outdate(fd);
    if (descriptor instanceof Socket) descriptor.pollers.add({changed: outdate, closed: outdate});
    outdate();
  }

  /** The descriptor may have changed. Any first argument of a call will do. */
  outdate(fd: number): void {
    if (fd >= 0 && fd < ANSWER_COUNT && !this.outdated.includes(fd)) this.outdated.push(fd);
  }

  /** A thread is about to run. It may answer calls up to its next stop of any kind. */
  allow(thread: OtherThread): void {
    const {outdated} = this;
    for (let fd = outdated.pop(); fd !== undefined; fd = outdated.pop()) this.prepare(fd);
    this.shared.ints[PREPARED.room / 4] = LOG_ENTRIES;
    this.shared.ints[PREPARED.skipsSleep / 4] = Number(this.process.monitor.skipsSleep(thread));
    this.isAllowed = true;
  }

  private prepare(fd: number): void {
    const descriptor = this.process.descriptors[fd];
    if (descriptor instanceof OpenFile) return this.setAnswer(fd, NR.lseek, descriptor.position);
    const at = PREPARED.reads + fd * READ_BYTES;
    const length = descriptor instanceof Socket ? descriptor.copyUnread(this.shared.bytes, at, READ_BYTES) : undefined;
    this.setAnswer(fd, length === undefined ? NO_CALL : NR.read, length || E.AGAIN);
  }

  private setAnswer(fd: number, call: number, result: number): void {
    const at = PREPARED.answers + fd * ANSWER.bytes;
    setWord(this.shared.ints, at + ANSWER.call, call);
    setWord(this.shared.ints, at + ANSWER.result, result);
  }

  catchUp(thread: OtherThread): void {
    if (!this.isAllowed) return;
    const {ints} = this.shared;
    const room = ints[PREPARED.room / 4] as number;
    ints[PREPARED.room / 4] = 0;
    this.isAllowed = false;
    for (let index = LOG_ENTRIES - 1; index >= room; index--) {
      const at = PREPARED.log + index * LOGGED.bytes;
      const call = getWord(ints, at + LOGGED.call);
      const result = this.execute(call, getWord(ints, at + LOGGED.first), getWord(ints, at + LOGGED.third));
      const given = getWord(ints, at + LOGGED.result);
      if (call !== NR.futex && result !== given)
        throw new InvariantError('a prepared answer was out of date', {call: nameOfCall(call), given, result});
      this.process.recordCall(thread, this.process.clock.nowUs, call, result);
    }
  }

  private execute(call: number, first: number, third: number): number {
    if (call === NR.futex) return wakeFutex(this.process, first, third);
    if (call === NR.nanosleep) return this.process.monitor.skipSleep();
    const descriptor = this.process.descriptors[first];
    if (descriptor instanceof OpenFile) return descriptor.position;
    const read = descriptor instanceof Socket ? descriptor.read(third) : E.BADF;
    return typeof read === 'number' ? read : read.length;
  }
}
