// server-core/etcdserverpb/maintenance-messages.ts: the Maintenance service's messages. Source: rpc.proto at v3.6.0.
import {headerOnly, responseHeader} from './header-message.ts';
import type {MessageOf} from './message.ts';
import {blob, bool, int, list, memberId, message, nested, oneOf, string, strings} from './message.ts';

const ALARM_TYPES = ['none', 'nospace', 'corrupt'] as const;

export const alarmRequest = message({
  action: oneOf(1, ['get', 'activate', 'deactivate']),
  memberId: memberId(2),
  alarm: oneOf(3, ALARM_TYPES),
});
/** Also the key of bucket `alarm`, encoded. */
export const alarmMember = message({memberId: memberId(1), alarm: oneOf(2, ALARM_TYPES)});
export const alarmResponse = message({header: nested(1, responseHeader), alarms: list(2, alarmMember)});
export const downgradeRequest = message({action: oneOf(1, ['validate', 'enable', 'cancel']), version: string(2)});
export const downgradeResponse = message({header: nested(1, responseHeader), version: string(2)});
/** membershippb.DowngradeInfoSetRequest, ClusterVersionSetRequest: through raft. */
export const downgradeInfoSetRequest = message({enabled: bool(1), ver: string(2)});
export const clusterVersionSetRequest = message({ver: string(1)});
export const downgradeVersionTestRequest = message({ver: string(1)});
export const statusRequest = message({});
/** @forTests */
export const downgradeInfo = message({enabled: bool(1), targetVersion: string(2)});
export const statusResponse = message({
  header: nested(1, responseHeader),
  version: string(2),
  dbSize: int(3),
  leader: memberId(4),
  raftIndex: int(5),
  raftTerm: int(6),
  raftAppliedIndex: int(7),
  errors: strings(8),
  dbSizeInUse: int(9),
  isLearner: bool(10),
  storageVersion: string(11),
  dbSizeQuota: int(12),
  downgradeInfo: nested(13, downgradeInfo),
});
export const defragmentRequest = message({});
export const hashRequest = message({});
export const hashResponse = message({header: nested(1, responseHeader), hash: int(2)});
export const hashKvRequest = message({revision: int(1)});
export const hashKvResponse = message({
  header: nested(1, responseHeader),
  hash: int(2),
  compactRevision: int(3),
  hashRevision: int(4),
});
export const snapshotRequest = message({});
export const snapshotResponse = message({
  header: nested(1, responseHeader),
  remainingBytes: int(2),
  blob: blob(3),
  version: string(4),
});
export const moveLeaderRequest = message({targetId: memberId(1)});
/** @forTests */
export const maintenanceHeaderResponse = headerOnly;

export type AlarmType = (typeof ALARM_TYPES)[number];
export type AlarmRequest = MessageOf<typeof alarmRequest>;
export type AlarmMember = MessageOf<typeof alarmMember>;
export type AlarmResponse = MessageOf<typeof alarmResponse>;
export type DowngradeRequest = MessageOf<typeof downgradeRequest>;
export type DowngradeResponse = MessageOf<typeof downgradeResponse>;
export type DowngradeInfoSetRequest = MessageOf<typeof downgradeInfoSetRequest>;
export type ClusterVersionSetRequest = MessageOf<typeof clusterVersionSetRequest>;
export type StatusResponse = MessageOf<typeof statusResponse>;
export type HashResponse = MessageOf<typeof hashResponse>;
export type HashKvRequest = MessageOf<typeof hashKvRequest>;
export type HashKvResponse = MessageOf<typeof hashKvResponse>;
export type SnapshotResponse = MessageOf<typeof snapshotResponse>;
export type MoveLeaderRequest = MessageOf<typeof moveLeaderRequest>;
