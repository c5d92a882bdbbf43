// scenarios/search/space/routes.ts: the HTTP routes of both ports. The binary does not list them, so a new one must be added here.

/** etcd: newPeerHandler, and Transport.Handler in rafthttp. /raft/probing is left out, because it answers with the time. */
export const PEER_ROUTES: readonly string[] = [
  '/members',
  '/members/promote/1',
  '/members/promote/x',
  '/members/hashkv',
  '/leases',
  '/leases/internal',
  '/downgrade/enabled',
  '/version',
  '/raft',
  '/raft/snapshot',
  '/raft/stream/message/1',
  '/raft/stream/msgapp/1',
  '/unknown',
];
/** One of each kind of handler. The binary has the other routes of the gateway. */
export const CLIENT_ROUTES: readonly string[] = [
  '/health',
  '/livez',
  '/readyz',
  '/version',
  '/debug/vars',
  '/v2/keys/a',
  '/v3/kv/put',
  '/v3/watch',
];
