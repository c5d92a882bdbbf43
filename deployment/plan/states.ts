// deployment/plan/states.ts: the states that a step starts from, and those that it leaves. shell/steps.sh has the rule that checks both.

/** Each is a function of shell/ that only reads. */
type StateName =
  // The steps that were taken: on this machine, and by the reports in the cluster.
  | 'has_done'
  | 'one_has_done'
  | 'all_have_done'
  | 'none_has_failed'
  // The member on this machine, and its files.
  | 'is_stopped'
  | 'is_running'
  | 'answers'
  | 'runs_release'
  | 'is_in_order'
  | 'has_backup'
  | 'keeps_backup'
  | 'has_backup_data'
  | 'is_stopped_for_restore'
  | 'has_new_data'
  // The cluster.
  | 'all_run'
  | 'none_runs_other'
  | 'has_cluster_version'
  | 'is_still'
  | 'is_downgrading'
  | 'all_answer'
  | 'is_removed'
  | 'are_closed'
  | 'stay_down'
  | 'old_cluster_is_down';

/** The arguments are words of the shell. */
export type State = readonly [name: StateName, ...args: string[]];

/** A state stays on one line, unless it has many URLs. */
const LONGEST_WORD = 80;

/** `check`: starts_from or leaves. */
export function stateWords(check: string, states: readonly State[]): string[] {
  const wordsOf = (words: readonly string[]): readonly string[] =>
    words.join(' ').length > LONGEST_WORD ? words : [words.join(' ')];
  return [check, ...states.flatMap((state, at) => wordsOf(at === 0 ? state : ['and', ...state]))];
}
