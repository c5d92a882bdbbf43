// baseline/experiments/leads.ts: chooses, among the moves that reach some lines, a few that reach all of them in different ways.
import {groupBy} from '../../base/group-by.ts';
import {costOf, isEvent} from './draft.ts';
import type {Line, Places} from './places.ts';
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

export class Leads {
  private readonly counts = new Map<string, number>();
  /** The same for each kind of cluster. */
  private readonly siteCounts = new Map<string, number>();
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
      for (const name of ranks.keys()) {
        this.counts.set(lineKey(reach, name), (this.counts.get(lineKey(reach, name)) ?? 0) + 1);
        this.siteCounts.set(siteKey(reach, name), (this.siteCounts.get(siteKey(reach, name)) ?? 0) + 1);
      }
      this.kinds.add(kindOf(reach));
      chosen.push({reach, rank, rankOf: (name) => ranks.get(name) ?? rank});
    }
    return chosen;
  }

  /** In another kind of cluster, a line that has leads gets another one soon. */
  private rankOf(reach: Reach, name: string): number {
    const here = this.siteCounts.get(siteKey(reach, name)) ?? 0;
    return here + Number((this.counts.get(lineKey(reach, name)) ?? 0) > here);
  }

  private wantedIn({lines}: Reach, places: Places): {readonly line: Line; readonly hitCount: number}[] {
    const own = new Map(lines.map(({line, hitCount}) => [line, hitCount]));
    return [...own].flatMap(([name, hitCount]) => {
      const line = places.get(name);
      return line !== undefined && this.isWanted(line) ? [{line, hitCount}] : [];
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
    // What changes the state has more to get wrong, and a request can meet more than an event can.
    const prior =
      (action.isRead === true ? 0.9 : isEvent(action) ? 0.6 : 1) *
      (1 - 0.05 * action.rank) *
      (this.kinds.has(kindOf(reach)) ? 0.5 : 1);
    return (gain * prior) / cost ** 0.25;
  }
}

const clusterOf = ({site}: Reach): string => `${site.memberCount} ${nameOfSetting(site.setting)}`;
/** A held write stops all other writes. A read or a watch runs the same line in a goroutine of its own, which they overtake. */
const lineKey = ({action}: Reach, line: string): string =>
  `${action.isRead === true ? 'read' : action.kind.startsWith('Watch/') ? 'watch' : 'write'} ${line}`;
const siteKey = (reach: Reach, line: string): string => `${clusterOf(reach)} ${lineKey(reach, line)}`;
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
