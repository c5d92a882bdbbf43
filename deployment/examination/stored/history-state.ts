// deployment/examination/stored/history-state.ts: what the inputs of one history show by themselves: its log, its members, and what a quorum has had.

import type {Input} from '../inputs/inputs.ts';
import {type Acknowledged, acknowledgedIn} from './acknowledged.ts';
import {ClusterLog} from './cluster-log.ts';
import {type ListedMember, listedIn, membersOf, newestOf, stateIn} from './members.ts';
import {type OldCopies, oldCopiesIn} from './old-copies.ts';

export interface HistoryState {
  readonly history: readonly Input[];
  readonly old: OldCopies;
  readonly log: ClusterLog;
  readonly listed: readonly ListedMember[];
  readonly acknowledged: Acknowledged;
  /** The cluster version; empty if no input has it. */
  readonly version: string;
  readonly v2KeyCount: number;
}

export function historyStateOf(history: readonly Input[]): HistoryState {
  const log = new ClusterLog(history);
  const newest = newestOf(history);
  const stored = stateIn(newest, history);
  const listed = membersOf(history, stored);
  const hasUncommitted = log.committedIndex < log.lastIndex;
  // A database alone can have the configuration of the cluster from which it was restored.
  const otherWitnesses = newest.log === undefined ? history.filter((input) => input.log !== undefined) : [];
  const possibleMemberLists = [
    listed,
    ...(hasUncommitted ? [listedIn(stateIn(newest, history, log.committedIndex))] : []),
    ...otherWitnesses.map((input) => listedIn(stateIn(input, history))),
  ];
  const oldCopies = oldCopiesIn(history, log, listed);
  const currentInputs = history.filter((input) => !oldCopies.has(input));
  return {
    history,
    old: oldCopies,
    log,
    listed,
    acknowledged: acknowledgedIn(currentInputs, log, possibleMemberLists),
    version: stored.clusterVersion ?? history.map(({survey}) => survey.db?.content.clusterVersion).find(Boolean) ?? '',
    v2KeyCount: stored.log?.v2KeyCount ?? 0,
  };
}
