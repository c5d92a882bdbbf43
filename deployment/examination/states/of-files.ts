// deployment/examination/states/of-files.ts: the states that only data directories show.
import {grouped, listed} from '../../../reports/format.ts';
import {type ClusterFacts, nameOf} from '../../data/cluster-facts.ts';
import type {Input} from '../inputs/inputs.ts';
import type {StoredCluster} from '../stored-cluster.ts';
import {storageStates} from './of-releases.ts';
import {type ClusterState, divergedState, stateOf} from './state.ts';

export function sideStates({sides, decision}: StoredCluster): ClusterState[] {
  const differing = sides.filter((side) => side.isDamaged || decision.counted.includes(side));
  if (differing.length < 2) return [];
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
