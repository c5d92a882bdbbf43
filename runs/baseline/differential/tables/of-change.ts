// runs/baseline/differential/tables/of-change.ts: further scripts for the actions that have executed the change: with their fields
// mixed, with each new setting, and in a cluster that has members of both builds.

import type {Move} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {call} from '../../../../scenarios/search/space/calls.ts';
import {requests, SETTLE} from '../../../../scenarios/search/space/moves.ts';
import {type Option, timerUsOf} from '../../../../scenarios/search/space/settings.ts';
import {type Action, onAll} from '../../experiments/actions/action.ts';
import type {Catalog} from '../../experiments/actions/catalog.ts';
import {mixturesOf, requestActions} from '../../experiments/actions/requests.ts';
import {transactions} from '../../experiments/actions/wide-requests.ts';
import {isEvent, ONE, type Site, THREE} from '../../experiments/draft.ts';
import type {Execution, Script} from '../script.ts';
import {scriptsOfSetting} from './events.ts';
import {allPairs, chained, isSmall, needsUsers, scriptsOfEach, usualForms} from './requests.ts';
import {NEW_LOGINS} from './states.ts';
import {rollingChange} from './versions.ts';

/** A change on a common path is executed by all kinds of requests. */
const KINDS_MAX = 3;
const WAYS_MAX = 40;
const EVENTS_MAX = 4;

/** One for each kind of action and each way through the change, those that go furthest first. */
function waysIn(executions: readonly Execution[]): Execution[] {
  const ways = Map.groupBy(executions, ({action, names}) => `${action.kind} ${names.toSorted()}`);
  return [...ways.values()].flatMap((own) => own.slice(0, 1)).sort((a, b) => b.names.length - a.names.length);
}

/** `hasAllLines`: those executions have run every changed line, so both sides of each changed condition are compared already. */
export function scriptsOfMixtures(executions: readonly Execution[], hasAllLines: boolean): Script[] {
  const kinds = [...new Set(waysIn(executions).map(({action}) => action.kind))].slice(0, KINDS_MAX);
  if (hasAllLines || kinds.length === 0) return [];
  const sent = new Set(allPairs().map(({name}) => name));
  const all = [...requestActions(mixturesOf), ...transactions((type) => mixturesOf(type).slice(0, WAYS_MAX))];
  return scriptsOfEach(all.filter((one) => kinds.includes(one.kind) && isSmall(one) && !sent.has(one.name)));
}

const isRequest = (action: Action): boolean => !isEvent(action) && isSmall(action) && action.usesUpCluster !== true;

/** Without and with users. */
function requestsOf(executions: readonly Execution[], site: Site, more: readonly Action[] = []): Action[][] {
  const own = waysIn(executions)
    .map(({action}) => action)
    .filter(isRequest)
    .slice(0, WAYS_MAX);
  const all = [...own, ...more.filter(isRequest)].filter(({kind}) => kind !== 'Maintenance/Alarm');
  return [all.filter((one) => !needsUsers(one)), own.some(needsUsers) ? all.filter(needsUsers) : []]
    .map((actions) => chained(actions, site))
    .filter(({length}) => length > 0);
}

/** All other scripts have the default of this option. */
export function scriptsOfNewOption(option: Option, executions: readonly Execution[], catalog: Catalog): Script[] {
  const setting = [option];
  const events = waysIn(executions).filter(({action}) => isEvent(action));
  const site = {...ONE, setting};
  return [
    ...scriptsOfSetting(ONE, setting, catalog),
    ...(timerUsOf(setting) > 0 ? [] : requestsOf(executions, site).map((actions) => ({site, actions}))),
    ...events.slice(0, EVENTS_MAX).map((one) => ({site: {...one.site, setting}, actions: [one.action]})),
  ];
}

const hashes = (when: string): Move => onAll(requests(`the hash of each member ${when}`, call('Maintenance/HashKV')));

/** Members that hash differently raise a false CORRUPT. A store without a live key takes another path. */
const HASHES: Action = {
  name: 'the hash of each member, also without keys',
  kind: 'Maintenance/HashKV',
  subjects: ['history'],
  moves: [
    hashes('with keys'),
    requests('the deletion of all keys', call('KV/DeleteRange', {key: '\0', range_end: '\0'})),
    SETTLE,
    hashes('without keys'),
  ],
  rank: 0,
};

/** As in the middle of a rolling upgrade: m2 has the change, and the leader has not. Each of them gets the requests. */
export function scriptsOfMixedCluster(executions: readonly Execution[]): Script[] {
  const upgrade = rollingChange(['m2'], undefined, 0);
  return ['m2', 'm1'].flatMap((member) => {
    const site: Site = {...THREE, member, firstBinary: 'baseline'};
    return requestsOf(executions, site, usualForms()).map((actions) => ({
      site,
      setup: actions.some(needsUsers) ? [upgrade, NEW_LOGINS] : [upgrade],
      actions: [...actions, HASHES],
    }));
  });
}
