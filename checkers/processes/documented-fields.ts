// checkers/processes/documented-fields.ts: what the documentation of the API says about the fields of a response, whatever
// the store contains. The model was made to equal etcd, so it cannot notice where etcd breaks these.

import {objectsIn} from '../../base/nested-fields.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';

type Message = Readonly<Record<string, unknown>>;

interface WithHeader {
  readonly header?: Message | undefined;
}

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

const lacksRevision = ({header}: WithHeader): boolean => header?.['revision'] === 0;

/** A method that has no header at all is for the check `protocol`. */
function hasIncompleteHeader({header}: WithHeader): boolean {
  return header !== undefined && ['clusterId', 'memberId', 'raftTerm'].some((name) => /^0*$/.test(`${header[name]}`));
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
