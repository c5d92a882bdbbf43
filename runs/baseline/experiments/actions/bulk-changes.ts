// runs/baseline/experiments/actions/bulk-changes.ts: many changes in one action. A restart or a snapshot costs as much as a hundred
// requests, so each meets all of them at once.

import type {Move} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {type Action, callsOf, isRemoval, renamed, type Subject} from './action.ts';
import {allRequests} from './catalog.ts';

export interface BulkChange extends Action {
  /** What it undoes. These moves come before the event that it meets. */
  readonly before: readonly Move[];
}

const ALARM = 'Maintenance/Alarm';
/** They change no state, and cost much. */
const COSTLY = /Snapshot|Defragment|MoveLeader/;

function bulk(name: string, own: readonly Action[], before: readonly Action[] = []): BulkChange {
  return {
    name,
    kind: name,
    subjects: [...new Set(own.flatMap(({subjects}) => subjects))],
    moves: own.flatMap(({moves}) => moves),
    before: renamed(
      before.flatMap(({moves}) => moves),
      (one) => `${one}, beforehand`,
    ),
    rank: 0,
  };
}

/** After a removal, other changes would meet nothing, and an alarm forbids writes. So there are three. */
export function bulkChanges(): BulkChange[] {
  const changes = allRequests().filter(
    ({kind, isRead, usesUpCluster}) => isRead !== true && usesUpCluster !== true && !COSTLY.test(kind),
  );
  const usual = (...wanted: readonly Subject[]): Action[] =>
    wanted.flatMap((subject) =>
      changes.filter(({rank, kind, subjects}) => rank === 0 && kind !== ALARM && subjects[0] === subject),
    );
  const alarms = (action: string): Action[] =>
    changes
      .filter((one) => one.kind === ALARM && callsOf(one).some(({request}) => request?.['action'] === action))
      .slice(0, 1);
  const kept = (...wanted: readonly Subject[]): Action[] => usual(...wanted).filter((one) => !isRemoval(one));
  // A permission can only be revoked while its role and its user exist.
  const removals = usual('users', 'members', 'leases', 'keys')
    .filter(isRemoval)
    .toSorted((a, b) => Number(/Delete/.test(a.kind)) - Number(/Delete/.test(b.kind)));
  return [
    bulk('each change of keys, leases and members', kept('keys', 'leases', 'members', 'history')),
    bulk('each change of users, and an alarm', [...kept('users'), ...alarms('ACTIVATE')]),
    bulk('each removal', [...alarms('DEACTIVATE'), ...removals], alarms('ACTIVATE')),
  ];
}
