// cluster/clients/outside/history-http.ts: HTTP requests that belong in the history: calls through the JSON gateway, and those for keys of the v2 API.
import type {HttpHead} from '../../../server-core/api/payloads.ts';
import {effectOf} from '../../../server-core/client/effects.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {gatewayAnswersOf, gatewayCallOf} from '../../../server-core/gateway/exchange.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import type {Caller} from '../../evidence/record-call.ts';
import {GIVEN_UP, type RecordedRpc} from './history-calls.ts';
import {recordV2} from './history-v2.ts';

const START_OF_MESSAGE = /^\s*\{"(?:result|error)":/;

/** Follows the response to one request. */
export interface RecordedHttp {
  head(head: HttpHead): void;
  part(body: string): void;
  /** The last call. False: the response is not complete. */
  ended(isWhole: boolean): void;
}

/** Where a request is sent, and by whom. */
export interface HttpSender {
  readonly member: string;
  /** Undefined: no member runs. */
  readonly release: string | undefined;
  readonly caller: () => Caller;
  readonly begin: (method: Method, token: string | undefined) => RecordedRpc;
}

/** Undefined: the request is not recorded. */
export function recordHttp(request: HttpRequest, sender: HttpSender): RecordedHttp | undefined {
  const {member, caller} = sender;
  if (/^\/v2\/keys(?=[/?]|$)/.test(request.target)) return whole(recordV2(caller(), member, request));
  return followGateway(request, sender);
}

/** Undefined: it is no call through the JSON gateway. */
export function followGateway(
  request: HttpRequest,
  {release, begin}: Pick<HttpSender, 'release' | 'begin'>,
): RecordedHttp | undefined {
  const call = release === undefined ? undefined : gatewayCallOf(release, request);
  if (call === undefined) return undefined;
  const rpc = begin(call.method, call.metadata.token);
  for (const message of call.requests) rpc.sent(message);
  return throughGateway(rpc, call.method);
}

/** The model sends whole messages. A binary's large message comes in several parts. */
function throughGateway(rpc: RecordedRpc, method: Method): RecordedHttp {
  let status = 0;
  let error: RpcError | undefined;
  /** Since the last part that began with a message, and how many answers of it are known. */
  let text = '';
  let count = 0;
  const part = (body: string): void => {
    if (body === '') return;
    if (START_OF_MESSAGE.test(body)) [text, count] = ['', 0];
    text += body;
    for (const answer of gatewayAnswersOf(method, status, text).slice(count)) {
      count++;
      if (answer.kind === 'ok') rpc.received(answer.response);
      else error = answer;
    }
  };
  return {
    head: (head) => {
      status = head.status;
      part(head.body);
    },
    part,
    ended: (isWhole) =>
      rpc.ended(error === undefined ? (isWhole ? undefined : GIVEN_UP) : {...error, effect: effectOf(error, method)}),
  };
}

/** For a response that counts only when it is complete. */
function whole(returned: (answer: HttpHead | undefined) => void): RecordedHttp {
  let answer: HttpHead | undefined;
  return {
    head: (head) => {
      answer = head;
    },
    part: (body) => {
      answer &&= {...answer, body: answer.body + body};
    },
    ended: (isWhole) => returned(isWhole ? answer : undefined),
  };
}
