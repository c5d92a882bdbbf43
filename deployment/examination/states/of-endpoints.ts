// deployment/examination/states/of-endpoints.ts: the states that only running members show. A busy cluster shows some of them for a moment,
// so a state counts only if every look has it.
import {formatId, NO_MEMBER} from '../../../base/ids.ts';
import {counted, listed} from '../../../reports/format.ts';
import {ERR_NO_LEADER} from '../../../server-core/rpctypes/errors.ts';
import {type ClusterFacts, type MemberFacts, nameOf} from '../../data/cluster-facts.ts';
import {dataStates, hasOneHash} from '../live/compare-data.ts';
import {appliedIn, type Look, lastStatus, type MemberLook, type Observed} from '../live/look.ts';
import {distinctReleases} from '../member-releases.ts';
import {storageStates} from './of-releases.ts';
import {type ClusterState, RECOVER_FIRST, stateOf} from './state.ts';

const DIAGNOSE = '`etcdsim diagnose` finds the cause in its log';

export const unaskedIn = ({facts: {members = []}, silent}: Omit<Observed, 'looks'>): MemberFacts[] =>
  members.filter((one) => one.release === undefined && !silent.some(({member}) => member === nameOf(one)));

function leaderStates(look: Look, {members = []}: ClusterFacts): ClusterState[] {
  const views = look.flatMap((member) => {
    const status = lastStatus(member);
    return status === undefined ? [] : {name: member.name, leader: status.leader, term: status.raftTerm};
  });
  const without = views.filter(({leader}) => leader === NO_MEMBER).map(({name}) => name);
  if (without.length > 0) {
    const what = `${listed(without)} ${without.length === 1 ? 'has' : 'have'} no leader`;
    const advice =
      'Start the members that are down, and check the network between them. If they do not come back, use `etcdsim recover`';
    return [stateOf('unfit', {kind: 'no-leader'}, what, advice)];
  }
  if (new Set(views.map(({leader, term}) => `${leader} ${term}`)).size <= 1) return [];
  const texts = views.map(({name, leader, term}) => {
    const id = formatId(leader);
    return `${name} names ${members.find((one) => one.id === id)?.name || id} in term ${term}`;
  });
  const what = `The members disagree about their leader: ${listed(texts)}`;
  return [stateOf('unfit', {kind: 'several-leaders'}, what, RECOVER_FIRST)];
}

/** `committed`: the last entry that was committed when the first look began. */
function statesOfMember(look: MemberLook, committed: number, facts: ClusterFacts): ClusterState[] {
  const [member, status] = [look.name, lastStatus(look)];
  if (status === undefined)
    return [stateOf('unfit', {kind: 'no-answer', member}, `${member} has stopped answering`, DIAGNOSE)];
  if (facts.members?.some((one) => nameOf(one) === member) === false) {
    const what = `The member ${member} answers at one of the endpoints, but is in no member list`;
    return [stateOf('unusual', {kind: 'removed', member}, what, 'Stop it, and make sure that no client uses it')];
  }
  const {alarms = [], downgradeTarget, clusterVersion} = facts;
  const hasStorage = status.storageVersion !== '' && downgradeTarget === undefined;
  const states = hasStorage ? storageStates(member, status.storageVersion, clusterVersion) : [];
  const errors = status.errors.filter(
    (error) => error !== ERR_NO_LEADER.message && !alarms.some(({alarm}) => error.includes(alarm)),
  );
  if (errors.length > 0)
    states.push(stateOf('unfit', {kind: 'member-error', member}, `${member} reports "${errors.join('; ')}"`, DIAGNOSE));
  if (appliedIn(status) < committed && !status.isLearner) {
    const what = `${member} has not applied ${counted(committed - appliedIn(status), 'entry', 'entries')} that the cluster committed seconds ago`;
    states.push(stateOf('unfit', {kind: 'behind', member}, what, `Let it catch up. If it does not, ${DIAGNOSE}`));
  }
  return states;
}

function peerStates(look: Look, unasked: readonly MemberFacts[]): ClusterState[] {
  const lists = look.flatMap(({peers}) => (peers === undefined ? [] : [peers]));
  return unasked
    .filter(({id, isUnstarted}) => isUnstarted !== true && lists.length > 0 && !lists.flat().includes(id))
    .map(nameOf)
    .map((member) => {
      const what = `No member of --endpoints has a connection to ${member}`;
      return stateOf(
        'unfit',
        {kind: 'not-connected', member},
        what,
        'Make sure that it runs, and add it to --endpoints',
      );
    });
}

/** Another look can only take states away. */
export function lastingStates(live: Observed): ClusterState[] {
  const {looks, facts} = live;
  const committed = Math.max(0, ...(looks[0] ?? []).map(({statuses}) => statuses[0]?.raftIndex ?? 0));
  const found = looks.map((look) => [
    ...leaderStates(look, facts),
    ...look.flatMap((member) => statesOfMember(member, committed, facts)),
    ...peerStates(look, unaskedIn(live)),
  ]);
  const keyOf = (state: ClusterState): string => `${state.kind} ${'member' in state ? state.member : ''}`;
  const lasting = (found.at(-1) ?? []).filter((one) => found.every((all) => all.map(keyOf).includes(keyOf(one))));
  const isAnyBehind = found.slice(1).some((all) => all.some(({kind}) => kind === 'behind'));
  // Without one leader, the members have no common log in which one could be behind.
  const isSplit = lasting.some(({kind}) => kind === 'no-leader' || kind === 'several-leaders');
  return [...dataStates(looks, isAnyBehind), ...lasting.filter(({kind}) => kind !== 'behind' || !isSplit)];
}

export function endpointStates(live: Observed): ClusterState[] {
  const lasting = lastingStates(live);
  const [release] = distinctReleases(live.facts.members ?? []);
  const advice = `Bring it back first; ${DIAGNOSE}. If it fails with a new release, ask for the way back: give that release as --from, with --to ${release}`;
  const isExplained = (member: string): boolean =>
    live.looks.every((look) => look.some((one) => one.name === member && lastStatus(one)?.leader === NO_MEMBER));
  const silent = live.silent
    .filter(({member}) => !isExplained(member))
    .map(({member, why}) =>
      stateOf('unfit', {kind: 'no-answer', member}, `${member} does not answer (${why})`, advice),
    );
  return [...lasting, ...silent];
}

/** Sentences about what the endpoints could not show. */
export function uncomparedAt(live: Observed): string[] {
  const unasked = unaskedIn(live).map(nameOf);
  const isCompared = (look: Look): boolean => {
    const voters = look.filter((member) => lastStatus(member)?.isLearner !== true);
    return voters.length < 2 || (hasOneHash(voters) && voters.every(({hash}) => hash !== undefined));
  };
  const needs = live.facts.hasAuth === true ? 'a user with the role root, ' : '';
  return [
    ...(unasked.length === 0
      ? []
      : [`Not compared: the data and the release of ${listed(unasked)}, which --endpoints lacks.`]),
    ...(live.looks.some(isCompared)
      ? []
      : [`Not compared: the hashes of the members' keys, which needs ${needs}one release and one compacted revision.`]),
  ];
}
