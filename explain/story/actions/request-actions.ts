// explain/story/actions/request-actions.ts: what the clients of a run have sent, and what came back.

import {rpcNameOf} from '../../../base/rpcs.ts';
import type {TranscribedCall, TranscribedPage, Transcript} from '../../../cluster/control/members/transcript.ts';
import {type Fields, textOf} from '../../../cluster/protocol/generator/bindings.ts';
import {sharedCodec} from '../../../cluster/protocol/generator/codec.ts';
import {AUDIT_SYNC_KEY} from '../../../cluster/setup/steps/audit-settings.ts';
import {isExit} from '../../../history/findings/same-failure.ts';
import {isServedPlan} from '../../../library/journal/record.ts';
import {counted} from '../../../reports/format.ts';
import {plainRequest, plainResponse, requestTypeOf, responseTypeOf, valueAt} from '../../script/messages.ts';
import {cut} from '../causality/phrases.ts';
import {hasCrashedIn} from '../go-stack.ts';
import type {Seen} from '../seen.ts';
import {durationText, type ListedAction} from './action.ts';
import {type MessageText, messageTextOf} from './message-text.ts';

const RESPONSE_LENGTH_MAX = 900;
/** Of all that streams have delivered, the list has only the last messages. */
const DELIVERIES_SHOWN = 4;
/** What later requests refer to. */
const CHOSEN: Readonly<Record<string, string>> = {
  'Lease/LeaseGrant': 'ID',
  'Auth/Authenticate': 'token',
  'Cluster/MemberAdd': 'member',
  'Lock/Lock': 'key',
  'Election/Campaign': 'leader',
};

const same = (text: string): ListedAction['result'] => ({short: text, full: text});

function storeResult(rpc: string, response: Fields): string {
  const revision = `revision ${textOf(valueAt(response, ['header', 'revision']))}`;
  if (rpc === 'KV/Range') return `${counted(Number(response['count'] ?? 0), 'key')}, at ${revision}`;
  return rpc === 'KV/Txn' && response['succeeded'] !== true ? `the comparison fails, ${revision}` : revision;
}

const isSync = ({host, method, requests: [first]}: TranscribedCall): boolean =>
  host === 'operator' && method.endsWith('/Range') && Object(first?.message).key === AUDIT_SYNC_KEY;

/**
 * The list omits the requests with which etcdsim looks at the cluster, except for those at which a member has crashed: the
 * member had not answered them, and its stack is that of their RPC, or it has no stack and no request of the test to blame.
 */
function crashingOwnCalls({finding, record}: Seen, {calls}: Transcript): TranscribedCall[] {
  const exit = record.findings.find((one) => isExit(one) && one.error === finding.error);
  if (!isExit(finding) || exit?.atUs === undefined) return [];
  const {member, atUs, stack} = exit;
  const startUs = record.timeline.findLast(
    (one) => one.kind === 'start' && one.member === member && one.atUs < atUs,
  )?.atUs;
  const unanswered = calls.filter(({member: asked, requests: [request], responses, failure}) => {
    const isSent = request !== undefined && request.atUs >= (startUs ?? 0) && request.atUs < atUs;
    return asked === member && isSent && responses.length === 0 && (failure?.atUs ?? atUs) >= atUs;
  });
  const suspects = unanswered.filter(({method}) => stack === undefined || hasCrashedIn(rpcNameOf(method), [exit]));
  return stack === undefined && suspects.some(({purpose}) => purpose === 'test') ? [] : suspects;
}

export function requestActions(seen: Seen, transcript: Transcript, untilUs: number): ListedAction[] {
  const {record, steps} = seen;
  const own = crashingOwnCalls(seen, transcript);
  const calls = transcript.calls.filter(
    (call) =>
      ((call.purpose === 'test' && !isSync(call)) || own.includes(call)) &&
      sharedCodec().names.includes(rpcNameOf(call.method)),
  );
  const texts = messageTextOf(steps, isServedPlan(record.plan) || record.program !== undefined, transcript);
  const writer = new RequestWriter(texts, record.members.length > 1, untilUs);
  const sent = calls.flatMap((call) => writer.call(call));
  const pages = transcript.pages.filter(({purpose}) => purpose === 'test').map((page) => writer.page(page));
  const delivered = writer.deliveries.toSorted((a, b) => a.atUs - b.atUs).slice(-DELIVERIES_SHOWN);
  return [...sent, ...pages, ...delivered.map(({atUs, text}): ListedAction => ({atUs, kind: 'remark', text: text()}))];
}

class RequestWriter {
  readonly deliveries: {readonly atUs: number; readonly text: () => string}[] = [];
  private readonly texts: MessageText;
  private readonly namesMembers: boolean;
  private readonly untilUs: number;
  private streamCount = 0;

  constructor(texts: MessageText, namesMembers: boolean, untilUs: number) {
    this.texts = texts;
    this.namesMembers = namesMembers;
    this.untilUs = untilUs;
  }

  call(call: TranscribedCall): ListedAction[] {
    const {method, requests, responses, cancelledUs, failure} = call;
    const rpc = rpcNameOf(method);
    const [first] = requests;
    if (first === undefined || first.atUs > this.untilUs) return [];
    if (!sharedCodec().rpc(rpc).streaming) {
      const endUs = responses[0]?.atUs ?? failure?.atUs ?? cancelledUs;
      const result = this.resultOf(call, first.atUs);
      return [{atUs: first.atUs, endUs, kind: 'request', rpc, text: this.sentText(call, first.message), result}];
    }
    const stream = `stream ${++this.streamCount}`;
    // The text of a snapshot's bytes would say nothing.
    for (const {atUs, message} of rpc === 'Maintenance/Snapshot' ? [] : responses)
      if (atUs <= this.untilUs)
        this.deliveries.push({atUs, text: () => `${stream} receives ${this.responseText(call, message)}`});
    return [
      ...requests.map(
        ({atUs, message}): ListedAction => ({atUs, kind: 'request', rpc, text: this.sentText(call, message, stream)}),
      ),
      ...(failure === undefined
        ? []
        : [{atUs: failure.atUs, kind: 'remark', text: `${stream} ends with "${failure.message}"`} as const]),
      ...(cancelledUs === undefined || failure !== undefined
        ? []
        : [{atUs: cancelledUs, kind: 'remark', text: `the client closes ${stream}`} as const]),
    ];
  }

  page({
    atUs,
    member,
    request: {method, path, headers = {}, body = ''},
    response,
    rest = '',
  }: TranscribedPage): ListedAction {
    const named = Object.entries(headers).map(([name, value]) =>
      /authorization|token/i.test(name) ? `header ${name} ${this.texts.caller(value)}` : `${name}: ${value}`,
    );
    const shown = cut(this.texts.body(body), RESPONSE_LENGTH_MAX);
    const text = [`${method} ${path} ${shown}`.trim(), ...this.to(member), ...named].join(', ');
    const status = `status ${response?.status}`;
    const whole = `${response?.body ?? ''}${rest}`.trim();
    const content = whole.includes('"token"') ? '<a body with a token>' : whole;
    const result = response && {short: status, full: `${status} ${cut(content, RESPONSE_LENGTH_MAX)}`};
    return {atUs, endUs: response?.atUs, kind: 'request', rpc: `HTTP ${method}`, text, result};
  }

  private to(member: string): string[] {
    return this.namesMembers ? [`to ${member}`] : [];
  }

  private sentText(call: TranscribedCall, message: object, stream?: string): string {
    const {method, member, through, token, requiresLeader, purpose} = call;
    const rpc = rpcNameOf(method);
    return [
      `${rpc} ${this.texts.of(requestTypeOf(rpc), plainRequest(method, message))}`,
      ...(stream === undefined ? [] : [`on ${stream}`]),
      ...(through === undefined ? this.to(member) : [`through ${through}`]),
      ...(token === undefined ? [] : [this.texts.caller(token)]),
      ...(requiresLeader ? ['requires a leader'] : []),
      ...(purpose === 'aside' ? ['sent by etcdsim itself'] : []),
    ].join(', ');
  }

  private responseText({method}: TranscribedCall, message: object): string {
    return cut(this.texts.of(responseTypeOf(rpcNameOf(method)), plainResponse(method, message)), RESPONSE_LENGTH_MAX);
  }

  private resultOf(call: TranscribedCall, sentUs: number): ListedAction['result'] {
    const {method, responses, failure, cancelledUs} = call;
    const [response] = responses;
    if (failure !== undefined) return same(`error "${cut(failure.message, RESPONSE_LENGTH_MAX)}"`);
    if (response === undefined)
      return same(cancelledUs === undefined ? 'no response' : `given up after ${durationText(cancelledUs - sentUs)}`);
    const rpc = rpcNameOf(method);
    const fields = plainResponse(method, response.message);
    const chosen = CHOSEN[rpc] ?? '';
    const value = fields[chosen];
    const usual = rpc.startsWith('KV/') && rpc !== 'KV/Compact' ? storeResult(rpc, fields) : 'ok';
    const short = value === undefined ? usual : this.texts.of(responseTypeOf(rpc), {[chosen]: value});
    return {short, full: this.responseText(call, response.message)};
  }
}
