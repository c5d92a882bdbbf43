// cluster/probes/processes/documented-responses.ts: what the documentation of the API says about codes and fields, whatever the
// store contains. The model was made to equal etcd, so it cannot notice where etcd breaks these.
import {fromBytes} from '../../../base/byte-string.ts';
import {objectsIn} from '../../../base/nested-fields.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ResponseHeader} from '../../../server-core/etcdserverpb/types.ts';
import {loggedMethod} from '../../evidence/record-call.ts';
import type {ClusterPort} from '../../port.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';
import {isWithoutAnswer} from './use.ts';

type Call = Extract<ClientPayload, {readonly kind: 'call' | 'open'}>;
type Message = Readonly<Record<string, unknown>>;

interface FieldRule {
  /** The methods whose responses have the field, at any depth. */
  readonly methods: RegExp;
  readonly field: string;
  /** The comments of rpc.proto and kv.proto are the source. */
  readonly promise: string;
  /** Only for a message that has the field. */
  holds(message: Message): boolean;
}

const numberIn = (message: Message, field: string): number => Number(message[field] ?? 0);
const countOf = (list: unknown): number => (Array.isArray(list) ? list.length : 0);

const FIELD_RULES: readonly FieldRule[] = [
  {
    methods: /^KV\/(?:Range|Txn)$/,
    field: 'count',
    promise: 'count is the number of keys in the range, so it is at least the number of those returned',
    holds: (range) => numberIn(range, 'count') >= countOf(range['kvs']),
  },
  {
    methods: /^KV\/(?:Range|Txn)$/,
    field: 'more',
    promise: 'more says that the range has further keys',
    holds: (range) => range['more'] !== true || numberIn(range, 'count') > countOf(range['kvs']),
  },
  {
    methods: /^KV\//,
    field: 'createRevision',
    promise: 'a key is created before its last modification, and each further version has a later revision',
    holds: (pair) => numberIn(pair, 'version') <= 1 + numberIn(pair, 'modRevision') - numberIn(pair, 'createRevision'),
  },
  {
    methods: /^Lease\/LeaseTimeToLive$/,
    field: 'grantedTtl',
    promise: 'a lease that has time left was granted some',
    holds: (lease) => numberIn(lease, 'ttl') <= 0 || numberIn(lease, 'grantedTtl') > 0,
  },
];

/** Of a whole response. etcd documentation, "etcd API", "Response header". */
const HEADER_RULE = {
  field: 'header',
  promise: 'its header has the ids of the cluster and of the member, and the term',
} as const;

/** rpc.proto leaves it unset for calls that do not use the store. The guide "Maintenance" takes it from Status. */
const REVISION_RULE = {
  field: 'revision',
  promise: 'its header has the revision of the store, which begins at 1',
} as const;
const WITH_REVISION = /^KV\/|^Maintenance\/(?:Status|Hash|HashKV)$/;

const lacksRevision = ({header}: {readonly header?: ResponseHeader | undefined}): boolean => header?.revision === 0;

/** A method that has no header at all is for the check `protocol`. */
function hasIncompleteHeader({header}: {readonly header?: ResponseHeader | undefined}): boolean {
  return (
    header !== undefined && [header.clusterId, header.memberId, header.raftTerm].some((one) => /^0*$/.test(`${one}`))
  );
}

/** The messages of a stream are many, so only their headers are looked at. */
export function brokenFields(member: string, method: string, response: object, isOfStream = false): Finding[] {
  const rules = FIELD_RULES.filter(({methods}) => methods.test(method));
  const broken = [
    ...(hasIncompleteHeader(response) ? [HEADER_RULE] : []),
    ...(!isOfStream && WITH_REVISION.test(method) && lacksRevision(response) ? [REVISION_RULE] : []),
    ...(isOfStream ? [] : objectsIn(response)).flatMap((message) =>
      rules.filter((rule) => rule.field in message && !rule.holds(message)),
    ),
  ];
  return broken.map(({field, promise}) => finding('field-contradicts-documentation', {member, method, field, promise}));
}

/** The calls that clientv3 repeats by itself after Unavailable, and only then. etcd: withRepeatable in client/v3/retry.go. */
const REPEATED =
  /^(?:KV\/Range|Lease\/\w+|Cluster\/MemberList|Maintenance\/(?:Alarm|Status|Hash|HashKV|Snapshot|MoveLeader)|Auth\/(?:User|Role)(?:List|Get))$/;
/** No call is repeated when its own time is over, or after a failure of the disk. */
const IS_FINAL = /context (?:deadline exceeded|canceled)|input\/output error|no space left/;

/** A retry sends the same request with the same credentials. A stream has no request when it is opened. */
function attemptOf(call: Call): string {
  const request = call.kind === 'call' ? RPCS[call.method].request.encode(call.request) : new Uint8Array(0);
  return `${call.method} ${call.metadata?.token} ${fromBytes(request)}`;
}

export class DocumentedResponses {
  private readonly port: Pick<ClusterPort, 'recorder' | 'place'>;
  /** By attempt. A later success of the same one shows that a retry would have helped. */
  private readonly unknown = new Map<string, Finding[]>();

  constructor(port: DocumentedResponses['port']) {
    this.port = port;
  }

  /** For a new connection to the member. */
  tapOf(member: string): PayloadTap {
    const calls = new Map<number, Call>();
    return {
      sent: (payload) => {
        if (payload.kind === 'call' || payload.kind === 'open') calls.set(payload.id, payload);
      },
      received: (payload) => {
        const call = 'id' in payload ? calls.get(payload.id) : undefined;
        if (call === undefined) return;
        if (payload.kind === 'reply' || payload.kind === 'failure' || payload.kind === 'end') calls.delete(call.id);
        this.judge(member, call, payload);
      },
    };
  }

  private judge(member: string, call: Call, payload: ClientPayload): void {
    const {port, unknown} = this;
    const method = loggedMethod(call.method);
    if (payload.kind === 'reply' || payload.kind === 'message') {
      const isOfStream = payload.kind === 'message';
      const broken = brokenFields(member, method, isOfStream ? payload.message : payload.response, isOfStream);
      for (const found of broken) port.recorder.report({...found, ...port.place()});
      if (unknown.size > 0 && REPEATED.test(method)) this.succeeded(attemptOf(call));
    }
    const error = payload.kind === 'failure' || payload.kind === 'end' ? payload.error : undefined;
    if (error?.code !== 'Unknown' || !REPEATED.test(method) || IS_FINAL.test(error.message)) return;
    // A refusal ends when somebody changes the permissions or the data, and no retry does that.
    if (!isWithoutAnswer(error)) return;
    const found = finding('code-stops-retries', {member, method, error: error.message, ...port.place()});
    const attempt = attemptOf(call);
    unknown.set(attempt, [...(unknown.get(attempt) ?? []), found]);
  }

  private succeeded(attempt: string): void {
    for (const found of this.unknown.get(attempt) ?? []) this.port.recorder.report(found);
    this.unknown.delete(attempt);
  }
}
