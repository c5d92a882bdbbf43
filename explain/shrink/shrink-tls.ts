// explain/shrink/shrink-tls.ts: removes the field `tls` of a plan, or else its changes, callers and settings.

import {partsByHalves, withoutPart} from '../../base/halves.ts';
import {CALLER_NAMES, type Tls} from '../../cluster/clients/tls/tls-schema.ts';
import type {BestPlan} from './best-plan.ts';
import {allOf, type Change, readyUsOf} from './plan-changes.ts';
import {withMemberCount} from './plan-moves.ts';
import {withSilentClients} from './request-changes.ts';

const withoutTls: Change = ({tls: _tls, ...plan}) => plan;

const ofTls =
  (change: (tls: Tls) => Tls): Change =>
  (plan) =>
    plan.tls && {...plan, tls: change(plan.tls)};

const without = (part: string): Change =>
  ofTls((tls) => Object.fromEntries(Object.entries(tls).filter(([name]) => name !== part)));

const withIdleCluster: Change = allOf([
  ({requests: _requests, repeat: _repeat, ...plan}) => ({...plan, faults: [], steps: []}),
  withSilentClients,
  (plan) => withMemberCount(plan, 1),
]);

const withOnlyLastRound: Change = allOf([without('changes'), (plan) => ({...plan, safetyUs: readyUsOf(plan)})]);

/** For the beginning of the search. Most failures need no TLS, and most failures of a listener need nothing else. */
export function cutTls(search: BestPlan): void {
  const {plan, record} = search.best;
  if (plan.tls === undefined) return;
  if (record.findings[0]?.check !== 'tls') search.attempt(withoutTls);
  else if (!search.attempt(allOf([withIdleCluster, withOnlyLastRound]), 'once'))
    search.attempt(withIdleCluster, 'once');
}

function removeItems<Item>(
  search: BestPlan,
  itemsOf: (tls: Tls) => readonly Item[],
  put: (tls: Tls, items: Item[]) => Tls,
) {
  const count = (): number => itemsOf(search.best.plan.tls ?? {}).length;
  for (const part of partsByHalves(count, {isOnePass: true, isOver: () => search.isEarly}))
    search.attempt(
      ofTls((tls) => put(tls, withoutPart(itemsOf(tls), part))),
      'once',
    );
}

/** For the end of the search, when runs are short. */
export function shrinkTls(search: BestPlan): void {
  if (search.best.plan.tls === undefined) return;
  removeItems(
    search,
    ({changes = []}) => changes,
    ({changes: _changes, ...tls}, changes) => ({...tls, ...(changes.length > 0 && {changes})}),
  );
  removeItems(
    search,
    ({callers = [...CALLER_NAMES]}) => callers,
    (tls, callers) => ({...tls, callers}),
  );
  // The last ones first, because they depend on earlier ones. Without `callers`, the plan would have all of them.
  for (const part of Object.keys(search.best.plan.tls ?? {}).toReversed())
    if (part !== 'callers' && part !== 'changes') search.attempt(without(part), 'once');
}
