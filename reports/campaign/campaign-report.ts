// reports/campaign/campaign-report.ts: the result of a campaign as one document. The terminal, the page, JUnit, the job summary and the annotations are made from it
// alone (reports/campaign/), so they say the same. Plain data; all texts are plain, and paths are relative to the output folder, with `/`.

import type {RaceAccess} from '../../history/findings/race-report.ts';
import type {Severity} from '../../history/findings/severities.ts';
import type {CostSummary} from '../baseline/cost-summary.ts';
import type {DifferentialSummary} from '../baseline/differential-summary.ts';
import type {Fix} from '../baseline/fixes.ts';
import type {OwnTest} from '../baseline/own-tests.ts';
import type {Lead} from '../story/story.ts';
import type {Bisected} from './guilty-commit.ts';
import type {Named} from './named.ts';
import type {SpentTime} from './spent-time.ts';

/** `interrupted` also stands for a campaign that is still running: that report remains if the process is killed. */
export type Outcome = 'passed' | 'failed' | 'not-enough' | 'interrupted' | 'undecided' | 'etcdsim-failed';

/** `new`: no earlier night had it. `resolved`: its small case passes, and no run of this night has it. */
export type CauseStatus = 'new' | 'open' | 'resolved' | 'accepted';

/** Which causes fail the job. Without a baseline, `new` means that no earlier night had them. */
export type FailOn = 'any' | 'new' | 'undecided' | 'regression';

export interface FailRules {
  /** With `new` and `regression`, other open causes are no failure in JUnit and in annotations. */
  readonly failOn: FailOn;
  /** Causes that no earlier night had also fail if they are at least this severe. */
  readonly failOnSeverity?: Severity | undefined;
}

interface NamedBuild {
  readonly version: string;
  readonly sha256: string;
  readonly commit?: string | undefined;
}

export interface ReportedRegression extends Bisected {
  /** The last build that lacks it, and the first one that has it. */
  readonly without: NamedBuild;
  readonly first: NamedBuild;
  /** Those that differ between the two, and that its reproduction executes. */
  readonly functions: readonly string[];
  /** Whether the older releases of the campaign have it. One without an answer is left out. */
  readonly inReleases?: Readonly<Record<string, boolean>> | undefined;
  /** With the build that lacks it. */
  readonly comparison?: BaselineComparison | undefined;
}

/** A failed run on the baseline: with its own seed, or with equally many new futures on both builds. */
export interface BaselineComparison {
  /** `new`: only the build fails, or significantly more often. `old`: the baseline fails in the same way. */
  readonly verdict: 'new' | 'old' | 'undecided';
  /** The run with the same seed has decided it. `difference`: the first result of it that differs, as a sentence. */
  readonly isSameSeed?: boolean | undefined;
  readonly difference?: string | undefined;
  /** Otherwise: the time from which the runs had new seeds. */
  readonly fromUs?: number | undefined;
  readonly seedCount: number;
  readonly failedCount: number;
  readonly baselineFailedCount: number;
  /** Of a new one: the result of Fisher's exact test, and the level that holds although it is made after each seed. */
  readonly pValue?: number | undefined;
  readonly level?: number | undefined;
  /** What has prevented a verdict, without a full stop. */
  readonly why?: string | undefined;
  /** The campaign has not come to the end of the comparison. */
  readonly isUnfinished?: boolean | undefined;
  /** More runs have not decided it, and this experiment with the requests of the failed run has. */
  readonly experiment?: ExperimentComment | undefined;
}

export interface ExperimentComment {
  /** Sentences, without the last full stop. */
  readonly text: string;
  /** `file.go:12`. The path is that of the diff, if the file is in it. */
  readonly line?: string | undefined;
}

/** One run, for a list of examples. */
export interface ReportedRun {
  readonly scenario: string;
  readonly seed: number;
  readonly message?: string | undefined;
  /** Repeats it; quoted for a shell. */
  readonly command?: string | undefined;
  readonly page?: string | undefined;
}

/** Another cause that an experiment has shown to be the same bug. An accept file needs its name too. */
export interface ReportedSymptom extends Named, Pick<ReportedCause, 'status' | 'title' | 'page' | 'command'> {
  readonly runCount: number;
}

export interface ReportedCause extends Named, Lead {
  readonly status: CauseStatus;
  readonly severity: Severity;
  /** `server`, `grpc-proxy`, `gateway`, `clientv3`, or a package such as `clientv3/leasing`. */
  readonly component?: string | undefined;
  /**
   * A public job says no more about this cause. `record`: the encrypted record of a run, if the job has a secret. Without one,
   * `command` repeats the whole campaign.
   */
  readonly withheld?: {readonly record?: string | undefined} | undefined;
  /** Their runs are counted in `scenarios`. */
  readonly symptoms?: readonly ReportedSymptom[] | undefined;
  /** Until it is explained: the events of one failed run, as a terminal prints them. */
  readonly events?: readonly string[] | undefined;
  /** What failed, in a user's words, without a full stop. */
  readonly title: string;
  /** The check that found it; it selects the test in JUnit. */
  readonly check: string;
  /** The client or proxy of etcd that has failed, such as `grpc-proxy`. Absent: a member has. */
  readonly intermediary?: string | undefined;
  /** Which runs fail, or what else is known, without a full stop: 'Fails in every cluster of one member'. */
  readonly detail?: string | undefined;
  /** `ids`: of the catalogue. `fixedIn`: '3.4.21'. */
  readonly knownBug?:
    | {readonly ids: readonly string[]; readonly title?: string | undefined; readonly fixedIn?: string | undefined}
    | undefined;
  /** The link behind its name in the accept file. */
  readonly link?: string | undefined;
  /** Of a binary: the model fails in the same way because of this bug, which proves nothing. */
  readonly bugOnModel?: ReportedCause['knownBug'];
  /** It is no known bug, but this later release passes. */
  readonly fixedIn?: string | undefined;
  /** The deliberate defect that causes it. */
  readonly defect?: string | undefined;
  /** Those of its failed runs. */
  readonly releases?: readonly string[] | undefined;
  /** Of `knownBug` and `fixedIn`: anything but `proven` is printed as "possibly". */
  readonly certainty: 'proven' | 'possible' | 'unknown';
  /** False: "not yet explained". */
  readonly isExplained: boolean;
  /** These runs only share a symptom: no search for their cause has ended. They do not count as a cause. */
  readonly hasNoCauseYet?: boolean | undefined;
  /** A binary behaves differently from the model, but breaks no guarantee. Its runs count as passed. */
  readonly isDifference?: boolean | undefined;
  /** Present if the campaign has a baseline, unless the cause is accepted or resolved. */
  readonly comparison?: BaselineComparison | undefined;
  /** An earlier build lacks it. It stays one until it is resolved or accepted. */
  readonly regression?: ReportedRegression | undefined;
  /** Of any other cause that no earlier night had: does an earlier build have it? Absent: there is none to try. */
  readonly age?:
    | {
        readonly verdict: 'old' | 'undecided';
        readonly comparison?: BaselineComparison | undefined;
        /** It is older than tonight's build. */
        readonly isEarlier?: boolean;
      }
    | undefined;
  /** No run had it tonight, and it is not shown to be fixed. */
  readonly isUnseen?: boolean | undefined;
  /** If an experiment has found it. */
  readonly experiment?: ExperimentComment | undefined;
  /** Of a data race: the later access and the earlier one, with their innermost frames. */
  readonly accesses?: readonly RaceAccess[] | undefined;
  /** Of one that the baseline is not shown to have: the page with one of its runs on both builds. */
  readonly bothBuilds?: string | undefined;
  /** Real members failed. Their runs cannot be repeated, so no explanation will come. */
  readonly isReal?: boolean | undefined;
  /** The failed runs of this night, by scenario. Empty: only its small case fails, or it is resolved. */
  readonly scenarios: readonly {readonly scenario: string; readonly runCount: number}[];
  /** The date of its first night: '2026-12-03'. */
  readonly firstSeen?: string | undefined;
  /** Replays it; quoted for a shell. */
  readonly command?: string | undefined;
  /** The record that `command` replays. */
  readonly record?: string | undefined;
  /** `text`: what its script has done on real servers, or why it has none. `command` runs that script, or tries to write one. */
  readonly reproduction?: {readonly text: string; readonly isConfirmed: boolean; readonly command?: string} | undefined;
  /** The command that explains it, if the campaign has not. */
  readonly explain?: string | undefined;
  readonly page?: string | undefined;
  readonly small?:
    | {
        readonly path: string;
        readonly faults?: number | undefined;
        readonly operations?: number | undefined;
        readonly steps?: number | undefined;
        readonly requests?: number | undefined;
        /** A limit has ended the shrinking, so it is not minimal. */
        readonly isCutShort?: boolean | undefined;
      }
    | undefined;
  /** Some of its runs. */
  readonly runs?: readonly ReportedRun[] | undefined;
  /** Of a binary that is explained: sentences about the model, its events as a terminal prints them, and the commands for Delve and for `git bisect run`. */
  readonly binary?:
    | {
        readonly model: readonly string[];
        readonly events: readonly string[];
        readonly debug?: string | undefined;
        readonly bisect?: string | undefined;
        /** The command that writes a bug report. `isNew`: no known bug explains the failure. */
        readonly report?: string | undefined;
        readonly isNew?: boolean | undefined;
      }
    | undefined;
  /** The explanation as the terminal prints it, for JUnit. */
  readonly lines?: readonly string[] | undefined;
}

/** The runs of one scenario. Those that are in none of the other counts have passed. */
export interface ReportedScenario {
  readonly scenario: string;
  readonly runCount: number;
  /** Without the accepted ones. */
  readonly violationCount: number;
  readonly acceptedCount: number;
  readonly errorCount: number;
  readonly unknownCount: number;
  /** Real time of its runs. */
  readonly seconds: number;
}

export interface Night {
  /** '2026-12-17'. */
  readonly date: string;
  readonly runCount: number;
  /** The releases that it tested; those of binaries with their commit or hash. Absent in the nights of etcdsim 0.6 and older. */
  readonly builds?: readonly string[] | undefined;
  /** Runs by the name of the scenario. */
  readonly scenarios?: Readonly<Record<string, number>> | undefined;
  /** Failed runs by the name of the cause; 0: only its small case failed. */
  readonly causes: Readonly<Record<string, number>>;
  /** The same for runs that pass and differ from the model. Absent: none. */
  readonly differences?: Readonly<Record<string, number>> | undefined;
}

export interface CoveredFunctions {
  readonly count: number;
  readonly neverRan: readonly string[];
}

/** Of the Go functions of etcd, raft and bbolt, without generated code. */
export interface Coverage {
  readonly packages: readonly (CoveredFunctions & {readonly name: string})[];
  /**
   * Those that differ from the last build, or from the baseline, then also in libraries. `notMeasured`: more of them, in Go's standard library or in
   * assembly. `movedCount`: how many more differ only in offsets. `withoutLines`: those for which no changed line stands, as in a dependency.
   */
  readonly changed?:
    | (CoveredFunctions & {
        readonly notMeasured: readonly string[];
        readonly movedCount?: number | undefined;
        readonly withoutLines?: CoveredFunctions;
      })
    | undefined;
}

/** The bodies of `if`, `case` and loops, without those for logging, metrics, assertions and the passing on of errors. */
export interface BranchesOfPackage {
  /** The folder in etcd's repository. */
  readonly name: string;
  readonly count: number;
  /** The conditions of those that no run has taken. */
  readonly notReached: readonly {readonly file: string; readonly line: number}[];
}

export interface ReportedLine {
  /** As in the diff. */
  readonly file: string;
  readonly line: number;
  readonly function: string;
  /** It stands for a changed branch: it is the first line of a changed body, or of an edit within a branch. */
  readonly beginsBranch?: true | undefined;
  readonly hasRun: boolean;
}

export interface ChangedLines {
  /** Those that have code in the binary, by file and in ascending order. */
  readonly lines: readonly ReportedLine[];
  /** Sentences about the parts of the diff that do not fit the binary. */
  readonly warnings: readonly string[];
}

export interface TriedLine {
  /** `file.go:12` */
  readonly name: string;
  readonly function: string;
  /** Some of the actions that reach it, and how many do. */
  readonly actions: readonly string[];
  readonly actionCount: number;
  readonly plannedCount: number;
  readonly madeCount: number;
}

export interface ExperimentsSummary {
  /** Of the systematic search. Its plan is complete after the first part. */
  readonly madeCount: number;
  readonly plannedCount?: number | undefined;
  readonly isPlanComplete: boolean;
  readonly hasEnded: boolean;
  /** Earlier campaigns have made its first part. */
  readonly isContinued?: boolean | undefined;
  /** Planned holds that met no goroutine. */
  readonly missedCount: number;
  /** Experiments with random arguments, which only campaigns of 0.5.0 have. */
  readonly drawnCount: number;
  /** Outcomes that were odd, and for which there was no time. */
  readonly unexaminedCount: number;
  /** The changed ones. */
  readonly lines: readonly TriedLine[];
  /** Why some clusters could not be set up. */
  readonly obstacles: readonly string[];
}

/** What says whether the outcome can be trusted. An absent part does not apply to this command. */
export interface Trust {
  /** `failure`: what the binary did in place of showing the defect. */
  readonly selfCheck?:
    | {
        readonly defect: string;
        readonly isFound: boolean;
        readonly runCount: number;
        readonly failure?: string | undefined;
      }
    | undefined;
  readonly experiments?: ExperimentsSummary | undefined;
  /** Of a night on a binary: the scenarios that wait for a later night. */
  readonly waiting?: readonly string[] | undefined;
  /** What most runs of the search have left out, because it triggers a listed bug. */
  readonly avoided?: readonly string[] | undefined;
  /** Of --min-runs. */
  readonly runsMin?: number | undefined;
  /** Small cases of earlier nights. Those that neither pass nor fail could not be replayed. */
  readonly replays?: {readonly count: number; readonly passCount: number; readonly failCount: number} | undefined;
  /** After a merge; the lists have numbers of shards. */
  readonly shards?:
    | {readonly count: number; readonly missing: readonly number[]; readonly repeated?: readonly number[] | undefined}
    | undefined;
  /** The campaign has not run to its end, whatever the outcome is. */
  readonly isInterrupted?: boolean | undefined;
  /** Some of the runs with an error of etcdsim or without a verdict. */
  readonly undecidedRuns?: readonly ReportedRun[] | undefined;
  /** Situations such as an installed snapshot: how often the runs have reached each, and how many runs. */
  readonly situationCounts?:
    | readonly {readonly name: string; readonly count: number; readonly runCount: number}[]
    | undefined;
  /** Marked places of the model; absent with real binaries, which have none. */
  readonly situations?: {readonly count: number; readonly neverReached: readonly string[]} | undefined;
  /** Of binaries on the virtual clock. */
  readonly coverage?: Coverage | undefined;
  /** Of a night on a binary. */
  readonly branches?: readonly BranchesOfPackage[] | undefined;
  /** RPCs and fields that the binary has, and that etcdsim does not know; absent: none. */
  readonly untestedApi?: readonly string[] | undefined;
  /** Functions and variables of etcd that etcdsim knows by name, and that the binary lacks, each with its use; absent: none. */
  readonly missingSymbols?: readonly string[] | undefined;
  /** Why the search has run without etcd's Go client, and so without TLS. It is also one of the warnings. */
  readonly untestedClient?: string | undefined;
  /** With --diff or --git-range. */
  readonly changedLines?: ChangedLines | undefined;
  /** Anything else that a reader must know, in sentences. */
  readonly warnings?: readonly string[] | undefined;
}

/** One kind of first difference between the builds, in runs that pass. */
export interface ChangedBehaviour extends Named {
  /** Of the example, without a full stop. */
  readonly text: string;
  readonly runCount: number;
  readonly example: ReportedRun;
  /** The example is a part of the experiments, so it is none of the runs that are counted beside it. */
  readonly isOfExperiment?: boolean | undefined;
  /** Of the differential test: the changed line that has run last before it, and what else differs with it. */
  readonly line?: string | undefined;
  readonly others?: readonly string[] | undefined;
  /** Its sentences again, each together with the other changes that have the same effect. */
  readonly sharedTexts?: readonly string[] | undefined;
  /** The page with one of these runs on both builds. */
  readonly bothBuilds?: string | undefined;
  readonly isAccepted: boolean;
}

/** The runs that pass and execute the change, and what the same seeds gave on the baseline. */
export interface ChangeSummary {
  readonly executedCount: number;
  /** No changed function is known, so every run that passes is counted. */
  readonly isUnlocated?: boolean;
  readonly identicalCount: number;
  readonly timingCount: number;
  readonly differences: readonly ChangedBehaviour[];
}

export interface CampaignReport extends FailRules {
  readonly outcome: Outcome;
  /** The first line after its first word. Absent: it is made from the other fields. */
  readonly reason?: string | undefined;
  /** Present in a night on a binary. `isComparable`: its state has an earlier build, or this very one. */
  readonly past?: {readonly isComparable: boolean} | undefined;
  /** The value of --stop-after, if that has ended the search. */
  readonly stoppedAfter?: number | undefined;
  /** The build before the change, and the Go functions that differ from it. */
  readonly baseline?:
    | {
        readonly version: string;
        readonly sha256: string;
        readonly commit?: string | undefined;
        readonly changed: readonly string[];
        /** The flags, as `--name`, and the feature gates that only the build has. */
        readonly newSettings?: readonly string[] | undefined;
        readonly isSameFile?: boolean;
      }
    | undefined;
  /** Absent without a baseline, or if that is the same file. */
  readonly change?: ChangeSummary | undefined;
  /** The new and changed Go tests of the change; absent if the job has not built etcd itself. */
  readonly ownTests?: readonly OwnTest[] | undefined;
  /** Of a review: what fails on the baseline, and not on the build. `fixes` has only the names. */
  readonly fixed?: readonly Fix[] | undefined;
  readonly fixes?: readonly string[] | undefined;
  /** How many others were not tried to the end. */
  readonly untriedFixCount?: number | undefined;
  /** Present if the campaign begins with the differential test. Its changes are among those of `change`. */
  readonly differential?: DifferentialSummary | undefined;
  /** Present if the campaign compares the costs of both builds. */
  readonly cost?: CostSummary | undefined;
  /** The command line; quoted for a shell. */
  readonly command: string;
  /** Version and commit of etcdsim. */
  readonly codeVersion: string;
  readonly releases: readonly string[];
  /** Of binaries: each of `releases` with its commit or hash. */
  readonly builds?: readonly string[] | undefined;
  /** '2026-12-17'. Absent: the command has no state, so no cause is called new. */
  readonly date?: string | undefined;
  /** Real time; after a merge, that of the longest shard. */
  readonly seconds?: number | undefined;
  readonly time?: SpentTime | undefined;
  /** '3/16', if this is one shard of several. */
  readonly shard?: string | undefined;
  /** In any order. */
  readonly causes: readonly ReportedCause[];
  /** Also those without a run. */
  readonly scenarios: readonly ReportedScenario[];
  /** Scenarios and cases that were named, as by `all`, but cannot run with these options. */
  readonly skipped?: readonly string[] | undefined;
  /** Scenarios that could not start: because of the set-up, or on both builds. */
  readonly untested?: readonly {readonly scenario: string; readonly why: string}[] | undefined;
  /** Oldest first; the last one is this night. */
  readonly nights: readonly Night[];
  readonly trust: Trust;
}
