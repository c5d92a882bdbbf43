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
  const state = stateIn(newest, history);
  const listed = membersOf(history, state);
  const committed = log.committedIndex < log.lastIndex ? [listedIn(stateIn(newest, history, log.committedIndex))] : [];
  // A database alone can have the configuration of the cluster from which it was restored.
  const logged = newest.log === undefined ? history.filter((input) => input.log !== undefined) : [];
  const lists = [listed, ...committed, ...logged.map((input) => listedIn(stateIn(input, history)))];
  const old = oldCopiesIn(history, log, listed);
  const current = history.filter((input) => !old.has(input));
  return {
    ...{history, old, log, listed},
    acknowledged: acknowledgedIn(current, log, lists),
    version: state.clusterVersion ?? history.map(({survey}) => survey.db?.content.clusterVersion).find(Boolean) ?? '',
    v2KeyCount: state.log?.v2KeyCount ?? 0,
  };
}
