// runs/baseline/experiments/leads.ts: chooses, among the moves that reach some lines, a few that reach all of them in different ways.
import {groupBy} from '../../../base/group-by.ts';
import {costOf, isEvent} from './draft.ts';
import {isInitializer, type Line, type Places} from './places.ts';
import {nameOfSetting} from './settings.ts';
import type {Reach} from './survey.ts';

export interface Lead {
  readonly reach: Reach;
  /** How many better leads each of its lines has. */
  readonly rankOf: (line: string) => number;
  /** The lowest of those. */
  readonly rank: number;
}

const WEIGHTS: Readonly<Record<Line['distance'], number>> = {changed: 3, function: 1, file: 1, package: 1};
/** A second lead on a line is worth this part of the first. */
const REPEAT = 0.2;
/** A move that runs a line again meets several histories there. */
const LOOP_BONUS = 0.15;
/** An event that adds less than this part of the changed lines has mostly met a constructor, and its experiments cost the most. */
const MINOR_PART = 1 / 6;
/** The goroutines in which a line can run. A held write stops all other writes, but they overtake a held read or watch. */
const ROLES = ['write', 'read', 'watch', 'composite'] as const;
type Role = (typeof ROLES)[number];

export class Leads {
  /** The leads of each line and role: in all clusters, and in each kind of them. */
  private readonly counts = new Map<string, number>();
  private readonly kinds = new Set<string>();
  private readonly isWanted: (line: Line) => boolean;

  /** `isWanted`: the lines that need leads. */
  constructor(isWanted: (line: Line) => boolean) {
    this.isWanted = isWanted;
  }

  /** At most `countMax` that reach no new line, with ranks up to `rankMax`. */
  choose(
    reaches: readonly Reach[],
    places: Places,
    {rankMax, countMax}: {readonly rankMax: number; readonly countMax: number},
  ): Lead[] {
    const left = reaches
      .map((reach) => ({reach, lines: this.wantedIn(reach, places)}))
      .filter(({lines}) => lines.length > 0);
    const changedCount = new Set(left.flatMap(({lines}) => lines.map(({line}) => line).filter(isChanged))).size;
    const chosen: Lead[] = [];
    while (left.length > 0) {
      const worths = left.map(({reach, lines}) => this.worthOf(reach, lines));
      const [{reach, lines}] = left.splice(worths.indexOf(Math.max(...worths)), 1) as [(typeof left)[number]];
      const ranks = new Map(lines.map(({line}) => [line.name, this.rankOf(reach, line.name)]));
      const rank = Math.min(...ranks.values());
      if (
        rank > 0 &&
        (rank > rankMax || this.kinds.has(kindOf(reach)) || chosen.filter((one) => one.rank > 0).length >= countMax)
      )
        continue;
      for (const name of ranks.keys())
        for (const key of [lineKey(roleOf(reach), name), siteKey(reach, roleOf(reach), name)])
          this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
      this.kinds.add(kindOf(reach));
      const newCount = lines.filter(({line}) => isChanged(line) && ranks.get(line.name) === 0).length;
      const delay = Number(rank === 0 && isEvent(reach.action) && newCount < MINOR_PART * changedCount);
      chosen.push({reach, rank: rank + delay, rankOf: (name) => (ranks.get(name) ?? rank) + delay});
    }
    return chosen;
  }

  /** In another kind of cluster, a line that has leads gets another one soon. */
  private rankOf(reach: Reach, name: string): number {
    const role = roleOf(reach);
    const countOf = (keyOf: (one: Role) => string): number =>
      Math.max(...(role === 'composite' ? ROLES : [role]).map((one) => this.counts.get(keyOf(one)) ?? 0));
    const here = countOf((one) => siteKey(reach, one, name));
    return here + Number(countOf((one) => lineKey(one, name)) > here);
  }

  private wantedIn({lines}: Reach, places: Places): {readonly line: Line; readonly hitCount: number}[] {
    const own = new Map(lines.map(({line, hitCount}) => [line, hitCount]));
    return [...own].flatMap(([name, hitCount]) => {
      const line = places.get(name);
      return line !== undefined && this.isWanted(line) && !isInitializer(line) ? [{line, hitCount}] : [];
    });
  }

  private worthOf(reach: Reach, lines: readonly {readonly line: Line; readonly hitCount: number}[]): number {
    const {site, action} = reach;
    const gain = lines.reduce(
      (sum, {line, hitCount}) =>
        sum + WEIGHTS[line.distance] * (1 + LOOP_BONUS * hitCount) * REPEAT ** this.rankOf(reach, line.name),
      0,
    );
    const cost = costOf({site, actions: [action], moves: action.moves});
    // What changes the state has more to get wrong, and a single request can meet more than a composite action can.
    const prior =
      (isEvent(action) ? 0.6 : {write: 1, watch: 1, read: 0.9, composite: 0.3}[roleOf(reach)]) *
      (1 - 0.05 * action.rank) *
      (this.kinds.has(kindOf(reach)) ? 0.5 : 1);
    return (gain * prior) / cost ** 0.25;
  }
}

const clusterOf = ({site}: Reach): string => `${site.memberCount} ${nameOfSetting(site.setting)}`;
const isChanged = ({distance}: Line): boolean => distance === 'changed';

/** Locks, elections and events make requests of their own. So they lead only at lines that no single request reaches. */
function roleOf({action}: Reach): Role {
  if (isEvent(action) || action.subjects.includes('locks')) return 'composite';
  return action.isRead === true ? 'read' : action.kind.startsWith('Watch/') ? 'watch' : 'write';
}

const lineKey = (role: Role, line: string): string => `${role} ${line}`;
const siteKey = (reach: Reach, role: Role, line: string): string => `${clusterOf(reach)} ${lineKey(role, line)}`;
const kindOf = (reach: Reach): string => `${clusterOf(reach)} ${reach.action.kind}`;

/** A line that more kinds of actions reach is on a common path. */
const KINDS_OF_RARE_LINE = 3;

/** The names of the usual actions that reach a line in a changed file which few others do. They may share its locks and data. */
export function nearActions(reaches: readonly Reach[], places: Places): Set<string> {
  const hits = reaches
    .filter(({action}) => action.rank === 0)
    .flatMap(({action, lines}) => lines.map(({line}) => ({action, line})))
    .filter(({line}) => places.get(line)?.distance !== 'package');
  const rare = [...groupBy(hits, ({line}) => line).values()].filter(
    (own) => new Set(own.map(({action}) => action.kind)).size <= KINDS_OF_RARE_LINE,
  );
  // One of each kind is enough for a line.
  return new Set(
    rare.flatMap((own) => [...groupBy(own, ({action}) => action.kind).values()].map(([hit]) => hit?.action.name ?? '')),
  );
}
