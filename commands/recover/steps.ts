// commands/recover/steps.ts: the steps of a recovery. execute.ts executes them on every engine, and instructions.ts prints them.
// They are plain data, because a rehearsal gets them in another process. Members have the names of their machines.

/** What makes etcd replay a member's log. */
export interface Repair {
  /** Files in member/snap that are set aside. */
  readonly aside: readonly string[];
  /** The last entry that the database has. A member that runs can write a newer .snap file after its copy was taken. */
  readonly index: number;
  /** The path of the input whose database the member gets. */
  readonly database?: string | undefined;
}

/** A record that marks the end of a log as committed, because a forced start drops the entries after the commit index. */
export interface CommitRecord {
  /** The name of the newest segment, which is cut at `offset`. */
  readonly segment: string;
  readonly offset: number;
  readonly hex: string;
}

/** The alarms that the data has. */
export interface Cleaning {
  readonly freesSpace: boolean;
  readonly disarms: boolean;
}

/** --force-new-cluster on a copy of a member's directory. */
export interface Forced {
  readonly kind: 'force';
  readonly member: string;
  readonly repair?: Repair | undefined;
  readonly commit?: CommitRecord | undefined;
}

/** Where the data of a new cluster comes from. */
export type Source = Forced | {readonly kind: 'file'; readonly path: string; readonly skipsHashCheck: boolean};

export type RecoveryStep =
  /** Of all members. A recovery without this step leaves a cluster that serves as it is. */
  | {readonly kind: 'stop-and-copy'}
  /** Members that will join again, while the others serve. */
  | {readonly kind: 'stop'; readonly members: readonly string[]}
  | {readonly kind: 'repair'; readonly member: string; readonly repair: Repair}
  | {readonly kind: 'start'; readonly members: readonly string[]}
  | {readonly kind: 'update-member'; readonly member: string; readonly id: string}
  | {readonly kind: 'remove-member'; readonly name: string; readonly id: string}
  | {readonly kind: 'clean'; readonly cleaning: Cleaning}
  /** `others`: the members that the cluster lists before. `asLearner`: a new voter would take the quorum until it runs. */
  | {
      readonly kind: 'join';
      readonly member: string;
      readonly others: readonly ListedPeer[];
      readonly asLearner: boolean;
    }
  /** A temporary member runs alone on a copy, and saves a snapshot. */
  | {readonly kind: 'run-alone'; readonly source: Source; readonly cleaning: Cleaning}
  /** The forced copy takes the place of the member's directory. */
  | {readonly kind: 'force-in-place'; readonly source: Forced}
  /** `file` absent: the snapshot of the temporary member. */
  | {
      readonly kind: 'restore';
      readonly members: readonly string[];
      readonly file?: Extract<Source, {kind: 'file'}> | undefined;
      readonly token: string;
      readonly bump: number;
    }
  /** The members that were started have this revision and the same hash, and take a write. */
  | {readonly kind: 'check'; readonly revision: number};

export interface ListedPeer {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export const sourceIn = (step: RecoveryStep): Source | undefined =>
  step.kind === 'restore' ? step.file : 'source' in step ? step.source : undefined;

export const forcedIn = (steps: readonly RecoveryStep[]): Forced | undefined =>
  steps.map(sourceIn).find((source) => source?.kind === 'force');

export const stopsAll = (steps: readonly RecoveryStep[]): boolean => steps.some(({kind}) => kind === 'stop-and-copy');

/** The members whose own files the recovery needs. */
export function keptIn(steps: readonly RecoveryStep[]): string[] {
  const isRestored = steps.some(({kind}) => kind === 'restore');
  const started = isRestored ? [] : steps.flatMap((step) => (step.kind === 'start' ? step.members : []));
  return [...started, ...[forcedIn(steps)?.member ?? []].flat()];
}

export const cleaningIn = (steps: readonly RecoveryStep[]): Cleaning | undefined =>
  steps.flatMap((step) => ('cleaning' in step && step.cleaning.disarms ? [step.cleaning] : []))[0];
