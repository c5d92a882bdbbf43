// library/api/case.ts: cases, their options and their results.
import type {Context} from './cluster.ts';
import type {Flags} from './member.ts';

type Intermediary = 'clientv3' | 'grpc-proxy' | 'gateway';

/** The cluster of a case. */
export interface ClusterOptions {
  /** Number of initial members: m1, m2, …, from 1 to 9. Default: 3. */
  readonly members?: number;
  /** Release of all members ('3.5.33', or '3.5' for its newest patch or your binary of it), or by member. Default: the newest release. */
  readonly release?: string | Readonly<Record<string, string>>;
  readonly flags?: Flags;
  /** The same seed gives the same run; another seed changes the timing. Default: 1. */
  readonly seed?: number;
  /** Folder of the files that flags name, such as the keys of --auth-token. Default: the current one. */
  readonly directory?: string;
  /** Run on these real binaries in real time: `{'3.5.33': '/usr/bin/etcd'}`. */
  readonly etcd?: Readonly<Record<string, string>>;
}

/** Options for real binaries on the virtual clock. */
export interface BinaryOptions {
  /** Run this etcd on the virtual clock, in place of the model: the program, its folder, or a release that `--binary` has downloaded. Several are for upgrades. */
  readonly binary?: string | readonly string[];
  /** With `binary`: more files that the members can read, for flags that the case gives them later. */
  readonly files?: readonly string[];
  /** What the members' clocks show at the start, as YYYY-MM-DD. Certificates expire by them. Default: the first day of 2020. */
  readonly date?: string;
}

/** Options of a case. Ranges of releases are written as in bug reports: '3.4.34+, 3.5.16+, 3.6', '3.0.0-3.0.4', '3.4-3.6'; '3.4-' has no end. */
export interface CaseOptions extends ClusterOptions, BinaryOptions {
  /**
   * The clients connect through etcd's Go client or one of its proxies, which needs a binary on the virtual clock. Faults
   * know it by that name: `on: 'grpc-proxy'`.
   */
  readonly through?: Intermediary | {readonly program: Intermediary; readonly flags?: Flags};
  /** The releases in which the case makes sense, for example '3.4-' for learners. It is skipped in others. */
  readonly appliesTo?: string;
  /** The case must fail in exactly these releases. Default: in none. */
  readonly brokenIn?: string;
  /** Part of the failure in those releases. Any other failure is treated as another bug. */
  readonly brokenAs?: string | RegExp;
  /** Releases that are not simulated correctly yet. `brokenIn` says what real etcd does. */
  readonly notSimulated?: {readonly releases: string; readonly why: string};
  /** Why the case leaves a cluster that makes no progress although a quorum runs. No write and read are demanded at its end; all other checks apply. */
  readonly endsBroken?: string;
  /** `false`: the checks tolerate no known bug of etcd. `{'panic-after-removal': false}` switches off one exemption. */
  readonly exemptions?: boolean | Readonly<Record<string, boolean>>;
  /** Findings that the case accepts. They are printed and do not fail the case. */
  readonly accept?: readonly {readonly check: string; readonly why: string}[];
}

/** The code of a case. */
export type CaseBody = (context: Context) => Promise<void>;

/** A case, made with defineCase(). */
export interface Case {
  readonly kind: 'etcdsim-case';
  readonly title: string;
  readonly options: CaseOptions;
  readonly run: CaseBody;
}

/**
 * `ok`: all checks passed. `violation`: the case failed, or etcd broke a guarantee. `unknown`: a check has no result. `error`: etcdsim itself
 * failed, which says nothing about etcd.
 */
export type Verdict = 'ok' | 'violation' | 'unknown' | 'error';

/** What a general check found. */
export interface Finding {
  /** The name of the check, for example 'linearizability' or 'durability'. */
  readonly check: string;
  /** The way in which the check failed, for example 'stale-read'. Programs read this and the fields below, because the message can change. */
  readonly rule?: string | undefined;
  readonly kind: 'violation' | 'unknown' | 'error';
  /** What was expected, what was observed, and where. */
  readonly message: string;
  /** This and the following fields are absent if the rule is not about such a thing. */
  readonly member?: string | undefined;
  /** The client or proxy of the option `through`, if the finding is about what has come through it. */
  readonly program?: string | undefined;
  readonly release?: string | undefined;
  readonly key?: string | undefined;
  /** The id of a watch in the record of the run. */
  readonly watch?: number | undefined;
  /** 16 hexadecimal digits. */
  readonly lease?: string | undefined;
  readonly revision?: number | undefined;
  /** The last entry that the member had applied. */
  readonly appliedIndex?: number | undefined;
  readonly user?: string | undefined;
  /** The RPC whose response is wrong, such as 'KV/RangeStream'. */
  readonly rpc?: string | undefined;
  /** The kind of the operator's step. */
  readonly step?: string | undefined;
  /** What etcd itself said: the error of a request, or the last message of a member. */
  readonly error?: string | undefined;
  /** Microseconds since the start of the run. */
  readonly atUs?: number | undefined;
}

/** One run of a case. */
export interface CaseRun {
  readonly verdict: Verdict;
  readonly findings: readonly Finding[];
  /** The error that the code of the case threw. */
  readonly failure: unknown;
  /** Equal for equal runs. Empty for real etcd. */
  readonly digest: string;
  /** How long the run took in virtual time, in microseconds. */
  readonly virtualUs: number;
}

export interface SweepOptions {
  /** Default: all releases in which the case makes sense. */
  readonly releases?: string;
  /** The first and the last seed. Default: the seed of the case. */
  readonly seeds?: readonly [number, number];
}

/** One run of a sweep. */
export interface SweptRun {
  readonly release: string;
  readonly seed: number;
  readonly verdict: Verdict;
  /** Why the case failed, in one line. Empty if it passed. */
  readonly reason: string;
  /** The findings that the case accepts. */
  readonly accepted: readonly string[];
  /** The result is as `brokenIn` and `brokenAs` say. */
  readonly isAnnounced: boolean;
  /** The case says that this release is not simulated correctly yet, and why. */
  readonly notSimulated?: string;
  readonly run: CaseRun;
}

/** One step of a case file, for play(): `{put: {key: 'a', value: '1'}}`. */
export type Step = Readonly<Record<string, unknown>>;
