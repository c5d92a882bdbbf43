// deployment/examination/states/of-files.ts: the states that only data directories show.

import {copyFirst} from '../../../base/copy-first.ts';
import {grouped, listed} from '../../../reports/format.ts';
import {type ClusterFacts, nameOf} from '../../data/cluster-facts.ts';
import type {Input} from '../inputs/inputs.ts';
import type {Side} from '../sides/sides.ts';
import type {StoredCluster} from '../stored-cluster.ts';
import {storageStates} from './of-releases.ts';
import {type ClusterState, divergedState, stateOf} from './state.ts';

/** With authentication, a member rejects each entry that was proposed at a lower revision of the users (etcd #11651). */
function authRevisionStates({bases, directories, replays, contents}: Side): ClusterState[] {
  const revisions = bases.flatMap((base) =>
    base.input !== undefined && directories.includes(base.input)
      ? {path: base.input.path, revision: replays.contentsAt(base, replays.lastIndex)?.authRevision}
      : [],
  );
  if (new Set(revisions.map(({revision}) => revision)).size < 2) return [];
  const texts = revisions.map(({path, revision}) => `${revision} in ${path}`);
  const what = `The revision of the users differs, so with authentication a member can reject writes that others apply: ${listed(texts)}`;
  const advice = copyFirst('Replace the member whose revision differs');
  return [stateOf(contents.hasAuth ? 'unusual' : 'note', {kind: 'auth-revision'}, what, advice)];
}

export function sideStates({sides, decision}: StoredCluster): ClusterState[] {
  const differing = sides.filter((side) => side.isDamaged || decision.counted.includes(side));
  if (differing.length < 2) return differing.flatMap(authRevisionStates);
  const texts = differing.map(
    ({title, contents}) =>
      `revision ${grouped(contents.revision)} with ${grouped(contents.keys.size)} keys in ${title}`,
  );
  const titles = differing.map(({title}) => title);
  return [divergedState(titles, texts.join(', but other data at '))];
}

/** Sentences about the directories that no WAL brings to the entry at which the others were compared. */
export function uncomparedIn({sides, histories}: StoredCluster): string[] {
  const compared = sides.flatMap(({bases}) => bases.map(({input}) => input));
  const paths = histories
    .flatMap(({history}) => history)
    .filter((input) => input.kind === 'directory' && !compared.includes(input))
    .map(({path}) => path);
  return paths.length === 0 ? [] : [`Not compared: ${listed(paths)}, from which no WAL leads to the newest copy.`];
}

export function directoryStates({path, log, survey: {db}}: Input, facts: ClusterFacts): ClusterState[] {
  if (log === undefined || db === undefined) return [];
  const owner = facts.members?.find(({id}) => id === log.memberId);
  if (owner === undefined) {
    const what = `${path} belongs to member ${log.memberId}, which the cluster has removed`;
    const advice = 'Make sure that nothing starts it again, and give only the directories of the present members';
    return [stateOf('unusual', {kind: 'removed', member: log.memberId}, what, advice)];
  }
  const member = nameOf(owner);
  const {term, scheduledCompactRevision, finishedCompactRevision, storageVersion, clusterVersion} = db.content;
  const states = facts.downgradeTarget === undefined ? storageStates(member, storageVersion, clusterVersion) : [];
  if (scheduledCompactRevision > finishedCompactRevision) {
    const what = `${member} has not finished its compaction up to revision ${grouped(scheduledCompactRevision)}`;
    const advice = 'Let it run on its present release until it logs "finished scheduled compaction"';
    states.push(stateOf('unusual', {kind: 'unfinished-compaction', member}, what, advice));
  }
  // Most releases overwrite that term, so only the runs can tell whether it matters.
  if (term > log.term && log.isSound) {
    const what = `The database of ${member} has the term ${term} of an earlier cluster, and its WAL only ${log.term}`;
    const advice = 'Avoid the releases that `etcdsim known-bugs show stale-term-in-3.5` names';
    states.push(stateOf('note', {kind: 'stale-term', member}, what, advice));
  }
  return states;
}
