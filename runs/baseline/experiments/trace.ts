// runs/baseline/experiments/trace.ts: finds out which moves reach which lines, by making them on the build with those lines traced.
import {HITS_MAX, type ReachedLine} from '../../../cluster/probes/experiments/line-traps.ts';
import {SETTLE} from '../../../scenarios/search/space/moves.ts';
import type {Action} from './actions/action.ts';
import type {Draft, Site} from './draft.ts';
import type {Lab, Result} from './lab.ts';

/** What one move of an action reaches, also in the background. */
export interface Trace {
  readonly site: Site;
  readonly action: Action;
  readonly at: number;
  /** In the order of their first hits. */
  readonly lines: readonly ReachedLine[];
}

/** The same on every thread and machine, so that all of them divide the same experiments. */
export const TRACE_SEED = 1;

export function joinedLines(parts: readonly (readonly ReachedLine[])[]): ReachedLine[] {
  const byPlace = Map.groupBy(parts.flat(), ({line, member}) => `${line} ${member}`);
  return [...byPlace.values()].map((all) => ({
    ...(all[0] as ReachedLine),
    hitCount: Math.min(
      HITS_MAX,
      all.reduce((sum, {hitCount}) => sum + hitCount, 0),
    ),
  }));
}

/** `result`: of a draft with the moves of its actions, and then a pause. */
function tracesIn({site, actions}: Draft, {reached}: Pick<Result, 'reached'>): Trace[] {
  const moves = actions.flatMap((action) => action.moves.map((_, at) => ({action, at})));
  return moves.flatMap((move, index) => {
    const isLast = index === moves.length - 1 && actions.length === 1;
    const lines = joinedLines(reached.slice(index, isLast ? undefined : index + 1));
    return lines.length === 0 ? [] : [{site, ...move, lines}];
  });
}

/** Reads leave the past as it is, so those of one subject share an experiment. */
export function draftsOfEach(site: Site, actions: readonly Action[]): Draft[] {
  const reads = Map.groupBy(
    actions.filter(({isRead}) => isRead === true),
    ({subjects}) => subjects.join(),
  );
  const others = actions.filter(({isRead}) => isRead !== true).map((action) => [action]);
  return [...reads.values(), ...others].map((own) => ({
    site,
    actions: own,
    moves: [...own.flatMap(({moves}) => moves), SETTLE],
  }));
}

export function trace(lab: Lab, site: Site, actions: readonly Action[], lines: readonly string[]): Trace[] {
  const drafts = draftsOfEach(site, actions).map((draft): Draft => ({...draft, looks: 'none'}));
  const results = lab.run(drafts, {seed: TRACE_SEED, lines});
  return drafts.flatMap((draft, at) => tracesIn(draft, results[at] ?? {reached: []}));
}
