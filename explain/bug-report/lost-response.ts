// explain/bug-report/lost-response.ts: scripts for a write that the Go client executes twice. If that needs a fault, the
// client has not learned the result of its first attempt, so the script lets it lose that response.

import {valuesNamed} from '../../base/nested-fields.ts';
import {onlyReads, serviceOf} from '../../base/rpcs.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, type ActionOf, clientIn, PROXY} from '../script/script.ts';

/** The finding does not name the call, which is one of the last. */
const SUSPECTS_MAX = 3;

export const isRepeatedWrite = ({rule}: Finding): boolean =>
  rule === 'write-repeated' || rule === 'package-write-repeated';

/** Each ends with one write, and with a read at a member. */
export function withLostResponse(actions: readonly Action[], {key, rpc: failed}: Finding): Action[][] {
  const member = clientIn(actions)?.members[0];
  const isSuspect = (action: Action): action is ActionOf<'call'> =>
    action.do === 'call' &&
    action.member === PROXY &&
    serviceOf(action.rpc) === 'KV' &&
    !onlyReads(action.rpc) &&
    [undefined, action.rpc].includes(failed) &&
    (key === undefined || valuesNamed(action.request, 'key').includes(key));
  if (member === undefined) return [];
  const suspects = actions.filter(isSuspect).slice(-SUSPECTS_MAX).reverse();
  const request = key === undefined ? {key: '\0', range_end: '\0'} : {key};
  const read = ({token}: ActionOf<'call'>): Action => ({
    do: 'call',
    member,
    rpc: 'KV/Range',
    request,
    token,
    isProbe: true,
  });
  const script = (before: readonly Action[], write: ActionOf<'call'>): Action[] => {
    const {binds: _binds, revision: _revision, ...call} = write;
    return [
      ...before,
      // In its first call, a package would lose the response to something else, such as the lease of its session.
      call,
      {...call, do: 'burst', count: 1, timeoutUs: undefined, losesResponse: true},
      read(write),
    ];
  };
  const starts = actions.filter((action, at) => at === 0 || action.do === 'start-proxy');
  return [
    ...suspects.map((write) => [...starts, write, read(write)]),
    ...suspects.map((write) => script(starts, write)),
    ...suspects.map((write) => script(actions.slice(0, actions.indexOf(write)), write)),
  ];
}
