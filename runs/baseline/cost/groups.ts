// runs/baseline/cost/groups.ts: the actions whose costs are compared, in the groups that are one run of a campaign each.
// Guarantee: they are a function of the two builds and the change, so all threads, shards and workers have the same.
import {stageOf} from '../differential/stage.ts';
import {allForms, allPairs, isSmall} from '../differential/tables/requests.ts';
import {type Action, inHarmlessOrder} from '../experiments/actions/action.ts';
import {Catalog} from '../experiments/actions/catalog.ts';
import {isEvent, ONE} from '../experiments/draft.ts';
import type {ExperimentsTask, Side, Subject} from '../experiments/task.ts';
import {type Group, hasUsers, IDLE} from './measure.ts';

/** Reads leave the data as it is, so more of them can follow each other. */
const CHAINED_MAX = {reads: 500, others: 40} as const;

const isRareRead = (action: Action): boolean => action.rank > 0 && action.isRead === true;

/** Those that can follow each other in one cluster. */
function grouped(actions: readonly Action[]): Group[] {
  // A member keeps trying to reach a learner.
  const kindOf = (action: Action): string =>
    `${hasUsers({actions: [action]})} ${action.needsSnapshots} ${isEvent(action)} ${action.subjects.includes('members')} ${action.rank > 0} ${isRareRead(action)}`;
  // Those are the most and the cheapest, so they come first.
  const all = [...actions.filter(isRareRead), IDLE, ...actions.filter((action) => !isRareRead(action))];
  return [...Map.groupBy(all, kindOf).values()].flatMap((own) => {
    const sorted = inHarmlessOrder(own);
    const countMax = CHAINED_MAX[own.every(({isRead}) => isRead === true) ? 'reads' : 'others'];
    const count = Math.ceil(own.length / countMax);
    // Each group gets its share of the removals, which would otherwise find nothing after each other.
    return [...Map.groupBy(sorted, (action) => sorted.indexOf(action) % count).values()].map((chain) => ({
      site: ONE,
      actions: chain,
      isChained: true,
    }));
  });
}

const restartsOf = (sides: readonly Side[]): Action[] =>
  new Catalog(sides).at(ONE).filter(({kind}) => kind === 'restart');

export const areReleases = ({build, baseline}: Subject): boolean => build.release !== baseline?.release;

/** Each request that executes the change. If that is unknown, the usual requests, and each read of keys. Throws InputError. */
export function groupsOf(task: Subject & Pick<ExperimentsTask, 'sharedFolder'>): Group[] {
  const sides = [task.build, task.baseline ?? []].flat();
  const isFit = (action: Action): boolean =>
    action.usesUpCluster !== true && action.needsPeers !== true && isSmall(action);
  const stage = areReleases(task) ? undefined : stageOf(task);
  if (stage?.probe.knowsChange !== true) {
    const isWanted = (action: Action): boolean =>
      action.rank === 0 || (action.kind === 'KV/Range' && action.caller === undefined);
    return grouped([
      ...new Catalog(sides).at(ONE).filter((action) => !isEvent(action) && isFit(action) && isWanted(action)),
      ...restartsOf(sides),
    ]);
  }
  const names = new Set(
    stage.executions(({topic}) => topic === 'requests' || topic === 'states').map(({action}) => action.name),
  );
  const all = new Map([...allForms(), ...allPairs()].map((action) => [action.name, action]));
  const reaching = [...all.values()].filter((action) => names.has(action.name) && isFit(action));
  // Without a request, the change runs at a start, in the background or in an event.
  return grouped(reaching.length === 0 ? restartsOf(sides) : reaching);
}
