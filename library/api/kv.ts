// library/api/kv.ts: keys, values and events, with etcd's field names in lower camel case. Every field is present in responses.

/** A key or a value. A string is sent as UTF-8. */
export type Bytes = string | Uint8Array;

/** The header of every response. */
export interface ResponseHeader {
  /** 16 hex digits. */
  readonly clusterId: string;
  /** The member that answered: 16 hex digits. */
  readonly memberId: string;
  /** Revision of the store when the request was executed. */
  readonly revision: number;
  readonly raftTerm: number;
}

/** A key with its value. */
export interface KeyValue {
  readonly key: string;
  /** UTF-8 as text. In a value that is not UTF-8, each character is one byte. */
  readonly value: string;
  /** Revision of the last creation of the key. */
  readonly createRevision: number;
  /** Revision of the last change of the key. */
  readonly modRevision: number;
  /** Number of changes since the key was created, from 1. */
  readonly version: number;
  /** Id of the attached lease: 16 hex digits, all 0 without a lease. */
  readonly lease: string;
}

/** A change of a key, as a watch receives it. */
export interface WatchEvent {
  readonly type: 'put' | 'delete';
  /** After a deletion: the key, and as `modRevision` the revision of the deletion. */
  readonly kv: KeyValue;
  /** The key before the change; only with the option `prevKv`, and only if that revision is not compacted. */
  readonly prevKv: KeyValue | undefined;
}

/** Which keys: the key itself, all keys with this prefix, all keys from this one on, or all keys up to `rangeEnd`. */
export interface KeyRange {
  readonly prefix?: boolean;
  readonly fromKey?: boolean;
  /** The first key after the range. */
  readonly rangeEnd?: Bytes;
}

export interface PutOptions {
  /** Id of the lease to attach: 16 hex digits. */
  readonly lease?: string;
  /** Return the previous key and value. */
  readonly prevKv?: boolean;
  /** Keep the current value. */
  readonly ignoreValue?: boolean;
  /** Keep the current lease. */
  readonly ignoreLease?: boolean;
}

export interface GetOptions extends KeyRange {
  /** Read at this revision. Default: the current one. */
  readonly revision?: number;
  /** Return at most this number of keys. */
  readonly limit?: number;
  /** Read from the contacted member alone, without a quorum. The result may be old. */
  readonly serializable?: boolean;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  readonly sortOrder?: 'none' | 'ascend' | 'descend';
  readonly sortTarget?: 'key' | 'version' | 'create' | 'mod' | 'value';
  readonly minModRevision?: number;
  readonly maxModRevision?: number;
  readonly minCreateRevision?: number;
  readonly maxCreateRevision?: number;
}

export interface DeleteOptions extends KeyRange {
  /** Return the deleted keys and values. */
  readonly prevKv?: boolean;
}

export interface WatchOptions extends KeyRange {
  /** The first revision to deliver. Default: changes after the watch was created. */
  readonly startRevision?: number;
  /** Deliver the previous key and value with each event. */
  readonly prevKv?: boolean;
  /** Let the server send its revision regularly while there are no events. */
  readonly progressNotify?: boolean;
  readonly filters?: readonly ('no-put' | 'no-delete')[];
  /** Let the server split a response that is larger than its limit for requests; from 3.4. `watch()` joins the parts. */
  readonly fragment?: boolean;
  /** End with `etcdserver: no leader` on a member without a leader. Otherwise the watch is silent there. */
  readonly requireLeader?: boolean;
}

/** For clients without clientv3. */
export interface WatchIdOptions {
  /** The id of the watch on its stream; from 3.4. Default: the server chooses one. */
  readonly watchId?: number;
}

/** One message of a watch stream. */
export interface WatchResponse {
  readonly header: ResponseHeader;
  readonly watchId: number;
  /** The first response: the server has created the watch. */
  readonly created: boolean;
  /** The last response: nothing follows for this watch. */
  readonly canceled: boolean;
  /** Not 0: the start revision was compacted, and this is the oldest one that can be watched. */
  readonly compactRevision: number;
  readonly cancelReason: string;
  /** More events of this revision follow in the next response. */
  readonly fragment: boolean;
  readonly events: readonly WatchEvent[];
}

/** One condition of a transaction: `{key: 'a', version: 0}` holds if the key does not exist. `is` defaults to 'equal'. From 3.3, it can be about each key of a range. */
export type TxnCompare = {readonly key: Bytes; readonly is?: 'equal' | 'not-equal' | 'greater' | 'less'} & KeyRange &
  (
    | {readonly value: Bytes}
    | {readonly version: number}
    | {readonly create: number}
    | {readonly mod: number}
    | {readonly lease: string}
  );

/** One operation of a transaction: `{put: {key: 'a', value: '1'}}`. */
export type TxnOp =
  | {readonly put: {readonly key: Bytes; readonly value: Bytes} & PutOptions}
  | {readonly get: {readonly key: Bytes} & GetOptions}
  | {readonly delete: {readonly key: Bytes} & DeleteOptions}
  | {readonly txn: TxnOptions};

/** A transaction: if all conditions hold, etcd executes `then`, otherwise `else`. */
export interface TxnOptions {
  readonly if?: readonly TxnCompare[];
  readonly then?: readonly TxnOp[];
  readonly else?: readonly TxnOp[];
}

export interface PutResponse {
  readonly header: ResponseHeader;
  /** The key before the change, if it was requested and existed. */
  readonly prevKv: KeyValue | undefined;
}

export interface RangeResponse {
  readonly header: ResponseHeader;
  readonly kvs: readonly KeyValue[];
  /** The range has more keys than `limit`. */
  readonly more: boolean;
  /** Number of keys in the range, without regard to `limit`. */
  readonly count: number;
}

/** One message of RangeStream. Only the last one has a header, `more` and `count`. */
export interface RangeStreamResponse {
  readonly rangeResponse: Omit<RangeResponse, 'header'> & {readonly header: ResponseHeader | undefined};
}

export interface DeleteRangeResponse {
  readonly header: ResponseHeader;
  /** Number of deleted keys. */
  readonly deleted: number;
  readonly prevKvs: readonly KeyValue[];
}

/** The result of one operation of a transaction. */
export type TxnResult =
  | {readonly kind: 'put'; readonly response: PutResponse}
  | {readonly kind: 'range'; readonly response: RangeResponse}
  | {readonly kind: 'delete-range'; readonly response: DeleteRangeResponse}
  | {readonly kind: 'txn'; readonly response: TxnResponse}
  | {readonly kind: 'none'};

export interface TxnResponse {
  readonly header: ResponseHeader;
  /** True if all conditions held. */
  readonly succeeded: boolean;
  readonly responses: readonly TxnResult[];
}
