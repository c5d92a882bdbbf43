// cluster/protocol/etcdctl/v2-commands.ts: the operator's requests to clusters with members of 2.x: `etcdctl member` and `curl` on the v2 API, which is
// the only one until all members are 3.0.

import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {after, select} from '../../../base/env/fiber.ts';
import {NO_MEMBER, toMemberId} from '../../../base/ids.ts';
import type {StepFailure} from '../../../history/findings/step-failure.ts';
import type {MemberMessage} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import {HttpExchange} from '../wire/http-exchange.ts';
import type {HttpAnswer} from './commands.ts';
import {connectTo} from './commands.ts';

export const FORM_TYPE = 'application/x-www-form-urlencoded';
/** Longer than the server takes for a request, so that its own response arrives. */
const TIMEOUT_US = 12_000_000;

/** An HTTP request with a body. */
export interface V2Request {
  /** `GET`, `PUT` and so on. */
  readonly method: string;
  /** Path and query. */
  readonly target: string;
  readonly body?: string;
  /** Of the body. Default: a form. */
  readonly contentType?: string;
  /** `name:password`, as `curl --user` takes it. */
  readonly user?: string | undefined;
  /** By name in lower case. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** A response, with X-Raft-Index and others in lower case. */
interface V2Answer extends HttpAnswer {
  readonly headers: Readonly<Record<string, string>>;
}

/** The response of one member to a request of a new connection; undefined: there is none in time. */
export function* askV2(
  env: Env,
  member: string,
  {method, target, body = '', contentType = FORM_TYPE, user, headers: given}: V2Request,
  timeoutUs = TIMEOUT_US,
): Fiber<V2Answer | undefined> {
  const deadline = after(env.clock, timeoutUs);
  const endpoint = yield* connectTo(env, member, deadline);
  const headers = {
    'content-type': contentType,
    ...(user === undefined ? {} : {authorization: `Basic ${btoa(user)}`}),
    ...given,
  };
  const stream = endpoint.state === 'ready' ? endpoint.openHttp({method, target, headers, body}) : undefined;
  const exchange = stream === undefined ? undefined : new HttpExchange(stream);
  const end = exchange === undefined ? undefined : yield* select(env, {ended: exchange.ended, deadline});
  endpoint.close();
  if (end?.kind !== 'ended' || exchange?.head === undefined) return undefined;
  return {...exchange.head, body: exchange.body};
}

/** The JSON in a response; undefined: it has none, or the connection broke in the middle of it. */
export function jsonOf(answer: HttpAnswer | undefined): unknown {
  try {
    return answer === undefined ? undefined : JSON.parse(answer.body);
  } catch {
    return undefined;
  }
}

interface ListedV2Member {
  readonly id: string;
  readonly name: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs: readonly string[];
}

/** The member list as returned by the first of these members that responds. */
export function* listV2Members(env: Env, members: readonly string[]): Fiber<readonly MemberMessage[] | StepFailure> {
  for (const name of members) {
    const answer = yield* askV2(env, name, {method: 'GET', target: '/v2/members'});
    if (answer?.status === 404) return yield* listMembersOf0(env, name);
    const {members: listed} = (jsonOf(answer) ?? {}) as {readonly members?: readonly ListedV2Member[]};
    if (listed === undefined) continue;
    return listed.map(({id, name: memberName, peerURLs, clientURLs}) => ({
      id: toMemberId(id),
      name: memberName,
      peerUrls: peerURLs,
      clientUrls: clientURLs,
      isLearner: false,
    }));
  }
  return {kind: 'path-unanswered', path: 'GET /v2/members'};
}

/** 0.4 has its members among the keys, and they have no ids. */
function* listMembersOf0(env: Env, member: string): Fiber<readonly MemberMessage[] | StepFailure> {
  const answer = yield* askV2(env, member, {method: 'GET', target: '/v2/keys/_etcd/machines'});
  const {node} = (jsonOf(answer) ?? {}) as {
    readonly node?: {readonly nodes?: readonly {readonly key: string; readonly value: string}[]};
  };
  if (node?.nodes === undefined) return {kind: 'path-unanswered', member, path: 'GET /v2/keys/_etcd/machines'};
  return node.nodes.map(({key, value}) => {
    const urls = new URLSearchParams(value);
    return {
      id: NO_MEMBER,
      name: key.slice(key.lastIndexOf('/') + 1),
      peerUrls: urls.getAll('raft'),
      clientUrls: urls.getAll('etcd'),
      isLearner: false,
    };
  });
}

/** Term, index and role of a member; undefined: it does not answer, or has no v2 API. */
export function* v2StatusOf(
  env: Env,
  member: string,
): Fiber<{readonly term: number; readonly index: number; readonly isLeader: boolean} | undefined> {
  const read = yield* askV2(env, member, {method: 'GET', target: '/v2/keys/'});
  const self = yield* askV2(env, member, {method: 'GET', target: '/v2/stats/self'});
  if (read?.status !== 200 || self?.status !== 200) return undefined;
  const {headers} = read;
  const {state} = (jsonOf(self) ?? {}) as {readonly state?: string};
  return {
    term: Number(headers['x-raft-term']),
    index: Number(headers['x-raft-index']),
    // 0.4 has the second name.
    isLeader: state === 'StateLeader' || state === 'leader',
  };
}

/** Only a leader has these statistics. */
export function* leadsV2(env: Env, member: string): Fiber<boolean> {
  return (yield* askV2(env, member, {method: 'GET', target: '/v2/stats/leader'}))?.status === 200;
}

/** The result of a change, like that of a call of the v3 API. */
export type V2Outcome =
  {readonly kind: 'ok'} | {readonly kind: 'error'; readonly code: string; readonly message: string};

/** Adds a member with that URL, removes the one with that id, or gives it another URL. */
export function* changeV2Members(
  env: Env,
  members: readonly string[],
  {id, peerUrl}: {readonly id: string | undefined; readonly peerUrl: string | undefined},
): Fiber<V2Outcome> {
  const target = id === undefined ? '/v2/members' : `/v2/members/${id}`;
  const request: V2Request =
    peerUrl === undefined
      ? {method: 'DELETE', target}
      : {
          method: id === undefined ? 'POST' : 'PUT',
          target,
          body: JSON.stringify({peerURLs: [peerUrl]}),
          contentType: 'application/json',
        };
  for (const name of members) {
    const answer = yield* askV2(env, name, request);
    if (answer === undefined) continue;
    if (answer.status === 201 || answer.status === 204) return {kind: 'ok'};
    return {kind: 'error', code: `${answer.status}`, message: answer.body.trim()};
  }
  return {kind: 'error', code: 'Unavailable', message: 'no member answers'};
}
