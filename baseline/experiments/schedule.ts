// baseline/experiments/schedule.ts: the systematic part of the search: which experiments are made, and in which order. Surveys of
// ever more expensive clusters alternate with the best experiments that they have led to.
// Guarantee: it is a function of the two builds and the change, so all threads, shards and workers have the same parts.
import {groupBy} from '../../base/group-by.ts';
import {MissingProgram} from '../../base/input-error.ts';
import {nameOfLine} from '../../sim/linux/stall-places.ts';
import type {Change} from '../change/change.ts';
import type {Action} from './actions/action.ts';
import {Catalog, rankOfMeeting, withLargeValues} from './actions/catalog.ts';
import {isStart, unitsOfCrashes} from './crashes.ts';
import {isEvent, type Site} from './draft.ts';
import {type Lab, type Labs, labsOf} from './lab.ts';
import {type Lead, Leads, nearActions} from './leads.ts';
import {approachesTo, isAimedAt, type Line, placesOf} from './places.ts';
import {unitsOfAges, unitsOfEvent, unitsOfRecovery} from './sequences.ts';
import {type Setting, timerUsOf, withLongTimers} from './settings.ts';
import {narrowed, type Settings, settingsOf} from './settings-search.ts';
import {draftsOfEach, joinedLines, type Reach, survey} from './survey.ts';
import type {Subject} from './task.ts';
import {distinctPlaces, RANK_MAX, type Unit, unitsOfErrors, unitsOfPairs, usualSeconds} from './units.ts';
import {Waiting} from './waiting.ts';

/** About four CPU seconds, in the units of costOf(). */
const PART_COST = 4_000;
/** The next survey may lead to better experiments than those that are left. */
const PARTS_BETWEEN_SURVEYS = 3;
/** Before the surveys for lines that are still unreached, which take long and often find nothing. */
const PARTS_BEFORE_RARE_SURVEYS = 10;
const NARROWING_TRIALS = 14;
/** If more actions than this reach the change, it is on a common path, and their variants can wait. */
const VARIANTS_AT_ONCE = 80;
/** A larger setting was not narrowed to what the change needs. */
const NEEDED_OPTIONS_MAX = 3;
const LARGE_ACTIONS_MAX = 12;
const OF_TIME = /time\.|duration|interval|ttl|expir|deadline/i;
const ONE: Site = {memberCount: 1, member: 'm1', setting: []};
const THREE: Site = {memberCount: 3, member: 'm2', setting: []};
/** The leads that get the other actions held around them. */
const REVERSED_MAX = 2;

export interface Part {
  readonly units: readonly Unit[];
  /** What was known when it was planned. */
  readonly reaches: readonly Reach[];
  readonly places: ReadonlyMap<string, Line>;
  /** All units that were planned by then, with those of earlier and later parts. */
  readonly planned: readonly Unit[];
  /** No further survey follows, so `planned` is complete. */
  readonly isPlanComplete: boolean;
  readonly hasSurveyedPeers: boolean;
  /** Of all surveys so far. */
  readonly surveyCost: number;
}

const isUsual = ({rank, isRead}: Action): boolean => rank === 0 || isRead === true;

export class Schedule {
  readonly catalog: Catalog;
  /** False: nothing is known to have changed, so all locks and channels count. */
  readonly isAimed: boolean;
  private readonly build: Lab;
  private readonly baseline: Lab | undefined;
  private readonly change: Change | undefined;
  private places: ReadonlyMap<string, Line>;
  private reaches: readonly Reach[] = [];
  private reachedKinds: ReadonlySet<string> = new Set();
  private planned: readonly Unit[] = [];
  private readonly waiting = new Waiting();
  private isPlanComplete = false;
  private hasSurveyedPeers = false;
  private readonly leads: Leads;
  private readonly neighbours = new Leads((line) => !isAimedAt(line));
  private readonly chosen: Lead[] = [];
  private readonly parts: Part[] = [];
  private readonly rest: Iterator<Part>;

  constructor({build, baseline}: Labs, change: Change | undefined) {
    this.build = build;
    this.baseline = baseline;
    this.change = change;
    this.catalog = new Catalog([build.side, ...(baseline === undefined ? [] : [baseline.side])]);
    this.places = placesOf(build.side.build, change);
    if (this.places.size === 0)
      throw new MissingProgram('experiments need a binary that was built with Go 1.18 or later');
    this.isAimed = [...this.places.values()].some(isAimedAt);
    this.leads = new Leads((line) => !this.isAimed || isAimedAt(line));
    this.rest = this.allParts();
  }

  /** Makes the surveys that come before it. Undefined: the systematic part has fewer. */
  part(index: number): Part | undefined {
    while (this.parts.length <= index) {
      const next = this.rest.next();
      if (next.done === true) return undefined;
      this.parts.push(next.value);
    }
    return this.parts[index];
  }

  /** Only after part() has returned undefined. */
  get all(): readonly Part[] {
    return this.parts;
  }

  private *allParts(): Generator<Part> {
    this.plan(this.surveyOf(ONE, isUsual));
    this.plan(this.surveyOf(ONE, (action) => this.isVariant(action)));
    yield* this.take(0);
    // Code that one member runs mostly differs on three only in what can happen meanwhile.
    this.plan(
      this.surveyOf(
        THREE,
        (action) => this.isLead(action) || (isUsual(action) && (this.lacksFunctions || isEvent(action))),
      ),
    );
    this.hasSurveyedPeers = true;
    const needsPeers = this.chosen.some(
      ({rank, reach}) => rank === 0 && reach.site === THREE && !isEvent(reach.action),
    );
    if (this.isAimed && this.lacksLines && needsPeers)
      this.plan(
        this.surveyOf(THREE, (action) => this.isVariant(action)),
        2,
      );
    if (this.isAimed && this.chosen.some(({rank, reach}) => rank === 0 && isStart(reach)))
      this.add(unitsOfCrashes(this.build, this.catalog, [ONE, THREE]));
    yield* this.take(0);
    const settings = settingsOf(this.build, this.baseline, this.change);
    this.planSettings([...settings.mentioned, ...settings.groups], ONE);
    // A setting that has led to the change on one member is the best guess for three.
    const needed = this.chosen.filter(({rank, reach}) => rank === 0 && reach.site.setting.length > 0);
    for (const setting of new Set(this.isAimed ? needed.map(({reach}) => reach.site.setting) : []))
      this.plan(
        this.surveyOf(
          {...THREE, setting},
          (action) => this.isLead(action) || (isEvent(action) && isUsual(action) && this.lacksLines),
        ),
        1,
      );
    yield* this.take(1, this.lacksFunctions ? PARTS_BETWEEN_SURVEYS : PARTS_BEFORE_RARE_SURVEYS);
    yield* this.planUnreached(settings);
    this.isPlanComplete = true;
    yield* this.take(RANK_MAX, Number.POSITIVE_INFINITY);
  }

  private partOf(units: readonly Unit[]): Part {
    const {reaches, places, planned, isPlanComplete, hasSurveyedPeers} = this;
    return {
      units,
      reaches,
      places,
      planned,
      isPlanComplete,
      hasSurveyedPeers,
      surveyCost: this.build.cost + (this.baseline?.cost ?? 0),
    };
  }

  /** At least one, so that the campaign hears of each survey, and can make long runs between two. The rest waits. */
  private *take(rankMax: number, countMax = PARTS_BETWEEN_SURVEYS): Generator<Part> {
    for (let count = 0; count < countMax; count++) {
      const units = this.waiting.take(PART_COST, rankMax);
      if (units.length === 0 && count > 0) return;
      yield this.partOf(units);
    }
  }

  private get unreached(): Line[] {
    const reached = new Set(this.reaches.flatMap(({lines}) => lines.map(({line}) => line)));
    return [...this.places.values()].filter(
      ({name, distance}) => (distance === 'changed' || !this.isAimed) && !reached.has(name),
    );
  }

  private get lacksLines(): boolean {
    return this.unreached.length > 0;
  }

  /** No setting leads to the handling of an error. Without a diff, no line is known to be that. */
  private get lacksUsualLines(): boolean {
    const unreached = new Set(this.unreached.map(({name}) => name));
    let handlesError = false;
    for (const {file, line, text = ''} of this.change?.diff?.lines ?? []) {
      const name = nameOfLine({file, line});
      if (!unreached.has(name)) handlesError = /err\w* != nil/i.test(text);
      else if (handlesError || /^return .*\berr/i.test(text)) unreached.delete(name);
    }
    return unreached.size > 0;
  }

  /** The changed functions of which no line was reached. */
  private get unreachedFunctions(): Set<string> {
    const reached = new Set(this.reaches.flatMap(({lines}) => lines.map(({line}) => this.places.get(line)?.function)));
    return new Set(this.unreached.map((line) => line.function).filter((name) => !reached.has(name)));
  }

  private get lacksFunctions(): boolean {
    return this.unreachedFunctions.size > 0;
  }

  /** Those that execute a changed line, or may lead to one that nothing has reached. */
  private nearChange(reaches: readonly Reach[]): readonly Reach[] {
    if (!this.isAimed) return reaches;
    const changed = [...this.places.values()].filter(({distance}) => distance === 'changed');
    const covered = new Set(changed.map((line) => line.function));
    for (const line of this.unreached) covered.delete(line.function);
    const counts = (line: Line | undefined): boolean =>
      line?.distance === 'changed' || (line?.distance === 'function' && !covered.has(line.function));
    return reaches.filter(({lines}) => lines.some(({line}) => counts(this.places.get(line))));
  }

  private pathOf({site, action, at, lines}: Reach): string {
    const own = lines.map(({line}) => line).filter((name) => !this.isAimed || isAimedAt(this.places.get(name) as Line));
    return `${site.memberCount} ${action.name} ${at} ${[...new Set(own)].sort()}`;
  }

  private isOfReachedKind({kind}: Action): boolean {
    return this.reachedKinds.has(kind);
  }

  private isVariant(action: Action): boolean {
    return !isUsual(action) && !isEvent(action) && this.isOfReachedKind(action);
  }

  private isLead({name}: Action): boolean {
    return this.chosen.some(({reach}) => reach.action.name === name);
  }

  private surveyOf(site: Site, isWanted: (action: Action) => boolean): Reach[] {
    return survey(this.build, site, this.catalog.at(site).filter(isWanted), [...this.places.keys()]);
  }

  /** Plans the experiments for what a survey has found. `least`: the rank of those at lines that were reached before. */
  private plan(found: readonly Reach[], least = 0): void {
    const {catalog, places} = this;
    const unreached = new Set(this.unreached.map(({name}) => name));
    this.reaches = [...this.reaches, ...found];
    const aimed = this.nearChange(found);
    this.reachedKinds = new Set(this.nearChange(this.reaches).map(({action}) => action.kind));
    const leads = this.leads.choose(
      aimed,
      places,
      this.isAimed ? {rankMax: 2, countMax: 5} : {rankMax: 0, countMax: 0},
    );
    const near = nearActions(this.reaches, places);
    const units = [
      ...this.unitsOfEvents(aimed, leads, least),
      ...this.unitsOfEach(aimed, (reach) => (reach.lines.some(({line}) => unreached.has(line)) ? 0 : least)),
      ...leads.flatMap((lead) => {
        const {reach, rank, rankOf} = lead;
        // A setting that does not change the path seldom changes the races on it.
        const delay = Number(this.chosen.some((other) => this.pathOf(other.reach) === this.pathOf(reach)));
        const own = distinctPlaces(reach, places).map((place) => ({
          ...place,
          rank: delay + (this.isAimed ? place.rank : place.hit - 1) + Math.min(...place.alike.map(rankOf)),
        }));
        return [
          ...(rank === 0 && this.isAimed ? unitsOfErrors(reach, own, this.unreached, {places, catalog}) : []),
          ...unitsOfPairs(reach, own, usualSeconds(reach, catalog, near)),
          ...unitsOfRecovery(reach, rank, catalog),
          ...(this.isAimed ? this.unitsOfTimers(lead) : []),
        ];
      }),
      ...this.reversed(found, leads),
    ].filter(({rank, sequences}) => rank <= RANK_MAX && sequences.length > 0);
    this.chosen.push(...leads);
    this.add(units);
  }

  private add(units: readonly Unit[]): void {
    this.planned = [...this.planned, ...units];
    for (const unit of units) this.waiting.add(unit);
  }

  /** They come first if the change may concern time. A timer that the change needs is also tried with a long value. */
  private unitsOfTimers({reach, rank}: Lead): Unit[] {
    const {site} = reach;
    const isOfTime = this.change?.diff?.lines.some(({text = ''}) => OF_TIME.test(text)) !== false;
    const isNeeded = rank === 0 && timerUsOf(site.setting) > 0 && site.setting.length <= NEEDED_OPTIONS_MAX;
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
    return [...(this.isAimed ? events.values() : [])].flatMap((own) => {
      const {action} = own[0] as Reach;
      // Kills, power cuts and restarts all lead to the same start.
      const kind = action.kind !== 'snapshot' && own.some(isStart) ? 'start' : action.kind;
      const isBest = leads.some(({rank, reach}) => rank === 0 && reach.action === action);
      const rank = isBest ? 0 : least + action.rank + Number(kinds.has(kind));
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
      const isRepeated = this.isAimed && own.some(isStart);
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
    if (!this.isAimed || seconds.length === 0) return [];
    const others = this.neighbours.choose(
      found.filter(({action}) => !isEvent(action)),
      this.places,
      {rankMax: 0, countMax: 0},
    );
    return others.flatMap(({reach, rankOf}) => {
      const own = distinctPlaces(reach, this.places)
        .filter(({alike}) => alike.some((name) => rankOf(name) === 0 && !isAimedAt(this.places.get(name) as Line)))
        .map((place) => ({...place, rank: Math.max(1, place.rank - 1)}));
      return unitsOfPairs(reach, own, (member) =>
        seconds.map(
          ({reach: {action}}) => [action, Number(rankOfMeeting(action, reach.action, member) > RANK_MAX)] as const,
        ),
      );
    });
  }

  private planSettings(settings: readonly Setting[], base: Site): void {
    for (const setting of settings) {
      const site = {...base, setting};
      const unreached = new Set(this.unreached.map(({name}) => name));
      const isWanted = (action: Action): boolean =>
        this.isLead(action) ||
        (isUsual(action) &&
          (this.lacksFunctions || (this.lacksLines && (isEvent(action) || this.isOfReachedKind(action)))));
      const found = this.surveyOf(site, isWanted);
      const newsOf = ({lines}: Reach): string[] => lines.map(({line}) => line).filter((name) => unreached.has(name));
      const [best] = found.toSorted((a, b) => newsOf(b).length - newsOf(a).length);
      if (best !== undefined && newsOf(best).length > 0 && setting.length > 1 && this.isAimed) {
        // Other options add noise to the outcomes, and a reader wants to know the one that matters.
        const reachWith = (smaller: Setting, actions: readonly Action[]): Reach[] =>
          survey(this.build, {...base, setting: smaller}, actions, [...this.places.keys()]);
        const isEnough = (smaller: Setting): boolean =>
          new Set(reachWith(smaller, [best.action]).flatMap(newsOf)).size >= new Set(newsOf(best)).size;
        const news = [...new Set(found.filter((reach) => newsOf(reach).length > 0).map(({action}) => action))];
        this.plan(
          reachWith(narrowed(setting, isEnough, NARROWING_TRIALS), [
            best.action,
            ...news.filter((one) => one !== best.action).slice(0, VARIANTS_AT_ONCE / 4),
          ]),
        );
      } else this.plan(found, 1);
    }
  }

  /** Rarer actions and settings, and then the way to the errors whose handling has changed. */
  private *planUnreached({mentioned, groups, limits}: Settings): Generator<Part> {
    if (!this.lacksLines) return;
    if (this.isAimed && this.lacksUsualLines) {
      this.planLargeValues();
      yield* this.take(0);
    }
    const {lacksFunctions} = this;
    const isOfEvents = lacksFunctions || this.chosen.some(({reach}) => isEvent(reach.action));
    const isNew = (action: Action): boolean =>
      !isUsual(action) && (isEvent(action) ? isOfEvents : lacksFunctions && !this.isOfReachedKind(action));
    this.plan(this.surveyOf(ONE, isNew), 2);
    if (isOfEvents && this.lacksLines)
      this.plan(
        this.surveyOf(
          THREE,
          (action) => isNew(action) && isEvent(action) && (action.rank === 1 || action.usesUpCluster === true),
        ),
        2,
      );
    yield* this.take(1);
    if (this.lacksUsualLines) this.planSettings([...mentioned.slice(0, 1), ...groups], THREE);
    yield* this.take(1);
    if (this.lacksLines) this.planLimits(limits);
    yield* this.take(1);
    if (!this.isAimed) return;
    const approaches = approachesTo(this.build.side.build, this.unreachedFunctions, this.places).filter(
      ({name}) => this.places.get(name)?.distance !== 'changed',
    );
    if (approaches.length === 0) return;
    this.places = new Map([...this.places, ...approaches.map((line) => [line.name, line] as const)]);
    for (const site of [ONE, THREE]) this.plan(this.surveyOf(site, isUsual), 1);
  }

  /** The actions that come nearest to the unreached lines, among values above etcd's limits of size. */
  private planLargeValues(): void {
    const unreached = new Set(this.unreached.map(({name}) => name));
    const near = nearActions(this.reaches, this.places);
    const kinds = new Set(this.reaches.flatMap(({action}) => (near.has(action.name) ? [action.kind] : [])));
    const actions = this.catalog
      .at(ONE)
      .filter((action) => action.rank === 0 && (this.isLead(action) || kinds.has(action.kind)))
      .slice(0, LARGE_ACTIONS_MAX);
    const found = survey(this.build, ONE, actions.map(withLargeValues), [...this.places.keys()]);
    this.plan(
      found.filter(({lines}) => lines.some(({line}) => unreached.has(line))),
      1,
    );
  }

  private planLimits(limits: readonly Setting[]): void {
    for (const setting of limits) {
      const unreached = new Set(this.unreached.map(({name}) => name));
      const found = this.surveyOf(
        {...ONE, setting},
        (action) => this.isLead(action) || /each key$|100 kB\)$/.test(action.name),
      );
      if (found.some(({lines}) => lines.some(({line}) => unreached.has(line)))) this.plan(found, 2);
    }
  }
}

/** The surveys take many seconds, and give the same result each time. */
let kept: {readonly key: string; readonly schedule: Schedule} | undefined;

export function scheduleOf({build, baseline, change, hasExemptions, plant}: Subject): Schedule {
  const task = {build, baseline, change, hasExemptions, plant};
  const key = JSON.stringify(task);
  if (kept?.key !== key) kept = {key, schedule: new Schedule(labsOf(task), change)};
  return kept.schedule;
}
