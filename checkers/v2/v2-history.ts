// checkers/v2/v2-history.ts: what the calls of the v2 API show: changes of keys by their index, and states of keys at an index. The index counts the
// changes of the whole store, so it orders them. All responses come from client data; members are not consulted.
import {z} from 'zod';
import type {LoggedCall} from '../../history/call-log.ts';

const node = z.object({
  key: z.string(),
  value: z.string().optional(),
  modifiedIndex: z.int(),
  expiration: z.string().optional(),
});
const response = z.object({
  status: z.int(),
  /** X-Etcd-Index: of the store when the request was executed; for a watch, when it began. */
  index: z.int(),
  action: z.string().optional(),
  node: node.optional(),
  prevNode: node.optional(),
  errorCode: z.int().optional(),
});
const request = z.object({
  key: z.string(),
  wait: z.string().optional(),
  waitIndex: z.string().optional(),
  recursive: z.string().optional(),
  quorum: z.string().optional(),
  prevValue: z.string().optional(),
  prevIndex: z.string().optional(),
  dir: z.string().optional(),
  prevExist: z.string().optional(),
});

export type V2Node = z.infer<typeof node>;
type V2Request = z.infer<typeof request>;

/** A call that has a response. */
export interface AnsweredCall extends z.infer<typeof response> {
  readonly call: LoggedCall;
  readonly request: V2Request;
  readonly returnUs: number;
}

/** Went through the log: writes, also rejected ones, and quorum reads. */
const isOrdered = ({call, request: {quorum}}: AnsweredCall): boolean => call.method !== 'V2/GET' || quorum === 'true';

export const isWatch = ({request: {wait}}: AnsweredCall): boolean => wait === 'true';

/** Error codes of a store that executed the request: not found, compare failed, exists, history cleared. Others reached no store. */
const EXECUTED: readonly number[] = [100, 101, 105, 401];

export const isWithin = (key: string, path: string): boolean =>
  path === '/' || key === path || key.startsWith(`${path}/`);

/**
 * Can a write that is recorded as `HTTP/…` have changed what is at or below this key before that time? Such writes may remove directories, or change
 * a key without an event, which these checks do not follow.
 */
export function changedOtherwise(calls: readonly LoggedCall[]): (key: string, untilUs: number) => boolean {
  const sinceUs = new Map<string, number>();
  for (const {method, request: given, callUs} of calls) {
    const path = String(given['key']);
    if (method.startsWith('HTTP/') && !sinceUs.has(path)) sinceUs.set(path, callUs);
  }
  const paths = [...sinceUs];
  return (key, untilUs) => paths.some(([path, us]) => us <= untilUs && (isWithin(key, path) || isWithin(path, key)));
}

/** The calls that the store of a member has executed, in order of their responses. */
export function answeredCalls(calls: readonly LoggedCall[]): AnsweredCall[] {
  const isChanged = changedOtherwise(calls);
  const answered = calls.flatMap((call): AnsweredCall[] => {
    const {method, outcome, returnUs} = call;
    if (!method.startsWith('V2/') || outcome.kind !== 'ok' || returnUs === undefined) return [];
    if (isChanged(String(call.request['key']), returnUs)) return [];
    const shown = response.parse(outcome.response);
    const isExecuted = shown.errorCode === undefined ? shown.node !== undefined : EXECUTED.includes(shown.errorCode);
    return isExecuted ? [{...shown, call, request: request.parse(call.request), returnUs}] : [];
  });
  return answered.sort((a, b) => a.returnUs - b.returnUs);
}

/**
 * Writes and quorum reads in the order in which they were sent, each with the highest index that any client had received before. A correct store executes
 * it there or later.
 */
export function withSeenIndexes(
  answers: readonly AnsweredCall[],
): {readonly answer: AnsweredCall; readonly seenIndex: number}[] {
  const ordered = answers.filter(isOrdered).sort((a, b) => a.call.callUs - b.call.callUs);
  let returnedCount = 0;
  let seenIndex = 0;
  return ordered.map((answer) => {
    for (; (answers[returnedCount]?.returnUs ?? Infinity) < answer.call.callUs; returnedCount++) {
      const {index, node: shown} = answers[returnedCount] as AnsweredCall;
      seenIndex = Math.max(seenIndex, index, shown?.modifiedIndex ?? 0);
    }
    return {answer, seenIndex};
  });
}

/** For answers of 0.4, whose index of a quorum read is that of the key: the least index at which the read can have been executed. */
export function withLeastIndexes(answers: readonly AnsweredCall[]): AnsweredCall[] {
  const least = new Map(withSeenIndexes(answers).map(({answer, seenIndex}) => [answer, seenIndex]));
  return answers.map((answer) => {
    const isRead = answer.call.method === 'V2/GET' && answer.errorCode === undefined;
    return isRead ? {...answer, index: Math.max(answer.index, least.get(answer) ?? 0)} : answer;
  });
}

/** When the first call of these methods to each key was sent that has no response: it may take effect at any time since then. */
export function unresolvedCalls(calls: readonly LoggedCall[], methods: readonly string[]): ReadonlyMap<string, number> {
  const sentUs = new Map<string, number>();
  for (const {method, outcome, callUs, request: given} of calls) {
    const isUnresolved = outcome.kind === 'open' || (outcome.kind === 'error' && outcome.effect === 'unknown');
    const {key} = given;
    // A write with a time to live also ends with a removal.
    const isMeant = methods.includes(method) || (methods.includes('V2/DELETE') && given['ttl'] !== undefined);
    if (!isMeant || !isUnresolved || typeof key !== 'string') continue;
    sentUs.set(key, Math.min(callUs, sentUs.get(key) ?? callUs));
  }
  return sentUs;
}

/** One change of a key. */
export interface V2Change {
  readonly key: string;
  readonly index: number;
  /** Undefined: the key was removed. */
  readonly value: string | undefined;
  /** It may be removed at any later index, without a response that shows it. */
  readonly expires: boolean;
}

/** The state of a key at an index. Undefined: it did not exist. */
export interface V2State {
  readonly key: string;
  readonly index: number;
  readonly node: V2Node | undefined;
}

const REMOVALS: readonly string[] = ['delete', 'compareAndDelete', 'expire'];

const written = ({key, value = '', modifiedIndex, expiration}: V2Node): V2Change => ({
  key,
  index: modifiedIndex,
  value,
  expires: expiration !== undefined,
});

/** All changes that a response shows, also those of requests without a response of their own. */
export function changesIn({action = '', node: shown, prevNode}: AnsweredCall): V2Change[] {
  const before = prevNode === undefined ? [] : [written(prevNode)];
  if (shown === undefined) return before;
  if (!REMOVALS.includes(action)) return [...before, written(shown)];
  return [...before, {key: shown.key, index: shown.modifiedIndex, value: undefined, expires: false}];
}

/** The state that a response shows: of a read, or that before a write. Undefined: none. */
export function stateIn(answer: AnsweredCall): V2State | undefined {
  const {
    call,
    request: {key},
    index,
    errorCode,
    node: shown,
    prevNode,
  } = answer;
  if (errorCode === 100) return {key, index, node: undefined};
  if (errorCode !== undefined || shown === undefined) return undefined;
  if (isWatch(answer))
    return prevNode === undefined ? undefined : {key: prevNode.key, index: shown.modifiedIndex - 1, node: prevNode};
  if (call.method === 'V2/GET') return {key, index, node: shown};
  return {key, index: shown.modifiedIndex - 1, node: prevNode};
}
