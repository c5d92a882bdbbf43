// scenarios/audit/answers.ts: which call a wrong result belongs to. An audit judges a response as soon as it has it, so
// that is the call which was answered at this moment, or none.

import type {Fiber} from '../../base/env/fiber.ts';
import type {ClientStream} from '../../server-core/client/client-stream.ts';
import {WrongResult} from './expect.ts';
import type {SentCall} from './sent-call.ts';

export class Answers {
  readonly streamCalls = new WeakMap<ClientStream, SentCall>();
  private readonly nowUs: () => number;
  private last: {readonly call: SentCall | undefined; readonly atUs: number} | undefined;

  constructor(nowUs: () => number) {
    this.nowUs = nowUs;
  }

  /** A timeout of `waiting` is a result of the call too. */
  *to<T>(call: SentCall | undefined, waiting: Fiber<T>): Fiber<T> {
    try {
      const answer = yield* waiting;
      this.last = {call, atUs: this.nowUs()};
      return answer;
    } catch (error) {
      throw error instanceof WrongResult ? error.of(call) : error;
    }
  }

  /** Before an expectation that is about no single call. */
  forget(): void {
    this.last = undefined;
  }

  /** Call it before any time passes. */
  attributed(wrong: WrongResult): WrongResult {
    return wrong.of(this.last?.atUs === this.nowUs() ? this.last.call : undefined);
  }
}
