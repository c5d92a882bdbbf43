// library/run/call-log.ts: the calls that the code of a case made, and what it received, so that runs in two worlds can be compared.

import {canChange, onlyReads} from '../../base/rpcs.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {EtcdError} from './etcd-error.ts';

/** One call of a case. Strings in requests and responses hold one character a byte. */
export interface LoggedCall {
  /** Number of the client, from 0, in the order in which the case opened them. */
  readonly client: number;
  /** The member that the client is limited to; undefined: any member may answer. */
  readonly member: string | undefined;
  readonly method: Method;
  readonly request: object;
  /** Undefined: it did not end. */
  outcome: {readonly response: object} | {readonly error: string} | undefined;
  /** Microseconds since the start of the run. */
  endedUs: number;
  /** Another call was open at the same time, and one of the two writes: the response may depend on who was first. */
  isRacing: boolean;
}

/** Can this RPC change the state of the cluster? A new token changes no other response. */
export const isWrite = (method: Method): boolean => !onlyReads(method) && !canChange(method, 'tokens');

export class CallLog {
  readonly calls: LoggedCall[] = [];
  private readonly open = new Set<LoggedCall>();
  private readonly openWrites = new Set<LoggedCall>();
  /** The open calls that do not race yet: only reads, or a single write. */
  private readonly calm = new Set<LoggedCall>();
  private readonly nowUs: () => number;

  constructor(nowUs: () => number) {
    this.nowUs = nowUs;
  }

  /** Makes the call and logs it. */
  async made<T extends object>(
    call: Pick<LoggedCall, 'client' | 'member' | 'method' | 'request'>,
    act: () => Promise<T>,
  ): Promise<T> {
    const logged: LoggedCall = {...call, outcome: undefined, endedUs: 0, isRacing: false};
    this.begin(logged);
    try {
      const response = await act();
      logged.outcome = {response};
      return response;
    } catch (error) {
      if (error instanceof EtcdError) logged.outcome = {error: `${error.code}: ${error.message}`};
      throw error;
    } finally {
      logged.endedUs = this.nowUs();
      for (const calls of [this.open, this.openWrites, this.calm]) calls.delete(logged);
    }
  }

  /** A case can open thousands of calls at once, so this must not look at each. */
  private begin(call: LoggedCall): void {
    const writes = isWrite(call.method);
    this.calm.add(call);
    if ((writes ? this.open : this.openWrites).size > 0) {
      for (const one of this.calm) one.isRacing = true;
      this.calm.clear();
    }
    this.calls.push(call);
    this.open.add(call);
    if (writes) this.openWrites.add(call);
  }
}
