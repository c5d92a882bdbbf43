// cluster/probes/processes/use.ts: calls to a member of a healthy cluster, which are repeated until they are answered.
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select, sleepUs, until} from '../../../base/env/fiber.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import * as errors from '../../../server-core/rpctypes/errors.ts';
import {PAGES_PORT} from '../../../server-core/server/listeners.ts';
import type {Fields} from '../../protocol/generator/bindings.ts';
import type {ProcessSite} from './site.ts';

export const RETRY_US = 200_000;
/** Any other error is a decision of the service, such as a full quota. */
const WITHOUT_ANSWER: readonly string[] = ['Unavailable', 'DeadlineExceeded', 'Canceled', 'Unknown'];

/** Lock and Election pass on the errors of their own requests with the code Unknown, and some methods forget to map one. */
const DECISIONS = new Set(
  Object.values(errors).flatMap((one) =>
    typeof one === 'object' && !WITHOUT_ANSWER.includes(one.code) ? [one.message, errors.asOwn(one).message] : [],
  ),
);

export const isWithoutAnswer = ({code, message}: RpcError): boolean =>
  WITHOUT_ANSWER.includes(code) && !DECISIONS.has(message);

/** Waits for all these fibers at once, and returns those that still run when the patience ends. */
export function* unfinishedAmong<One extends {readonly fiber: ReturnType<Env['spawn']>}>(
  {env, waits}: ProcessSite,
  started: readonly One[],
): Fiber<One[]> {
  const late = after(env.clock, waits.patienceUs);
  for (const {fiber} of started) yield* select(env, {ended: fiber.ended, late});
  return started.filter(({fiber}) => !fiber.ended.ready());
}

/** One use of a service of a member. */
export class Use {
  /** The call that it waits for. */
  rpc = '';
  /** A call was rejected, so the rest could not be tried. */
  isIncomplete = false;
  /** The message with which the last call has failed. */
  error: string | undefined;
  readonly site: ProcessSite;
  readonly member: string;
  readonly key: string;

  constructor(site: ProcessSite, member: string, service: string) {
    this.site = site;
    this.member = member;
    this.key = `etcdsim/${service}/${member}`;
  }

  /** Undefined: it was rejected. */
  *ask(rpc: string, request: Fields = {}): Fiber<Fields | undefined> {
    const {requester, env} = this.site;
    for (; ; yield* sleepUs(env.clock, RETRY_US)) {
      this.rpc = rpc;
      const {end, fields} = yield* requester.answer({op: 'call', rpc, request}, this.member);
      if (end === undefined || (end.kind === 'failure' && isWithoutAnswer(end.error))) continue;
      this.error = end.kind === 'failure' ? end.error.message : undefined;
      // An older release lacks some methods.
      this.isIncomplete ||= end.kind === 'failure' && end.error.code !== 'Unimplemented';
      return end.kind === 'failure' ? undefined : (fields?.() ?? {});
    }
  }

  /** Sends a message on a new stream, and waits for a response. After `cause`, it waits for another one. */
  *exchange(rpc: string, request: Fields, cause?: () => Fiber<Fields | undefined>): Fiber<void> {
    const {requester, env} = this.site;
    for (; ; yield* sleepUs(env.clock, RETRY_US)) {
      this.rpc = rpc;
      const stream = yield* requester.post({op: 'send', rpc, stream: 0, request}, this.member);
      if (stream === undefined || (yield* until(stream.receive)).kind !== 'message') continue;
      if (cause === undefined || (yield* cause()) === undefined) return;
      this.rpc = rpc;
      if ((yield* until(stream.receive)).kind === 'message') return;
    }
  }

  /** Returns the status. */
  *get(path: string): Fiber<number> {
    const {requester, env} = this.site;
    this.rpc = `GET ${path}`;
    for (; ; yield* sleepUs(env.clock, RETRY_US)) {
      const end = yield* requester.get(path, `${this.member}:${PAGES_PORT}`);
      if (end?.kind === 'http') return end.status;
    }
  }
}
