// explain/bug-report/candidates.ts: the forms of a run's script that may show its failure, the simplest first.

import {canChange} from '../../base/rpcs.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, type ActionOf, PROXY, rpcOf} from '../script/script.ts';
import {onlyCrowds, withBursts} from './bursts.ts';
import {PROMISES} from './go-client-helpers.ts';
import {isRepeatedWrite, withLostResponse} from './lost-response.ts';
import {comparable, onlyOwnCalls} from './through-proxy.ts';

export function candidatesOf(ofRun: readonly Action[], finding: Finding): (readonly Action[])[] {
  const {check, rule} = finding;
  const plain = comparable(ofRun, finding);
  const actions = check === 'hangs' || rule in PROMISES ? withBursts(plain) : plain;
  const patient = withAwaitedCompactions(actions);
  const calm = patient.filter((action) => action.do !== 'cut' && action.do !== 'signal');
  const simplest = onOneMember(calm);
  const steady = simplest.filter((action, at) => at === 0 || !['stop', 'start'].includes(action.do));
  const connected = steady.filter((action) => action.do !== 'isolate');
  const all = isRepeatedWrite(finding)
    ? withLostResponse(connected, finding)
    : [
        check === 'hangs' ? onlyCrowds(connected) : onlyOwnCalls(connected),
        onlyOwnCalls(steady),
        steady,
        simplest,
        calm,
        patient,
        actions,
      ];
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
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
