// explain/story/failed-call.ts: the call that has failed, as the transcript has it.
// Guarantee: it is never a call that only resembles the failed one. If the evidence fits several different calls, there is none.

import {isDeepStrictEqual} from 'node:util';
import {rpcNameOf} from '../../base/rpcs.ts';
import type {
  TranscribedCall,
  TranscribedExchange,
  TranscribedPage,
  Transcript,
} from '../../cluster/control/members/transcript.ts';
import {callOf, kvRequestOf} from '../../cluster/evidence/translate.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Operation} from '../../history/operation.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import {routeAt} from '../../server-core/gateway/routes.ts';
import {hasCrashedIn} from './go-stack.ts';
import type {Seen} from './seen.ts';

/** One request of a call. `message`: undefined for HTTP, and for a stream of whose requests any can be the one. */
export interface Sent {
  readonly exchange: TranscribedExchange;
  readonly message?: object | undefined;
}

/** A check that judges each response does so when its client has it. */
const JUDGED_WITHIN_US = 20_000;

export const rpcOfOperation = ({request}: Operation): string => rpcNameOf(callOf(request).method);

export const isPage = (exchange: TranscribedExchange): exchange is TranscribedPage => 'request' in exchange;

/** Undefined: a page that is not of the JSON gateway. */
export function rpcOf(exchange: TranscribedExchange): string | undefined {
  const method = isPage(exchange) ? routeAt(exchange.request.path)?.method : exchange.method;
  return method && rpcNameOf(method);
}

const isOfApi = ({method}: TranscribedCall): boolean => sharedCodec().names.includes(rpcNameOf(method));

const contentOf = ({exchange, message}: Sent): unknown =>
  isPage(exchange) ? {...exchange.request, id: 0} : [exchange.method, exchange.token, exchange.requiresLeader, message];

/** Attempts and repetitions of one request count as one. */
const theOnly = (all: readonly Sent[]): Sent | undefined =>
  all.every((one) => isDeepStrictEqual(contentOf(one), contentOf(all[0] ?? one))) ? all.at(-1) : undefined;

function sentIn(exchange: TranscribedExchange): Sent {
  if (isPage(exchange)) return {exchange};
  return theOnly(exchange.requests.map(({message}) => ({exchange, message}))) ?? {exchange};
}

const requestsIn = ({calls}: Transcript) =>
  calls.filter(isOfApi).flatMap((exchange) => exchange.requests.map((request) => ({exchange, ...request})));

export function callOfOperation(operation: Operation, transcript: Transcript): Sent | undefined {
  const {request, callUs, returnUs = Number.POSITIVE_INFINITY} = operation;
  const isDuring = ({atUs}: {readonly atUs: number}): boolean => callUs <= atUs && atUs <= returnUs;
  // The history of a steady client also has fields with their default values.
  const {method, request: message} = callOf(request);
  const wanted = kvRequestOf(method, message);
  const overGrpc = requestsIn(transcript).filter(
    (one) => isDuring(one) && isDeepStrictEqual(kvRequestOf(one.exchange.method, one.message), wanted),
  );
  if (overGrpc.length > 0) return theOnly(overGrpc);
  // The gateway's JSON is not decoded here. The page must lie within the operation, and name its key if it has one.
  const key = 'key' in request ? JSON.stringify(btoa(request.key)) : '';
  const isOwn = (page: TranscribedPage): boolean =>
    isDuring(page) &&
    isDuring(page.response ?? page) &&
    rpcOf(page) === rpcNameOf(method) &&
    page.request.body?.includes(key) === true;
  return theOnly(transcript.pages.filter(isOwn).map(sentIn));
}

export function callOfWatch({request}: WatchLog, transcript: Transcript): Sent | undefined {
  const creates = ({message}: {readonly message: object}): boolean => {
    const {key, rangeEnd, startRevision} = Object(Object(message).create);
    return (
      key === request.key && rangeEnd === (request.rangeEnd ?? '') && startRevision === (request.startRevision ?? 0)
    );
  };
  return theOnly(requestsIn(transcript).filter(creates));
}

/** The calls whose handler is on the stack, and that the process had not finished. */
function openAtCrash({record, finding}: Seen, {calls}: Transcript): TranscribedCall[] {
  const {member, atUs = Number.POSITIVE_INFINITY} = finding;
  const start = record.timeline.findLast((one) => one.kind === 'start' && one.member === member && one.atUs < atUs);
  const hadEnded = ({method, responses, failure}: TranscribedCall): boolean =>
    (failure !== undefined && failure.atUs < atUs - JUDGED_WITHIN_US) ||
    (responses.length > 0 && !sharedCodec().rpc(rpcNameOf(method)).streaming);
  return calls.filter(
    (call) =>
      isOfApi(call) &&
      hasCrashedIn(rpcNameOf(call.method), [finding]) &&
      (member === undefined || call.through !== undefined || call.member === member) &&
      call.requests.some((one) => one.atUs >= (start?.atUs ?? 0) && one.atUs <= atUs) &&
      !hadEnded(call),
  );
}

/** The calls that were answered as the finding was made, and that have its RPC, its error and its member, as far as it names them. */
function answeredThen(finding: Finding, rpcs: readonly (string | undefined)[], {calls}: Transcript): TranscribedCall[] {
  const {atUs, error, member} = finding;
  if (atUs === undefined) return [];
  const named = rpcs.filter((rpc) => rpc !== undefined && sharedCodec().names.includes(rpc));
  if (named.length === 0 && error === undefined) return [];
  const isThen = (answer: {readonly atUs: number} | undefined): boolean =>
    answer !== undefined && answer.atUs <= atUs && answer.atUs >= atUs - JUDGED_WITHIN_US;
  return calls.filter(
    (call) =>
      isOfApi(call) &&
      (call.purpose === 'test' || finding.step !== undefined) &&
      (named.length === 0 || named.includes(rpcNameOf(call.method))) &&
      (member === undefined || call.through !== undefined || call.member === member) &&
      (named.length > 0 || (call.failure !== undefined && error?.endsWith(call.failure.message) === true)) &&
      [call.failure, ...call.responses].some(isThen),
  );
}

/** For a finding that names neither an operation nor a watch. `loggedRpc`: that of the call in the history that it is about. */
export function failedCall(seen: Seen, transcript: Transcript, loggedRpc: string | undefined): Sent | undefined {
  const {finding} = seen;
  if (finding.check === 'audit') return transcript.failedInAudit && sentIn(transcript.failedInAudit);
  if (finding.stack !== undefined) return theOnly(openAtCrash(seen, transcript).map(sentIn));
  // A case can judge any of its responses at any time.
  if (finding.check === 'expectation') return undefined;
  const rpcs = [finding.rpc, finding.detail, finding.expectation?.split(' ')[0], loggedRpc];
  return theOnly(answeredThen(finding, rpcs, transcript).map(sentIn));
}
