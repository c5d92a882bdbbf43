// reports/baseline/cost-summary.ts: how the costs of two builds differ, as plain data.

/** The name of that comparison among the scenarios of a campaign. */
export const COST = 'cost';

/** Each is a sum over all members. Those that leak count for each time that actions are made and undone. */
export type Measure =
  | 'allocatedBytes'
  | 'allocatedObjects'
  | 'remainingBytes'
  | 'remainingGoroutines'
  | 'leakedBytes'
  | 'leakedGoroutines'
  | 'syncs'
  | 'writtenBytes'
  | 'messages'
  | 'sentBytes'
  | 'responseUs';

export interface BothBuilds<T> {
  readonly baseline: T;
  readonly build: T;
}

/** A function that accounts for a part of a difference. */
export interface CostPlace {
  readonly function: string;
  /** `file.go:12`, in the build that has more. */
  readonly line: string;
  /** That is the line with the most, but not the only one. */
  readonly hasOtherLines?: boolean | undefined;
  /** How much more that build has there. */
  readonly amount: number;
  /** The nearest changed line in its stack, with the path of the diff. */
  readonly changedLine?: string | undefined;
}

export interface CostCurve extends BothBuilds<readonly number[]> {
  /** What the difference grows with, such as `keys`. Absent: that is not known, and `sizes` count the keys. */
  readonly dimension?: string | undefined;
  readonly sizes: readonly number[];
}

/** Its amounts are those of the cluster in which the builds differ most. */
export interface CostDifference extends BothBuilds<number> {
  readonly action: string;
  readonly measure: Measure;
  readonly memberCount: number;
  /** Of several members. Absent: at a follower. */
  readonly isAtLeader?: boolean | undefined;
  /** An index into the sizes of the curve. Absent: the amounts are not on it. */
  readonly size?: number | undefined;
  readonly curve?: CostCurve | undefined;
  /** One build grows at least twice as fast. `from-constant`: the other does not grow at all. */
  readonly growth?: 'steeper' | 'from-constant' | undefined;
  /** A leak, a steeper growth or a doubled cost of the build. */
  readonly isWarning: boolean;
  readonly places: readonly CostPlace[];
  /** Paths in the output folder, for `go tool pprof`. */
  readonly profiles?: BothBuilds<string> | undefined;
}

export interface ReportedCost extends CostDifference {
  /** For the accept file. */
  readonly name: string;
  readonly isAccepted: boolean;
}

export interface CostSummary {
  readonly comparedCount: number;
  /** Of the actions that execute the change. Absent: the time has ended before that was known. */
  readonly actionCount?: number | undefined;
  /** Actions that could not be compared, each with the reason. */
  readonly skipped: readonly string[];
  /** The first thing that has stopped only the build, such as a crash. */
  readonly failure?: string | undefined;
  /** Warnings first, and then the largest. */
  readonly differences: readonly ReportedCost[];
  /** A warning that is not accepted fails the job. */
  readonly failsJob: boolean;
}
