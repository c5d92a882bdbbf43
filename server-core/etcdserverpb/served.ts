// server-core/etcdserverpb/served.ts: which release has which RPC. Only those that were added after 3.0 are listed; etcd: rpc.proto of each tag,
// api/v3rpc/grpc.go, api/v3lock, api/v3election.
import {isIn} from '../release/ledger/release-set.ts';
import type {Method} from './rpc.ts';

/** The releases that have a method, unless all do: see ledger/release-set.ts. */
const RELEASES: Readonly<Partial<Record<Method, string>>> = Object.freeze({
  '/etcdserverpb.Lease/LeaseTimeToLive': '3.1-',
  '/v3lockpb.Lock/Lock': '3.2-',
  '/v3lockpb.Lock/Unlock': '3.2-',
  '/v3electionpb.Election/Campaign': '3.2-',
  '/v3electionpb.Election/Proclaim': '3.2-',
  '/v3electionpb.Election/Leader': '3.2-',
  '/v3electionpb.Election/Observe': '3.2-',
  '/v3electionpb.Election/Resign': '3.2-',
  '/grpc.health.v1.Health/Check': '3.3-',
  // These two came with grpc-go 1.15 and 1.72.
  '/grpc.health.v1.Health/Watch': '3.3.14+, 3.4-',
  '/grpc.health.v1.Health/List': '3.4.42+, 3.5.28+, 3.6.9+, 3.7-',
  '/etcdserverpb.Lease/LeaseLeases': '3.3-',
  '/etcdserverpb.Maintenance/HashKV': '3.3-',
  '/etcdserverpb.Maintenance/MoveLeader': '3.3-',
  '/etcdserverpb.Cluster/MemberPromote': '3.4-',
  '/etcdserverpb.Auth/AuthStatus': '3.5-',
  '/etcdserverpb.Maintenance/Downgrade': '3.5-',
  '/etcdserverpb.KV/RangeStream': '3.7-',
});

/** Does the release serve that method? */
export function isServed(release: string, method: Method): boolean {
  const releases = RELEASES[method];
  return releases === undefined || isIn(releases, release);
}
