// server-core/release/ledger/maintenance.ts: changes of alarms, Status, MoveLeader and the start of the API.
import type {Changes} from './change.ts';

export const MAINTENANCE_CHANGES = {
  opensApiAtOnce: {
    what: 'A member serves clients as soon as it has started. Before, it rejected calls until the cluster had a version.',
    see: 'get in the first milliseconds of a new cluster',
    where: 'v3rpc/interceptor.go: newUnaryInterceptor',
    ids: 'CHANGELOG-3.2.0',
    since: '3.2-',
  },
  detailsStatus: {
    what: 'Status also has the applied index, the size in use, errors, and whether the member is a learner.',
    see: 'etcdctl endpoint status -w json',
    where: 'v3rpc/maintenance.go: Status',
    ids: '#9176 #9206 #9256 #10725',
    since: '3.4-',
  },
  checksTransferTarget: {
    what: 'MoveLeader rejects a target that is no voting member. Before, it waited until the client canceled.',
    see: 'MoveLeader to the id 9',
    where: 'etcdserver/server.go: MoveLeader',
    ids: '44d935e90',
    since: '3.4-',
  },
  completesAlarmResponses: {
    what: 'Responses about alarms have a header, and their errors have a code.',
    see: 'list the alarms',
    where: 'v3rpc/maintenance.go: Alarm',
    ids: '#11600',
    since: '3.5-',
  },
  bypassesAuthDuringAlarm: {
    what: 'A raised alarm replaced all other checks until it was disarmed or the member restarted: writes were not checked for permission, and another alarm that was active had no effect.',
    see: 'alarm activate NOSPACE, then delete a key as a user without permission',
    where: 'etcdserver/apply.go: newApplierV3Capped',
    ids: '0da0cf479',
    bugIn: '3.0-3.5',
  },
  reportsStorage: {
    what: 'Status has the storage version, the quota and the downgrade, HashKV its revision, and Snapshot its version.',
    see: 'etcdctl endpoint status -w json',
    where: 'v3rpc/maintenance.go: Status',
    ids: '#13772 #13773 #14537 #17877 #19471',
    since: '3.6-',
  },
  reportsQuotaFlag: {
    what: 'Status returned the value of --quota-backend-bytes, 0 by default, instead of the effective quota.',
    see: 'dbSizeQuota in Status',
    where: 'v3rpc/maintenance.go: Status',
    ids: '#20790',
    bugIn: '3.6.0-3.6.5',
  },
  printsWithProtobufGo: {
    what: 'The errors in Status have no space at their end.',
    see: 'alarm activate NOSPACE, then Status',
    where: 'v3rpc/maintenance.go: Status',
    ids: '#21751-text',
    since: '3.7-',
  },
} as const satisfies Changes;
