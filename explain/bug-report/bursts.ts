// explain/bug-report/bursts.ts: requests that a client has given up, and many requests at once. A hang often needs both.

import type {Action, ActionOf} from '../script/script.ts';

/** Fewer can follow each other. */
const BURST_COUNT_MIN = 8;
/** The fields in which the requests of one burst can differ, by counting up. */
const COUNTED_FIELDS: readonly string[] = ['ID', 'lease'];

type Call = ActionOf<'call'>;

const countedIn = ({request}: Call): string | undefined =>
  COUNTED_FIELDS.find((name) => typeof request[name] === 'string');

function kindOf(call: Call): string {
  const {member, rpc, request, token, timeoutUs} = call;
  return JSON.stringify([member, rpc, token, timeoutUs !== undefined, {...request, [countedIn(call) ?? '']: 0}]);
}

function burstOf(first: Call, same: readonly Call[]): Action {
  const {binds: _binds, revision: _revision, timeoutUs, ...call} = first;
  const counted = countedIn(first);
  const numbers = new Set(same.map(({request}) => BigInt(`${request[counted ?? ''] ?? 0}`)));
  const burst = {...call, do: 'burst', count: same.length, timeoutUs} as const;
  if (counted === undefined || numbers.size === 1) return burst;
  const [lowest] = [...numbers].sort((a, b) => Number(a - b));
  return {...burst, count: numbers.size, counted, request: {...call.request, [counted]: `${lowest}`}};
}

/** Like calls become one burst, at the place of the first. A single call that was given up is a burst of one. */
export function withBursts(actions: readonly Action[]): Action[] {
  const calls = actions.filter((action): action is Call => action.do === 'call' && action.binds === undefined);
  const kinds = Map.groupBy(calls, kindOf);
  return actions.flatMap((action) => {
    if (action.do !== 'call' || action.binds !== undefined) return [action];
    const same = kinds.get(kindOf(action)) ?? [];
    const isMany = same.length >= BURST_COUNT_MIN && (action.timeoutUs ?? countedIn(action)) !== undefined;
    if (isMany) return same[0] === action ? [burstOf(action, same)] : [];
    return [action.timeoutUs === undefined ? action : burstOf(action, [action])];
  });
}

/** Many like watches of one stream are requested at once, at the place of the first. */
export function withWatchBursts(actions: readonly Action[]): Action[] {
  const keyOf = (action: Action): string | undefined =>
    action.do === 'watch' && 'create_request' in action.request
      ? JSON.stringify([action.stream, action.request])
      : undefined;
  const kinds = Map.groupBy(actions, keyOf);
  return actions.flatMap((action) => {
    const same = kinds.get(keyOf(action) ?? '') ?? [];
    if (action.do !== 'watch' || same.length < BURST_COUNT_MIN) return [action];
    return same[0] === action ? [{...action, count: same.length}] : [];
  });
}

/** If many requests come at once, they are the likely trigger, so only those of their RPCs stay. */
export function onlyCrowds(actions: readonly Action[]): readonly Action[] {
  const crowded = actions.flatMap((action) => (action.do === 'burst' && action.count > 1 ? [action.rpc] : []));
  const isKept = (action: Action, at: number): boolean =>
    at === 0 || action.do === 'start-proxy' || ('rpc' in action && crowded.includes(action.rpc));
  return crowded.length === 0 ? actions : actions.filter(isKept);
}
