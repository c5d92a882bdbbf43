// cluster/evidence/removals.ts: the members whose removal somebody has requested. A removed member runs for another second,
// and a request for its status then crashes it (etcd #21966). So etcdsim must know whom not to ask.
import {Signal} from '../../base/env/fiber.ts';
import type {CallOutcome} from '../../history/call-log.ts';

/** `unknown`: only the member's own list can tell, for example after a request that has timed out. */
export type RemovalState = 'requested' | 'done' | 'unknown';

/** Clients name a member by its id, and the operator by its peer URL. */
export class Removals {
  private readonly requests: {readonly name: string; state: RemovalState | undefined}[] = [];

  /** Is notified of each request. */
  readonly requested = new Signal();

  get count(): number {
    return this.requests.length;
  }

  /** Returns what notes the result of the request. Undefined: it was rejected. */
  request(name: string): (state: Exclude<RemovalState, 'requested'> | undefined) => void {
    const request: (typeof this.requests)[number] = {name, state: 'requested'};
    this.requests.push(request);
    this.requested.notify();
    return (state) => {
      request.state = state;
    };
  }

  /** A member that is added again has the same peer URL. */
  forget(name: string): void {
    for (const request of this.requests) if (request.name === name) request.state = undefined;
  }

  /** The member with these names starts. It can have been restored from a backup that is older than its removal. */
  doubt(names: readonly (string | undefined)[]): void {
    for (const request of this.requests)
      if (request.state === 'done' && names.includes(request.name)) request.state = 'unknown';
  }

  /** Of the member with these names. Undefined: nobody has tried to remove it, or it was rejected. */
  stateOf(names: readonly (string | undefined)[]): RemovalState | undefined {
    const states = this.requests.flatMap(({name, state}) => (names.includes(name) ? [state] : []));
    return (['done', 'requested', 'unknown'] as const).find((state) => states.includes(state));
  }
}

export function stateAfter(outcome: CallOutcome): 'done' | 'unknown' | undefined {
  if (outcome.kind === 'ok') return 'done';
  return outcome.kind === 'error' && outcome.effect === 'none' ? undefined : 'unknown';
}
