// explain/story/lead.ts: where a maintainer begins to look: the request that has failed, and the place in
// etcd. Both come from the one run that shows the failure, so they need no shrinking.

import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {TOKEN_OWNER} from '../../history/call-log.ts';
import {describeOperation, describeOutcome} from '../../history/findings/describe-operation.ts';
import {describeWatch} from '../../history/findings/describe-watch.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import type {Lead, StoryFrame} from '../../reports/story/story.ts';
import {shortName} from '../../sim/linux/executable/go-table.ts';
import {plainRequest, requestTypeOf} from '../script/messages.ts';
import {messageTextOf} from './actions/message-text.ts';
import {cut} from './causality/phrases.ts';
import {subjectOf} from './causality/subject.ts';
import {callOfOperation, callOfWatch, failedCall, isPage, rpcOf, rpcOfOperation, type Sent} from './failed-call.ts';
import {framesIn, isOfEtcd, shownFrames} from './go-stack.ts';
import {handlerOf} from './handlers.ts';
import type {Seen} from './seen.ts';

const REQUEST_LENGTH_MAX = 200;

interface Trigger {
  readonly rpc: string | undefined;
  readonly isOfGateway?: boolean;
  /** Undefined: only its RPC is known. */
  readonly text: string | undefined;
}

/** The caller and the headers come before the body, which a line may have no room for. */
function triggerOf({record, steps}: Seen, transcript: Transcript, {exchange, message}: Sent, outcome = ''): Trigger {
  const texts = messageTextOf(steps, isCasePlan(record.plan) || record.program !== undefined, transcript);
  const rpc = rpcOf(exchange);
  const joined = (head: readonly string[], body: string): string =>
    cut([...head, body].filter(Boolean).join(' '), REQUEST_LENGTH_MAX) + outcome;
  if (isPage(exchange)) {
    const {method, path, headers = {}, body = ''} = exchange.request;
    const lines = Object.entries(headers).map(([name, value]) => `[${texts.header(name, value)}]`);
    return {rpc, isOfGateway: rpc !== undefined, text: joined([method, path, ...lines], texts.body(body))};
  }
  if (message === undefined || rpc === undefined) return {rpc, text: undefined};
  const {method, token, requiresLeader} = exchange;
  const head = [
    rpc,
    token === undefined ? '' : `[${texts.header('token', token)}]`,
    requiresLeader ? '[hasleader: true]' : '',
  ];
  return {rpc, text: joined(head, texts.of(requestTypeOf(rpc), plainRequest(method, message)))};
}

/** The history has no headers, but it has the user. */
const asRecorded = (text: string, user: string | undefined): string =>
  cut(user === undefined || user === TOKEN_OWNER ? text : `as ${JSON.stringify(user)}, ${text}`, REQUEST_LENGTH_MAX);

function failedRequest(seen: Seen, transcript: Transcript | undefined): Trigger | undefined {
  const {record, finding} = seen;
  const watch = record.watches?.find(({id}) => id === finding.watch);
  if (watch !== undefined) {
    const sent = transcript && callOfWatch(watch, transcript);
    if (transcript && sent) return triggerOf(seen, transcript, sent);
    return {rpc: 'Watch/Watch', text: asRecorded(describeWatch(watch), watch.user)};
  }
  const operation = record.operations.find(({id}) => id === finding.operations?.[0]);
  if (operation !== undefined) {
    const sent = transcript && callOfOperation(operation, transcript);
    if (transcript && sent)
      return triggerOf(seen, transcript, sent, ` -> ${cut(describeOutcome(operation.outcome), REQUEST_LENGTH_MAX)}`);
    return {
      rpc: finding.rpc ?? rpcOfOperation(operation),
      text: asRecorded(describeOperation(operation), operation.user),
    };
  }
  const sent = transcript && failedCall(seen, transcript, subjectOf(seen).call?.method);
  return transcript && sent && triggerOf(seen, transcript, sent);
}

/** Undefined: the call that has failed is not known. */
export function failedRpcOf(seen: Seen, transcript: Transcript): string | undefined {
  const {rpc, text} = failedRequest(seen, transcript) ?? {};
  return text === undefined ? undefined : rpc;
}

/** A module other than etcd's has its version in its path. Go's own files are in its folder, or have no domain with -trimpath. */
const OF_LIBRARY = /^(?!.*go\.etcd\.io\/).*@v\d|\/go[\d.-]*\/src\/[^./]+\/|^[^./]+\//;

/** Without the frames of Go and of libraries around etcd's own. */
export function ownFramesOf({stack = '', accesses}: Finding): StoryFrame[] {
  const all = accesses?.[0]?.stack.map((frame) => ({...frame, name: shortName(frame.name)})) ?? framesIn(stack);
  const own = all.filter((frame) => isOfEtcd(frame) && !OF_LIBRARY.test(frame.file));
  return shownFrames(own, []);
}

export function leadOf(seen: Seen, transcript: Transcript | undefined): Lead {
  const {rpc = seen.finding.rpc, isOfGateway = false, text} = failedRequest(seen, transcript) ?? {};
  const stack = ownFramesOf(seen.finding);
  const handler = stack.length > 0 ? undefined : handlerOf(seen, rpc, isOfGateway);
  return {
    ...(text !== undefined && {request: text}),
    ...(stack.length > 0 && {stack}),
    ...(handler && {handler}),
  };
}
