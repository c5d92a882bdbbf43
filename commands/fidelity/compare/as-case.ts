// commands/fidelity/compare/as-case.ts: a sequence of `etcdsim compare` as a case file, for a bug report and for `etcdsim run FILE --real-time … --compare`.
// Not expressed: streams, calls that stay open, and plain HTTP requests, for which case files have no step.
import {InputError} from '../../../base/input-error.ts';
import {fieldsOf, textOf} from '../../../cluster/protocol/generator/bindings.ts';
import type {RestartOp, SingleOp} from '../../../cluster/protocol/generator/call-sequence.ts';
import type {Codec, Plain} from '../../../cluster/protocol/generator/codec.ts';
import {callStep} from '../../../explain/shrink/as-case.ts';
import type {Step} from '../../../library/api/case.ts';
import type {CaseFile} from '../../../library/file/case-file.ts';
import {mapStrings, toText} from '../../../library/run/text.ts';
import {isMethod, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {Reply} from '../wire/compared-cluster.ts';

/** An operation as the first cluster received it. */
export interface MadeOp {
  readonly op: SingleOp;
  /** With the values of this cluster in place of references. */
  readonly request: Plain;
  readonly token: string | undefined;
  reply: Reply | undefined;
}

export interface MadeSequence {
  readonly made: readonly MadeOp[];
  /** Ids of the initial members, in decimal; the first one leads. */
  readonly memberIds: readonly string[];
}

/** Longer values are written as their size. */
const VALUE_SIZE_MAX = 100;

/** Writes the sequence as a case. Throws InputError for an operation that case files have no step for. */
export function asCaseFile(codec: Codec, {made, memberIds}: MadeSequence, head: Omit<CaseFile, 'steps'>): CaseFile {
  // What to write for a value that a server chose: `$answer1.id`.
  const references = new Map(memberIds.map((id, index) => [hexOf(id), `$member${index}.header.memberId`]));
  const clients: Record<string, {readonly token: string}> = {};
  const clientOf = (token: string): string => {
    const known = Object.keys(clients).find((name) => clients[name]?.token === (references.get(token) ?? token));
    const name = known ?? `user${Object.keys(clients).length + 1}`;
    clients[name] = {token: references.get(token) ?? token};
    return name;
  };
  const sentTexts = new Set<string>();
  const writtenText = (text: string): string => {
    sentTexts.add(text);
    return references.get(text) ?? toText(text);
  };
  // After a restart, another member may lead: all members get names first.
  const isNamed = made.some(({op}) => op.op === 'restart');
  const nameOf = (index: number): string => (isNamed ? `$node${index}` : memberAt(index));
  const steps = made.flatMap(({op, request, token, reply}, index): Step[] => {
    if (op.op === 'sleep') return [{sleep: op.ms}];
    if (op.op === 'restart') return [...restartSteps(op, nameOf(op.member)), {healthy: {}}];
    if (op.op !== 'call') throw new InputError(`case files have no step for ${op.op}`);
    const rpc = codec.rpc(op.rpc);
    if (!isMethod(rpc.path)) throw new InputError(`case files have no step for ${op.rpc}`);
    const message = RPCS[rpc.path].request.decode(codec.encode(rpc, request));
    const step = withSize(callStep(rpc.path, mapStrings(message, writtenText)));
    const called = {...step, on: nameOf(op.member), ...(token === undefined ? {} : {client: clientOf(token)})};
    if (reply?.kind === 'error') return [{...called, expect: {error: reply.message}}];
    const answer = reply?.kind === 'ok' ? fieldsOf(codec.decode(rpc, reply.response)) : undefined;
    const [value, field] = CHOSEN[op.rpc]?.(answer ?? {}) ?? [''];
    if (value === '' || references.has(value)) return [called];
    references.set(value, `$answer${index + 1}.${field}`);
    return [{...called, as: `answer${index + 1}`}];
  });
  const ids = memberIds.flatMap((id, index) =>
    sentTexts.has(hexOf(id)) ? [{status: {}, on: memberAt(index), as: `member${index}`}] : [],
  );
  const names = isNamed ? memberIds.map((_, index) => ({member: memberAt(index), as: `node${index}`})) : [];
  return {...head, ...(Object.keys(clients).length === 0 ? {} : {clients}), steps: [...names, ...ids, ...steps]};
}

function restartSteps({how, release}: RestartOp, member: string): Step[] {
  const binary = release === undefined ? {} : {release};
  return how === 'stop' ? [{restart: {member, ...binary}}] : [{kill: member}, {start: {member, ...binary}}];
}

function withSize(step: Step): Step {
  const put = step['put'] as {readonly value?: string} | undefined;
  const {value = ''} = put ?? {};
  return value.length <= VALUE_SIZE_MAX ? step : {put: {...put, value: value.slice(0, 1), valueSize: value.length}};
}

/** The value that a server chooses in a response, and where a case finds it. */
const CHOSEN: Readonly<Record<string, (answer: {readonly [field: string]: Plain}) => readonly [string, string]>> = {
  'Lease/LeaseGrant': ({ID = ''}) => [hexOf(textOf(ID)), 'id'],
  'Auth/Authenticate': ({token = ''}) => [textOf(token), 'token'],
  'Cluster/MemberAdd': ({member}) => [hexOf(textOf(fieldsOf(member)?.['ID'])), 'member.id'],
};

/** Ids are numbers on the wire and 16 hexadecimal digits in a case. */
const hexOf = (id: string): string => (id === '' ? '' : BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0'));

/** The first member of a comparison leads. */
const memberAt = (index: number): string => (index === 0 ? 'leader' : index === 1 ? 'follower' : `follower ${index}`);
