// server-core/lease/auth-checks.ts: permission checks for lease requests before they are proposed or forwarded.
// etcd: v3_server.go (requireAuthInfo, checkLeaseTimeToLive, checkLeaseRenew, checkLeaseLeases). The auth applier
// checks revokes and attaching puts again when they are applied. With auth disabled everything is allowed.
import type {LeaseId} from '../../base/ids.ts';
import type {LeaseTimeToLiveRequest} from '../etcdserverpb/lease-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import type {Lease} from './lease.ts';
import type {CallerPermissions, LeaseHost} from './ports.ts';

type CheckHost<Caller> = Pick<LeaseHost<Caller>, 'env' | 'auth' | 'lessor' | 'behaviours'>;

/** Grant, revoke and time-to-live need a user. CVE-2026-33413. */
export function requireUser<Caller>(host: CheckHost<Caller>, caller: Caller): RpcError | undefined {
  if (!host.behaviours.guardsOtherCalls && host.auth.isEnabled() && host.auth.peek?.(caller).user === '') {
    host.env.trace.act('CVE-2026-33413', {how: 'lease'});
  }
  if (!host.behaviours.guardsOtherCalls || !host.auth.isEnabled()) return undefined;
  const permissions = host.auth.permissionsOf(caller);
  return permissions.kind === 'error' ? permissions : undefined;
}

/** A time-to-live with keys shows their names: each must be readable. CVE-2023-32082. */
export function checkTimeToLive<Caller>(
  host: CheckHost<Caller>,
  request: LeaseTimeToLiveRequest,
  caller: Caller,
): RpcError | undefined {
  if (!host.behaviours.checksTtlKeys && request.keys) {
    reportUnchecked(host, 'CVE-2023-32082', [host.lessor.lookup(request.id)], caller, 'read');
  }
  if (!host.behaviours.checksTtlKeys || !request.keys) return undefined;
  const adminPasses = host.behaviours.guardsOtherCalls;
  return checkKeys(host, [host.lessor.lookup(request.id)], caller, 'range', adminPasses);
}

/** A renewal keeps keys alive: each must be writable. CVE-2026-33413. */
export function checkRenewal<Caller>(host: CheckHost<Caller>, id: LeaseId, caller: Caller): RpcError | undefined {
  if (!host.behaviours.guardsOtherCalls) return undefined;
  return checkKeys(host, [host.lessor.lookup(id)], caller, 'put');
}

/** A listing needs every key of every lease to be readable, though it shows none. CVE-2026-33413. */
export function checkListing<Caller>(
  host: CheckHost<Caller>,
  leases: readonly Lease[],
  caller: Caller,
): RpcError | undefined {
  if (!host.behaviours.guardsOtherCalls) reportUnchecked(host, 'CVE-2026-33413', leases, caller, 'read');
  return host.behaviours.guardsOtherCalls ? checkKeys(host, leases, caller, 'range') : undefined;
}

/** Reports a renewal that checkRenewal() of a fixed release would reject. Older releases do not call that on every path. */
export function reportUncheckedRenewal<Caller>(host: CheckHost<Caller>, id: LeaseId, caller: Caller): void {
  if (host.behaviours.guardsOtherCalls || !host.auth.isEnabled()) return;
  reportUnchecked(host, 'CVE-2026-33413', [host.lessor.lookup(id)], caller, 'write');
}

/** Reports the first key for which checkKeys() would reject the call. */
function reportUnchecked<Caller>(
  {auth, env}: CheckHost<Caller>,
  change: string,
  leases: readonly (Lease | undefined)[],
  caller: Caller,
  access: 'read' | 'write',
): void {
  const asker = auth.isEnabled() ? auth.peek?.(caller) : undefined;
  if (asker === undefined) return;
  for (const lease of leases) {
    const key = lease?.keys().find((one) => !asker.may(access, one));
    if (key === undefined && asker.user !== '') continue;
    env.trace.act(change, {user: asker.user, lease: lease?.id, key, how: 'lease'});
    return;
  }
}

function checkKeys<Caller>(
  {auth}: CheckHost<Caller>,
  leases: readonly (Lease | undefined)[],
  caller: Caller,
  right: 'range' | 'put',
  adminPasses = true,
): RpcError | undefined {
  if (!auth.isEnabled()) return undefined;
  const permissions = auth.permissionsOf(caller);
  if (permissions.kind === 'error') return permissions;
  if (adminPasses && permissions.admin() === undefined) return undefined;
  for (const lease of leases) {
    const refused = lease === undefined ? undefined : firstRefusal(permissions, lease, right);
    if (refused !== undefined) return refused;
  }
  return undefined;
}

function firstRefusal(permissions: CallerPermissions, lease: Lease, right: 'range' | 'put'): RpcError | undefined {
  for (const key of lease.keys()) {
    const refused = permissions[right](key);
    if (refused !== undefined) return refused;
  }
  return undefined;
}
