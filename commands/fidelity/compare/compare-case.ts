// commands/fidelity/compare/compare-case.ts: runs a case on real and on simulated members, and compares the responses to its calls, one by one, with the
// rules of comparison-rules.ts. The worlds run independently of each other. What a server chooses (ids, tokens) is matched when it first appears.
// Calls that were open at the same time reach the members in another order in each world. From the first of them on, only the outcome of
// writes is compared: success or the error.

import type {Bindings, Fields} from '../../../cluster/protocol/generator/bindings.ts';
import {emptyBindings, fieldsOf, nameId, textOf} from '../../../cluster/protocol/generator/bindings.ts';
import {type Codec, loadCodec, type Plain, type Rpc} from '../../../cluster/protocol/generator/codec.ts';
import type {Case, ClusterOptions} from '../../../library/api/case.ts';
import type {LoggedCall} from '../../../library/run/call-log.ts';
import {isWrite} from '../../../library/run/call-log.ts';
import {givenFields} from '../../../library/run/rpcs.ts';
import type {CaseRun} from '../../../library/run/simulate.ts';
import {runCase} from '../../../library/run/simulate.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {firstMismatch, normalise, rename} from './comparison-rules.ts';
import {show} from './difference.ts';

/** One call with another response in each world. */
export interface CallDifference {
  /** Position among the calls of the case, from 1; 0: the result of the case itself. */
  readonly number: number;
  /** The request, as in `KV/Put at m1 {"key":"a"}`. */
  readonly call: string;
  /** Path of the first field that differs. */
  readonly field: string;
  readonly real: Plain | undefined;
  readonly simulated: Plain | undefined;
}

export interface CaseComparison {
  readonly title: string;
  readonly real: CaseRun;
  readonly simulated: CaseRun;
  /** Calls that were compared field by field, and those of which only success or error was compared. */
  readonly exactCount: number;
  readonly toldCount: number;
  readonly differences: readonly CallDifference[];
}

/** Later differences are mostly consequences. */
const DIFFERENCES_MAX = 10;

/** Runs the case in both worlds; `etcd`: paths of binaries by release. Throws InputError. */
export async function compareCase(
  {title, options, run}: Case,
  etcd: Readonly<Record<string, string>>,
  given: Pick<ClusterOptions, 'release' | 'seed'>,
): Promise<CaseComparison> {
  const real = await runCase({...options, ...given, etcd}, run);
  const simulated = await runCase({...options, ...given}, run);
  const compared = new CallComparison(real, simulated).compare();
  const [left, right] = [endOf(real), endOf(simulated)];
  const end: CallDifference = {number: 0, call: 'the case', field: 'result', real: left, simulated: right};
  return {
    title,
    real,
    simulated,
    ...compared,
    differences: [...compared.differences, ...(isSameEnd(left, right) ? [] : [end])],
  };
}

const REQUEST_SIZE_MAX = 200;
const PASSES = 'passes';

/** Both runs pass, or both fail. A member that exits in one of them only, or with another release, is another failure. */
export function isSameEnd(left: string, right: string): boolean {
  const exitedIn = (end: string) => /^fails: \S+ \((\S+)\) exited: /.exec(end)?.[1];
  const [one, other] = [exitedIn(left), exitedIn(right)];
  // The checks can notice an exit before the case does.
  const isOtherFailure = left.startsWith('fails') && right.startsWith('fails') && one !== other;
  return (left === PASSES) === (right === PASSES) && !isOtherFailure;
}

/** The result of a run in one line. */
export function endOf({failure, findings, verdict}: CaseRun): string {
  if (failure !== undefined)
    return `fails: ${failure instanceof Error ? failure.message.split('\n', 1)[0] : String(failure)}`;
  return verdict === 'ok' ? PASSES : `${verdict}: ${findings[0]?.message ?? ''}`;
}

/** A call of the case in both worlds. */
type Pair = readonly [LoggedCall, LoggedCall];

export class CallComparison {
  private readonly codec: Codec = loadCodec();
  private readonly runs: readonly [Pick<CaseRun, 'calls' | 'urls'>, Pick<CaseRun, 'calls' | 'urls'>];
  private readonly bindings: readonly [Bindings, Bindings] = [emptyBindings(), emptyBindings()];
  private readonly differences: CallDifference[] = [];
  private drawnCount = 0;

  constructor(real: Pick<CaseRun, 'calls' | 'urls'>, simulated: Pick<CaseRun, 'calls' | 'urls'>) {
    this.runs = [real, simulated];
    for (const [side, {urls}] of this.runs.entries()) {
      for (const [name, {peerUrl, clientUrl}] of Object.entries(urls)) {
        this.bindings[side as 0 | 1].drawn
          .set(peerUrl, `<peer URL of ${name}>`)
          .set(clientUrl, `<client URL of ${name}>`);
      }
    }
  }

  compare(): Pick<CaseComparison, 'exactCount' | 'toldCount' | 'differences'> {
    const [real, simulated] = this.runs.map(({calls}) => groupsOf(calls)) as [Group[], Group[]];
    const end = Math.min(...[real, simulated].map((groups) => firstRace(groups)));
    let exactCount = 0;
    for (let at = 0; at < end && this.differences.length < DIFFERENCES_MAX; at++) {
      const [left, right] = [real[at], simulated[at]];
      if (left === undefined && right === undefined) break;
      if (left === undefined || right === undefined || !this.isSameRequest(left, right)) {
        this.add((left ?? right)?.calls[0], '(another call follows)', shown(left), shown(right));
        return {exactCount, toldCount: 0, differences: this.differences};
      }
      for (const pair of pairsOf(left, right)) {
        this.compareExactly(pair);
        exactCount++;
      }
    }
    const toldCount = this.compareTold(real.slice(end), simulated.slice(end));
    return {exactCount, toldCount, differences: this.differences};
  }

  private isSameRequest(left: Group, right: Group): boolean {
    const [a, b] = [left.calls[0], right.calls[0]];
    if (a === undefined || b === undefined || a.method !== b.method || a.member !== b.member) return false;
    this.match(a.request as Plain, b.request as Plain, '');
    return firstMismatch(this.named(a, 0), this.named(b, 1)) === undefined;
  }

  private named = ({request}: LoggedCall, side: 0 | 1): Plain => rename(request as Plain, this.bindings[side]);

  private compareExactly([left, right]: Pair): void {
    const rpc = this.rpcOf(left.method);
    const plain = [left, right].map((call) => this.plainOf(rpc, call)) as [Plain, Plain];
    this.match(plain[0], plain[1], '');
    const normal = [left, right].map((call, side) => this.normal(rpc, call, plain[side as 0 | 1], side as 0 | 1));
    const mismatch = firstMismatch(normal[0], normal[1]);
    if (mismatch !== undefined) this.add(left, mismatch.path, mismatch.left, mismatch.right);
  }

  private rpcOf(method: Method): Rpc {
    const [service = '', name = ''] = method.slice(1).split('/');
    return this.codec.rpc(`${service.split('.').at(-1)}/${name}`);
  }

  /** The response with etcd's field names, or the error. */
  private plainOf(rpc: Rpc, {method, outcome}: LoggedCall): Plain {
    if (outcome === undefined) return {error: 'no response'};
    if ('error' in outcome) return {error: outcome.error};
    return {ok: this.codec.decode(rpc, RPCS[method].response.encode(outcome.response))};
  }

  private normal(rpc: Rpc, call: LoggedCall, plain: Plain, side: 0 | 1): Plain {
    const bindings = this.bindings[side];
    const answer = fieldsOf(fieldsOf(plain)?.['ok']);
    if (answer === undefined) return rename(plain, bindings);
    const nowMs = call.endedUs / 1000;
    if (rpc.name === 'Lease/LeaseGrant') bindings.renewedMs.set(textOf(answer['ID']), nowMs);
    const normal = fieldsOf(normalise(rpc.name, answer, {bindings, nowMs})) ?? {};
    if (call.member !== undefined) return {ok: normal};
    // Any member may have answered.
    const {member_id: _any, ...header} = fieldsOf(normal['header']) ?? {};
    return {ok: {...normal, header}};
  }

  /** Gives ids that servers chose the same name in both worlds when they appear at the same place for the first time. */
  private match(left: Plain | undefined, right: Plain | undefined, field: string): void {
    if (typeof left === 'string' && typeof right === 'string') {
      const [a, b] = this.bindings;
      if (left === right || !DRAWN_FIELD.test(field) || !DRAWN.test(left) || !DRAWN.test(right)) return;
      if (a.drawn.has(left) || b.drawn.has(right)) return;
      const name = `<${field.toLowerCase()} ${++this.drawnCount}>`;
      nameId(a, left, name);
      nameId(b, right, name);
      return;
    }
    if (Array.isArray(left) && Array.isArray(right)) {
      for (const [index, item] of left.entries()) this.match(item, right[index], field);
      return;
    }
    const [a, b] = [fieldsOf(left), fieldsOf(right)];
    if (a === undefined || b === undefined) return;
    for (const [name, value] of Object.entries(a)) this.match(value, (b as Fields)[name], name);
  }

  /** Racing calls: by client and request, in the order of each client. */
  private compareTold(real: readonly Group[], simulated: readonly Group[]): number {
    const others = new Map<string, LoggedCall[]>();
    const keyOf = (call: LoggedCall, side: 0 | 1): string =>
      `${call.client} ${call.method} ${JSON.stringify(this.named(call, side))}`;
    for (const call of simulated.flatMap(({calls}) => calls)) {
      const key = keyOf(call, 1);
      others.set(key, [...(others.get(key) ?? []), call]);
    }
    let toldCount = 0;
    for (const call of real.flatMap(({calls}) => calls)) {
      const other = others.get(keyOf(call, 0))?.shift();
      if (other === undefined || !isWrite(call.method) || this.differences.length >= DIFFERENCES_MAX) continue;
      toldCount++;
      const [left, right] = [toldOf(call), toldOf(other)];
      if (left !== right) this.add(call, '(outcome)', left, right);
    }
    return toldCount;
  }

  private add(
    call: LoggedCall | undefined,
    field: string,
    real: Plain | undefined,
    simulated: Plain | undefined,
  ): void {
    const index = Math.max(...this.runs.map(({calls}) => (call === undefined ? -1 : calls.indexOf(call))));
    this.differences.push({
      number: index + 1,
      call: call === undefined ? '' : textOfCall(call),
      field,
      real,
      simulated,
    });
  }
}

const DRAWN_FIELD = /id$|^(leader|lease|token)$/i;
/** Ids in decimal and in hexadecimal that are too large to have been written by the case. */
const DRAWN = /^(\d{13,20}|[0-9a-f]{16})$/;

const toldOf = ({outcome}: LoggedCall): string =>
  outcome === undefined ? 'no response' : 'error' in outcome ? outcome.error : 'success';

const textOfCall = ({method, member, request}: LoggedCall): string =>
  `${method.split('.').at(-1)}${member === undefined ? '' : ` at ${member}`} ${show(givenFields(method, request) as Plain, REQUEST_SIZE_MAX)}`;

/** The same request, sent repeatedly while a case waits for something. */
interface Group {
  readonly key: string;
  readonly calls: LoggedCall[];
}

function groupsOf(calls: readonly LoggedCall[]): Group[] {
  const groups: Group[] = [];
  for (const call of calls) {
    const key = `${call.client} ${call.method} ${JSON.stringify(call.request)}`;
    const last = groups.at(-1);
    if (last?.key === key) last.calls.push(call);
    else groups.push({key, calls: [call]});
  }
  return groups;
}

const firstRace = (groups: readonly Group[]): number => {
  const index = groups.findIndex(({calls}) => calls.some(({isRacing}) => isRacing));
  return index < 0 ? Number.POSITIVE_INFINITY : index;
};

/** All of them if each world needed the same number; else the last ones, after which the case continued. */
function pairsOf({calls: left}: Group, {calls: right}: Group): Pair[] {
  const isSame = left.length === right.length;
  const pairs = isSame ? left.map((call, index) => [call, right[index]]) : [[left.at(-1), right.at(-1)]];
  return pairs as unknown as Pair[];
}

const shown = (group: Group | undefined): Plain => {
  const [call] = group?.calls ?? [];
  return call === undefined ? 'no further call' : textOfCall(call);
};
