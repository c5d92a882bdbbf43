// deployment/examination/states/state.ts: what is unusual about a cluster as it is. It is never a problem of an upgrade.
import {printable} from '../../../base/printable.ts';
import type {WalkFailure} from '../../steps/failure.ts';

/** `unfit`: no member should be stopped. `unusual`: it should be ended first, but routes can be tried. `note`: nothing is wrong. */
export const SEVERITIES = ['unfit', 'unusual', 'note'] as const;
type Severity = (typeof SEVERITIES)[number];

/** A release is only a minor, such as `3.6`, if no input shows its patch. */
export interface ReleaseChange {
  readonly from: string;
  readonly to: string;
  readonly hasDowngradeJob: boolean;
  readonly members: readonly {readonly name: string; readonly release: string | undefined}[];
}

/** `member`: its name, or its id if it has none. */
type StateFacts =
  /** `sides`: the members with equal data, as in `m1 and m2`. A log shows only the side of its own member. */
  | {readonly kind: 'diverged'; readonly sides: readonly string[]}
  | {readonly kind: 'alarm'; readonly alarm: string; readonly member: string}
  /** `isAssumed`: no input has the quota, and the simulation took `quotaBytes`. */
  | {
      readonly kind: 'above-quota';
      readonly databaseBytes: number;
      readonly quotaBytes: number;
      readonly isAssumed: boolean;
    }
  | ({readonly kind: 'half-way'} & ReleaseChange)
  | {readonly kind: 'no-leader' | 'several-leaders' | 'wrong-lists' | 'version-not-raised' | 'forced' | 'auth-revision'}
  | {readonly kind: 'other-compactions'}
  | {readonly kind: 'no-answer' | 'not-connected' | 'behind' | 'member-error'; readonly member: string}
  | {readonly kind: 'learner' | 'unstarted' | 'removed'; readonly member: string}
  | {readonly kind: 'storage-version' | 'unfinished-compaction' | 'stale-term'; readonly member: string}
  /** The cluster version does not allow that release. */
  | {readonly kind: 'wrong-release'; readonly member: string; readonly release: string}
  | {readonly kind: 'member-does-not-start'; readonly member: string; readonly release: string; readonly error: string}
  /** The members start, but fail without any upgrade. */
  | {readonly kind: 'cluster-does-not-work'; readonly release: string; readonly error: string};

export type ClusterState = StateFacts & {
  readonly severity: Severity;
  /** What is wrong, and what to do: sentences without a period. */
  readonly what: string;
  readonly advice: string;
  /** It matters only then, and no input shows whether that holds. */
  readonly condition?: string;
  /** Nothing can be said about an upgrade until it has ended. */
  readonly preventsVerdict: boolean;
};

export const stateOf = (severity: Severity, facts: StateFacts, what: string, advice: string): ClusterState => ({
  ...facts,
  severity,
  what: printable(what),
  advice: printable(advice),
  preventsVerdict: severity === 'unfit',
});

export const stateText = ({what, advice}: ClusterState): string => `${what}. ${advice}.`;

export const RECOVER_FIRST =
  'Repair that first: copy the data directory of every member, and give the copies to `etcdsim recover`';

export const divergedState = (sides: readonly string[], evidence: string): ClusterState =>
  stateOf('unfit', {kind: 'diverged', sides}, `The members' data differs: ${evidence}`, RECOVER_FIRST);

/** Of a run on the user's data in which no member got another release. The release or the flags may not be those of the members. */
export function stateOfFailure({member = 'a member', exit, message}: WalkFailure, release: string): ClusterState {
  const advice = `If the members run ${release}, with the flags given here, repair that first: copy their directories, and give them to \`etcdsim recover\`. If not, correct --from or --config`;
  const state = {release, advice, severity: 'unusual', preventsVerdict: true} as const;
  if (exit === undefined) {
    const what = `Without any upgrade, the cluster fails on ${release}: ${message}`;
    return {kind: 'cluster-does-not-work', error: message, what, ...state};
  }
  const what = `Without any upgrade, ${member} exits on ${release} with "${exit.message}"`;
  return {kind: 'member-does-not-start', member, error: exit.message, what, ...state};
}
