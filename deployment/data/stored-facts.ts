// deployment/data/stored-facts.ts: the facts about a cluster that its data directories, or a snapshot file, contain.
import {shortId} from '../../server-core/datadir/db-content.ts';
import type {StoredMember, StoredState} from '../../server-core/datadir/stored-state.ts';
import type {Input} from '../examination/inputs/inputs.ts';
import {newestOf, stateIn} from '../examination/stored/members.ts';
import type {ClusterFacts, MemberFacts} from './cluster-facts.ts';
import {mergeFacts} from './cluster-facts.ts';

/** Of the inputs of one history. Undefined: none can be read. */
export function factsOfInputs(inputs: readonly Input[]): ClusterFacts | undefined {
  const readable = inputs.filter(({survey, log}) => (survey.db ?? log) !== undefined);
  if (readable.length === 0) return undefined;
  const newest = newestOf(readable);
  const state = stateIn(newest, readable);
  if (newest.log === undefined) return factsOfSnapshot(state);
  const {clusterId} = newest.log;
  // Each database has its own size and its own mistakes.
  const others = readable.filter((one) => one !== newest && one.log !== undefined && one.survey.db !== undefined);
  const states = [state, ...others.map((one) => stateIn(one))];
  const merged = mergeFacts(
    ...states.map((one): ClusterFacts => ({sources: ['data-dir'], ...factsOf(one), cannotShow: []})),
  );
  // An older copy can have a job or an alarm that has ended since.
  const current = states.filter(({log}) => log?.lastIndex === state.log?.lastIndex);
  const hasDirectory = ({id}: MemberFacts): boolean => readable.some(({log}) => log?.memberId === id);
  const members = (merged.members ?? []).map((one) => ({
    ...(hasDirectory(one) ? one : markedIfUnstarted(one)),
    ...minorInWal(current, one),
  }));
  const logs = states.flatMap(({log}) => log ?? []);
  const alarms = current.flatMap((one) => factsOf(one).alarms ?? []);
  const isComplete = members.every(hasDirectory);
  const extra = new Map(states.flatMap(({extraMembers}) => extraMembers).map((member) => [member.id, member]));
  return {
    ...merged,
    ...jobIn(current.find(({downgradeTarget}) => downgradeTarget !== undefined) ?? state),
    alarms: [...new Map(alarms.map((one) => [`${one.member} ${one.alarm}`, one])).values()],
    members,
    clusterId,
    hasWholeRecords: states.every(hasWholeRecords),
    extraMembers: [...extra.values()].map(memberFacts),
    databaseBytes: Math.max(...states.map(({databaseBytes}) => databaseBytes)),
    v2KeyCount: state.log?.v2KeyCount ?? 0,
    entriesSinceSnapshot: Math.max(0, ...logs.map(({lastIndex, snapshotIndex}) => lastIndex - snapshotIndex)),
    ...(state.log?.meanEntryBytes ? {meanEntryBytes: state.log.meanEntryBytes} : {}),
    hasRaftSnapshot: logs.every(({snapshotIndex}) => snapshotIndex > 0),
    cannotShow: [...(isComplete ? [] : ['other-members' as const]), 'release', 'flags'],
  };
}

export const factsOfSnapshot = (state: StoredState): ClusterFacts => ({
  sources: ['snapshot'],
  ...factsOf(state),
  ...jobIn(state),
  // A database of 3.5 can lack the names of members that run (etcd #19557).
  ...(state.clusterVersion === '3.5.0' || !state.hasRaftMembers
    ? {}
    : {members: state.members.map(memberFacts).map(markedIfUnstarted)}),
  hasWholeRecords: hasWholeRecords(state),
  cannotShow: [
    'log',
    'v2-store',
    ...(state.hasRaftMembers ? [] : ['raft-members' as const]),
    'other-members',
    'release',
    'flags',
  ],
});

const jobIn = ({downgradeTarget}: StoredState): Pick<ClusterFacts, 'downgradeTarget'> =>
  downgradeTarget === undefined ? {} : {downgradeTarget};

const markedIfUnstarted = (member: MemberFacts): MemberFacts =>
  member.name === '' && member.clientUrls.length === 0 ? {...member, isUnstarted: true} : member;

/** A member announces each start in the log: up to 3.5 with the v2 API, and from 3.6 on without it. */
function minorInWal(states: readonly StoredState[], {id}: MemberFacts): Pick<MemberFacts, 'minorInWal'> {
  const api = states
    .filter(({clusterVersion}) => clusterVersion === '3.5.0')
    .map(({log}) => log?.publishedWith.get(id))
    .find(Boolean);
  return api === undefined ? {} : {minorInWal: api === 'v2' ? '3.5' : '3.6'};
}

const hasWholeRecords = ({members}: StoredState): boolean => members.every(({isStoredWhole}) => isStoredWhole === true);

function factsOf(state: StoredState): Omit<ClusterFacts, 'sources' | 'cannotShow'> {
  const {members, extraMembers, hasRaftMembers, clusterVersion, databaseBytes, hasAuth, alarms} = state;
  return {
    members: members.map(memberFacts),
    ...(hasRaftMembers ? {extraMembers: extraMembers.map(memberFacts)} : {}),
    ...(clusterVersion === undefined ? {} : {clusterVersion}),
    databaseBytes,
    hasAuth,
    alarms: alarms.map(({member, alarm}) => ({member, alarm: alarm.toUpperCase()})),
  };
}

const memberFacts = ({id, name, isLearner, isStoredAsLearner, peerUrls, clientUrls}: StoredMember): MemberFacts => ({
  id: shortId(id),
  name,
  isLearner,
  ...(isStoredAsLearner === undefined ? {} : {isStoredAsLearner}),
  peerUrls,
  clientUrls,
});
