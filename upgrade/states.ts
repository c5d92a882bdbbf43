// upgrade/states.ts: what is wrong with a cluster before its first member is upgraded. It is never a problem of the upgrade.

/** `member`: its name, or its id if it has none. */
export type StateFacts =
  | {readonly kind: 'alarm'; readonly alarm: string; readonly member: string}
  /** `isAssumed`: no input has the quota, and the simulation took `quotaBytes`. */
  | {
      readonly kind: 'above-quota';
      readonly databaseBytes: number;
      readonly quotaBytes: number;
      readonly isAssumed: boolean;
    }
  | {readonly kind: 'member-does-not-start'; readonly member: string; readonly release: string; readonly error: string}
  /** The members start, but fail without any upgrade. */
  | {readonly kind: 'cluster-does-not-work'; readonly release: string; readonly error: string};

export type ClusterState = StateFacts & {
  /** What is wrong, and what to do: sentences without a period. */
  readonly what: string;
  readonly advice: string;
  /** Nothing can be said about the upgrade until it has ended. */
  readonly preventsVerdict: boolean;
};
