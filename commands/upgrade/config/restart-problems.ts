// commands/upgrade/config/restart-problems.ts: what must be repaired before any member restarts, whatever the
// releases are. That needs no simulation.
import type {UserFlags} from '../flags.ts';
import type {MemberConfig} from './member-config.ts';
import {isOn} from './rules.ts';

export interface RestartProblem {
  /** Undefined: for every cluster. */
  readonly condition: string | undefined;
  /** Sentences without a period. */
  readonly what: string;
  readonly advice: string;
}

export function restartProblemsOf(configs: readonly MemberConfig[], flags: UserFlags): RestartProblem[] {
  const hasPeers = configs.length > 1 || new Set(flags['initial-cluster']?.match(/[^,=]+(?==)/g)).size > 1;
  const forced: RestartProblem = {
    condition: hasPeers ? undefined : 'the cluster has several members',
    what: 'with --force-new-cluster, a member that restarts becomes a cluster of one',
    advice: 'Remove --force-new-cluster first, or a member that restarts becomes a cluster of one',
  };
  const lost: RestartProblem = {
    condition: 'the data must survive the upgrade',
    what: 'the data directory is on no volume that outlasts the container',
    advice: 'Move the data directory to a volume first, or each new container begins without data',
  };
  return [
    ...(isOn(flags['force-new-cluster'] ?? '') ? [forced] : []),
    ...(configs.some(({losesData}) => losesData) ? [lost] : []),
  ];
}

/** Members with a wrong list reject changes of the membership, and the checks of a plan cannot pass. */
export function listProblemsOf(wrongLists: readonly string[] = []): RestartProblem[] {
  if (wrongLists.length === 0) return [];
  const what = `the members' lists differ: ${wrongLists.join('; ')}`;
  const advice = `Restart the members one after the other first, and ask again, because ${what}`;
  return [{condition: undefined, what, advice}];
}
