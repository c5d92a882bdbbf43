// runs/baseline/differential/script.ts: one experiment of the differential test, in parts that can be removed one by one.
import {disturbs, type FailedCall, isUnseen, type Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {HEAL, SETTLE} from '../../../scenarios/search/space/moves.ts';
import type {Action} from '../experiments/actions/action.ts';
import type {Draft, Site} from '../experiments/draft.ts';
import {type ServerStart, startOfServer} from './server-start.ts';

export interface Script extends Pick<Draft, 'site' | 'looks'> {
  /** They bring the cluster into a state, or start a program that the actions need. */
  readonly setup?: readonly Action[] | undefined;
  /** A further etcd with other settings. It follows the set-up. */
  readonly server?: ServerStart | undefined;
  /** One after the other. Their names differ. */
  readonly actions: readonly Action[];
  /** `move` counts within the last action. */
  readonly failedCall?: FailedCall | undefined;
}

/** An action that has executed changed code. */
export interface Execution {
  readonly site: Site;
  readonly action: Action;
  /** Changed lines as `file.go:12`, and changed functions. */
  readonly names: readonly string[];
}

export const allActionsOf = ({setup = [], server, actions}: Script): Action[] => [
  ...setup,
  ...(server === undefined ? [] : [startOfServer(server)]),
  ...actions,
];

/** For each move of the draft, except the last pause. */
export const actionsByMove = (script: Script): Action[] =>
  allActionsOf(script).flatMap((action) => action.moves.map(() => action));

export function draftOf(script: Script): Draft {
  const {site, looks, failedCall, setup = []} = script;
  const actions = allActionsOf(script);
  const moves: Move[] = [...actions.flatMap((action) => action.moves), SETTLE];
  if (failedCall === undefined) {
    // What a fault has left would show in the log and the metrics of later experiments.
    const isAlone = setup.some((action) => action.moves.some(disturbs));
    return {site, actions, moves, looks, isAlone, failsOnlyByCrash: moves.some(isUnseen)};
  }
  const move = moves.length - 1 - (actions.at(-1)?.moves.length ?? 0) + failedCall.move;
  return {
    site,
    actions,
    moves: [...moves, HEAL],
    looks,
    failedCall: {...failedCall, move},
    isAlone: true,
    failsOnlyByCrash: true,
  };
}
