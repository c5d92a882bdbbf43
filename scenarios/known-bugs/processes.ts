// scenarios/known-bugs/processes.ts: known bugs in code that the model lacks: services, listeners, the proxy and the Go
// client. Each has a plan that shows it on binaries.
import type {KnownBugs} from './known-bug.ts';

const lacking = (what: string): string => `The model has no ${what}.`;

export const PROCESS_BUGS: KnownBugs = {
  '20716': {
    title: 'A member stops handing over locks after many waiters have given up together',
    releases: '3.4-',
    mayBeOlder: true,
    affects:
      'Members whose Lock service has hundreds of waiters that cancel at once. Later calls of Lock hang, while KV works.',
    workaround: 'Restart the member. Lock with the package concurrency of the client, which does not use this service.',
    story:
      'The service watches through a client inside the server. With many cancellations, that client and the server each wait until the other takes a message.',
    sources: '#20716 #21065; proxy/grpcproxy/adapter/chan_stream.go',
    notShown: lacking('channels between a service and its server'),
    onBinaries: {plan: 'lock-service-hangs-20716', rule: 'service-hangs', says: 'Lock', seedCount: 3},
    isOpen: true,
  },
  '21671': {
    title: 'A renewal at a deposed leader fails with the code Unknown',
    releases: '3.5-',
    mayBeOlder: true,
    affects: 'Clients that renew leases while the leader changes, and retry only if the code is Unavailable.',
    workaround: 'Retry a renewal that fails with "not a primary lessor".',
    story: 'The error of the lessor has no entry in the table of gRPC codes.',
    sources: '#21671 #21684; etcdserver/api/v3rpc/util.go: togRPCError',
    notShown: 'It breaks no guarantee, so it is a warning unless a job has --fail-on warning.',
    onBinaries: {plan: 'unknown-code-of-renewal-21671', rule: 'code-stops-retries', says: 'not a primary lessor'},
    isOpen: true,
  },
  '21829': {
    title: 'A malformed version in a header of a peer request causes a recovered panic',
    releases: '3.3-',
    mayBeOlder: true,
    affects: 'Members whose peer port gets such a request. The member logs a stack, and goes on.',
    workaround: 'Let only members reach the peer port, with a firewall or with --peer-client-cert-auth.',
    story: 'Two headers are parsed by a function that panics if its text is no version.',
    sources: '#21829; etcdserver/api/rafthttp/util.go: serverVersion, minClusterVersion',
    notShown: lacking('parser for these headers'),
    onBinaries: {plan: 'version-header-panics-21829', rule: 'panic-recovered', says: 'Version'},
    isOpen: true,
  },
  '21880': {
    title: 'grpc-proxy replaces the id that a client has chosen for a watch',
    releases: '3.4-',
    mayBeOlder: true,
    affects: 'Clients of grpc-proxy that set watch_id, and expect it in the responses.',
    workaround: 'Take the id from the response that confirms the watch.',
    story: 'The proxy numbers the watches of a stream itself, and does not read that field.',
    sources: '#21880 #12819; proxy/grpcproxy/watch.go: recvLoop',
    notShown: lacking('proxy'),
    onBinaries: {plan: 'proxy-replaces-watch-id-21880', rule: 'watch-id-replaced'},
    isOpen: true,
  },
  '22094': {
    title: 'clientv3 goes on renewing a lease after a lost leader has closed its channel',
    releases: '3.6-',
    mayBeOlder: true,
    affects: 'Programs that call KeepAlive with WithRequireLeader. A lease that they have given up never expires.',
    workaround: 'Revoke the lease when its channel closes.',
    story: 'The client closes the channels that require a leader, but keeps the entry from which it sends renewals.',
    sources: '#22094 #22291; client/v3/lease.go: closeRequireLeader',
    notShown: lacking('real client'),
    onBinaries: {plan: 'abandoned-lease-renewed-22094', rule: 'abandoned-lease-renewed'},
    isOpen: true,
  },
  '22125': {
    title: 'A snapshot never ends if the database cannot be read',
    releases: '3.3-',
    mayBeOlder: true,
    affects: 'Backups from a member whose disk returns an error. The stream then sends empty messages for ever.',
    workaround: 'Give `etcdctl snapshot save` a time limit, and take the backup from another member.',
    story:
      'The goroutine that reads the database closes its pipe without the error, and the sender waits for more bytes.',
    sources: '#22125; etcdserver/api/v3rpc/maintenance.go: Snapshot',
    notShown: lacking('errors in reads of the database'),
    onBinaries: {plan: 'endless-snapshot-22125', rule: 'stream-without-end', says: 'Snapshot'},
    isOpen: true,
  },
};
