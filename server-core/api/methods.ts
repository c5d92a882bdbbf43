// server-core/api/methods.ts: the methods on a release's client port, and gRPC's error for the others. Only methods
// that were added after 3.0 are listed here; etcd: rpc.proto of each tag, api/v3rpc/grpc.go, api/v3lock,
// api/v3election.
import {isMethod, type Method} from '../etcdserverpb/rpc.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import {isIn} from '../release/ledger/release-set.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {unknownMethod, unknownService} from '../rpctypes/grpc-errors.ts';

/** The releases that have a method, unless all do: see ledger/release-set.ts. */
const RELEASES: Readonly<Partial<Record<Method, string>>> = Object.freeze({
  '/etcdserverpb.Lease/LeaseTimeToLive': '3.1-3.7',
  '/v3lockpb.Lock/Lock': '3.2-3.7',
  '/v3lockpb.Lock/Unlock': '3.2-3.7',
  '/v3electionpb.Election/Campaign': '3.2-3.7',
  '/v3electionpb.Election/Proclaim': '3.2-3.7',
  '/v3electionpb.Election/Leader': '3.2-3.7',
  '/v3electionpb.Election/Observe': '3.2-3.7',
  '/v3electionpb.Election/Resign': '3.2-3.7',
  '/grpc.health.v1.Health/Check': '3.3-3.7',
  '/etcdserverpb.Lease/LeaseLeases': '3.3-3.7',
  '/etcdserverpb.Maintenance/HashKV': '3.3-3.7',
  '/etcdserverpb.Maintenance/MoveLeader': '3.3-3.7',
  '/etcdserverpb.Cluster/MemberPromote': '3.4-3.7',
  '/etcdserverpb.Auth/AuthStatus': '3.5-3.7',
  '/etcdserverpb.Maintenance/Downgrade': '3.5-3.7',
  '/etcdserverpb.KV/RangeStream': '3.7',
});

/** Does the release serve that method? */
export function isServed(release: string, method: Method): boolean {
  const releases = RELEASES[method];
  return releases === undefined || isIn(releases, release);
}

/** The handlers of those methods that the release serves. */
export function servedOf<Handler>(
  release: string,
  handlers: Readonly<Partial<Record<Method, Handler>>>,
): Partial<Record<Method, Handler>> {
  const served: Partial<Record<Method, Handler>> = {};
  for (const [method, handler] of Object.entries(handlers)) {
    if (isMethod(method) && isServed(release, method)) served[method] = handler;
  }
  return served;
}

/**
 * gRPC's error for a method that the release does not serve. Lock, Election and Health came as whole services. The gRPC
 * version of 3.3.14 names the service in addition to the method.
 */
export const unknownMethodOf = (release: string, method: Method): RpcError =>
  !method.startsWith('/etcdserverpb.') && !isServed(release, method)
    ? unknownService(method)
    : unknownMethod(method, switchesOf(GRPC_CHANGES, release).namesUnknownService);
