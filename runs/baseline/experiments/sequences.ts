// runs/baseline/experiments/sequences.ts: the experiments without a hold. What a request leaves must survive each recovery, and a recovery
// must keep what each change has left.
import {SECOND_US} from '../../../base/time-units.ts';
import type {Move} from '../../../cluster/experiments/experiment-schema.ts';
import {type Action, pause, renamed, SETTLE} from './actions/action.ts';
import {type BulkChange, bulkChanges} from './actions/bulk-changes.ts';
import {allRequests, type Catalog} from './actions/catalog.ts';
import {type Draft, isEvent, type Site} from './draft.ts';
import {timerUsOf} from './settings.ts';
import type {Reach} from './survey.ts';
import {namesOf, RANK_MAX, type Unit} from './units.ts';

const FORMS_MAX = 5;
/** etcd: the defaults of --auth-token-ttl and of the interval of lease checkpoints. */
const LIFETIMES_US = [3 * SECOND_US, 300 * SECOND_US];
/** None ends at the moment at which a timer fires, and the last two are after that. */
const AGE_STEPS = {count: 5, part: 0.28} as const;
const RECOVERIES = ['snapshot', 'snapshot-restore', 'restart', 'time'];

const sequenceUnit = (reach: Reach, rank: number, sequences: readonly Draft[]): Unit => ({
  rank,
  sequences,
  lines: namesOf(reach),
  places: [],
});

/** The member of a fault, if the others form a majority without it. */
const awayIn = (move: Move | undefined, {memberCount}: Site): string | undefined =>
  memberCount > 1 && move?.do === 'fault' && move.fault.target.who === 'named' ? move.fault.target.names[0] : undefined;

/** `inner` at each moment of the event at which a member is away, and before it. */
function around(site: Site, event: Action, inner: Action & Partial<BulkChange>): Draft[] {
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

/** Code that remembers its calls meets the other forms of its request: all together, each before the usual one, and each two after it. */
function unitsOfRepeats(reach: Reach, rank: number, catalog: Catalog): Unit[] {
  const {site, action} = reach;
  const others = catalog
    .at(site)
    .filter(
      (one) =>
        one !== action &&
        one.kind === action.kind &&
        one.isRead !== true &&
        one.usesUpCluster !== true &&
        one.subjects.includes('users') === action.subjects.includes('users'),
    )
    .slice(0, FORMS_MAX);
  const twos = others.flatMap((one) => others.flatMap((other) => (one === other ? [] : [[one, other]])));
  return [
    sequenceUnit(reach, rank + 1, [chain(site, [action, ...others], 'restart')]),
    ...others.map((other) => sequenceUnit(reach, rank + 1, [chain(site, [other, action], 'restart')])),
    sequenceUnit(
      reach,
      rank + Number(site.memberCount > 1),
      twos.map((two) => chain(site, [action, ...two])),
    ),
  ];
}

/** The procedures of an operator that can run while a member is away, without the wait for that member at their end. */
const proceduresAt = (site: Site, catalog: Catalog): Action[] =>
  catalog
    .at(site)
    .filter(({moves: [first], rank}) => rank < 2 && first?.do === 'step' && first.step.kind === 'add')
    .map((one) => ({...one, moves: one.moves.filter((move) => move.do !== 'heal')}));

/** Each event that reaches the change gets these, because the same lines meet other states after another event. */
export function unitsOfEvent(reach: Reach, rank: number, catalog: Catalog): Unit[] {
  const {site, action} = reach;
  const changes = bulkChanges();
  const time = catalog.at(site).filter((one) => one.kind === 'time' && one.rank === 0 && one !== action);
  const ranked = (drafts: readonly Draft[], first: number): Unit[] =>
    drafts.map((draft, at) => sequenceUnit(reach, first + Number(at > 0), [draft]));
  const procedures = action.kind === 'snapshot' ? proceduresAt(site, catalog) : [];
  return [
    ...changes.flatMap((change) => ranked(around(site, action, change), rank)),
    // What a recovery has rebuilt must go on working: its timers, and each change.
    ...time.map((later) => sequenceUnit(reach, rank, [chain(site, [action, later])])),
    ...changes.map((later) => sequenceUnit(reach, rank + 1, [chain(site, [action, later])])),
    ...procedures.flatMap((inner) => ranked(around(site, action, inner), Math.max(1, rank))),
  ];
}

function waitOf(us: number): Action {
  const move = pause(Math.round(us));
  return {name: move.name, kind: 'time', subjects: ['history', 'leases'], moves: [move], rank: 0};
}

/**
 * What ends after some time can be renewed by mistake, or end too soon. So the action and a write come several times
 * during that time, and after it. Without a timer in the setting, it is that of short leases, and of etcd's defaults.
 */
export function unitsOfAges(reach: Reach, rank: number): Unit[] {
  const {site, action} = reach;
  const own = timerUsOf(site.setting);
  const write = allRequests().filter((one) => one.meetsAllKeys === true && one.kind === 'KV/Txn');
  const step = [...(isEvent(action) || action.usesUpCluster === true ? [] : [action]), ...write.slice(0, 1)];
  const lifetimes = own > 0 ? [own] : site.memberCount === 1 ? LIFETIMES_US : LIFETIMES_US.slice(0, 1);
  const steps = lifetimes.map((us) =>
    Array.from({length: AGE_STEPS.count}, () => [waitOf(us * AGE_STEPS.part), ...step]),
  );
  return steps.map((all) => sequenceUnit(reach, rank, [chain(site, all.flat())]));
}

/** For a lead. */
export function unitsOfRecovery(reach: Reach, rank: number, catalog: Catalog): Unit[] {
  const {site, action} = reach;
  if (isEvent(action)) {
    const alone: Draft = {site, actions: [action], moves: [...action.moves, SETTLE], isAlone: true, looks: 'restart'};
    const singles = catalog
      .at(site)
      .filter((one) => one.rank === 0 && one.isRead !== true && !isEvent(one) && one.usesUpCluster !== true);
    return [
      sequenceUnit(reach, rank, [alone]),
      ...singles.map((inner) => sequenceUnit(reach, rank + RANK_MAX - 1, around(site, action, inner))),
    ];
  }
  if (action.isRead === true) return [];
  const sites: Site[] = site.memberCount === 1 ? [site, {...site, memberCount: 3, member: 'm2'}] : [site];
  const recoveries = sites.flatMap((one) =>
    catalog
      .at(one)
      .filter((event) => isEvent(event) && RECOVERIES.includes(event.kind) && event.rank < 2)
      .map((event) => sequenceUnit(reach, rank + 1 + event.rank, around(one, event, action))),
  );
  const restarted = sequenceUnit(reach, rank, [{site, actions: [action], moves: action.moves, looks: 'restart'}]);
  return [restarted, ...unitsOfRepeats(reach, rank, catalog), ...recoveries];
}
