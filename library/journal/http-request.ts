// library/journal/http-request.ts: an HTTP request of a case, to a member or to a port of its Go program.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {OutsideHistory} from '../../cluster/clients/outside/history.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {clientAddress, curl, type HttpAnswer} from '../../cluster/protocol/etcdctl/commands.ts';
import {askV2, FORM_TYPE} from '../../cluster/protocol/etcdctl/v2-commands.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import {peerRequest} from '../run/unsimulated.ts';
import type {Input} from './inputs.ts';

/** Records the request now, and returns what sends it. `history` is undefined if the receiver is no member. */
export function httpRequest(
  port: ClusterPort,
  history: OutsideHistory | undefined,
  {member, path, method, body = '', user, headers}: Extract<Input, {do: 'http'}>,
): (env: Env) => Fiber<HttpAnswer | StepFailure> {
  const request = {method: method ?? 'GET', target: path, body};
  const returned = history?.requestOfCase(member, {...request, headers: {'content-type': FORM_TYPE, ...headers}});
  const isPlainGet = method === undefined && user === undefined && headers === undefined;
  const address = clientAddress(member);
  const send =
    (history && peerRequest(port, {member, path, method})) ??
    ((env: Env) => (isPlainGet ? curl(env, address, path) : askV2(env, address, {...request, user, headers})));
  return function* (env) {
    const answer = yield* send(env);
    returned?.(answer);
    if (answer === undefined) return {kind: 'request-unanswered', member, method: request.method, path};
    // Only the history needs the headers.
    return isPlainGet ? {status: answer.status, body: answer.body} : answer;
  };
}
