// commands/recover/steps.ts: the steps of a recovery. execute.ts executes them on every engine, and instructions.ts prints them.
// They are plain data, because a rehearsal gets them in another process. Members have the names of their machines.

/** What makes etcd replay a member's log. */
export interface Repair {
  /** Files in member/snap that are set aside. */
  readonly aside: readonly string[];
  /** The path of the input whose database the member gets. */
  readonly database?: string | undefined;
}

/** The alarms that the data has. */
export interface Cleaning {
  readonly freesSpace: boolean;
  readonly disarms: boolean;
}

/** Where the data of a new cluster comes from. */
export type Source =
  | {readonly kind: 'force'; readonly member: string; readonly repair?: Repair | undefined}
  | {readonly kind: 'file'; readonly path: string; readonly skipsHashCheck: boolean};

export type RecoveryStep =
  /** `unlessHealthy`: members that nothing changes, so a cluster that still serves keeps doing so. */
  | {readonly kind: 'stop-and-copy'; readonly unlessHealthy: readonly string[]}
  | {readonly kind: 'repair'; readonly member: string; readonly repair: Repair}
  | {readonly kind: 'start'; readonly members: readonly string[]}
  | {readonly kind: 'update-member'; readonly member: string; readonly id: string}
  | {readonly kind: 'remove-member'; readonly name: string; readonly id: string}
  | {readonly kind: 'clean'; readonly cleaning: Cleaning}
  /** `others`: the members that the cluster lists before. */
  | {readonly kind: 'join'; readonly member: string; readonly others: readonly ListedPeer[]}
  /** A temporary member runs alone on a copy, and saves a snapshot. */
  | {readonly kind: 'run-alone'; readonly source: Source; readonly cleaning: Cleaning}
  /** `file` absent: the snapshot of the temporary member. */
  | {
      readonly kind: 'restore';
      readonly file?: Extract<Source, {kind: 'file'}> | undefined;
      readonly token: string;
      readonly bump: number;
    }
  /** The cluster takes a write, and all members have the same hash, before and after a restart. */
  | {readonly kind: 'check'; readonly revision: number};

export interface ListedPeer {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** The key that the check writes and deletes. */
export const PROBE_KEY = 'etcdsim-recover';
