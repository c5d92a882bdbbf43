// runs/baseline/differential/tables/events.ts: each fault, snapshot and procedure once, and the usual requests with other settings.
import {pause} from '../../../../scenarios/search/space/moves.ts';
import {type Setting, timerUsOf} from '../../../../scenarios/search/space/settings.ts';
import type {Action, Subject} from '../../experiments/actions/action.ts';
import {bulkChanges} from '../../experiments/actions/bulk-changes.ts';
import type {Catalog} from '../../experiments/actions/catalog.ts';
import {RAFT_SNAPSHOT} from '../../experiments/actions/events.ts';
import {isEvent, ONE, type Site, THREE} from '../../experiments/draft.ts';
import {around} from '../../experiments/sequences.ts';
import type {Script} from '../script.ts';
import {chained, isSmall, needsUsers, usualForms} from './requests.ts';

/** They do not work in a cluster with the past of members, whose learner has no machine. */
const NEEDS_ALL_MEMBERS = ['promote', 'add', 'replace-member', 'downgrade'];

const isProcedure = ({moves}: Action): boolean => moves.some((move) => move.do === 'step');

const withPast = (action: Action, ...more: Subject[]): Action => ({...action, subjects: [...action.subjects, ...more]});

/** The usual ones, and the first form of each other kind. */
function faultsAt(site: Site, catalog: Catalog): Action[] {
  const faults = catalog
    .at(site)
    .filter((action) => isEvent(action) && !isProcedure(action) && action.kind !== 'Maintenance/MoveLeader');
  const ofPeers = new Set(site.memberCount === 1 ? [] : faultsAt(ONE, catalog).map(({kind}) => kind));
  const firsts = [...Map.groupBy(faults, ({kind}) => kind).values()].flatMap((own) => own.slice(0, 1));
  return faults.filter(
    (action) => action.rank === 0 || action.kind === 'time' || (firsts.includes(action) && !ofPeers.has(action.kind)),
  );
}

export const scriptsOfFaults = (site: Site, catalog: Catalog): Script[] =>
  faultsAt(site, catalog).map((action) => ({site, actions: [withPast(action, 'watches')]}));

/**
 * What a procedure has stored shows only after a restart. One member is enough for those that need no others. It makes them again
 * with users and after a raft snapshot, because it then reads its past from there and not from the log.
 */
export function scriptsOfProcedures(catalog: Catalog): Script[] {
  const onOne = catalog.at(ONE).filter(isProcedure);
  const others = catalog
    .at(THREE)
    .filter((action) => isProcedure(action) && !onOne.some(({name}) => name === action.name));
  const scriptOf = (site: Site, action: Action): Script => ({
    site,
    actions: [NEEDS_ALL_MEMBERS.includes(action.kind) ? action : withPast(action, 'members')],
    looks: action.kind === 'restart' ? undefined : 'restart',
  });
  return [
    ...onOne.map((action) => scriptOf(ONE, action)),
    ...others.map((action) => scriptOf(THREE, action)),
    ...onOne.map((action) => ({...scriptOf(ONE, withPast(action, 'users')), setup: [RAFT_SNAPSHOT]})),
  ];
}

/** A member must recover all that has changed: from its log, from its own snapshot, and from one of the leader. */
export function scriptsOfRecoveries(catalog: Catalog): Script[] {
  const received = catalog
    .at(THREE)
    .filter(({kind, rank, usesUpCluster}) => kind === 'snapshot' && rank === 0 && usesUpCluster === true);
  return bulkChanges().flatMap((change): Script[] => {
    const whole = {...change, moves: [...change.before, ...change.moves]};
    const whileAway = received.slice(0, 1).flatMap((event) =>
      around(THREE, event, change)
        .slice(0, 1)
        .map(
          ({moves}): Action => ({
            ...event,
            name: `${change.name}, and then ${event.name}`,
            subjects: [...event.subjects, ...change.subjects],
            moves,
          }),
        ),
    );
    return [
      {site: ONE, actions: [whole], looks: 'restart'},
      {site: ONE, actions: [whole, RAFT_SNAPSHOT], looks: 'restart'},
      ...whileAway.map((action) => ({site: THREE, actions: [action]})),
    ];
  });
}

/** The usual requests, each timer of the setting, and a restart. On three members, a partition, a snapshot and damaged data too. */
export function scriptsOfSetting(base: Site, setting: Setting, catalog: Catalog): Script[] {
  const site = {...base, setting};
  const forms = usualForms().filter((action) => isSmall(action) && action.usesUpCluster !== true);
  const wait = pause(timerUsOf(setting));
  const timer: Action[] =
    timerUsOf(setting) === 0 ? [] : [{name: wait.name, kind: 'time', subjects: [], moves: [wait], rank: 0}];
  const plain = chained(
    forms.filter((action) => !needsUsers(action) && action.kind !== 'Maintenance/Alarm'),
    site,
  );
  const events = ['partition', 'snapshot'].flatMap(
    (kind) => faultsAt(base, catalog).find((one) => one.kind === kind && one.rank === 0) ?? [],
  );
  // Only the periodic check for corruption finds a damaged value.
  const damage = catalog.at(base).filter(({kind}) => kind === 'damage-value' && timerUsOf(setting) > 0);
  const isGroup = setting.length > 1;
  return [
    {site, actions: [...plain, ...timer], looks: base.memberCount === 1 ? 'restart' : undefined},
    ...(isGroup && base.memberCount === 1
      ? [{site, actions: [...chained(forms.filter(needsUsers), site), ...timer]}]
      : []),
    ...(isGroup && base.memberCount > 1 ? [...events, ...damage].map((action) => ({site, actions: [action]})) : []),
  ];
}
