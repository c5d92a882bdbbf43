// server-core/gateway/schema.ts: the names and types that messages have in JSON. Source: rpc.proto, kv.proto, auth.proto, v3lock.proto and
// v3election.proto of each tag. The gateway translates between JSON and the wire format, so a number beyond 53 bits stays exact.
import {must} from '../../base/assert.ts';
import {isIn} from '../release/ledger/release-set.ts';

export type Scalar = 'bool' | 'bytes' | 'string' | 'int64' | 'uint64' | 'uint32';

export interface EnumType {
  /** As in `etcdserverpb.RangeRequest.SortOrder`. */
  readonly fullName: string;
  /** By number. */
  readonly values: readonly string[];
}

export type FieldType =
  | {readonly kind: 'scalar'; readonly scalar: Scalar}
  | ({readonly kind: 'enum'} & EnumType)
  | {readonly kind: 'message'; readonly message: string};

export interface Field {
  readonly number: number;
  /** As the .proto file spells it, and in camel case. Requests may have either; responses have the first. */
  readonly name: string;
  readonly camelName: string;
  readonly type: FieldType;
  readonly isList: boolean;
  /** The full name of the group of which at most one field is set. */
  readonly oneof: string | undefined;
}

/** The fields of a message, in the order of their numbers. */
export type Schema = (message: string) => readonly Field[];

/** A value or field with `@` exists in these releases only. That matters for requests: responses have what the server sets. */
const ENUMS: Readonly<Record<string, readonly [fullName: string, values: string]>> = {
  SortOrder: ['etcdserverpb.RangeRequest.SortOrder', 'NONE ASCEND DESCEND'],
  SortTarget: ['etcdserverpb.RangeRequest.SortTarget', 'KEY VERSION CREATE MOD VALUE'],
  CompareResult: ['etcdserverpb.Compare.CompareResult', 'EQUAL GREATER LESS NOT_EQUAL@3.1-'],
  CompareTarget: ['etcdserverpb.Compare.CompareTarget', 'VERSION CREATE MOD VALUE LEASE@3.3-'],
  FilterType: ['etcdserverpb.WatchCreateRequest.FilterType', 'NOPUT NODELETE'],
  EventType: ['mvccpb.Event.EventType', 'PUT DELETE'],
  AlarmAction: ['etcdserverpb.AlarmRequest.AlarmAction', 'GET ACTIVATE DEACTIVATE'],
  AlarmType: ['etcdserverpb.AlarmType', 'NONE NOSPACE CORRUPT@3.3-'],
  DowngradeAction: ['etcdserverpb.DowngradeRequest.DowngradeAction', 'VALIDATE ENABLE CANCEL'],
  PermissionType: ['authpb.Permission.Type', 'READ WRITE READWRITE'],
};

const HEADER = '1 header Header';
const RANGE = '1 key bytes; 2 range_end bytes';

/** `number name type`; `*` marks a list, and `|` a field of the message's oneof. Messages of one shape have one entry. */
const MESSAGES: Readonly<Record<string, string>> = {
  Empty: '',
  Header: '1 cluster_id uint64; 2 member_id uint64; 3 revision int64; 4 raft_term uint64',
  HeaderOnly: HEADER,
  KeyValue: '1 key bytes; 2 create_revision int64; 3 mod_revision int64; 4 version int64; 5 value bytes; 6 lease int64',
  Event: '1 type EventType; 2 kv KeyValue; 3 prev_kv KeyValue',

  RangeRequest: `${RANGE}; 3 limit int64; 4 revision int64; 5 sort_order SortOrder; 6 sort_target SortTarget; 7 serializable bool;
    8 keys_only bool; 9 count_only bool; 10 min_mod_revision int64@3.1-; 11 max_mod_revision int64@3.1-;
    12 min_create_revision int64@3.1-; 13 max_create_revision int64@3.1-`,
  RangeResponse: `${HEADER}; 2 kvs *KeyValue; 3 more bool; 4 count int64`,
  PutRequest:
    '1 key bytes; 2 value bytes; 3 lease int64; 4 prev_kv bool; 5 ignore_value bool@3.2-; 6 ignore_lease bool@3.2-',
  PutResponse: `${HEADER}; 2 prev_kv KeyValue`,
  DeleteRangeRequest: `${RANGE}; 3 prev_kv bool`,
  DeleteRangeResponse: `${HEADER}; 2 deleted int64; 3 prev_kvs *KeyValue`,
  Compare: `1 result CompareResult; 2 target CompareTarget; 3 key bytes; 4 version |int64; 5 create_revision |int64;
    6 mod_revision |int64; 7 value |bytes; 8 lease |int64@3.3-; 64 range_end bytes@3.3-`,
  RequestOp: `1 request_range |RangeRequest; 2 request_put |PutRequest; 3 request_delete_range |DeleteRangeRequest;
    4 request_txn |TxnRequest@3.3-`,
  ResponseOp:
    '1 response_range RangeResponse; 2 response_put PutResponse; 3 response_delete_range DeleteRangeResponse; 4 response_txn TxnResponse',
  TxnRequest: '1 compare *Compare; 2 success *RequestOp; 3 failure *RequestOp',
  TxnResponse: `${HEADER}; 2 succeeded bool; 3 responses *ResponseOp`,
  CompactionRequest: '1 revision int64; 2 physical bool',

  WatchRequest: '1 create_request |WatchCreate; 2 cancel_request |WatchCancel; 3 progress_request |Empty@3.3-',
  WatchCreate: `${RANGE}; 3 start_revision int64; 4 progress_notify bool; 5 filters *FilterType@3.1-; 6 prev_kv bool;
    7 watch_id int64@3.3-; 8 fragment bool@3.3-`,
  WatchCancel: '1 watch_id int64',
  WatchResponse: `${HEADER}; 2 watch_id int64; 3 created bool; 4 canceled bool; 5 compact_revision int64; 6 cancel_reason string;
    7 fragment bool; 11 events *Event`,

  LeaseId: '1 ID int64',
  LeaseGrantRequest: '1 TTL int64; 2 ID int64',
  LeaseResponse: `${HEADER}; 2 ID int64; 3 TTL int64; 4 error string`,
  TimeToLiveRequest: '1 ID int64; 2 keys bool',
  TimeToLiveResponse: `${HEADER}; 2 ID int64; 3 TTL int64; 4 grantedTTL int64; 5 keys *bytes`,
  LeasesResponse: `${HEADER}; 2 leases *LeaseId`,

  Member: '1 ID uint64; 2 name string; 3 peerURLs *string; 4 clientURLs *string; 5 isLearner bool',
  MemberId: '1 ID uint64',
  MemberAddRequest: '1 peerURLs *string; 2 isLearner bool@3.4-',
  MemberAddResponse: `${HEADER}; 2 member Member; 3 members *Member`,
  MemberUpdateRequest: '1 ID uint64; 2 peerURLs *string',
  MemberListRequest: '1 linearizable bool@3.5-',
  MembersResponse: `${HEADER}; 2 members *Member`,

  AlarmRequest: '1 action AlarmAction; 2 memberID uint64; 3 alarm AlarmType',
  AlarmMember: '1 memberID uint64; 2 alarm AlarmType',
  AlarmResponse: `${HEADER}; 2 alarms *AlarmMember`,
  StatusResponse: `${HEADER}; 2 version string; 3 dbSize int64; 4 leader uint64; 5 raftIndex uint64; 6 raftTerm uint64;
    7 raftAppliedIndex uint64; 8 errors *string; 9 dbSizeInUse int64; 10 isLearner bool; 11 storageVersion string; 12 dbSizeQuota int64;
    13 downgradeInfo DowngradeInfo`,
  DowngradeInfo: '1 enabled bool; 2 targetVersion string',
  HashKVRequest: '1 revision int64',
  HashResponse: `${HEADER}; 2 hash uint32; 3 compact_revision int64; 4 hash_revision int64`,
  SnapshotResponse: `${HEADER}; 2 remaining_bytes uint64; 3 blob bytes; 4 version string`,
  MoveLeaderRequest: '1 targetID uint64',
  DowngradeRequest: '1 action DowngradeAction; 2 version string',
  DowngradeResponse: `${HEADER}; 2 version string`,

  Name: '1 name string',
  Role: '1 role string',
  AuthStatusResponse: `${HEADER}; 2 enabled bool; 3 authRevision uint64`,
  AuthenticateRequest: '1 name string; 2 password string',
  AuthenticateResponse: `${HEADER}; 2 token string`,
  UserAddRequest: '1 name string; 2 password string; 3 options UserOptions@3.4-; 4 hashedPassword string@3.5-',
  UserOptions: '1 no_password bool',
  PasswordRequest: '1 name string; 2 password string; 3 hashedPassword string@3.5-',
  GrantRoleRequest: '1 user string; 2 role string',
  RevokeRoleRequest: '1 name string; 2 role string',
  UsersResponse: `${HEADER}; 2 users *string`,
  RolesResponse: `${HEADER}; 2 roles *string`,
  Permission: '1 permType PermissionType; 2 key bytes; 3 range_end bytes',
  RoleGetResponse: `${HEADER}; 2 perm *Permission`,
  GrantPermissionRequest: '1 name string; 2 perm Permission',
  RevokePermissionRequest: '1 role string; 2 key bytes; 3 range_end bytes',
  RevokePermissionByText: '1 role string; 2 key string; 3 range_end string',

  LockRequest: '1 name bytes; 2 lease int64',
  LockResponse: `${HEADER}; 2 key bytes`,
  UnlockRequest: '1 key bytes',
  LeaderKey: '1 name bytes; 2 key bytes; 3 rev int64; 4 lease int64',
  CampaignRequest: '1 name bytes; 2 lease int64; 3 value bytes',
  CampaignResponse: `${HEADER}; 2 leader LeaderKey`,
  ProclaimRequest: '1 leader LeaderKey; 2 value bytes',
  ResignRequest: '1 leader LeaderKey',
  LeaderRequest: '1 name bytes',
  LeaderResponse: `${HEADER}; 2 kv KeyValue`,
};

const ONEOFS: Readonly<Record<string, string>> = {
  Compare: 'etcdserverpb.Compare.target_union',
  RequestOp: 'etcdserverpb.RequestOp.request',
  WatchRequest: 'etcdserverpb.WatchRequest.request_union',
};

/** The names of a list that the release has, without their marks. Undefined: any release. */
function presentIn(release: string | undefined, marked: readonly string[]): string[] {
  return marked.flatMap((one) => {
    const [text = '', releases] = one.trim().split('@');
    const isThere = release === undefined || releases === undefined || isIn(releases, release);
    return text !== '' && isThere ? [text] : [];
  });
}

function typeOf(release: string | undefined, name: string): FieldType {
  const [fullName, values = ''] = ENUMS[name] ?? [];
  if (fullName !== undefined) return {kind: 'enum', fullName, values: presentIn(release, values.split(' '))};
  return name in MESSAGES ? {kind: 'message', message: name} : {kind: 'scalar', scalar: name as Scalar};
}

function fieldsOf(release: string | undefined, message: string): Field[] {
  return presentIn(release, must(MESSAGES[message], 'no such message', {message}).split(';')).map((text) => {
    const [number, name = '', type = ''] = text.split(' ');
    return {
      number: Number(number),
      name,
      camelName: name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
      type: typeOf(release, type.replace(/^[*|]/, '')),
      isList: type.startsWith('*'),
      oneof: type.startsWith('|') ? ONEOFS[message] : undefined,
    };
  });
}

const known = new Map<string, readonly Field[]>();

/** The messages of a release; without one, with the fields of all releases. */
export function schemaOf(release?: string): Schema {
  return (message) => {
    const key = `${release} ${message}`;
    return known.getOrInsertComputed(key, () => fieldsOf(release, message));
  };
}
