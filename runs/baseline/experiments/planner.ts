// runs/baseline/experiments/planner.ts: turns what a survey has found into units of experiments, each with its rank.
import {groupBy} from '../../../base/group-by.ts';
import {type Catalog, rankOfMeeting} from './actions/catalog.ts';
import {isStart} from './crashes.ts';
import {isEvent, ONE} from './draft.ts';
import {type Lead, Leads, nearActions} from './leads.ts';
import {isAimedAt, type Line} from './places.ts';
import {unitsOfAges, unitsOfEvent, unitsOfRecovery} from './sequences.ts';
import {isSpecific, timerUsOf, withLongTimers} from './settings.ts';
import {draftsOfEach, joinedLines, type Reach} from './survey.ts';
import type {Surveyed} from './surveyed.ts';
import {distinctPlaces, RANK_MAX, type Unit, unitsOfErrors, unitsOfPairs, usualSeconds} from './units.ts';
import {Waiting} from './waiting.ts';

/** If more actions than this reach the change, it is on a common path, and their variants can wait. */
export const VARIANTS_AT_ONCE = 80;
const OF_TIME = /time\.|duration|interval|ttl|expir|deadline/i;
/** The leads that get the other actions held around them. */
const REVERSED_MAX = 2;

export class Planner {
  readonly chosen: Lead[] = [];
  readonly waiting = new Waiting();
  /** Replaced and never changed, because each part keeps that of its time. */
  planned: readonly Unit[] = [];
  private readonly surveyed: Surveyed;
  private readonly catalog: Catalog;
  private readonly leads: Leads;
  private readonly neighbours = new Leads((line) => !isAimedAt(line));

  constructor(surveyed: Surveyed, catalog: Catalog) {
    this.surveyed = surveyed;
    this.catalog = catalog;
    this.leads = new Leads((line) => !surveyed.isAimed || isAimedAt(line));
  }

  /** Plans the experiments for what a survey has found. `least`: the rank of those at lines that were reached before. */
  plan(found: readonly Reach[], least = 0): void {
    const {catalog, surveyed} = this;
    const {places, isAimed} = surveyed;
    const newsOf = surveyed.finderOfNews();
    surveyed.add(found);
    const aimed = surveyed.nearChange(found);
    const leads = this.leads.choose(aimed, places, isAimed ? {rankMax: 2, countMax: 5} : {rankMax: 0, countMax: 0});
    const near = nearActions(surveyed.reaches, places);
    const units = [
      ...this.unitsOfEvents(aimed, leads, least),
      ...this.unitsOfEach(aimed, (reach) => (newsOf(reach).length > 0 ? 0 : least)),
      ...leads.flatMap((lead) => {
        const {reach, rank, rankOf} = lead;
        // A setting that neither changes the path nor concerns the change seldom changes the races on it.
        const delay = Number(
          !isSpecific(reach.site.setting) &&
            this.chosen.some((other) => surveyed.pathOf(other.reach) === surveyed.pathOf(reach)),
        );
        const own = distinctPlaces(reach, places).map((place) => ({
          ...place,
          rank: delay + (isAimed ? place.rank : place.hit - 1) + Math.min(...place.alike.map(rankOf)),
        }));
        return [
          ...(rank === 0 && isAimed ? unitsOfErrors(reach, own, surveyed.unreached, {places, catalog}) : []),
          ...unitsOfPairs(reach, own, usualSeconds(lead, catalog, near)),
          ...unitsOfRecovery(reach, rank, catalog),
          ...(isAimed ? this.unitsOfTimers(lead) : []),
        ];
      }),
      ...this.reversed(found, leads),
    ].filter(({rank, sequences}) => rank <= RANK_MAX && sequences.length > 0);
    this.chosen.push(...leads);
    this.add(units);
  }

  add(units: readonly Unit[]): void {
    this.planned = [...this.planned, ...units];
    for (const unit of units) this.waiting.add(unit);
  }

  /** They come first if the change may concern time. A timer that the change needs is also tried with a long value. */
  private unitsOfTimers({reach, rank}: Lead): Unit[] {
    const {site} = reach;
    const isOfTime = this.surveyed.change?.diff?.lines.some(({text = ''}) => OF_TIME.test(text)) !== false;
    const isNeeded = rank === 0 && timerUsOf(site.setting) > 0 && isSpecific(site.setting);
    const slow = {...reach, site: {...ONE, setting: withLongTimers(site.setting)}};
    return [...unitsOfAges(reach, rank + (isOfTime ? 0 : 2)), ...(isNeeded ? unitsOfAges(slow, 1) : [])];
  }

  /** The first event of each kind comes first. */
  private unitsOfEvents(reaches: readonly Reach[], leads: readonly Lead[], least: number): Unit[] {
    const events = groupBy(
      reaches.filter(({action}) => isEvent(action)),
      ({action}) => action.name,
    );
    const kinds = new Set<string>();
    // Otherwise they reach the change only as requests do, and those meet each recovery themselves.
    const hasOwnLines = [...this.chosen, ...leads].some(({rank, reach}) => rank === 0 && isEvent(reach.action));
    return [...events.values()].flatMap((own) => {
      const {action} = own[0] as Reach;
      // Kills, power cuts and restarts all lead to the same start.
      const kind = action.kind !== 'snapshot' && own.some(isStart) ? 'start' : action.kind;
      const isBest = leads.some(({rank, reach}) => rank === 0 && reach.action === action);
      const rank = isBest ? 0 : Math.max(least, Number(!hasOwnLines)) + action.rank + Number(kinds.has(kind));
      kinds.add(kind);
      return unitsOfEvent({...(own[0] as Reach), lines: joinedLines(own.map(({lines}) => lines))}, rank, this.catalog);
    });
  }

  /** Each action alone, because the values of its fields can matter even where its path is the same. */
  private unitsOfEach(reaches: readonly Reach[], rankOf: (reach: Reach) => number): Unit[] {
    const [first] = reaches;
    const byAction = groupBy(reaches, ({action}) => action.name);
    const actions = [...byAction.values()].map(([reach]) => (reach as Reach).action);
    return (first === undefined ? [] : draftsOfEach(first.site, actions)).map((draft) => {
      const own = draft.actions.flatMap(({name}) => byAction.get(name) ?? []);
      const lines = [...new Set(own.flatMap((reach) => reach.lines.map(({line}) => line)))];
      const isVariant =
        draft.actions.every(({rank, isRead}) => rank > 0 && isRead !== true) && byAction.size > VARIANTS_AT_ONCE;
      // unitsOfEvents() has the same start, with more changes before it.
      const isRepeated = own.some(isStart);
      return {
        rank: Math.min(...own.map(rankOf)) + Number(isVariant || isRepeated),
        sequences: [draft],
        lines,
        places: [],
      };
    });
  }

  /** The changed code can also be what must wait: other actions are held near it, and it runs meanwhile. */
  private reversed(found: readonly Reach[], leads: readonly Lead[]): Unit[] {
    const seconds = leads.filter(({rank, reach}) => rank === 0 && !isEvent(reach.action)).slice(0, REVERSED_MAX);
    if (!this.surveyed.isAimed || seconds.length === 0) return [];
    const others = this.neighbours.choose(
      found.filter(({action}) => !isEvent(action)),
      this.surveyed.places,
      {rankMax: 0, countMax: 0},
    );
    return others.flatMap(({reach, rankOf}) => {
      const own = distinctPlaces(reach, this.surveyed.places)
        .filter(({alike}) =>
          alike.some((name) => rankOf(name) === 0 && !isAimedAt(this.surveyed.places.get(name) as Line)),
        )
        .map((place) => ({...place, rank: Math.max(1, place.rank - 1)}));
      return unitsOfPairs(reach, own, (member) =>
        seconds.map(
          ({reach: {action}}) => [action, Number(rankOfMeeting(action, reach.action, member) > RANK_MAX)] as const,
        ),
      );
    });
  }
}
