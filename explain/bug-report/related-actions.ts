// explain/bug-report/related-actions.ts: the part of a script that its finding is likely to need. A run that is not shrunk has
// hundreds of other requests, which make each trial slow, and each of them can fail for a reason of its own.

import {onlyReads, serviceOf} from '../../base/rpcs.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, rpcOf} from '../script/script.ts';
import {isAboutWatches} from './watch-complaints.ts';
import {withoutActions} from './without-actions.ts';

/** The other services whose writes make the state of each. */
const FED_BY: Readonly<Record<string, readonly string[]>> = {
  KV: ['Lease'],
  Watch: ['KV', 'Lease'],
  Lease: ['KV'],
  Lock: ['Lease'],
  Election: ['Lease'],
};

function serviceIn(finding: Finding): string | undefined {
  if (isAboutWatches(finding) || finding.rule.startsWith('watch-')) return 'Watch';
  return finding.rpc && serviceOf(finding.rpc);
}

/** The requests to the service of the finding, and the writes that it depends on. Faults stay, and so do changes of members. */
export function onlyRelated(actions: readonly Action[], finding: Finding): readonly Action[] {
  const own = serviceIn(finding);
  const isRelated = (action: Action): boolean => {
    const rpc = rpcOf(action);
    if (rpc === undefined) return action.do !== 'http' && action.do !== 'connect';
    const feeding = ['Auth', 'Cluster', ...(FED_BY[own ?? ''] ?? [])];
    const isBinding = 'binds' in action && action.binds !== undefined;
    return serviceOf(rpc) === own || (feeding.includes(serviceOf(rpc)) && (isBinding || !onlyReads(rpc)));
  };
  const others = own === undefined ? [] : actions.filter((action) => !isRelated(action));
  return withoutActions(actions, others);
}

/** Nobody logs in, and no request has a token. */
export const withoutAuth = (actions: readonly Action[]): Action[] =>
  actions
    .filter((action) => !rpcOf(action)?.startsWith('Auth/'))
    .map((action) => ('token' in action ? {...action, token: undefined} : action));
