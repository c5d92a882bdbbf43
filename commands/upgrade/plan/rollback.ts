// commands/upgrade/plan/rollback.ts: how long a move can be rolled back, and the commands that do it.

import {clusterLines, onEach} from '../../../deployment/plan/client.ts';
import {prose, shell} from '../../../deployment/plan/lines.ts';
import {COPY_IF_BROKEN} from '../../../deployment/plan/recover-first.ts';
import type {Site} from '../../../deployment/plan/site.ts';
import type {Move, WayBack} from '../../../deployment/steps/steps.ts';
import {apiOf} from '../../../deployment/steps/steps.ts';
import type {PlanLine, PlanPart} from '../../../reports/upgrade/upgrade-page.ts';
import {isSince, minorOf} from '../../../server-core/release/release.ts';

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

/** Only members of 3.6 or newer report the job. One of 3.5 would cancel it too, but never answers the request. */
const MEMBERS_WITH_JOB = `with_job() { ${onEach(`ETCDCTL_ENDPOINTS=$url etcdctl endpoint status -w fields | grep -qx '"DowngradeEnabled" : true' && echo "$url"`)}; }`;
const CANCEL_JOB =
  'while url=$(with_job | tail -1); [ -n "$url" ]; do ETCDCTL_ENDPOINTS=$url etcdctl downgrade cancel; sleep 1; done';

export interface Rollback {
  /** Of the move's own part. */
  readonly number: number;
  readonly isReplaced: boolean;
  /** What brings one member back. */
  readonly turn: readonly PlanLine[];
}

export function rollbackPart(move: Move, {number, isReplaced, turn}: Rollback, site: Site): PlanPart {
  const {from, release: to} = move;
  const api = apiOf(from, to);
  const hasJob = has(move, 'cancel-downgrade');
  const isStillOld = `! ${onEach('get "$url/version"')} | grep -F '"etcdcluster":"${minorOf(to)}.'   # continue only if it prints no version`;
  const first = [...(hasPointOfNoReturn(move) ? [isStillOld] : []), ...(hasJob ? [MEMBERS_WITH_JOB, CANCEL_JOB] : [])];
  const version = {kind: 'check-cluster-version', version: `${minorOf(from)}.0`} as const;
  return {
    title: `Only to roll back part ${number}: return to ${from} and keep the data`,
    lines: [
      prose(
        isReplaced
          ? `These commands were not simulated. If a new member does not start, copy its data directory, start it with etcd ${from} and an empty one, and finish its turn. ${COPY_IF_BROKEN}`
          : 'These commands were not simulated. If the cluster has lost its quorum, continue with the next member while a command waits.',
      ),
      ...(first.length === 0 ? [] : [prose('On one machine:'), ...first.map(shell)]),
      prose(`For each member that was given ${to}, in reverse order:`),
      ...turn,
      prose(`After the last member${hasJob ? ', on the machine of the first command' : ''}:`),
      ...clusterLines({kind: 'check-endpoints', api}, site, undefined),
      // At first, no member that knows the job may have been running.
      ...(hasJob ? [shell(CANCEL_JOB)] : []),
      ...(isSince(from, '2.1.0') ? clusterLines(version, site, undefined) : []),
    ],
  };
}
