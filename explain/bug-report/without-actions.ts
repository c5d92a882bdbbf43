// explain/bug-report/without-actions.ts: a script without some of its actions. Requests name revisions by number, so each number
// moves down with the writes that are gone, and still means the same moment.

import {onlyReads} from '../../base/rpcs.ts';
import {requestTypeOf, withEachValue} from '../script/messages.ts';
import type {Action} from '../script/script.ts';

export function withoutActions(actions: readonly Action[], removed: readonly Action[]): Action[] {
  let newest = 1;
  const gone = actions.flatMap((action) => {
    if (action.do !== 'call' || action.revision === undefined || action.revision <= newest) return [];
    newest = action.revision;
    return removed.includes(action) && !onlyReads(action.rpc) ? [newest] : [];
  });
  const moved = (revision: number): number => revision - gone.filter((one) => one <= revision).length;
  const rest = actions.filter((action) => !removed.includes(action));
  return rest.map((action) => {
    if (gone.length === 0 || !('rpc' in action)) return action;
    const request = withEachValue(requestTypeOf(action.rpc), action.request, (value, name) =>
      name.endsWith('revision') && typeof value === 'string' && /^[1-9]\d{0,8}$/.test(value)
        ? `${moved(Number(value))}`
        : value,
    );
    const hasRevision = action.do === 'call' && action.revision !== undefined;
    return {...action, request, ...(hasRevision && {revision: moved(action.revision)})};
  });
}
