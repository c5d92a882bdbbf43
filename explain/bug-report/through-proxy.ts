// explain/bug-report/through-proxy.ts: what a script with a proxy or the Go client must lack, because a member of the model stands
// for that program, and would rightly answer otherwise.

import {objectsIn} from '../../base/nested-fields.ts';
import {fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, type ActionOf, clientIn, PROXY, type Variable} from '../script/script.ts';
import {PROMISES} from './go-client-helpers.ts';

export function comparable(actions: readonly Action[], {rule}: Finding): readonly Action[] {
  const [member] = actions.find((action) => action.do === 'start-proxy')?.members ?? [];
  if (member === undefined) return actions;
  // Whenever it was requested, a watch must get some response.
  const ordered = rule === 'watch-never-created' ? actions : withLateWatches(actions);
  const answered = inIsolation(ordered, (call, at) => pastProxy(call, member, at));
  const plain = rule === 'watch-id-replaced' ? answered : answered.map(withoutWatchId);
  // The package leasing writes keys of its own, so a revision means another moment there.
  const hasOwnRevisions = clientIn(actions)?.through.flags?.['package'] === 'leasing' && !(rule in PROMISES);
  return hasOwnRevisions ? plain.filter((action) => !namesRevision(action)) : plain;
}

/** Without the calls of other clients, unless the proxy misses them. */
export function onlyOwnCalls(actions: readonly Action[]): readonly Action[] {
  const unmissed = new Set(inIsolation(actions, () => []));
  const isKept = (action: Action): boolean =>
    !unmissed.has(action) || (action.do !== 'sleep' && !('rpc' in action && action.member !== PROXY));
  return actions.some((action) => action.do === 'start-proxy') ? actions.filter(isKept) : actions;
}

/**
 * To a proxy or client, most faults of members are a time without a connection, in which it falls behind. Here that happens once,
 * after all requests. Empty: the script has no such program.
 */
export function withOutage(actions: readonly Action[]): Action[] {
  const [member] = actions.find((action) => action.do === 'start-proxy')?.members ?? [];
  if (member === undefined) return [];
  const compaction = {do: 'call', member, rpc: 'KV/Compact', request: {}, revision: 0} as const;
  return [
    ...actions.filter((action) => action.do !== 'close'),
    {do: 'isolate', isOn: true},
    ...pastProxy(compaction, member, actions.length),
    {do: 'isolate', isOn: false},
    ...actions.filter((action) => action.do === 'close'),
  ];
}

/** An isolated proxy creates a watch only when it is connected again, and so must the model. */
function withLateWatches(actions: readonly Action[]): Action[] {
  let waiting: Action[] | undefined;
  return actions.flatMap((action) => {
    if (action.do === 'isolate') {
      const late = waiting ?? [];
      waiting = action.isOn ? late : undefined;
      return action.isOn ? [action] : [action, ...late];
    }
    if (waiting === undefined || !('stream' in action)) return [action];
    waiting.push(action);
    return [];
  });
}

/** Replaces each call that is made while the proxy is isolated. */
function inIsolation(actions: readonly Action[], replace: (call: ActionOf<'call'>, at: number) => Action[]): Action[] {
  let isIsolated = false;
  return actions.flatMap((action, at) => {
    if (action.do === 'isolate') isIsolated = action.isOn;
    return isIsolated && action.do === 'call' ? replace(action, at) : [action];
  });
}

/** A compaction goes up to the newest revision, so that it overtakes the proxy however many writes the script keeps. */
function pastProxy(call: ActionOf<'call'>, first: string, at: number): Action[] {
  if (call.revision === undefined) return [];
  const direct = call.member === PROXY ? {...call, member: first, meant: undefined} : call;
  if (call.rpc !== 'KV/Compact') return [direct];
  const variable: Variable = {$: 'revision', name: `revision${at}`};
  const put = {...direct, rpc: 'KV/Put', request: {key: 'any', value: 'any'}};
  return [put, {...put, binds: {variable, path: ['header', 'revision']}}, {...direct, request: {revision: variable}}];
}

/** grpc-proxy chooses other ids, and each line of its watches would then differ. */
function withoutWatchId(action: Action): Action {
  const creation = action.do === 'watch' && action.member === PROXY && fieldsOf(action.request['create_request']);
  if (!creation) return action;
  const {watch_id: _id, ...rest} = creation;
  return {...action, request: {create_request: rest}};
}

const namesRevision = (action: Action): boolean =>
  'rpc' in action &&
  objectsIn(action.request)
    .flatMap(Object.entries)
    .some(([name, value]) => name.endsWith('revision') && Number(value) > 0);
