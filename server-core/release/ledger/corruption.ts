// server-core/release/ledger/corruption.ts: changes of the checks that compare the data of members.
import type {Changes} from './change.ts';

export const CORRUPTION_CHANGES = {
  checksCorruption: {
    what: 'Members can compare hashes of their keys at the start and periodically, and raise the alarm CORRUPT.',
    see: '--experimental-corrupt-check-time',
    where: 'etcdserver/corrupt.go',
    ids: '#8554 #8313',
    since: '3.3-',
  },
  requestsHashByHttp: {
    what: 'Members request the hashes of others by HTTP. Before, they used gRPC on the peer port, which failed with TLS.',
    see: 'GET /members/hashkv on the peer port',
    where: 'etcdserver/corrupt.go: getPeerHashKVHTTP',
    ids: '#11636 770674e4a',
    since: '3.4.4+, 3.5-',
  },
  alarmLosesMember: {
    what: 'The CORRUPT alarm of the periodic check named member 0 instead of the one that differs: the HTTP response does not contain it.',
    see: 'two members with different data, --experimental-corrupt-check-time=1s, alarm list',
    where: 'etcdserver/corrupt.go: checkHashKV',
    ids: '#14272',
    bugIn: '3.4.4-3.4.21, 3.5.0-3.5.4',
  },
  checksCompactions: {
    what: 'The leader can compare the hashes that compactions leave.',
    see: '--experimental-compact-hash-check-enabled',
    where: 'etcdserver/corrupt.go: CompactHashCheck',
    ids: '#14120 21fb173f7',
    since: '3.5.5+, 3.6-',
  },
  alarmNamesNoMember: {
    what: 'The CORRUPT alarm always names member 0, because it is unknown which data is wrong.',
    see: 'two members with different data, --experimental-corrupt-check-time=1s, alarm list',
    where: 'etcdserver/corrupt.go: PeriodicCheck',
    ids: '#14828',
    since: '3.4.23+, 3.5.7+',
  },
  checksClusterOfHash: {
    what: 'A request for hashes from another cluster is rejected.',
    see: 'two clusters that had the same address',
    where: 'etcdserver/corrupt.go: hashKVHandler',
    ids: 'c750e01e3 04cfb4c66',
    since: '3.4.28+, 3.5.10+, 3.6-',
  },
  alarmNamesMinority: {
    what: 'The CORRUPT alarm after a compaction names all members but the majority that agrees.',
    see: '3 members, one with different data, compact, alarm list',
    where: 'etcdserver/corrupt.go: CompactHashCheck',
    ids: '#14828-minority #14828',
    since: '3.6-',
  },
  servesNoGrpcToPeers: {
    what: 'The peer port no longer serves gRPC.',
    see: 'Maintenance/HashKV on the peer port',
    where: 'embed/etcd.go: servePeers',
    ids: 'a879ccf15',
    since: '3.6-',
    notice: {kind: 'clients', gained: 'The peer port does not serve clients (gRPC).'},
  },
  returnsHashRevision: {
    what: 'The response to HashKV contains the revision of the hash.',
    see: 'GET /members/hashkv on the peer port',
    where: 'etcdserver/corrupt.go: ServeHTTP',
    ids: 'f77b8a735',
    since: '3.6-',
  },
  keepsCheckInterval: {
    what: 'The time between two periodic checks includes the check itself.',
    see: '--corrupt-check-time=1s with a large database',
    where: 'etcdserver/server.go: monitorKVHash',
    ids: 'de8d6b379',
    since: '3.6-',
  },
} as const satisfies Changes;
