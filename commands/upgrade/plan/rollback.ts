// commands/upgrade/plan/rollback.ts: how long a move can be rolled back, and the commands that do it.

import {prose} from '../../../deployment/plan/lines.ts';
import {COPY_IF_BROKEN} from '../../../deployment/plan/recover-first.ts';
import type {State} from '../../../deployment/plan/states.ts';
import type {Move, WayBack} from '../../../deployment/steps/steps.ts';
import type {PlanLine} from '../../../reports/upgrade/upgrade-page.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {ALL_HEALTHY} from './cluster-commands.ts';
import type {Draft, Item} from './numbered.ts';
import {heading} from './numbered.ts';
import {NEW_URLS} from './set-up.ts';

const has = ({waysBack}: Move, ...kinds: readonly WayBack['kind'][]): boolean =>
  waysBack.some(({kind}) => kinds.includes(kind));

export const canRollBack = (move: Move): boolean => has(move, 'old-binary', 'cancel-downgrade');
export const hasPointOfNoReturn = (move: Move): boolean => has(move, 'downgrade-job', 'restore-backup');

/** The numbers of the parts of the plan that have the commands. */
export interface UndoParts {
  readonly rollback: number;
  readonly restore: number;
}

/** What an operator must know before the move. */
export function limitLines(move: Move, isReplaced: boolean, {rollback, restore}: UndoParts): PlanLine[] {
  const {from, release: to} = move;
  const last = isReplaced ? `the last member of ${from} is removed` : `the last member has joined with ${to}`;
  // Only a leader that reaches all members raises it. etcd: decideClusterVersion.
  const noReturn = canRollBack(move)
    ? `Point of no return: the cluster version becomes ${minorOf(to)}, a few seconds after ${last}. Until then, part ${rollback} rolls back.`
    : `Point of no return: the first start of ${to}.`;
  const restoring = `restore the backup (part ${restore}), which loses all later writes`;
  const textsOf = (way: WayBack): string[] => {
    switch (way.kind) {
      case 'old-binary':
        return way.until === 'any-time' ? [`Part ${rollback} rolls this back, at any time.`] : [];
      case 'cancel-downgrade':
        return [];
      case 'upgrade-again':
        return [`Part ${rollback} rolls this back, until ${last}. Afterwards, returning is an ordinary upgrade.`];
      case 'downgrade-job':
        return [
          noReturn,
          `Afterwards, downgrade (etcdsim upgrade --from ${to} --to ${from} --steps), or ${restoring}.`,
        ];
      case 'restore-backup': {
        const or =
          way.or === undefined ? '' : `, or use ${way.or} or a newer 3.4 with --next-cluster-version-compatible`;
        return [noReturn, `Afterwards, ${restoring}${or}.`];
      }
    }
  };
  return move.waysBack.flatMap(textsOf).map(prose);
}

/** An old release exits on the data of a cluster with the new version. */
const statesToGoBack = (move: Move): State[] => {
  const minors = [minorOf(move.from), minorOf(move.release)];
  const isInTime: State[] = hasPointOfNoReturn(move) ? [['is_still', ...minors]] : [];
  return [...isInTime, ['none_runs_other', ...new Set(minors)]];
};

const cancel = (command: string): string => `within 'the end of the downgrade' on_each ${command}`;

export interface Rollback {
  readonly title: string;
  /** Those that have moved, if that is known. */
  readonly members?: readonly string[];
  readonly isReplaced: boolean;
  /** What brings one member back. */
  readonly turn: readonly Item[];
}

export function rollbackPart(move: Move, {title, members, isReplaced, turn}: Rollback): Draft {
  const {from, release: to} = move;
  const hasJob = has(move, 'cancel-downgrade');
  const order = members === undefined ? 'in reverse order' : 'beginning with one that is down';
  const states = statesToGoBack(move);
  return {
    title: `${title}: return to ${from} and keep the data`,
    items: [
      prose(
        isReplaced
          ? `These commands were not simulated. If a new member does not start, copy its data directory, start it with etcd ${from} and an empty one, and finish its turn. ${COPY_IF_BROKEN}`
          : 'These commands were not simulated. If the cluster has lost its quorum, continue with the next member while a command waits.',
      ),
      ...(hasJob ? [heading('On one machine'), cancel('if_serving cancel_job')] : []),
      {...heading(`For each member that was given ${to}, ${order}`, members), states: isReplaced ? [] : states},
      // Once a new member has joined, its turn must end whatever the cluster's version is.
      ...(isReplaced ? [NEW_URLS, ...states.map((state) => ({from: state}))] : []),
      ...turn,
      ...(isReplaced ? [heading("On each member's machine, after the last one"), NEW_URLS] : []),
      {...heading('After the last member'), states: [['all_run', minorOf(from)]]},
      ALL_HEALTHY,
      // At first, no member that knows the job may have been serving.
      ...(hasJob ? [cancel('cancel_job')] : []),
      {leaves: ['has_cluster_version', minorOf(from)]},
    ],
  };
}
