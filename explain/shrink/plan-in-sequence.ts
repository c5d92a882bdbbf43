// explain/shrink/plan-in-sequence.ts: the requests that a run has really sent, one after the other to a lone member.
// In the run, faults and timing have decided which requests took effect, and in which order. So any removal changes what
// the later ones do. In this plan nothing is left to chance.

import {isDeepStrictEqual} from 'node:util';
import type {ApiCall, PlannedCall} from '../../cluster/clients/requests/request-schema.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {type Fields, textOf} from '../../cluster/protocol/generator/bindings.ts';
import {CALLERS} from '../../cluster/protocol/generator/call-sequence.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {named} from '../../scenarios/search/space/targets.ts';
import {requestTypeOf, withEachValue} from '../script/messages.ts';
import {type Action, type ActionOf, peerUrlNamed, type Request, type Variable, variableOf} from '../script/script.ts';
import {writeScript} from '../script/write-script.ts';
import {type Change, readyUsOf} from './plan-changes.ts';
import {durationOfCalls} from './plan-moves.ts';
import {withSilentClients} from './request-changes.ts';

/** A lone member would lose its quorum, or has no use for them. Requests log in by themselves. */
const OMITTED = /^(?:Cluster\/Member(?:Remove|Promote)|Maintenance\/MoveLeader|Auth\/Authenticate)$/;
const BIND_KINDS = {lease: 'lease', member: 'member', key: 'lock'} as const;

/** The likelier one first. */
export function plansInSequence(record: RunRecord, transcript: Transcript, untilUs: number): Change[] {
  const actions = writeScript(record, transcript, untilUs, 'plan');
  return [withEarlyCompactions(actions), actions].map(
    (some) => (plan) => planInSequence(plan, withTimes(new CallWriter().callsOf(some))),
  );
}

/** Equal messages in a row become one call. Halving would take dozens of trials for the least number of them, which few seeds fail. */
function withTimes(calls: readonly PlannedCall[]): PlannedCall[] {
  const joined: PlannedCall[] = [];
  for (const call of calls) {
    const last = joined.at(-1);
    const isRepetition = last?.op === 'send' && isDeepStrictEqual({...last, times: 1}, {...call, times: 1});
    if (isRepetition) joined[joined.length - 1] = {...last, times: (last.times ?? 1) + 1};
    else joined.push(call);
  }
  return joined;
}

/** A call of the run, as a plan lists it. A pause has no member and no span. */
export interface WrittenCall {
  readonly call: PlannedCall;
  readonly member: string | undefined;
  readonly span: Action['span'];
}

/** In the order of their responses. */
export function writtenCalls(record: RunRecord, transcript: Transcript, untilUs: number): WrittenCall[] {
  const writer = new CallWriter();
  return writeScript(record, transcript, untilUs, 'plan').flatMap((action) => {
    const member = 'member' in action ? action.member : undefined;
    return writer.callsOf([action]).map((call) => ({call, member, span: action.span}));
  });
}

export function planInSequence({repeat: _repeat, ...plan}: Plan, calls: PlannedCall[]): Plan | undefined {
  const {cluster} = plan;
  const atUs = readyUsOf(plan);
  return withSilentClients({
    ...plan,
    cluster: {...cluster, memberCount: 1},
    faults: [],
    steps: [],
    requests: [{atUs, target: named('m1'), calls}],
    safetyUs: atUs + durationOfCalls(plan, calls),
  });
}

/** Each directly after the write of its revision. Then the writes that came between them can be removed. */
function withEarlyCompactions(actions: readonly Action[]): Action[] {
  const moved: Action[] = [];
  for (const action of actions) {
    const isCompaction = action.do === 'call' && action.rpc === 'KV/Compact' && action.revision !== undefined;
    const wanted = isCompaction ? Number(action.request['revision']) : undefined;
    const write = moved.findIndex((one) => one.do === 'call' && wanted !== undefined && one.revision === wanted);
    if (write < 0 || action.do !== 'call') moved.push(action);
    else moved.splice(write + 1, 0, {...action, revision: wanted});
  }
  return moved;
}

class CallWriter {
  private readonly slots = new Map<string, number>();
  /** By the name of their token. */
  private readonly users = new Map<string, string>();
  private headRevision = 1;
  private compactedRevision = 0;
  private hasUsers = false;

  callsOf(actions: readonly Action[]): PlannedCall[] {
    return actions.flatMap((action): PlannedCall[] => {
      if (action.do === 'sleep') return [{op: 'sleep', us: action.us}];
      if (action.do === 'close') return [{op: 'close', rpc: 'Watch/Watch', stream: action.stream, how: 'cancel'}];
      if (action.do === 'watch') return [{op: 'send', ...this.messageOf(action), stream: action.stream}];
      return action.do === 'call' ? this.call(action) : [];
    });
  }

  private call(action: ActionOf<'call'>): PlannedCall[] {
    const {rpc, request, binds, revision} = action;
    if (binds?.variable.$ === 'token') this.users.set(binds.variable.name, textOf(request['name']));
    if (OMITTED.test(rpc) || (rpc === 'Cluster/MemberAdd' && request['isLearner'] !== true)) return [];
    const message = this.messageOf(action);
    this.hasUsers ||= rpc === 'Auth/AuthEnable' && revision !== undefined;
    this.headRevision = Math.max(this.headRevision, revision ?? 0);
    if (rpc === 'KV/Compact' && revision !== undefined) this.compactedRevision = Number(request['revision'] ?? 0);
    if (rpc === 'Lease/LeaseKeepAlive') return [{op: 'send', ...message, stream: 0}];
    const kind = binds && BIND_KINDS[binds.variable.$ as keyof typeof BIND_KINDS];
    if (binds === undefined || kind === undefined || rpc === 'Election/Campaign') return [{op: 'call', ...message}];
    const slot = this.slots.size;
    this.slots.set(binds.variable.name, slot);
    return [{op: 'call', ...message, bind: {kind, slot}}];
  }

  private messageOf({rpc, request, token}: Request): Pick<ApiCall, 'rpc' | 'request' | 'as'> {
    const fields: Fields = withEachValue(requestTypeOf(rpc), request, (value, name, {kind}) => {
      const variable = variableOf(value);
      if (variable !== undefined) return this.referenceTo(variable);
      const number = kind === 'int64' && Number.isSafeInteger(Number(value)) ? Number(value) : undefined;
      return number === undefined ? value : name.endsWith('revision') ? this.relative(number) : number;
    });
    const user = typeof token === 'object' ? this.users.get(token.name) : token === undefined ? 'nobody' : 'forged';
    const as = CALLERS.find((caller) => caller === user);
    return {rpc, request: fields, ...(this.hasUsers && as !== undefined && as !== 'root' && {as})};
  }

  /** It stays right if earlier writes are removed. */
  private relative(revision: number): Plain {
    if (revision <= 1 || revision > 2 * this.headRevision) return revision;
    return revision === this.compactedRevision
      ? {$: 'rev', from: 'compacted', plus: 0}
      : {$: 'rev', from: 'head', plus: revision - this.headRevision};
  }

  private referenceTo({$, name}: Variable): Plain {
    const slot = this.slots.get(name);
    if ($ === 'url') return peerUrlNamed(name);
    if (slot !== undefined) return {$: $ === 'member' ? 'added' : $ === 'key' ? 'lock' : $, slot};
    return $ === 'member' ? {$, index: 0} : $ === 'key' ? name : 0;
  }
}
