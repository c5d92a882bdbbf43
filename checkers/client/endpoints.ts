// checkers/client/endpoints.ts: an open watch channel or resolver of the package naming catches up with List.

import type {DriverEvent} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, Moment} from './promise.ts';

export class Endpoints implements ClientPromise {
  private readonly open = new Map<number, {readonly source: string; seen: string}>();
  private listed: string | undefined;

  take(event: DriverEvent): undefined {
    if (event.event === 'following') this.open.set(event.id, {source: event.source, seen: ''});
    if (event.event === 'followed') this.open.delete(event.id);
    if (event.event !== 'endpoints') return;
    const addresses = event.endpoints.map(({address}) => address);
    const seen = addresses.sort().join(', ');
    const follower = this.open.get(event.id);
    if (event.source === 'List') this.listed = seen;
    else if (follower !== undefined) follower.seen = seen;
  }

  pending(now: Moment): readonly Finding[] {
    const {listed} = this;
    if (listed === undefined) return [];
    const behind = [...this.open.values()].filter(({seen}) => seen !== listed);
    return behind.map(({source, seen}) => finding('endpoints-not-updated', {...now, source, seen, listed}));
  }
}
