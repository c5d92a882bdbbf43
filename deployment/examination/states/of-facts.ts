// deployment/examination/states/of-facts.ts: the states that alarms, the member list and the settings show, from whichever input.
import {copyFirst} from '../../../base/copy-first.ts';
import {listed, sizeText} from '../../../reports/format.ts';
import {QUOTA_DEFAULT_BYTES} from '../../../server-core/server/quota.ts';
import type {MemberConfig} from '../../config/member-config.ts';
import {isOn} from '../../config/rules.ts';
import {type ClusterFacts, type MemberFacts, nameOf} from '../../data/cluster-facts.ts';
import type {UserFlags} from '../../steps/flags.ts';
import {isForced} from '../stored/members.ts';
import {type ClusterState, RECOVER_FIRST, stateOf} from './state.ts';

/** The largest quota that etcd recommends (MaxQuotaBytes). */
const QUOTA_ASSUMED_BYTES = 8 * 1024 ** 3;
const MAKE_ROOM = 'Compact and defragment, or raise --quota-backend-bytes';

export const alarmStates = ({alarms = [], members = []}: ClusterFacts): ClusterState[] =>
  alarms.map(({alarm, member: owner}) => {
    const member = members.find(({id}) => id === owner)?.name || owner;
    const isFull = alarm === 'NOSPACE';
    return stateOf(
      'unfit',
      {kind: 'alarm', alarm, member},
      `${member} has raised the alarm ${alarm}, so the cluster rejects ${isFull ? 'writes' : 'reads and writes'}`,
      isFull ? `${MAKE_ROOM}; then run \`etcdctl alarm disarm\`` : RECOVER_FIRST,
    );
  });

function statesOfMember(one: MemberFacts): ClusterState[] {
  const member = nameOf(one);
  if (one.isLearner) {
    const advice = 'Let it catch up, and promote it first. The answer is for the cluster without it';
    return [stateOf('unusual', {kind: 'learner', member}, `${member} is a learner`, advice)];
  }
  if (one.isUnstarted !== true) return [];
  const what = `The member ${member} at ${one.peerUrls.join()} is listed as never started, but counts for the quorum`;
  const advice = copyFirst('Start or remove it. If it does run, the list is outdated, and its restart corrects that');
  return [stateOf('unfit', {kind: 'unstarted', member}, what, advice)];
}

/** Members with a wrong list reject changes of the membership, and the checks of a plan cannot pass. */
export function memberStates({members = [], wrongLists = []}: ClusterFacts): ClusterState[] {
  const what = `The members' lists differ: ${wrongLists.join('; ')}`;
  const advice = 'Restart the members one after the other first, and ask again';
  return [
    ...(wrongLists.length === 0 ? [] : [stateOf('unusual', {kind: 'wrong-lists'}, what, advice)]),
    ...members.flatMap(statesOfMember),
  ];
}

/** `hasConfig`: a flag that is missing has its default. */
export function quotaStates(facts: ClusterFacts, flags: UserFlags, hasConfig: boolean): ClusterState[] {
  const {databaseBytes = 0, alarms = []} = facts;
  const given = facts.quotaBytes ?? flags['quota-backend-bytes'] ?? flags['ETCD_QUOTA_BACKEND_BYTES'];
  const quotaBytes = Number(given ?? 0) || QUOTA_DEFAULT_BYTES;
  if (quotaBytes < 0 || databaseBytes < quotaBytes || alarms.some(({alarm}) => alarm === 'NOSPACE')) return [];
  const full = {kind: 'above-quota', databaseBytes} as const;
  const size = `The database has ${sizeText(databaseBytes)}`;
  if (given !== undefined || hasConfig) {
    const what = `${size}, and the quota is ${sizeText(quotaBytes)}: the next write raises the alarm NOSPACE`;
    return [stateOf('unusual', {...full, quotaBytes, isAssumed: false}, what, MAKE_ROOM)];
  }
  return [
    stateOf(
      'note',
      {...full, quotaBytes: Math.max(QUOTA_ASSUMED_BYTES, 2 * databaseBytes), isAssumed: true},
      `${size}, more than the default quota of ${sizeText(quotaBytes)}. It has no alarm, so a larger quota was assumed`,
      'Keep --quota-backend-bytes; add --config with the configuration of a member to check it',
    ),
  ];
}

/** `sizesOf`: the numbers of voters that the cluster can have, if an input shows that. */
export function forcedStates(
  configs: readonly MemberConfig[],
  flags: UserFlags,
  sizesOf: () => readonly number[] | undefined,
): ClusterState[] {
  const names = configs.filter(isForced).map(({name, path}) => name ?? path);
  if (names.length === 0 && !isOn(flags['force-new-cluster'] ?? '')) return [];
  const sizes = sizesOf();
  const state = stateOf(
    sizes?.every((size) => size === 1) === true ? 'note' : 'unusual',
    {kind: 'forced'},
    'With --force-new-cluster, each start of a member drops all other members',
    `Remove force-new-cluster from ${names.length === 0 ? 'the flags' : `the configuration of ${listed(names)}`}`,
  );
  return [sizes?.includes(1) === false ? state : {...state, condition: 'the cluster has several members'}];
}
