// scenarios/audit/parts.ts: divides an audit into parts, so that a failed one can be shrunk. Without any part, the audit
// still knows the right result of all others. A plan that lists parts has what each has drawn, so a part sends the same
// with every seed, and whichever parts come before it.
// Guarantee: an audit without a list draws the same as from its stream of random numbers alone.

import type {Fiber} from '../../base/env/fiber.ts';
import {Random} from '../../base/random.ts';
import type {AuditDraw, AuditParts} from '../../cluster/setup/steps/audit-settings.ts';

const ROOT = 'audit';

interface Scope {
  readonly path: string;
  /** How many parts of each name have begun in it. */
  readonly counts: Map<string, number>;
  drawCount: number;
}

const newScope = (path: string): Scope => ({path, counts: new Map(), drawCount: 0});
const numberIn = (draw: AuditDraw): number => (typeof draw === 'number' ? draw : draw[0]);

export class Parts extends Random {
  private readonly source: Random;
  private readonly listed: AuditParts | undefined;
  private readonly made: AuditParts | undefined;
  private scope = newScope(ROOT);

  /** `listed` undefined: all parts are made, with draws from `source`. `made` gets those that begin. */
  constructor(source: Random, listed: AuditParts | undefined, made: AuditParts | undefined) {
    super('draws that no part lists');
    this.source = source;
    this.listed = listed;
    this.made = made;
    if (made !== undefined) made[ROOT] = [];
  }

  /** Requests that can be omitted. False: they were. A fiber that runs beside the audit must not begin a part. */
  *optional(name: string, make: () => Fiber<unknown>): Fiber<boolean> {
    const path = this.next(name);
    if (path !== undefined) yield* this.inside(path, make);
    return path !== undefined;
  }

  /** A part for each entry, in their order. */
  *each(parts: Readonly<Record<string, () => Fiber<unknown>>>): Fiber<void> {
    for (const [name, make] of Object.entries(parts)) yield* this.optional(name, make);
  }

  /** A piece of a request that can be omitted: the list has one item or none. */
  piece<T>(name: string, draw: () => T): T[] {
    const path = this.next(name);
    if (path === undefined) return [];
    const outer = this.enter(path);
    const drawn = draw();
    this.scope = outer;
    return [drawn];
  }

  /** For a part that draws nothing. */
  keeps(name: string): boolean {
    return this.piece(name, () => true).length > 0;
  }

  /** Requests that are never omitted. Their draws stay apart from those around them. */
  needed(name: string, make: () => Fiber<unknown>): Fiber<void> {
    return this.inside(`${this.scope.path}/${name}`, make);
  }

  /** What the first round does, whichever round is the first that remains. */
  opening(make: () => Fiber<unknown>): Fiber<void> {
    return this.inside(`${ROOT}/opening`, make);
  }

  /** The path of the next part or call of this kind, which stays the same if other parts are omitted. */
  nameOfNext(kind: string): string {
    const {path, counts} = this.scope;
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    return `${path}/${kind} ${count}`;
  }

  override below(countMax: number): number {
    if (this.listed === undefined) return this.noted(this.source.below(countMax));
    const draw = this.listedDraw();
    return this.noted(draw === undefined ? super.below(countMax) : numberIn(draw) % countMax);
  }

  /** A member or a user stays the same if the list has lost others. */
  override pick<T>(items: readonly T[]): T {
    const draw = this.listedDraw();
    const same = typeof draw === 'object' ? items.indexOf(draw[1] as T) : -1;
    const item = same < 0 ? super.pick(items) : (items[this.noted(same)] as T);
    if (typeof item === 'string') this.made?.[this.scope.path]?.splice(-1, 1, [items.indexOf(item), item]);
    return item;
  }

  /** Weights can depend on what was omitted, so the draw is the place of the item. */
  override pickWeighted<T>(items: readonly {readonly item: T; readonly weight: number}[]): T {
    const places = items.map(({weight}, item) => ({weight, item}));
    const possible = places.filter(({weight}) => weight > 0);
    const draw = this.listedDraw();
    const place =
      this.listed === undefined
        ? this.source.pickWeighted(places)
        : ((possible.find(({item}) => item === draw) ?? possible[0])?.item ?? 0);
    return items[this.noted(place)]?.item as T;
  }

  private listedDraw(): AuditDraw | undefined {
    return this.listed?.[this.scope.path]?.[this.scope.drawCount];
  }

  private noted(draw: number): number {
    this.scope.drawCount++;
    this.made?.[this.scope.path]?.push(draw);
    return draw;
  }

  /** The path of the next part with this name; undefined: it is omitted. */
  private next(name: string): string | undefined {
    const own = this.nameOfNext(name);
    return this.listed === undefined || own in this.listed ? own : undefined;
  }

  /** Returns the scope that it leaves. */
  private enter(path: string): Scope {
    const outer = this.scope;
    this.scope = newScope(path);
    if (this.made !== undefined) this.made[path] = [];
    return outer;
  }

  private *inside(path: string, make: () => Fiber<unknown>): Fiber<void> {
    const outer = this.enter(path);
    try {
      yield* make();
    } finally {
      this.scope = outer;
    }
  }
}
