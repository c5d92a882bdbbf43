// deployment/data/states.ts: what is wrong with a cluster before its first member is upgraded. It is never a problem of the upgrade.

import {copyFirst} from '../../base/copy-first.ts';
import {InputError} from '../../base/input-error.ts';
import {sizeText} from '../../reports/format.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {QUOTA_DEFAULT_BYTES} from '../../server-core/server/quota.ts';
import type {WalkFailure} from '../steps/failure.ts';
import type {UserFlags} from '../steps/flags.ts';
import type {AlarmFacts, ClusterFacts} from './cluster-facts.ts';

/** `member`: its name, or its id if it has none. */
export type StateFacts =
  | {readonly kind: 'alarm'; readonly alarm: string; readonly member: string}
  /** `isAssumed`: no input has the quota, and the simulation took `quotaBytes`. */
  | {
      readonly kind: 'above-quota';
      readonly databaseBytes: number;
      readonly quotaBytes: number;
      readonly isAssumed: boolean;
    }
  | {readonly kind: 'learner'; readonly member: string}
  | {readonly kind: 'member-does-not-start'; readonly member: string; readonly release: string; readonly error: string}
  /** The members start, but fail without any upgrade. */
  | {readonly kind: 'cluster-does-not-work'; readonly release: string; readonly error: string};

export type ClusterState = StateFacts & {
  /** What is wrong, and what to do: sentences without a period. */
  readonly what: string;
  readonly advice: string;
  /** Nothing can be said about the upgrade until it has ended. */
  readonly preventsVerdict: boolean;
};

const GIB = 1024 ** 3;
/** The largest quota that etcd recommends (MaxQuotaBytes). */
const QUOTA_ASSUMED_BYTES = 8 * GIB;

/** What the inputs show without a run. The runs on data end these states as the advice says (on-data.ts). */
export function statesOf(facts: ClusterFacts | undefined, flags: UserFlags): ClusterState[] {
  if (facts === undefined) return [];
  const {alarms = [], members = []} = facts;
  const nameOf = (id: string): string => members.find((member) => member.id === id)?.name || id;
  return [
    ...alarms.map(({alarm, member}) => alarmState({alarm, member: nameOf(member)})),
    ...quotaStates(facts, flags),
    ...members.filter(({isLearner}) => isLearner).map(({id}) => learnerState(nameOf(id))),
  ];
}

function alarmState({alarm, member}: AlarmFacts): ClusterState {
  const isFull = alarm === 'NOSPACE';
  const remedy = isFull
    ? 'Compact and defragment, or raise --quota-backend-bytes'
    : copyFirst('Replace the member whose data differs from the log');
  return {
    kind: 'alarm',
    alarm,
    member,
    what: `${member} has raised the alarm ${alarm}, so the cluster rejects ${isFull ? 'writes' : 'reads and writes'}`,
    advice: `${remedy}; then run \`etcdctl alarm disarm\`. The answer is for the cluster without the alarm`,
    preventsVerdict: false,
  };
}

const learnerState = (member: string): ClusterState => ({
  kind: 'learner',
  member,
  what: `${member} is a learner`,
  advice: copyFirst('Promote or remove it before the upgrade. The answer is for the cluster without it'),
  preventsVerdict: false,
});

function quotaStates(facts: ClusterFacts, flags: UserFlags): ClusterState[] {
  const {databaseBytes = 0, alarms = [], sources} = facts;
  const given = facts.quotaBytes ?? flags['quota-backend-bytes'] ?? flags['ETCD_QUOTA_BACKEND_BYTES'];
  const quotaBytes = Number(given ?? 0) || QUOTA_DEFAULT_BYTES;
  if (quotaBytes < 0 || databaseBytes < quotaBytes || alarms.some(({alarm}) => alarm === 'NOSPACE')) return [];
  const state = {kind: 'above-quota', databaseBytes, preventsVerdict: false} as const;
  const size = `The database has ${sizeText(databaseBytes)}`;
  if (given !== undefined || sources.includes('config')) {
    const what = `${size}, and the quota is ${sizeText(quotaBytes)}: the next write raises the alarm NOSPACE`;
    const advice = 'Compact and defragment, or raise --quota-backend-bytes. The answer is for a cluster with room';
    return [{...state, quotaBytes, isAssumed: false, what, advice}];
  }
  const what = `${size}, more than the default quota of ${sizeText(quotaBytes)}. It has no alarm, so a larger quota was assumed`;
  const advice =
    'Keep --quota-backend-bytes in the upgrade; add --config with the configuration of a member to check it';
  return [{...state, quotaBytes: Math.max(QUOTA_ASSUMED_BYTES, 2 * databaseBytes), isAssumed: true, what, advice}];
}

/** Of a run on the user's data in which no member got another release. */
export function stateOfFailure({member = 'a member', exit, message}: WalkFailure, release: string): ClusterState {
  const advice = `If the members run ${release}, with the flags given here, repair that first: copy their directories, and give them to \`etcdsim recover\`. If not, correct --from or --config`;
  const state = {release, advice, preventsVerdict: true};
  if (exit === undefined) {
    const what = `Without any upgrade, the cluster fails on ${release}: ${message}`;
    return {kind: 'cluster-does-not-work', error: message, what, ...state};
  }
  const what = `Without any upgrade, ${member} exits on ${release} with "${exit.message}"`;
  return {kind: 'member-does-not-start', member, error: exit.message, what, ...state};
}

/** Throws InputError if the members of this data cannot run that release. */
export function requireRelease({clusterVersion}: ClusterFacts, release: string): void {
  const minor = clusterVersion?.split('.').slice(0, 2).join('.');
  // A new cluster has this version until its leader has reached all members.
  if (minor === undefined || minor === '3.0' || minor === minorOf(release)) return;
  throw new InputError(
    `--from ${release}: the data has the cluster version ${minor}, so its oldest member runs a release of ${minor}. ` +
      'Give that one; `etcd --version` prints it',
  );
}
