// explain/bug-report/candidates.ts: the forms of a run's script that may show its failure, the simplest first.

import {canChange} from '../../base/rpcs.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, type ActionOf, PROXY, rpcOf} from '../script/script.ts';
import {onlyCrowds, withBursts, withWatchBursts} from './bursts.ts';
import {PROMISES} from './go-client-helpers.ts';
import {isRepeatedWrite, withLostResponse} from './lost-response.ts';
import {onlyRelated, withoutAuth} from './related-actions.ts';
import {comparable, onlyOwnCalls, withOutage} from './through-proxy.ts';

/** The longest script that is tried, because each trial executes all its actions several times. */
export const ACTIONS_MAX = 2_000;
/** Up to this many actions, a script is cheap enough to try without leaving out its unrelated requests. */
const SHORT_ACTIONS_MAX = 40;

const withoutRestarts = (actions: readonly Action[]): Action[] =>
  actions.filter((action, at) => at === 0 || !['stop', 'start'].includes(action.do));

export function candidatesOf(ofRun: readonly Action[], finding: Finding): (readonly Action[])[] {
  const {check, rule} = finding;
  const plain = withWatchBursts(comparable(ofRun, finding));
  const actions = check === 'hangs' || rule in PROMISES ? withBursts(plain) : plain;
  const patient = withAwaitedCompactions(actions);
  const calm = patient.filter((action) => action.do !== 'cut' && action.do !== 'signal');
  const simplest = onOneMember(calm);
  const steady = withoutRestarts(simplest);
  const connected = steady.filter((action) => action.do !== 'isolate');
  const first = check === 'hangs' ? onlyCrowds(connected) : onlyOwnCalls(connected);
  const related =
    actions.length > SHORT_ACTIONS_MAX ? (some: readonly Action[]) => onlyRelated(some, finding) : () => [];
  const all = isRepeatedWrite(finding)
    ? withLostResponse(connected, finding)
    : [
        withoutAuth(related(first)),
        first,
        withOutage(withoutAuth(onlyRelated(first, finding))),
        onlyOwnCalls(steady),
        steady,
        related(simplest),
        simplest,
        calm,
        related(patient),
        patient,
        actions,
      ];
  const fitting = all.filter(({length}) => length > 0 && length <= ACTIONS_MAX);
  return [...new Map(fitting.map((one) => [JSON.stringify(one), one])).values()];
}

/** Without `physical`, a compaction goes on after its response, and in real time the next step races with it. */
const withAwaitedCompactions = (actions: readonly Action[]): Action[] =>
  actions.map((action) =>
    action.do === 'call' && action.rpc === 'KV/Compact'
      ? {...action, request: {...action.request, physical: true}}
      : action,
  );

/** The first member gets all requests, apart from those that change the members. */
function onOneMember(actions: readonly Action[]): readonly Action[] {
  const [first] = actions;
  const only = first?.do === 'start' ? first.starts[0]?.member : undefined;
  const changesMembers = (action: Action): boolean => canChange(rpcOf(action) ?? '', 'members');
  if (only === undefined) return actions;
  return actions
    .filter((action) => !changesMembers(action))
    .flatMap((action): Action[] => {
      switch (action.do) {
        case 'start':
          return startOfOnly(action, only);
        case 'start-proxy':
          return [{...action, members: [only]}];
        case 'lead':
          return [];
        case 'stop':
        case 'identify':
          return action.member === only ? [action] : [];
        default:
          if ('meant' in action && action.member === PROXY) return [{...action, meant: only}];
          return ['member' in action && action.member !== PROXY ? {...action, member: only} : action];
      }
    });
}

const startOfOnly = ({starts}: ActionOf<'start'>, only: string): Action[] =>
  starts
    .filter(({member}) => member === only)
    .map(({member, spec}) => {
      const initialCluster = spec.initialCluster.filter(({name}) => name === only);
      return {do: 'start', starts: [{member, spec: {...spec, initialCluster}}]};
    });

/** The members keep only these flags. */
export const withFlags = (actions: readonly Action[], isKept: (name: string) => boolean): Action[] =>
  actions.map((action) => {
    if (action.do !== 'start') return action;
    const starts = action.starts.map(({member, spec}) => {
      const flags = Object.fromEntries(Object.entries(spec.flags).filter(([name]) => isKept(name)));
      return {member, spec: {...spec, flags}};
    });
    return {...action, starts};
  });

export const flagsIn = (actions: readonly Action[]): string[] => [
  ...new Set(
    actions.flatMap((one) => (one.do === 'start' ? one.starts.flatMap(({spec}) => Object.keys(spec.flags)) : [])),
  ),
];
