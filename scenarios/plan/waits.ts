// scenarios/plan/waits.ts: the settings of a plan from which its waiting times follow.
import {SECOND_US} from '../../base/time-units.ts';
import {type Waits, waitsFor} from '../../cluster/setup/waits.ts';
import {enoughForWrites} from './feasibility.ts';
import type {Plan} from './plan.ts';

const MILLISECOND_US = 1_000;

export function waitsOf(plan: Plan): Waits {
  const {tickMs, electionTicks, flags, binaryFlags} = plan.cluster;
  // A flag can be limited to one minor, as in `3.6:auth-token-ttl`.
  const tokenSeconds = Object.entries({...flags, ...binaryFlags}).flatMap(([name, value]) =>
    name.split(':').at(-1) === 'auth-token-ttl' ? Number(value) || [] : [],
  );
  return waitsFor({
    heartbeatUs: tickMs * MILLISECOND_US,
    electionUs: tickMs * electionTicks * MILLISECOND_US,
    writeUs: enoughForWrites(plan),
    tokenUs: Math.max(0, ...tokenSeconds) * SECOND_US,
  });
}
