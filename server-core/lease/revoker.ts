// server-core/lease/revoker.ts: the leader proposes the revokes of expired leases, and remaining TTLs for the log.
// etcd: EtcdServer.revokeExpiredLeases, and the checkpointer of NewServer.
import {assert} from '../../base/assert.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {Signal, until} from '../../base/env/fiber.ts';
import type {LeaseId} from '../../base/ids.ts';
import {ERR_NOT_PRIMARY} from '../rpctypes/errors.ts';
import type {Checkpointer} from './lessor.ts';
import type {LeaseHost} from './ports.ts';
import {ensureLeadership, skipsConfirmation} from './ports.ts';

/** Revokes of one batch that are under way at a time. etcd: maxPendingRevokes. */
export const PENDING_REVOKES_MAX = 16;

/** Takes the lessor's batches, each to a fiber of its own, as long as the member runs. */
export function* runRevoker<Caller>(host: LeaseHost<Caller>): Fiber<void> {
  for (;;) {
    const batch = yield* until(host.lessor.expired.receive);
    if (batch === undefined) return;
    assert(batch.length > 0, 'the lessor has reported no expired lease');
    host.env.spawn('revoke expired leases', revokeBatch(host, batch));
  }
}

/** The leadership is checked once, before the first lease: a member that is demoted later continues. */
function* revokeBatch<Caller>(host: LeaseHost<Caller>, batch: readonly LeaseId[]): Fiber<void> {
  if (!(yield* ensureLeadership(host))) {
    host.env.trace.mark('lease: expired leases left to the new leader');
    return;
  }
  const slots = {pending: 0, freed: new Signal(), isUnconfirmed: skipsConfirmation(host)};
  for (const id of batch) {
    while (slots.pending >= PENDING_REVOKES_MAX) yield slots.freed;
    slots.pending++;
    host.env.spawn('revoke expired lease', revokeOne(host, id, slots));
  }
}

function* revokeOne<Caller>(
  host: LeaseHost<Caller>,
  id: LeaseId,
  slots: {pending: number; readonly freed: Signal; readonly isUnconfirmed: boolean},
): Fiber<void> {
  const {trace} = host.env;
  host.expired?.(id);
  const proposer = host.behaviours.expiresAsRoot ? host.asRoot() : undefined;
  if (!host.behaviours.expiresAsRoot && host.auth.isEnabled()) trace.act('11689', {lease: id});
  const withdraw = slots.isUnconfirmed ? trace.act('15247', {lease: id}) : undefined;
  const answer = yield* host.propose({kind: 'lease-revoke', request: {id}}, proposer);
  // It was still the leader, so the check would have passed.
  if (answer.kind === 'ok' && host.isLeader()) withdraw?.();
  if (answer.kind === 'ok') trace.mark('lease: expired');
  else if (trace.enabled) trace.event(`failed to revoke lease ${id}: ${answer.message}`);
  slots.pending--;
  slots.freed.notify();
}

/** How the lessor proposes its checkpoints; the result of a proposal does not matter. */
export function makeCheckpointer<Caller>(host: LeaseHost<Caller>): Checkpointer {
  return function* (request) {
    if (!(yield* ensureLeadership(host))) return ERR_NOT_PRIMARY;
    yield* host.propose({kind: 'lease-checkpoint', request}, undefined);
    return undefined;
  };
}
