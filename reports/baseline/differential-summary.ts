// reports/baseline/differential-summary.ts: what the differential test of two builds has tried and found, as plain data.

/** Its name among the scenarios of a campaign. */
export const DIFFERENTIAL = 'differential';

/** The title of the batch in which members of both builds are one cluster. */
export const MIXED_CLUSTER = 'old and new members together';

/** A part of the experiments is planned from so many of the first batches. Two take about as long as the part must wait for its turn. */
export const batchCountFor = (partIndex: number): number => 2 * partIndex + 1;

/** One cause, in the parts of a sentence, so that those with the same effect can share one. */
export interface BehaviourChange {
  /** Its name for the accept file is made from this. */
  readonly kind: string;
  /** The request or command; empty: the effect says it all. */
  readonly subject: string;
  readonly caller?: string | undefined;
  readonly effect: string;
  /** What it needs beside one member with the default settings; empty: nothing. */
  readonly context: string;
  /** `file.go:12`: the last changed line that has run before it. */
  readonly line?: string | undefined;
  /** The baseline crashes or hangs there, which no check has reported. */
  readonly endsFailure?: boolean | undefined;
  /** What else differs in the same script. */
  readonly others: readonly string[];
}

/** Of one batch, for the line of its run. */
export interface DifferentialPart {
  /** Over all shards. One beyond the last has run nothing. */
  readonly index: number;
  /** Of all batches. */
  readonly titles: readonly string[];
  /** The costs take their actions from so many of the first batches: all requests, in all states. */
  readonly beforeCostsCount: number;
  /** Programs that are not at hand. */
  readonly lacks: readonly string[];
  /** On the build, and on the baseline too. */
  readonly actionCount: number;
  readonly comparedCount: number;
  /** Changed lines, functions and tools. */
  readonly executed: readonly string[];
  readonly changes: readonly BehaviourChange[];
  readonly unexaminedCount: number;
  readonly obstacles: readonly string[];
  /** What its record shows, if it has one. */
  readonly comment?: {readonly text: string; readonly line?: string | undefined} | undefined;
}

export interface DifferentialSummary
  extends Pick<DifferentialPart, 'lacks' | 'actionCount' | 'comparedCount' | 'unexaminedCount' | 'obstacles'> {
  /** False: no batch has ended, so `leftOut` is not known. */
  readonly hasBegun: boolean;
  /** The titles of the batches that have no result. */
  readonly leftOut: readonly string[];
  readonly hasExecutedChange: boolean;
}

/** For the kind of a change: its RPC, and whether it came another way than by gRPC from a member. */
export function rpcOf(kind: string): {readonly rpc: string; readonly isIndirect: boolean} | undefined {
  const [, way, rpc] = /^(gateway |proxy |clientv3 |tcp-gateway )?(\w+\/\w+) /.exec(kind) ?? [];
  return rpc === undefined ? undefined : {rpc, isIndirect: way !== undefined};
}
