// cluster/outside/history-http.ts: HTTP requests that belong in the history: those for keys of the v2 API.
import type {HttpHead} from '../../server-core/api/payloads.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {HttpRequest} from '../../server-core/v2api/http.ts';
import type {Caller} from '../evidence/record-call.ts';
import type {RecordedRpc} from './history-calls.ts';
import {recordV2} from './history-v2.ts';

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
  readonly caller: () => Caller;
  readonly begin: (method: Method, token: string | undefined) => RecordedRpc;
}

/** Undefined: the request is not recorded. */
export function recordHttp(request: HttpRequest, {member, caller}: HttpSender): RecordedHttp | undefined {
  if (!/^\/v2\/keys(?=[/?]|$)/.test(request.target)) return undefined;
  return whole(recordV2(caller(), member, request));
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
