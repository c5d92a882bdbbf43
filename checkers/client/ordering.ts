// checkers/client/ordering.ts: the revisions that the package ordering returns never go back.

import {rpcNameOf} from '../../base/rpcs.ts';
import type {DriverEvent} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, Moment} from './promise.ts';

export class Ordering implements ClientPromise {
  /** The highest revision that each client has returned. */
  private readonly revisions = new Map<number, number>();
  private readonly calls = new Map<number, {readonly client: number; readonly before: number}>();

  take(event: DriverEvent, now: Moment): Finding | undefined {
    const {revisions, calls} = this;
    if (event.event === 'ordering')
      calls.set(event.call, {client: event.client, before: revisions.get(event.client) ?? 0});
    const call = event.event === 'ordered' ? calls.get(event.call) : undefined;
    if (event.event !== 'ordered' || call === undefined) return undefined;
    calls.delete(event.call);
    const {revision, gaveUp, method} = event;
    if (gaveUp !== undefined && gaveUp.attemptCount < gaveUp.endpointCount)
      return finding('ordering-gave-up', {...now, ...gaveUp});
    if (revision === undefined) return undefined;
    const {client, before} = call;
    revisions.set(client, Math.max(revision, revisions.get(client) ?? 0));
    return revision < before
      ? finding('ordering-went-back', {...now, rpc: rpcNameOf(method), revision, before})
      : undefined;
  }
}
