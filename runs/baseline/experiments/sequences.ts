// runs/baseline/experiments/sequences.ts: the experiments without a hold, in which a trigger meets a restart, a snapshot or a restore.
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {SETTLE} from '../../../scenarios/search/space/moves.ts';
import {type Action, renamed} from './actions/action.ts';
import {type BulkChange, bulkChanges} from './actions/bulk-changes.ts';
import type {Catalog} from './actions/catalog.ts';
import {type Draft, isEvent, type Site, THREE} from './draft.ts';
import {type ExperimentSet, linesOfTrace} from './sets.ts';
import type {Trace} from './trace.ts';

const RECOVERIES = ['snapshot', 'snapshot-restore', 'restart', 'time'];

const setOf = (trace: Trace, distance: number, sequences: readonly Draft[]): ExperimentSet => ({
  distance,
  sequences,
  lines: linesOfTrace(trace),
  places: [],
});

/** The member of a fault, if the others form a majority without it. */
const awayIn = (move: Move | undefined, {memberCount}: Site): string | undefined =>
  memberCount > 1 && move?.do === 'fault' && move.fault.target.who === 'named' ? move.fault.target.names[0] : undefined;

/** `inner` at each moment of the event at which a member is away, and before it. */
export function around(site: Site, event: Action, inner: Action & Partial<BulkChange>): Draft[] {
  const {moves} = event;
  const own = renamed(inner.moves, (name) => (moves.some((move) => move.name === name) ? `${name}, again` : name));
  const draftAt = (position: number): Draft => {
    const isAway = awayIn(moves[position - 1], site) === site.member;
    const sent = own.map((move) => (isAway && move.do === 'requests' ? {...move, member: 'm1'} : move));
    const all = [...(inner.before ?? []), ...moves.toSpliced(position, 0, ...sent), SETTLE];
    return {site, actions: [event, inner], moves: all};
  };
  // Until another member leads, a request would only wait.
  const during = [...moves.keys()].flatMap((at) => {
    const away = awayIn(moves[at], site);
    if (away !== 'm1') return away === undefined ? [] : [at + 1];
    const next = moves.findIndex((move, index) => index > at && move.do !== 'requests');
    return moves[next]?.do === 'wait' && moves[next] !== SETTLE ? [next + 1] : [];
  });
  return [...during, 0].map(draftAt);
}

/** All moves of these actions, one after the other. */
export function chain(site: Site, actions: readonly Action[], looks?: Draft['looks']): Draft {
  const moves = actions.flatMap((one, at) => [
    ...renamed(one.moves, (name) => (at === 0 ? name : `${name} (action ${at + 1})`)),
    SETTLE,
  ]);
  return {site, actions, moves, looks};
}

/** An event meets all changes at once, at each of its moments. What it has rebuilt must go on working: its timers, and each change. */
function setsOfEvent(trace: Trace, distance: number, catalog: Catalog): ExperimentSet[] {
  const {site, action} = trace;
  const time = catalog.at(site).filter((one) => one.kind === 'time' && one.rank === 0 && one.name !== action.name);
  const alone: Draft = {site, actions: [action], moves: [...action.moves, SETTLE], isAlone: true, looks: 'restart'};
  return [
    ...[alone, ...time.map((later) => chain(site, [action, later]))].map((draft) => setOf(trace, distance, [draft])),
    ...bulkChanges().flatMap((change) => [
      ...around(site, action, change).map((draft, at) => setOf(trace, distance + Number(at > 0), [draft])),
      setOf(trace, distance + 1, [chain(site, [action, change])]),
    ]),
  ];
}

/** `distance`: of the trigger. A request that changes something is followed by a power cut, and meets each recovery. */
export function setsOfRecovery(trace: Trace, distance: number, catalog: Catalog): ExperimentSet[] {
  const {site, action} = trace;
  if (isEvent(action)) return setsOfEvent(trace, distance, catalog);
  if (action.isRead === true) return [];
  const sites: Site[] = site.memberCount === 1 ? [site, {...THREE, setting: site.setting}] : [site];
  const recoveries = sites.flatMap((one) =>
    catalog
      .at(one)
      .filter((event) => isEvent(event) && RECOVERIES.includes(event.kind) && event.rank < 2)
      .map((event) => setOf(trace, distance + 1 + event.rank, around(one, event, action))),
  );
  return [setOf(trace, distance, [{site, actions: [action], moves: action.moves, looks: 'restart'}]), ...recoveries];
}
