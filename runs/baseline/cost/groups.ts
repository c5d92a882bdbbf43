// runs/baseline/cost/groups.ts: the actions whose costs are compared, in the groups that are one run of a campaign each.
// Guarantee: they are a function of the two builds and the change, so all threads, shards and workers have the same.
import {groupBy} from '../../../base/group-by.ts';
import type {Action} from '../experiments/actions/action.ts';
import {Catalog} from '../experiments/actions/catalog.ts';
import {isEvent, ONE, type Site} from '../experiments/draft.ts';
import {type Part, scheduleOf} from '../experiments/schedule.ts';
import {nameOfSetting} from '../experiments/settings.ts';
import type {Reach} from '../experiments/survey.ts';
import type {Side, Subject} from '../experiments/task.ts';
import {type Group, hasUsers, IDLE} from './measure.ts';

/** Reads share their past, and each other action needs its own. A group takes about ten CPU seconds. */
const WEIGHTS = {read: 1, other: 4, event: 12, group: 12} as const;
const CHAINED_MAX = 40;
/** They take away what other actions need, or make etcd reject them. */
const COMES_LAST = [/[dD]elet|Revoke|Remove|Resign|Unlock|cancel/, /Compact|Alarm/];

interface Chosen {
  readonly site: Site;
  readonly action: Action;
}

const weightOf = (action: Action): number =>
  WEIGHTS[isEvent(action) ? 'event' : action.isRead === true ? 'read' : 'other'];

const clusterOf = ({site, action}: Chosen): string =>
  `${site.memberCount} ${nameOfSetting(site.setting)} ${hasUsers({actions: [action]})} ${action.needsSnapshots}`;

/** In the order of the first action of each. */
function grouped(chosen: readonly Chosen[]): Group[] {
  const groups: {readonly key: string; readonly site: Site; readonly actions: Action[]; weight: number}[] = [];
  for (const one of chosen) {
    const {site, action} = one;
    const open = groups.find(({key, weight}) => key === clusterOf(one) && weight + weightOf(action) <= WEIGHTS.group);
    const group = open ?? {key: clusterOf(one), site, actions: [], weight: 0};
    if (open === undefined) groups.push(group);
    group.actions.push(action);
    group.weight += action === IDLE ? 0 : weightOf(action);
  }
  return groups.map(({site, actions}) => ({site, actions, isChained: false}));
}

/** The usual form of each request, each form of a read of keys, and a restart. */
function ofAllCode(sides: readonly Side[]): Group[] {
  const isWanted = (action: Action): boolean =>
    isEvent(action)
      ? action.kind === 'restart'
      : (action.rank === 0 || (action.kind === 'KV/Range' && action.rank === 1 && !hasUsers({actions: [action]}))) &&
        action.usesUpCluster !== true;
  const orderOf = ({isRead, kind, name}: Action): number =>
    isRead === true ? 0 : 2 + COMES_LAST.findLastIndex((pattern) => pattern.test(`${kind} ${name}`));
  // A member keeps trying to reach a learner.
  const all = groupBy(
    [IDLE, ...new Catalog(sides).at(ONE).filter(isWanted)],
    (action) => `${clusterOf({site: ONE, action})} ${isEvent(action)} ${action.subjects.includes('members')}`,
  );
  return [...all.values()].flatMap((own) => {
    const sorted = own.toSorted((a, b) => orderOf(a) - orderOf(b));
    const size = Math.ceil(own.length / Math.ceil(own.length / CHAINED_MAX));
    return [...groupBy(sorted, (action) => Math.floor(sorted.indexOf(action) / size)).values()].map((actions) => ({
      site: ONE,
      actions,
      isChained: true,
    }));
  });
}

const changedLinesOf = ({lines}: Reach, {places}: Part): string[] =>
  lines.flatMap(({line}) => (places.get(line)?.distance === 'changed' ? [line] : []));

/** First one for each line, then one for each kind and way through the change, and then the others. An event needs a line of its own. */
function ofChange(known: Part): Chosen[] {
  const orderOf = ({site, action}: Reach): number =>
    100 * Number(isEvent(action)) + 10 * (site.memberCount + site.setting.length) + action.rank;
  const reaches = known.reaches
    .filter((one) => changedLinesOf(one, known).length > 0)
    .toSorted((a, b) => orderOf(a) - orderOf(b));
  const seen = new Set<string>();
  const isFirst = (keys: readonly string[]): boolean =>
    keys.filter((key) => !seen.has(key) && seen.add(key)).length > 0;
  const tiers = [...groupBy(reaches, ({action}) => action.name).values()].flatMap((own) => {
    const news = own.filter((reach) => isFirst(changedLinesOf(reach, known)));
    const reach = news.at(-1) ?? (own[0] as Reach);
    const isNewWay = isFirst([`${reach.action.kind} ${changedLinesOf(reach, known).sort()}`]);
    if (news.length === 0 && isEvent(reach.action)) return [];
    return [{reach, tier: news.length > 0 ? 0 : isNewWay ? 1 : 2}];
  });
  const chosen = tiers.sort((a, b) => a.tier - b.tier).map(({reach}) => reach);
  return chosen[0] === undefined ? [] : [{site: chosen[0].site, action: IDLE}, ...chosen];
}

/** The surveys of the experiments, until one on three members, and until one has reached the change. */
function surveyed(subject: Subject): Part | undefined {
  const schedule = scheduleOf(subject);
  for (let index = 0; schedule.isAimed; index++) {
    const part = schedule.part(index) ?? schedule.all.at(-1);
    const isReached = part?.reaches.some((one) => changedLinesOf(one, part).length > 0) === true;
    if (part === undefined || part.isPlanComplete || (part.hasSurveyedPeers && isReached)) return part;
  }
  return undefined;
}

export const areReleases = ({build, baseline}: Subject): boolean => build.release !== baseline?.release;

/** Throws InputError. */
export function groupsOf(subject: Subject): Group[] {
  const isAimed = !areReleases(subject) && subject.change?.changed.length !== 0;
  const known = isAimed ? surveyed(subject) : undefined;
  if (known !== undefined) return grouped(ofChange(known));
  return ofAllCode([subject.build, subject.baseline ?? []].flat());
}
