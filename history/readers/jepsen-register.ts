// history/readers/jepsen-register.ts: Jepsen's operations on registers as calls: reads, writes and compare-and-sets of whole numbers.
// Types, as Jepsen defines them: invoke starts an operation, ok ends it with a response, fail certainly did not take place (for a cas without
// an error: the compare failed), info has an unknown effect. A value is plain, `[key value]` (jepsen.independent), `[version value]`
// (jepsen.etcd.register; the version of a request is nil), or `[key [version value]]`.
// Guarantee: an operation is a call, or is counted as one that constrains nothing, or is an error.
import {type Edn, ednText, keywordOf} from './edn.ts';
import {quoteLine} from './lines.ts';
import {OpenCalls} from './open-calls.ts';
import type {RecordedCall} from './recorded-call.ts';

type Request =
  | {readonly kind: 'read'}
  | {readonly kind: 'write'; readonly value: number}
  | {readonly kind: 'cas'; readonly from: number; readonly to: number};

/** `key`: absent in a history of one register. */
export type RegisterInput = Request & {readonly key?: string};

type Response =
  /** Null: nil, never written. */
  | {readonly kind: 'read'; readonly value: number | null}
  | {readonly kind: 'write'}
  /** done false: the register held something else. */
  | {readonly kind: 'cas'; readonly done: boolean};

/** `version`: the number of changes of the register, this call included; absent: the history does not say. */
export type RegisterOutput = Response & {readonly version?: number};

export type RegisterCall = RecordedCall<RegisterInput, RegisterOutput>;

/** One line of a history, in any of Jepsen's files. */
export interface JepsenOperation {
  readonly process: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  readonly value: Edn;
  /** As text; undefined: there is none. */
  readonly error: string | undefined;
}

export interface RegisterHistory {
  readonly calls: readonly RegisterCall[];
  readonly hasVersions: boolean;
  /** What is in the file and constrains no order. */
  readonly omitted: {readonly failed: number; readonly unanswered: number; readonly nemesis: number};
}

/** What is around the values of a history. */
interface Shape {
  readonly hasKey: boolean;
  readonly hasVersion: boolean;
}

const SHAPES: readonly Shape[] = [
  {hasKey: false, hasVersion: false},
  {hasKey: false, hasVersion: true},
  {hasKey: true, hasVersion: false},
  {hasKey: true, hasVersion: true},
];

/** The error with which jepsen.etcd.register reports a failed compare. */
const COMPARE_FAILED = ':did-not-succeed';

/** Collects the operations of one history. */
export class RegisterCalls {
  private readonly calls = new OpenCalls<RegisterInput, RegisterOutput>();
  private readonly omitted = {failed: 0, unanswered: 0, nemesis: 0};
  /** That of the first request. */
  private shape: Shape | undefined;

  /** Returns an error message for an operation that cannot be judged. */
  take(operation: JepsenOperation): string | undefined {
    const {process, type, f, value} = operation;
    if (f !== 'read' && f !== 'write' && f !== 'cas')
      return `:${f} is not an operation of a register (read, write, cas); only Jepsen's register workloads can be checked`;
    if (type === 'invoke') {
      this.shape ??= SHAPES.find((shape) => requestOf(f, value, shape) !== undefined);
      const input = this.shape && requestOf(f, value, this.shape);
      return input === undefined ? `:${f} cannot take ${quoteLine(ednText(value))}` : this.calls.begin(process, input);
    }
    const input = this.calls.openInput(process);
    if (input === undefined || this.shape === undefined)
      return `:${type} of process ${process} without an :invoke before it`;
    if (input.kind !== f) return `:${type} :${f} of process ${process} ends its :${input.kind}`;
    return this.end(operation, input, this.shape);
  }

  takeNemesis(): void {
    this.omitted.nemesis++;
  }

  /** Undefined: no operation was invoked. */
  finish(): RegisterHistory | undefined {
    if (this.shape === undefined) return undefined;
    return {calls: this.calls.finish(), hasVersions: this.shape.hasVersion, omitted: this.omitted};
  }

  private end({process, type, value, error}: JepsenOperation, input: RegisterInput, shape: Shape): string | undefined {
    const {calls, omitted} = this;
    if (type === 'info' && input.kind !== 'read') return void calls.abandon(process);
    // Old logs have the error in place of the value.
    const hasFailed =
      keywordOf(value) !== undefined || input.kind !== 'cas' || (error ?? COMPARE_FAILED) !== COMPARE_FAILED;
    if (type === 'info' || (type === 'fail' && hasFailed)) {
      omitted[type === 'info' ? 'unanswered' : 'failed']++;
      return void calls.drop(process);
    }
    const parts = partsOf(value, shape);
    const given = `:${type} :${input.kind}`;
    const mismatch = () => `${given} gives ${quoteLine(ednText(value))}, which does not match the request`;
    if (parts === undefined || parts.key !== input.key) return mismatch();
    const {plain, version} = parts;
    const versioned = version === undefined || type === 'fail' ? {} : {version};
    if (input.kind === 'read') {
      if (plain !== null && !isWhole(plain)) return `${given} cannot give ${quoteLine(ednText(value))}`;
      return void calls.answer(process, {kind: 'read', value: plain, ...versioned});
    }
    if (ednText(plain) !== ednText(input.kind === 'write' ? input.value : [input.from, input.to])) return mismatch();
    const response: Response = input.kind === 'write' ? {kind: 'write'} : {kind: 'cas', done: type === 'ok'};
    return void calls.answer(process, {...response, ...versioned});
  }
}

/** Larger numbers have lost digits, so two of them could seem equal. */
const isWhole = (value: Edn): value is number => Number.isSafeInteger(value);
const isPair = (value: Edn): value is [Edn, Edn] => Array.isArray(value) && value.length === 2;

/** Undefined: the value has another shape. */
function partsOf(value: Edn, {hasKey, hasVersion}: Shape): {key?: string; version?: number; plain: Edn} | undefined {
  if (hasKey) {
    if (!isPair(value)) return undefined;
    const [key, rest] = value;
    const inner = partsOf(rest, {hasKey: false, hasVersion});
    const isKey = typeof key === 'number' ? isWhole(key) : key !== null;
    return isKey && inner !== undefined ? {...inner, key: ednText(key)} : undefined;
  }
  if (!hasVersion) return {plain: value};
  if (!isPair(value)) return undefined;
  const [version, plain] = value;
  if (version === null) return {plain};
  return isWhole(version) ? {version, plain} : undefined;
}

function requestOf(f: Request['kind'], value: Edn, shape: Shape): RegisterInput | undefined {
  const parts = partsOf(value, shape);
  if (parts === undefined || parts.version !== undefined) return undefined;
  const {plain, key} = parts;
  const keyed = key === undefined ? {} : {key};
  if (f === 'read') return plain === null ? {kind: f, ...keyed} : undefined;
  if (f === 'write') return isWhole(plain) ? {kind: f, value: plain, ...keyed} : undefined;
  if (!isPair(plain)) return undefined;
  const [from, to] = plain;
  return isWhole(from) && isWhole(to) ? {kind: f, from, to, ...keyed} : undefined;
}
