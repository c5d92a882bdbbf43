// commands/fidelity/conformance/testing/old-steps.ts: requests to one member of etcd 0.4 to 2.3, in order. tools/transcripts.ts records what real members answer.
// `METHOD TARGET [BODY]`: one request. A body that begins with { is JSON, all others are forms. `AS NAME:PASSWORD` in front sends credentials.
// `REQUEST THEN REQUEST`: a long poll, and the change that ends it. `SLEEP SECONDS`.

const KEYS = [
  'GET /version',
  'GET /v2/machines',
  'GET /v2/keys/',
  'PUT /v2/keys/a value=x',
  'PUT /v2/keys/a value=y',
  'PUT /v2/keys/a value=%3Ca%3E%26%22%0A%C3%A9',
  'PUT /v2/keys/a?value=z',
  'GET /v2/keys/a',
  'GET /v2/keys/a?quorum=true',
  'HEAD /v2/keys/a',
  'GET /v2/keys/missing',
  'GET /v2/keys/missing?quorum=true',
  'GET /v2/keys/a/below',
  'PUT /v2/keys/a/below value=x',
  'PUT /v2/keys/a prevExist=false&value=w',
  'PUT /v2/keys/new prevExist=false&value=w',
  'PUT /v2/keys/new prevExist=true&value=v',
  'PUT /v2/keys/none prevExist=true&value=v',
  'PUT /v2/keys/new prevExist=true',
  'PUT /v2/keys/new prevExist=maybe&value=u',
  'PUT /v2/keys/a prevValue=q&value=w',
  'PUT /v2/keys/a prevValue=z&value=w',
  'PUT /v2/keys/a prevValue=&value=w',
  'PUT /v2/keys/a prevIndex=1&value=w',
  'PUT /v2/keys/a prevValue=q&prevIndex=1&value=w',
  'PUT /v2/keys/a prevIndex=x&value=w',
  'PUT /v2/keys/a prevIndex=0&value=free',
  'PUT /v2/keys/a prevExist=true&prevValue=q&value=w',
  'PUT /v2/keys/a',
  'PUT /v2/keys/ value=x',
  'PUT /v2/keys value=x',
];

const DIRECTORIES = [
  'PUT /v2/keys/d dir=true',
  'PUT /v2/keys/d dir=true',
  'PUT /v2/keys/d value=x',
  'PUT /v2/keys/a dir=true',
  'PUT /v2/keys/d/x value=1',
  'PUT /v2/keys/d/_hidden value=2',
  'PUT /v2/keys/d/e/f/g value=3',
  'GET /v2/keys/d?sorted=true',
  'GET /v2/keys/d?recursive=true&sorted=true',
  'GET /v2/keys/d?recursive=TRUE&sorted=true',
  'GET /v2/keys/d/_hidden',
  'GET /v2/keys/d?recursive=maybe',
  'POST /v2/keys/queue value=1',
  'POST /v2/keys/queue value=2&ttl=100000',
  'POST /v2/keys/a value=1',
  'POST /v2/keys/queue ttl=x',
  'DELETE /v2/keys/d',
  'DELETE /v2/keys/d?dir=true',
  'DELETE /v2/keys/d?recursive=true',
  'DELETE /v2/keys/d?recursive=true',
  'DELETE /v2/keys/a?prevValue=q',
  'DELETE /v2/keys/a?prevIndex=3',
  'DELETE /v2/keys/a?prevValue=',
  'DELETE /v2/keys/queue?prevValue=1',
  'DELETE /v2/keys/new?prevValue=v',
  'DELETE /v2/keys/',
  'PATCH /v2/keys/a',
  'GET /v2/keys//a',
  'GET /v2/keys/a/',
  'GET /v2/keys',
];

const TIMES = [
  'PUT /v2/keys/t value=1&ttl=100000',
  'GET /v2/keys/t',
  'PUT /v2/keys/t value=2',
  'PUT /v2/keys/t value=2&ttl=x',
  'PUT /v2/keys/t value=2&ttl=-1',
  'SLEEP 1',
  'PUT /v2/keys/short value=1&ttl=1',
  'PUT /v2/keys/gone dir=true&ttl=1',
  'SLEEP 3',
  'GET /v2/keys/short',
  'GET /v2/keys/gone',
  'PUT /v2/keys/t prevExist=true&ttl=100000',
  'PUT /v2/keys/t refresh=true&ttl=100000',
  'PUT /v2/keys/t refresh=true&ttl=100000&value=x',
  'PUT /v2/keys/t refresh=true',
  'GET /v2/keys/t',
];

const WATCHES = [
  'GET /v2/keys/a?wait=true&waitIndex=5',
  'GET /v2/keys/?wait=true&recursive=true&waitIndex=3',
  'GET /v2/keys/d/x?wait=true&waitIndex=8',
  'GET /v2/keys/a?wait=true&waitIndex=x',
  'GET /v2/keys/a?wait=true THEN PUT /v2/keys/a value=seen',
  'GET /v2/keys/w?wait=true&recursive=true THEN PUT /v2/keys/w/x/y value=seen',
  'GET /v2/keys/w?wait=true THEN DELETE /v2/keys/w?recursive=true',
  'PUT /v2/keys/a wait=true&value=x',
];

const SERVER = [
  'GET /v2/members',
  'GET /v2/members/leader',
  'GET /v2/members/123',
  'POST /v2/members {"peerURLs":[]}',
  'POST /v2/members {"peerURLs":["http://127.0.0.1:27001"]}',
  'POST /v2/members {',
  'DELETE /v2/members/123',
  'DELETE /v2/members/xyz',
  'PATCH /v2/members',
  'GET /v2/stats/leader',
  'GET /v2/stats/self',
  'GET /v2/stats/other',
  'GET /v2/leader',
  'GET /v1/keys/a',
  'PUT /v1/keys/one value=1',
  'PUT /v1/keys/one value=2&prevValue=1',
  'PUT /v1/keys/one',
  'GET /v1/keys/',
  'DELETE /v1/keys/one',
  'GET /health',
  'POST /version',
  'GET /nothing',
  'GET /v2/nothing',
];

const USERS = [
  'GET /v2/auth/users',
  'GET /v2/auth/roles',
  'GET /v2/auth/enable',
  'PUT /v2/auth/enable',
  'PUT /v2/auth/users/root {"user":"root","password":"pw"}',
  'PUT /v2/auth/users/root {"user":"other","password":"pw"}',
  'PUT /v2/auth/roles/reader {"role":"reader","permissions":{"kv":{"read":["/a"],"write":[]}}}',
  'GET /v2/auth/roles/reader',
  'PUT /v2/auth/users/alice {"user":"alice","password":"pw","roles":["reader"]}',
  'GET /v2/auth/users/alice',
  'GET /v2/auth/users',
  'PUT /v2/auth/enable',
  'PUT /v2/auth/enable',
  'AS root:pw GET /v2/auth/enable',
  'AS alice:pw GET /v2/keys/a',
  'AS alice:pw PUT /v2/keys/a value=x',
  'AS alice:wrong GET /v2/keys/a',
  'AS alice:pw GET /v2/auth/users',
  'AS root:pw DELETE /v2/auth/users/alice',
  'AS root:pw DELETE /v2/auth/enable',
  'GET /v2/auth/enable',
];

export const OLD_STEPS: readonly string[] = [KEYS, DIRECTORIES, TIMES, WATCHES, SERVER, USERS].flat();

/** The member on which the requests were made: ids follow from its addresses. */
export const OLD_MEMBER = {name: 'm1', peerUrl: 'http://127.0.0.1:27001', clientUrl: 'http://127.0.0.1:24001'} as const;

export interface OldRequest {
  readonly method: string;
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** The requests of a step, or the number of seconds to sleep. */
export function requestsOf(step: string): readonly OldRequest[] | number {
  const [, seconds] = /^SLEEP (\d+)$/.exec(step) ?? [];
  return seconds === undefined ? step.split(' THEN ').map(requestOf) : Number(seconds);
}

function requestOf(text: string): OldRequest {
  const [, user, method = '', target = '', body = ''] = /^(?:AS (\S+) )?(\S+) (\S+) ?(.*)$/.exec(text) ?? [];
  const type = body.startsWith('{') ? 'application/json' : 'application/x-www-form-urlencoded';
  return {
    method,
    target,
    headers: {
      ...(body === '' ? {} : {'content-type': type}),
      ...(user === undefined ? {} : {authorization: `Basic ${btoa(user)}`}),
    },
    body,
  };
}

/** A response as transcripts have it. */
export interface OldResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** A response that has not ended after this time is recorded as it is, with this mark. */
export const OPEN_MS = 1_500;
export const STILL_OPEN = '(open)';

/** A step with its responses. */
export type OldExchange = readonly [step: string, ...responses: OldResponse[]];
