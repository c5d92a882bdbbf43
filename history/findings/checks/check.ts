// history/findings/checks/check.ts: the columns of the table of checks (history/findings/checks.ts).

/**
 * What must be visible for a check to apply.
 * - `clients`: what clients, tools and exits show. The check applies to real members, too.
 * - `raft`: raft's messages and logs, and the stored keys. The check applies to binaries on the virtual clock, too.
 * - `inside`: the observers inside the model, such as single steps of raft, applied entries, timers,
 *   rebuilt state and the cluster log.
 * - `functions`: the goroutines and the memory of a binary on the virtual clock.
 */
export type CheckNeeds = 'clients' | 'raft' | 'inside' | 'functions';

/** The part of etcd that a failure depends on. A story follows the events of that part. */
export type Topic = 'data' | 'watch' | 'lease' | 'auth' | 'space' | 'state' | 'raft' | 'exit' | 'cluster' | 'other';

/** A part of the members' state that the picture of a failure can show. */
export type ShownState = 'logs' | 'keys' | 'compaction' | 'leases' | 'auth' | 'alarms' | 'members' | 'versions';

/**
 * What a failure means for users, the worst first. `wrong-data` comes from the KV service, and `wrong-answer` is any
 * other wrong response. `assertion` is what the code of a case noticed. Only the members notice what is `hidden`.
 */
export type Harm = 'lost-write' | 'wrong-data' | 'wrong-answer' | 'exit' | 'outage' | 'assertion' | 'hidden';

/** The checks of a group are one test in a JUnit report. */
export type CheckGroup =
  | 'durability'
  | 'consistency'
  | 'watches'
  | 'leases'
  | 'permissions'
  | 'api'
  | 'exits'
  | 'recovery'
  | 'agreement'
  | 'operations'
  | 'case'
  | 'raft'
  | 'other';

/**
 * An independent finding does not end its run and hides no other finding. It is counted, accepted, compared and shrunk
 * by itself (history/findings/independent.ts). The value says whether it fails its run.
 * - `violation`: it always does.
 * - `difference`: only if the user names it. Otherwise it is among the `differences` of the record.
 * - `warning`: only with `--fail-on warning`. Otherwise it is among the `warnings` of the record.
 */
export type Independence = 'violation' | 'difference' | 'warning';

/** How other code treats the findings of a check. */
interface Traits {
  readonly topic: Topic;
  readonly needs: CheckNeeds;
  readonly harm: Harm;
  readonly group: CheckGroup;
  readonly shows: readonly ShownState[];
  /** The service that a run must use to show the failure. A release without that service has fixed nothing. */
  readonly service?: 'V2' | 'Watch' | 'Lease' | 'Auth';
  /** What the story of a broken rule of raft shows: the wrong message, elections, the committed entry, logs, the read. */
  readonly dependsOn?: readonly ('message' | 'elections' | 'commit' | 'logs' | 'read')[];
  /** Its rules have little in common, so two findings are the same failure only if they have the same rule. */
  readonly isBroad?: boolean;
  /** A finding ends the steps of a plan or the code of a case, so the rest of the run does not happen. */
  readonly endsRun?: boolean;
  readonly independent?: Independence;
  /** Of an independent check: `--fail-on` selects a finding by this word and its `expectation`. Absent: by its symptom. */
  readonly selectedAs?: 'race' | 'difference';
}

export interface Check extends Traits {
  /** The failure as a user sees it, without a full stop. The words in `*` say what is wrong; pages emphasize them. */
  readonly title: string;
  /** Follows 'etcd guarantees: '. */
  readonly guarantee: string;
  readonly source: string;
}

/** Makes rows that share these traits. `own`: the traits in which one row differs. */
export const checksWith =
  (shared: Traits) =>
  (title: string, guarantee: string, source: string, own: Partial<Traits> = {}): Check => ({
    title,
    guarantee,
    source,
    ...shared,
    ...own,
  });
