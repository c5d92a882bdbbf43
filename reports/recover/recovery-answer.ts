// reports/recover/recovery-answer.ts: the answer of `recover` as plain data. The text, the page and --json all show this.
// Guarantee: it contains no value of a key.
import type {PlanPart} from '../upgrade/upgrade-page.ts';

/** Indexes are those of raft's log. Those of inputs that are not `used` belong to another log. */
export interface InputState {
  readonly path: string;
  /** `backup`: also a copy of a member's database. */
  readonly kind: 'directory' | 'backup';
  /** `other-history`: it is from another cluster, or from the same one after a restore or a forced start. */
  readonly use: 'used' | 'other-history' | 'unreadable';
  /** Whose log it has. */
  readonly member?: string | undefined;
  readonly isRunning: boolean;
  /** What etcd does on it. Absent for a backup. */
  readonly start?: {readonly works: boolean; readonly exit?: string | undefined} | undefined;
  /** Sentences without a period. */
  readonly problems: readonly string[];
  /** Absent: it has none that can be read. */
  readonly database?: {readonly index: number; readonly revision: number} | undefined;
  /** If its database is damaged. */
  readonly readableKeyCount?: number | undefined;
  /** Whether its database leads to the data that the log and the other inputs show. Absent: nothing can be compared with it. */
  readonly agrees?: boolean | undefined;
  /** Other members have other data. */
  readonly hasDiverged?: boolean | undefined;
  readonly committedIndex: number;
  /** Absent: it has no entries that can be read. */
  readonly log?: {readonly firstIndex: number; readonly lastIndex: number} | undefined;
  readonly isNewest: boolean;
}

/** What the inputs show, before any recovery is tried. */
export interface OutageState {
  readonly release: string;
  /** No input shows the patch. */
  readonly isReleaseAssumed: boolean;
  /** What has run on the copies. */
  readonly engine: 'model' | 'binary';
  readonly inputs: readonly InputState[];
  /** The files that were not read. With `mayHaveData`, no recovery is proved to lose nothing. */
  readonly skipped: readonly {readonly path: string; readonly reason: string; readonly mayHaveData: boolean}[];
  /** Those of the recovered cluster. `path` absent: its directory was not given. */
  readonly members: readonly {readonly name: string; readonly peerUrl: string; readonly path?: string | undefined}[];
  /** Those of --without. */
  readonly leftOutCount?: number;
  /** The last entry that any input shows as committed, and the last one that any has. */
  readonly committedIndex: number;
  readonly lastIndex: number;
  /** The last one that a quorum may have had, so that a client may have seen it succeed. */
  readonly acknowledgedIndex: number;
  readonly alarms: readonly string[];
  /** Sentences. */
  readonly notes: readonly string[];
}

export interface PrefixChanges {
  readonly prefix: string;
  /** Keys that only the newer data has, that have another value in it, and that it has deleted. */
  readonly createdCount: number;
  readonly changedCount: number;
  readonly deletedCount: number;
}

/** How newer data differs from older. */
export interface Changes {
  readonly revisionCount: number;
  readonly keyCount: number;
  /** Of these keys, those that the newer data has deleted. */
  readonly deletedKeyCount: number;
  /** Those with the most keys. */
  readonly prefixes: readonly PrefixChanges[];
  /** Granted or revoked. */
  readonly leaseCount: number;
  /** Added, deleted, or with other roles or permissions. */
  readonly users: readonly string[];
  readonly roles: readonly string[];
  /** Of users, roles and passwords. */
  readonly authChangeCount: number;
}

export interface Loss extends Changes {
  /** Committed requests that no database is new enough for. Their keys are counted as changed. */
  readonly unappliedCount: number;
  readonly v2KeyCount: number;
  /** Listed before, and not afterwards. */
  readonly members: readonly string[];
}

export type Method = 'start' | 'replace' | 'replay' | 'force' | 'restore';

export interface TriedRecovery {
  /** For --recovery. */
  readonly name: string;
  readonly method: Method;
  readonly title: string;
  /** What a member gets in place of its own database, as in `the database of m1`. */
  readonly database?: string | undefined;
  /** `not-tried`: the data is large and a better one works, or it is the choice of another side. */
  readonly result: 'works' | 'fails' | 'not-tried';
  readonly failure?: string | undefined;
  /** The last entry that it keeps, and the revision there. */
  readonly keptIndex: number;
  readonly revision: number;
  /** It stops only the members that it replaces. */
  readonly keepsServing: boolean;
  /** Of what is committed, or what only one side of a disagreement has. Absent: nothing. */
  readonly loss?: Loss | undefined;
  /** Entries that it drops, that no input shows as committed, and that a client may have seen acknowledged all the same. */
  readonly possibleLoss?: Changes | undefined;
  /** Entries that no input shows as committed, and that take effect. */
  readonly uncommitted?: Changes | undefined;
  /** What cannot be known, as sentences. With any, it may lose more. */
  readonly doubts: readonly string[];
  /** `raised`: the steps raise the revision, so that caches notice. `repeat`: they cannot. Absent: no revision is lost. */
  readonly revisions?: 'raised' | 'repeat' | undefined;
  /** Sentences about its other effects. */
  readonly notes: readonly string[];
}

/**
 * What becomes of a write of a side that is not kept. `lost`: only that side has the key. `taken-back`: it has another value.
 * `brought-back`: it has deleted the key. `perhaps-brought-back`: it lacks the key, and a compaction hides why.
 */
export type KeyFate = 'lost' | 'taken-back' | 'brought-back' | 'perhaps-brought-back';

/** Why a side is kept. `only-database`: the others have nothing but a WAL. `open`: none is, until the user chooses. */
export type SideRule = 'every-write' | 'majority' | 'only-database' | 'chosen' | 'open';

/** Inputs that lead to the same data. The counts of each KeyFate are those of keeping this side. */
export interface ShownSide {
  /** For --recovery. Absent: the side has no database. */
  readonly recovery?: string | undefined;
  readonly title: string;
  readonly paths: readonly string[];
  readonly isKept: boolean;
  readonly keyCount: number;
  readonly revision: number;
  readonly lostCount: number;
  readonly takenBackCount: number;
  readonly broughtBackCount: number;
  readonly perhapsBroughtBackCount: number;
  /** Such as `leases`. */
  readonly otherLosses: readonly string[];
}

export interface Divergence {
  readonly rule: SideRule;
  readonly sides: readonly ShownSide[];
  /** Files of no present member. What only they have is no loss. */
  readonly apart: readonly ShownSide[];
  /** The file with the keys and values that the kept side drops. */
  readonly savedIn?: string | undefined;
}

export interface RecoveryAnswer extends OutageState {
  /** Of the chosen recovery. */
  readonly verdict: 'loses-nothing' | 'may-lose' | 'loses' | 'none-found';
  /** Absent: all inputs lead to the same data. With the rule `open`, the verdict is `none-found`. */
  readonly divergence?: Divergence | undefined;
  /** Those that work come first, and among them the one that loses least. */
  readonly recoveries: readonly TriedRecovery[];
  /** The name of the first, or that of --recovery. */
  readonly chosen?: string | undefined;
  /** Every member works as it is, so the chosen recovery only starts those that are down. */
  readonly isHealthy: boolean;
  /** The names of learners that exit at each start, and that the steps do not repair. */
  readonly brokenLearners?: readonly string[];
  /** Sentences about what else the operator should know first, such as a large deletion. */
  readonly advice: readonly string[];
  /** Of the chosen one. If there are none, a text says why, with a line for each paragraph. */
  readonly steps: readonly PlanPart[] | string;
  /** The path of the script that has these steps. */
  readonly script?: string | undefined;
  /** The steps from 1 on, with the members on whose machines they run. */
  readonly overview: readonly {readonly title: string; readonly members: readonly string[]}[];
  /** With --rehearse. */
  readonly rehearsal?: {readonly works: boolean; readonly failure?: string | undefined} | undefined;
}
