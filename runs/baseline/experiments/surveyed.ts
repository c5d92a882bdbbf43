// runs/baseline/experiments/surveyed.ts: what the surveys have found so far, and which lines no action has reached yet.
import {nameOfLine} from '../../../sim/linux/stall-places.ts';
import type {Change} from '../change/change.ts';
import type {Action} from './actions/action.ts';
import {isAimedAt, isInitializer, type Line, type Places} from './places.ts';
import type {Reach} from './survey.ts';

export class Surveyed {
  readonly change: Change | undefined;
  /** False: no change is known, or only one of initial values, so all locks and channels among the places count. */
  readonly isAimed: boolean;
  /** Both are replaced and never changed, because each part keeps those of its time. */
  places: Places;
  reaches: readonly Reach[] = [];
  private reachedKinds: ReadonlySet<string> = new Set();

  constructor(places: Places, change: Change | undefined) {
    this.places = places;
    this.change = change;
    this.isAimed = [...places.values()].some((line) => isAimedAt(line) && !isInitializer(line));
  }

  add(found: readonly Reach[]): void {
    this.reaches = [...this.reaches, ...found];
    this.reachedKinds = new Set(this.nearChange(this.reaches).map(({action}) => action.kind));
  }

  addPlaces(lines: readonly Line[]): void {
    this.places = new Map([...this.places, ...lines.map((line) => [line.name, line] as const)]);
  }

  isOfReachedKind({kind}: Action): boolean {
    return this.reachedKinds.has(kind);
  }

  /** Gives the lines of a reach that are unreached at this moment. */
  finderOfNews(): (reach: Reach) => string[] {
    const unreached = new Set(this.unreached.map(({name}) => name));
    return ({lines}) => lines.map(({line}) => line).filter((name) => unreached.has(name));
  }

  get unreached(): Line[] {
    const reached = new Set(this.reaches.flatMap(({lines}) => lines.map(({line}) => line)));
    return [...this.places.values()].filter(
      ({name, distance}) => (distance === 'changed' || !this.isAimed) && !reached.has(name),
    );
  }

  get lacksLines(): boolean {
    return this.unreached.length > 0;
  }

  /** No setting leads to the handling of an error. Without a diff, no line is known to be that. */
  get lacksUsualLines(): boolean {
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
  get unreachedFunctions(): Set<string> {
    const reached = new Set(this.reaches.flatMap(({lines}) => lines.map(({line}) => this.places.get(line)?.function)));
    return new Set(this.unreached.map((line) => line.function).filter((name) => !reached.has(name)));
  }

  get lacksFunctions(): boolean {
    return this.unreachedFunctions.size > 0;
  }

  /** Those that execute a changed line, or may lead to one that nothing has reached. */
  nearChange(reaches: readonly Reach[]): readonly Reach[] {
    if (!this.isAimed) return reaches;
    const changed = [...this.places.values()].filter(({distance}) => distance === 'changed');
    const covered = new Set(changed.map((line) => line.function));
    for (const line of this.unreached) covered.delete(line.function);
    const counts = (line: Line | undefined): boolean =>
      line !== undefined &&
      !isInitializer(line) &&
      (line.distance === 'changed' || (line.distance === 'function' && !covered.has(line.function)));
    return reaches.filter(({lines}) => lines.some(({line}) => counts(this.places.get(line))));
  }

  pathOf({site, action, at, lines}: Reach): string {
    const own = lines.map(({line}) => line).filter((name) => !this.isAimed || isAimedAt(this.places.get(name) as Line));
    return `${site.memberCount} ${action.name} ${at} ${[...new Set(own)].sort()}`;
  }
}
