// runs/baseline/experiments/schedule.ts: the systematic part of the search: which experiments are made, and in which order. Surveys of
// ever more expensive clusters alternate with the best experiments that they have led to.
// Guarantee: it is a function of the two builds and the change, so all threads, shards and workers have the same parts.
import {MissingProgram} from '../../../base/input-error.ts';
import type {Change} from '../change/change.ts';
import type {Action} from './actions/action.ts';
import {Catalog, withLargeValues} from './actions/catalog.ts';
import {isStart, unitsOfCrashes} from './crashes.ts';
import {isEvent, ONE, type Site, THREE} from './draft.ts';
import {type Lab, type Labs, labsOf} from './lab.ts';
import {nearActions} from './leads.ts';
import {approachesTo, type Line, placesOf} from './places.ts';
import {Planner, VARIANTS_AT_ONCE} from './planner.ts';
import type {Setting} from './settings.ts';
import {narrowed, type Settings, settingsOf} from './settings-search.ts';
import {type Reach, survey} from './survey.ts';
import {Surveyed} from './surveyed.ts';
import type {Subject} from './task.ts';
import {RANK_MAX, type Unit} from './units.ts';

/** About four CPU seconds, in the units of costOf(). */
const PART_COST = 4_000;
/** The next survey may lead to better experiments than those that are left. */
const PARTS_BETWEEN_SURVEYS = 3;
/** Before the surveys for lines that are still unreached, which take long and often find nothing. */
const PARTS_BEFORE_RARE_SURVEYS = 10;
const NARROWING_TRIALS = 14;
const LARGE_ACTIONS_MAX = 12;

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
  private readonly build: Lab;
  private readonly baseline: Lab | undefined;
  private readonly surveyed: Surveyed;
  private readonly planner: Planner;
  private isPlanComplete = false;
  private hasSurveyedPeers = false;
  private readonly parts: Part[] = [];
  private readonly rest: Iterator<Part>;

  constructor({build, baseline}: Labs, change: Change | undefined) {
    this.build = build;
    this.baseline = baseline;
    this.catalog = new Catalog([build.side, ...(baseline === undefined ? [] : [baseline.side])]);
    const places = placesOf(build.side.build, change);
    if (places.size === 0) throw new MissingProgram('experiments need a binary that was built with Go 1.18 or later');
    this.surveyed = new Surveyed(places, change);
    this.planner = new Planner(this.surveyed, this.catalog);
    this.rest = this.allParts();
  }

  get isAimed(): boolean {
    return this.surveyed.isAimed;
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
    this.planner.plan(this.surveyOf(ONE, isUsual));
    this.planner.plan(this.surveyOf(ONE, (action) => this.isVariant(action)));
    yield* this.take(0);
    // Code that one member runs mostly differs on three only in what can happen meanwhile.
    this.planner.plan(
      this.surveyOf(
        THREE,
        (action) => this.isLead(action) || (isUsual(action) && (this.surveyed.lacksFunctions || isEvent(action))),
      ),
    );
    this.hasSurveyedPeers = true;
    const needsPeers = this.planner.chosen.some(
      ({rank, reach}) => rank === 0 && reach.site === THREE && !isEvent(reach.action),
    );
    if (this.isAimed && this.surveyed.lacksLines && needsPeers)
      this.planner.plan(
        this.surveyOf(THREE, (action) => this.isVariant(action)),
        2,
      );
    this.planCrashes([ONE, THREE], () => true);
    yield* this.take(0);
    const settings = settingsOf(this.build, this.baseline, this.surveyed.change);
    this.planSettings([...settings.mentioned, ...settings.groups], ONE);
    // A setting that has led to the change on one member is the best guess for three.
    const needed = this.planner.chosen.filter(({rank, reach}) => rank === 0 && reach.site.setting.length > 0);
    const likely = needed.length > 0 ? needed.map(({reach}) => reach.site.setting) : settings.mentioned.slice(0, 1);
    for (const setting of new Set(this.isAimed ? likely : [])) {
      const site = {...THREE, setting};
      const wantsEvents = needed.length > 0 && this.surveyed.lacksLines;
      this.planner.plan(
        this.surveyOf(site, (action) => this.isLead(action) || (isEvent(action) && isUsual(action) && wantsEvents)),
        1,
      );
      this.planCrashes([site], (action) => !isEvent(action) && this.surveyed.isOfReachedKind(action));
    }
    yield* this.take(1, this.surveyed.lacksFunctions ? PARTS_BETWEEN_SURVEYS : PARTS_BEFORE_RARE_SURVEYS);
    yield* this.planUnreached(settings);
    this.isPlanComplete = true;
    yield* this.take(RANK_MAX, Number.POSITIVE_INFINITY);
  }

  private partOf(units: readonly Unit[]): Part {
    const {isPlanComplete, hasSurveyedPeers} = this;
    const {reaches, places} = this.surveyed;
    const {planned} = this.planner;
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
      const units = this.planner.waiting.take(PART_COST, rankMax);
      if (units.length === 0 && count > 0) return;
      yield this.partOf(units);
    }
  }

  private isVariant(action: Action): boolean {
    return !isUsual(action) && !isEvent(action) && this.surveyed.isOfReachedKind(action);
  }

  private isLead({name}: Action): boolean {
    return this.planner.chosen.some(({reach}) => reach.action.name === name);
  }

  private surveyOf(site: Site, isWanted: (action: Action) => boolean): Reach[] {
    return survey(this.build, site, this.catalog.at(site).filter(isWanted), [...this.surveyed.places.keys()]);
  }

  private planCrashes(sites: readonly Site[], isWanted: (action: Action) => boolean): void {
    if (this.planner.chosen.some(({rank, reach}) => rank === 0 && isStart(reach)))
      this.planner.add(unitsOfCrashes(this.build, this.catalog, sites, isWanted));
  }

  private planSettings(settings: readonly Setting[], base: Site): void {
    for (const setting of settings) {
      const site = {...base, setting};
      const newsOf = this.surveyed.finderOfNews();
      const isWanted = (action: Action): boolean =>
        this.isLead(action) ||
        (isUsual(action) &&
          (this.surveyed.lacksFunctions ||
            (this.surveyed.lacksLines && (isEvent(action) || this.surveyed.isOfReachedKind(action)))));
      const found = this.surveyOf(site, isWanted);
      const [best] = found.toSorted((a, b) => newsOf(b).length - newsOf(a).length);
      if (best !== undefined && newsOf(best).length > 0 && setting.length > 1 && this.isAimed) {
        // Other options add noise to the outcomes, and a reader wants to know the one that matters.
        const reachWith = (smaller: Setting, actions: readonly Action[]): Reach[] =>
          survey(this.build, {...base, setting: smaller}, actions, [...this.surveyed.places.keys()]);
        const isEnough = (smaller: Setting): boolean =>
          new Set(reachWith(smaller, [best.action]).flatMap(newsOf)).size >= new Set(newsOf(best)).size;
        const news = [...new Set(found.filter((reach) => newsOf(reach).length > 0).map(({action}) => action))];
        this.planner.plan(
          reachWith(narrowed(setting, isEnough, NARROWING_TRIALS), [
            best.action,
            ...news.filter((one) => one !== best.action).slice(0, VARIANTS_AT_ONCE / 4),
          ]),
        );
      } else this.planner.plan(found, 1);
    }
  }

  /** Rarer actions and settings, and then the way to the errors whose handling has changed. */
  private *planUnreached({mentioned, groups, limits}: Settings): Generator<Part> {
    if (!this.surveyed.lacksLines) return;
    if (this.isAimed && this.surveyed.lacksUsualLines) {
      this.planLargeValues();
      yield* this.take(0);
    }
    const {lacksFunctions} = this.surveyed;
    const isOfEvents = lacksFunctions || this.planner.chosen.some(({reach}) => isEvent(reach.action));
    const isNew = (action: Action): boolean =>
      !isUsual(action) && (isEvent(action) ? isOfEvents : lacksFunctions && !this.surveyed.isOfReachedKind(action));
    this.planner.plan(this.surveyOf(ONE, isNew), 2);
    if (isOfEvents && this.surveyed.lacksLines)
      this.planner.plan(
        this.surveyOf(
          THREE,
          (action) => isNew(action) && isEvent(action) && (action.rank === 1 || action.usesUpCluster === true),
        ),
        2,
      );
    yield* this.take(1);
    if (this.surveyed.lacksUsualLines) this.planSettings([...mentioned.slice(0, 1), ...groups], THREE);
    yield* this.take(1);
    if (this.surveyed.lacksLines) this.planLimits(limits);
    yield* this.take(1);
    if (!this.isAimed) return;
    const approaches = approachesTo(
      this.build.side.build,
      this.surveyed.unreachedFunctions,
      this.surveyed.places,
    ).filter(({name}) => this.surveyed.places.get(name)?.distance !== 'changed');
    if (approaches.length === 0) return;
    this.surveyed.addPlaces(approaches);
    for (const site of [ONE, THREE]) this.planner.plan(this.surveyOf(site, isUsual), 1);
  }

  /** The actions that come nearest to the unreached lines, among values above etcd's limits of size. */
  private planLargeValues(): void {
    const newsOf = this.surveyed.finderOfNews();
    const near = nearActions(this.surveyed.reaches, this.surveyed.places);
    const kinds = new Set(this.surveyed.reaches.flatMap(({action}) => (near.has(action.name) ? [action.kind] : [])));
    const actions = this.catalog
      .at(ONE)
      .filter((action) => action.rank === 0 && (this.isLead(action) || kinds.has(action.kind)))
      .slice(0, LARGE_ACTIONS_MAX);
    const found = survey(this.build, ONE, actions.map(withLargeValues), [...this.surveyed.places.keys()]);
    this.planner.plan(
      found.filter((reach) => newsOf(reach).length > 0),
      1,
    );
  }

  private planLimits(limits: readonly Setting[]): void {
    for (const setting of limits) {
      const newsOf = this.surveyed.finderOfNews();
      const found = this.surveyOf(
        {...ONE, setting},
        (action) => this.isLead(action) || /each key$|100 kB\)$/.test(action.name),
      );
      if (found.some((reach) => newsOf(reach).length > 0)) this.planner.plan(found, 2);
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
