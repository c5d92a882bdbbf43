// runs/baseline/experiments/triggers.ts: chooses, among the actions that execute some lines, a few that execute all of them in
// different ways.

import type {Action} from './actions/action.ts';
import {costOf, isEvent, type Site} from './draft.ts';

export interface Candidate {
  readonly site: Site;
  readonly action: Action;
  /** Lines and functions. */
  readonly names: readonly string[];
}

export interface Trigger extends Candidate {
  /** 0: it is the first of its role at one of its lines. 1: it is another RPC or event, or in a larger cluster. */
  readonly distance: 0 | 1;
}

/** For each size of cluster. Further triggers mostly meet the same races, and each adds hundreds of experiments. */
const SECOND_CHOICES_MAX = 6;

/** A held write stops all other writes, but they overtake a held read or watch. Locks and events make requests of their own. */
function roleOf(action: Action): 'write' | 'read' | 'watch' | 'composite' {
  if (isEvent(action) || action.subjects.includes('locks')) return 'composite';
  if (action.isRead === true) return 'read';
  return action.kind.startsWith('Watch/') ? 'watch' : 'write';
}

/** The plainest cluster first, and in it the usual request that executes the most, on the most keys. */
function plainestFirst(a: Candidate, b: Candidate): number {
  const keysOf = ({site, action, names}: Candidate): number[] => [
    Number(site.setting.length > 0),
    Number(roleOf(action) === 'composite'),
    site.memberCount,
    -names.length,
    action.rank,
    Number(action.meetsAllKeys !== true),
    costOf({site, actions: [action], moves: action.moves}),
  ];
  const other = keysOf(b);
  return (
    keysOf(a)
      .map((key, at) => key - (other[at] as number))
      .find((gap) => gap !== 0) ?? 0
  );
}

/** It remembers its choices, so that a second call adds only what is new. */
export class TriggerChoice {
  private readonly covered = new Set<string>();
  private readonly kinds = new Set<string>();
  /** By the size of the cluster. */
  private readonly secondCounts = new Map<number, number>();

  choose(candidates: readonly Candidate[]): Trigger[] {
    const {covered, kinds} = this;
    const triggers: Trigger[] = [];
    for (const one of candidates.toSorted(plainestFirst)) {
      const {site, action, names} = one;
      const role = roleOf(action);
      // A composite action, or another setting, is worth its cost only at a line that nothing plainer executes.
      const needsNewLine = role === 'composite' || site.setting.length > 0;
      const isFirst = names.some((name) => !covered.has(needsNewLine ? name : `${role} ${name}`));
      const kind = `${site.memberCount} ${action.kind}`;
      const secondCount = this.secondCounts.get(site.memberCount) ?? 0;
      const isSecond = !kinds.has(kind) && site.setting.length === 0 && secondCount < SECOND_CHOICES_MAX;
      if (!isFirst && !isSecond) continue;
      for (const name of names) covered.add(name).add(`${role} ${name}`);
      kinds.add(kind);
      if (!isFirst) this.secondCounts.set(site.memberCount, secondCount + 1);
      triggers.push({...one, distance: isFirst ? 0 : 1});
    }
    return triggers;
  }
}
