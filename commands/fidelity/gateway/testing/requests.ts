// commands/fidelity/gateway/testing/requests.ts: requests to the JSON gateway and the other pages, for one new member, simulated or real.
// Keys are in base64: YQ== is a, Yg== is b, Yw== is c.

export interface GatewayRow {
  readonly method?: string;
  /** Without a slash in front, it is below the prefix of the gateway. */
  readonly path: string;
  readonly body?: string;
  /** TOKEN stands for the last one that the member gave out. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A stream that does not end is read up to this many messages. */
  readonly messages?: number;
  /** It is not sent to older minors. */
  readonly since?: string;
}

const post = (path: string, ...bodies: string[]): GatewayRow[] => bodies.map((body) => ({path, body}));
const rangeWith = (...fields: string[]): GatewayRow[] =>
  post('kv/range', ...fields.map((one) => `{"key":"YQ==",${one}}`));
const watch = (messages: number, body: string): GatewayRow => ({path: 'watch', body, messages});
const WITH_TOKEN = {authorization: 'TOKEN'};

const KEYS: readonly GatewayRow[] = [
  ...post('kv/put', '{"key":"YQ==","value":"Yg=="}', '{"key":"YQ==","value":"/+8=","prevKv":true}', '{"key":"Yg=="}'),
  ...post('kv/range', '{"key":"YQ=="}', '{"key":"eg=="} trailing', '{}', '{"key":"YQ==","revision":99}'),
  ...rangeWith(
    '"range_end":"AA==","limit":"1","sort_order":"DESCEND","sortTarget":3',
    '"rangeEnd":"AA==","keys_only":true,"limit":9223372036854775807',
    '"range_end":"AA==","count_only":true,"other":{"a":[1,null]},"revision":null',
  ),
  ...post(
    'kv/txn',
    '{"compare":[{"key":"Yw==","target":"CREATE","create_revision":"0"}],"success":[{"requestPut":{"key":"Yw=="}},{"request_range":{"key":"Yw=="}},{"request_delete_range":{"key":"eg=="}},{"request_txn":{}}]}',
    '{"compare":[{"key":"Yw==","result":"NOT_EQUAL","target":"VALUE","value":""}],"failure":[{"request_range":{"key":"Yw=="}}]}',
  ),
  ...post('kv/deleterange', '{"key":"Yg==","prev_kv":true}'),
  watch(2, '{"create_request":{"key":"YQ==","range_end":"AA==","start_revision":3,"prev_kv":true}}'),
  watch(2, '{"createRequest":{"key":"Yg==","startRevision":"1","filters":["NOPUT"]}}'),
  watch(2, '{"create_request":{"key":"YQ=="}} {"cancel_request":{}}'),
  watch(1, '{"create_request":{"key":"YQ=="}} {x'),
  ...post('kv/compaction', '{"revision":3,"physical":true}', '{"revision":3}'),
  watch(2, '{"create_request":{"key":"YQ==","start_revision":1}}'),
];

const BAD_JSON: readonly GatewayRow[] = [
  ...post(
    'kv/put',
    '',
    'null',
    '[]',
    '5',
    '{"key":',
    '{key:1}',
    "{'key':1}",
    '{"key" 1}',
    '{"key":"YQ==",}',
    '{"a":[1 2]}',
  ),
  ...post(
    'kv/put',
    '{"a":tru}',
    '{"a":-x}',
    '{"a":1.}',
    '{"a":1e}',
    '{"a":01}',
    '{"a":"\\x"}',
    '{"a":"\\u12g4"}',
    '{"a":"\n"}',
    '{é}',
  ),
  ...[
    '"a"',
    '"YQ"',
    '"YQ="',
    '"YQ=a"',
    '"YQ==YQ=="',
    '"Y Q=="',
    '"_-8="',
    '"Y\\nQ=="',
    '5',
    '{}',
    '[97]',
    '[300]',
  ].flatMap((key) => post('kv/range', `{"key":${key}}`)),
  ...['"x"', '""', '1.5', '1e1', '"1e1"', '10.0', 'true', '"1 "', '9223372036854775808', '[]'].flatMap((limit) =>
    rangeWith(`"limit":${limit}`),
  ),
  ...rangeWith(
    '"sort_order":"UP"',
    '"sort_order":true',
    '"keys_only":"true"',
    '"key":"Yw=="',
    '"keysOnly":true,\n "keys_only":false',
  ),
  ...post('kv/txn', '{"success":{}}', '{"success":[5]}', '{"compare":[{"key":"YQ==","version":0,"mod_revision":0}]}'),
  ...post('auth/role/get', '{"role":5}'),
  ...post('cluster/member/remove', '{"ID":-1}'),
  ...post('lease/keepalive', '', '{"ID":"x"}'),
  ...post('election/observe', '{"name":5}'),
];

const LEASES: readonly GatewayRow[] = [
  ...post(
    'lease/grant',
    '{"TTL":600,"ID":"-5"}',
    '{"TTL":"600","ID":9223372036854775807}',
    '{"TTL":600,"ID":100}',
    '{"TTL":600,"ID":-5}',
  ),
  ...post('kv/put', '{"key":"YQ==","lease":"9223372036854775807"}', '{"key":"YQ==","lease":7}'),
  ...post('kv/range', '{"key":"YQ=="}'),
  ...post('lease/keepalive', '{"ID":-5}\n{"ID":4}'),
  ...post('kv/lease/timetolive', '{"ID":"9223372036854775807","keys":true}'),
  ...post('lease/timetolive', '{"ID":4}'),
  ...post('kv/lease/revoke', '{"ID":77}', '{"ID":-5}', '{"ID":"9223372036854775807"}'),
  ...post('lease/revoke', '{"ID":77}'),
  ...post('kv/lease/leases', '{}'),
  ...post('lock/lock', '{"name":"bA==","lease":100}'),
  ...post('lock/unlock', '{"key":"bC82NA=="}'),
  ...post('election/leader', '{"name":"ZQ=="}'),
  ...post('election/campaign', '{"name":"ZQ==","lease":100,"value":"YQ=="}'),
  {path: 'election/observe', body: '{"name":"ZQ=="}', messages: 1},
  ...post('election/proclaim', '{"leader":{"name":"ZQ==","key":"ZS82NA==","rev":11,"lease":100},"value":"Yg=="}'),
  ...post('election/leader', '{"name":"ZQ=="}'),
  ...post('election/resign', '{"leader":{"name":"ZQ==","key":"ZS82NA==","rev":11,"lease":100}}'),
];

const CLUSTER: readonly GatewayRow[] = [
  ...['status', 'hash', 'hashkv', 'defragment'].flatMap((path) => post(`maintenance/${path}`, '{}')),
  // 3.3 waits forever for a member that does not exist.
  {path: 'maintenance/transfer-leadership', body: '{}', since: '3.4'},
  ...post('maintenance/alarm', '{"action":"ACTIVATE","memberID":"18446744073709551615","alarm":"NOSPACE"}'),
  ...post('kv/put', '{"key":"YQ=="}'),
  {method: 'GET', path: '/health'},
  ...post('maintenance/alarm', '{"action":2,"memberID":"18446744073709551615","alarm":1}'),
  ...post('maintenance/downgrade', '{"action":"VALIDATE","version":"x"}'),
  ...post('cluster/member/list', '{}'),
  ...post('cluster/member/add', '{"peerURLs":["no URL"]}'),
  ...post('cluster/member/update', '{"ID":1,"peerURLs":["http://127.0.0.1:1"]}'),
  ...post('cluster/member/promote', '{"ID":1}'),
];

const PATHS: readonly GatewayRow[] = [
  ...['nothing', 'kv/range/', 'kv/range?key=1', '/v3alpha/kv/range', '/v3beta/kv/range', '/v3/kv/range'].flatMap(
    (path) => post(path, '{"key":"eg=="}'),
  ),
  ...['GET', 'OPTIONS'].map((method) => ({method, path: 'kv/range'})),
  ...['GET', 'POST', 'OPTIONS'].flatMap((method) =>
    ['/version', '/health', '/readyz', '/nothing'].map((path) => ({method, path})),
  ),
  {path: '/debug/vars'},
  ...['x', '1n', '1H'].map((time) => ({path: 'kv/range', body: '{"key":"eg=="}', headers: {'grpc-timeout': time}})),
];

const USERS: readonly GatewayRow[] = [
  ...post('auth/authenticate', '{"name":"root","password":"p"}'),
  ...post('auth/role/add', '{"name":"<é>\\u2028"}', '{"name":"root"}', '{"name":"r"}'),
  ...post('auth/role/list', '{}'),
  ...post(
    'auth/role/grant',
    '{"name":"r","perm":{"permType":"READWRITE","key":"YQ==","range_end":"Yg=="}}',
    '{"name":"r","perm":{"key":"Yw=="}}',
  ),
  ...post('auth/role/get', '{"role":"r"}'),
  ...post('auth/role/revoke', '{"role":"r","key":"Yw=="}', '{"role":"r","key":"c"}'),
  ...post('auth/role/delete', '{"role":"<é>\\u2028"}'),
  ...post(
    'auth/user/add',
    '{"name":"root","password":"p"}',
    '{"name":"u","password":"o","options":{"no_password":false}}',
  ),
  ...post('auth/user/changepw', '{"name":"u","password":"q"}'),
  ...post('auth/user/grant', '{"user":"root","role":"root"}', '{"user":"u","role":"r"}'),
  ...post('auth/user/get', '{"name":"u"}'),
  ...post('auth/user/list', '{}'),
  ...post('auth/user/revoke', '{"name":"u","role":"root"}'),
  ...post('auth/user/delete', '{"name":"nobody"}'),
  ...post('auth/status', '{}'),
  ...post('auth/enable', '{}'),
  ...post('kv/range', '{"key":"YQ=="}'),
  ...post('maintenance/snapshot', '{}'),
  watch(1, '{"create_request":{"key":"YQ=="}}'),
  {path: 'kv/range', body: '{"key":"YQ=="}', headers: {authorization: 'nonsense'}},
  ...post('auth/authenticate', '{"name":"u","password":"o"}', '{"name":"u","password":"q"}'),
  {path: 'kv/put', body: '{"key":"YQ=="}', headers: WITH_TOKEN},
  {path: 'kv/put', body: '{"key":"Yg=="}', headers: {'grpc-metadata-token': 'TOKEN'}},
  {path: 'kv/range', body: '{"key":"YQ=="}', headers: {authorization: 'Bearer TOKEN'}},
  {...watch(1, '{"create_request":{"key":"YQ=="}}'), headers: WITH_TOKEN},
  ...post('auth/authenticate', '{"name":"root","password":"p"}'),
  {path: 'auth/disable', body: '{}', headers: WITH_TOKEN},
];

/** 3.3 draws its own ids, so its third message answers the last request. */
const WIDE_IDS = watch(
  3,
  '{"create_request":{"key":"YQ==","watch_id":"1152921504606846976"}}{"create_request":{"key":"YQ==","watch_id":1152921504606846977}}{"cancel_request":{"watch_id":"1152921504606846977"}}{"create_request":{"key":"YQ=="}}',
);

export const GATEWAY_ROWS: readonly GatewayRow[] = [
  ...KEYS,
  WIDE_IDS,
  ...BAD_JSON,
  ...LEASES,
  ...CLUSTER,
  ...PATHS,
  ...USERS,
];
