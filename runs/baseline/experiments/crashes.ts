// runs/baseline/experiments/crashes.ts: the experiments for a change to code that runs at a start. It must cope with all that a crash can
// leave, so a member is killed before each rename, removal and sync of the actions that write files.
import type {Action} from './actions/action.ts';
import {type Catalog, isCrash, killsAfterCommit, takesDown} from './actions/catalog.ts';
import {ONE, type Site, THREE} from './draft.ts';
import type {Lab} from './lab.ts';
import {diskLinesOf} from './places.ts';
import {type ExperimentSet, setsOfPairs} from './sets.ts';
import {type Trace, trace} from './trace.ts';

export function isStart({action, at}: Trace): boolean {
  const move = action.moves[at];
  return move?.do === 'step' ? move.step.kind === 'start' : move?.do === 'heal' && action.moves.some(isCrash);
}

/** On three members, only what one alone cannot do. */
const writesFiles = ({kind, rank, moves, usesUpCluster}: Action, {memberCount}: Site): boolean =>
  rank === 0 &&
  !moves.some(isCrash) &&
  (memberCount === 1 ? /^snapshot$|Defragment|Compact/.test(kind) : kind === 'snapshot' && usesUpCluster === true);

export function setsOfCrashes(build: Lab, catalog: Catalog): ExperimentSet[] {
  const lines = diskLinesOf(build.side.build);
  const seen = new Set<string>();
  return [ONE, THREE].flatMap((site) => {
    const actions = catalog.at(site);
    const killsOf = (member: string): (readonly [Action, number])[] =>
      actions.flatMap((one) =>
        killsAfterCommit(one) && one.rank < 2 && takesDown(one, member) ? [[one, 0] as const] : [],
      );
    const wanted = actions.filter((action) => writesFiles(action, site));
    return trace(build, site, wanted, lines).flatMap((traced) =>
      traced.lines
        .filter(({line}) => !seen.has(line) && seen.add(line))
        .flatMap(({line, member, hitCount}) => {
          // Work in batches is half done at its last hits, and has not begun at its first.
          const hits = [...new Set([1, hitCount])];
          const places = hits.map((hit) => ({line, member, hit, alike: [], distance: 0}));
          return setsOfPairs(traced, places, killsOf);
        })
        // Its sequences do not reach the change at the start that matters.
        .map((set) => ({...set, sequences: set.sequences.slice(0, 1), lines: []})),
    );
  });
}
