// deployment/data/user-snapshot.ts: the cluster from which a snapshot file was saved: its facts, and members that start on its database.
import type {MemberId} from '../../base/ids.ts';
import {InputError} from '../../base/input-error.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {shortId} from '../../server-core/datadir/db-content.ts';
import {standInFiles} from '../../server-core/datadir/stand-in.ts';
import type {StoredMember, StoredState} from '../../server-core/datadir/stored-state.ts';
import {addressesOf} from '../files/import-data.ts';
import type {SnapshotFile} from '../files/snapshot-file.ts';
import type {ClusterFacts} from './cluster-facts.ts';
import {factsOfSnapshot} from './stored-facts.ts';
import type {UserData} from './user-data.ts';

/** `known`: what other inputs show, such as the member list of the running cluster. Throws InputError. */
export function dataOfSnapshot(snapshot: SnapshotFile, from: string | undefined, known?: ClusterFacts): UserData {
  const {path, file, database, content} = snapshot;
  const release = from ?? snapshot.release;
  if (release === undefined)
    throw new InputError(
      `${path}: its cluster version is ${content.clusterVersion || 'unknown'}; give the release with --from`,
    );
  const state = withKnownMembers(snapshot.state, known);
  const {members} = state;
  const stale = members.filter((member) => !member.isLearner && member.isStoredAsLearner === true).map(({id}) => id);
  const voters = members.filter(({isLearner}) => !isLearner);
  if (voters.length === 0 || content.consistentIndex <= stale.length)
    throw new InputError(
      `${path}: no member can start on it, because it has no voters or no data; use --data-dir, or --from alone`,
    );
  const names = voters.map(({id, name}) => known?.members?.find((one) => one.id === shortId(id))?.name || name);
  const membersWith = (promoted: readonly MemberId[]): MemberData[] =>
    voters.map((member, i) => ({
      name: names.filter((name) => name === names[i]).length === 1 && names[i] ? names[i] : shortId(member.id),
      addresses: addressesOf(member),
      files: standInFiles({release, database, content, members, promoted}, member.id),
    }));
  return {
    members: membersWith(stale),
    release,
    notes: [],
    facts: factsOfSnapshot(state),
    snapshot: stale.length === 0 ? {file} : {file, withSavedPromotions: membersWith([])},
  };
}

/** Before 3.5, a database does not say which of its members raft counts: a restore leaves those of the old cluster in it. */
function withKnownMembers(state: StoredState, known: ClusterFacts | undefined): StoredState {
  if (state.hasRaftMembers) return state;
  const isKnown = ({id}: StoredMember): boolean => known?.members?.some((one) => one.id === shortId(id)) === true;
  const hasRaftMembers = state.members.some(isKnown);
  // Of two members with one peer URL, only one can be in the cluster.
  const isFirst = (member: StoredMember): boolean =>
    state.members.find(({peerUrls}) => peerUrls.some((url) => member.peerUrls.includes(url))) === member;
  const members = state.members.filter(hasRaftMembers ? isKnown : isFirst);
  return {...state, hasRaftMembers, members, extraMembers: state.members.filter((member) => !members.includes(member))};
}
