// reports/story/story.ts: a failure, named, reduced and explained, as one document. The terminal, the page, JUnit and the summary of a campaign print
// it; none of them adds anything. Plain data: it is saved as JSON, and it is the data of the page.
import type {Severity} from '../../history/findings/severities.ts';
import type {MemberRole} from '../../history/timeline.ts';

/** A sentence in parts, so that keys and values of users can never be taken for markup. */
export type Text = readonly (string | {readonly code: string} | {readonly strong: string})[];

/** Names, values and messages of programs: set apart by the page, printed as they are by the terminal. */
export const code = (text: string): {readonly code: string} => ({code: text});

/** The part of a sentence that matters most. */
export const strong = (text: string): {readonly strong: string} => ({strong: text});

/** The words alone. */
export const plain = (text: Text): string =>
  text.map((part) => (typeof part === 'string' ? part : 'code' in part ? part.code : part.strong)).join('');

/** The one verdict about a cause. Every text, table and page that speaks of the cause reads it. */
export type Certainty = 'proven' | 'possible' | 'unknown';

/** A change of etcd, from the ledger. */
export interface FixingChange {
  /** As a build names it: `3.4.10+94634fc25`. */
  readonly id: string;
  readonly what: string;
  /** File and function of etcd. */
  readonly where: string;
}

/**
 * Why the run failed. `later-release`: it is in no list of known bugs, but a later release does not have it. `new`: neither a known bug nor a later release
 * explains it. `undecided`: the search has not ended. `program`: only the user's program has failed, so etcd has no cause.
 */
export type Cause = {readonly certainty: Certainty} & (
  | {
      readonly kind: 'known-bug';
      /** Of the catalogue; `number` is the issue of etcd, if there is one. */
      readonly ids: readonly string[];
      readonly title: string;
      readonly affects: string;
      readonly workaround: string;
      /** With the fix the run is the same until the failure, which does not happen. */
      readonly isExact?: boolean | undefined;
      /** What has proven it, if other runs than those of the story have. */
      readonly proof?: string;
      /** Why it is only possible. */
      readonly doubt?: string | undefined;
      /** Of a binary: the plan of the bug fails on it in the same way. */
      readonly isShownByPlan?: true;
      /** etcd wants it so. */
      readonly isByDesign?: boolean;
    }
  | {readonly kind: 'program'}
  | {readonly kind: 'defect'; readonly name: string; readonly summary: string}
  | {readonly kind: 'later-release'; readonly release: string; readonly change?: FixingChange | undefined}
  | {
      readonly kind: 'new';
      /** The later releases in which it fails too. */
      readonly alsoIn?: readonly string[] | undefined;
      /** The fix of another bug hides it: code of etcd that this fix replaces. */
      readonly hiddenBy?: string | undefined;
      /** Known bugs could not be tried, because the members were seen only from outside. */
      readonly isOpaque?: boolean | undefined;
    }
  | {
      readonly kind: 'undecided' /** The file of the case, if it is missing. */;
      readonly missingFile?: string | undefined;
    }
);

/** A line of a Go stack. */
export interface StoryFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  /** The function differs from the baseline. */
  readonly isChanged?: boolean | undefined;
}

/** Where a maintainer begins to look. */
export interface Lead {
  /** As in 'Needs a stall of 600 ms in f'. Absent: the run has no stall, damaged disk or rare setting. */
  readonly conditions?: string | undefined;
  /** The request that has failed, as it was sent. Absent: it is not known, or there is none. */
  readonly request?: string | undefined;
  /** As in 'Passes with the header Authorization'. Absent: no variation of that request is known to pass. */
  readonly variations?: string | undefined;
  /** Of the goroutine that has crashed, hangs or was leaked: etcd's own frames, innermost first. */
  readonly stack?: readonly StoryFrame[] | undefined;
  /** If the run shows no stack: the function that handles the request. */
  readonly handler?: StoryFrame | undefined;
}

/** An event that matters. */
export interface StoryEvent {
  readonly atUs: number;
  /** The lane of the picture that it belongs to: a client, a member or the operator. */
  readonly lane: string;
  readonly text: Text;
  /** Here something is broken or lost. */
  readonly isBad: boolean;
  /** Of the goroutine that stalls, crashes or panics, innermost first. */
  readonly stack?: readonly StoryFrame[] | undefined;
  /** Other lanes where the same happened at nearly the same time; each gets the number of the event too. */
  readonly otherLanes?: readonly string[] | undefined;
  /** The messages that it is about: the last snapshot or heartbeat response that its lane has received, or those that its lanes send. */
  readonly messages?: 'snapshot' | 'heartbeat-response' | 'sent' | undefined;
}

export interface TimedAction {
  readonly fromUs: number;
  readonly toUs: number;
  readonly kind: 'request' | 'fault' | 'step' | 'remark' | 'failure';
}

/** The same run with one change. */
export interface Variant {
  /** 'kill -9 instead of the power cut'; 'unchanged' for the first one. */
  readonly change: string;
  readonly failed: number;
  readonly runs: number;
  /** What this row proves, in a few words; empty: nothing more. */
  readonly note: string;
  /** None of its runs has any other failure either. */
  readonly isClean?: boolean;
}

/** How large a run is. */
export interface RunSize {
  readonly faults: number;
  readonly steps: number;
  readonly members: number;
  readonly operations: number;
  /** Only for listed requests, audits and experiments: those of all services. */
  readonly requests?: number;
  /** The plan repeats its last faults and requests so often. The numbers above count them once, except for `operations`. */
  readonly repetitions?: number;
}

/** Has the search for a smaller run removed anything? */
export const isReduced = ({original, small}: {readonly original: RunSize; readonly small: RunSize}): boolean =>
  (['faults', 'steps', 'members', 'operations'] as const).some((part) => small[part] < original[part]) ||
  (small.requests ?? 0) < (original.requests ?? 0);

export interface Story {
  /** What failed, as a user sees it, without a full stop: 'An acknowledged write was lost'. */
  readonly title: string;
  /** The words of the title that say what is wrong, exactly as there: 'lost'. The page emphasizes them. */
  readonly emphasis?: string | undefined;
  /** How that could happen, in one or two sentences. */
  readonly why: Text;
  readonly cause: Cause;
  readonly run: {
    readonly scenario: string;
    readonly seed: number;
    /** Releases of the members, oldest first. */
    readonly releases: readonly string[];
    /** The command that makes the original run again. */
    readonly command: string;
    /** Version and commit of etcdsim. */
    readonly codeVersion: string;
    readonly digest: string;
  };
  /** Both are absent if only the user's program has failed. */
  readonly severity?: Severity | undefined;
  readonly component?: string | undefined;
  readonly lead?: Lead | undefined;
  /** In order of time. */
  readonly events: readonly StoryEvent[];
  /** It is about a data race in the user's program. */
  readonly isInProgram?: boolean | undefined;
  /** What etcd guarantees, with the source of the rule; `check` is the check that found it. */
  readonly guarantee: {readonly text: string; readonly source: string; readonly check: string};
  /** The unchanged run first; empty: none was tried. */
  readonly variants: readonly Variant[];
  /** What the small run shows to clients. False: no client was harmed in it. */
  readonly harmsClients: boolean;
  /** Another finding of the small run: the first one of the original run, or the harm to a client that follows. */
  readonly second?: {readonly role: 'first' | 'harm'; readonly title: string; readonly message: string};
  readonly original: RunSize;
  /**
   * The smallest run that fails in the same way, and what it cost to find; `cpuSeconds` is estimated from simulated
   * events. `isUnfinished`: a limit ended the search.
   */
  readonly small: RunSize & {readonly trials: number; readonly cpuSeconds: number; readonly isUnfinished?: boolean};
  /** The cluster of the small run, and its requests, faults and steps in the order of time, in lines. */
  readonly actions?: readonly string[] | undefined;
  /** One for each of those lines that has a time. They are the last ones. */
  readonly timedActions?: readonly TimedAction[] | undefined;
  /** How many other seeds of the small run were tried, and how many of them fail in the same way. */
  readonly rate?: {readonly runCount: number; readonly failedCount: number} | undefined;
  /** The end of the log of the binary that has failed. */
  readonly lastLines?: {readonly member: string; readonly lines: readonly string[]} | undefined;
  readonly picture: Picture;
  /** The mistakes that the requests of the user's program show, if it is what failed. */
  readonly warnings?: readonly {readonly rule: string; readonly message: string}[] | undefined;
  /** The last lines that the user's program has printed, if it is what failed. */
  readonly output?: readonly string[] | undefined;
  /** Present if the members are binaries. */
  readonly binary?: {
    /** Each of `run.releases` with its commit or hash. */
    readonly builds?: readonly string[] | undefined;
    /** The functions that differ from the baseline, and that the small run executes. Absent: there is no baseline. */
    readonly changed?: readonly StoryFrame[] | undefined;
    /** The same failure on the model of the release. `cause` absent: none of its runs fails in this way. */
    readonly model?: {readonly runCount: number; readonly cause?: Cause | undefined} | undefined;
  };
}

/** What happened between the first and the last event of the story. Times are microseconds of virtual time. */
export interface Picture {
  readonly fromUs: number;
  readonly toUs: number;
  /** From top to bottom. */
  readonly lanes: readonly Lane[];
  readonly operations: readonly DrawnOperation[];
  readonly messages: readonly DrawnMessage[];
  readonly faults: readonly DrawnFault[];
  readonly states: readonly MemberState[];
  /** The finding is about the logs of the members, so their table has them. */
  readonly showsLogs: boolean;
  /** The log entry that the story is about: the page outlines it in each log. `text` says what it is: 'the write of c1'. */
  readonly entry?: {readonly index: number; readonly term: number; readonly text: string} | undefined;
}

export interface Lane {
  readonly name: string;
  readonly kind: 'client' | 'operator' | 'watcher' | 'intermediary' | 'member';
  /** Of a member: what it was over time. Without a span it did not exist. */
  readonly spans: readonly RoleSpan[];
  /** Of a member: which binary ran. */
  readonly releases: readonly {readonly fromUs: number; readonly toUs: number; readonly release: string}[];
}

/** `down`: stopped or without power; `exited`: it exited on its own; `starting`: it does not serve clients yet. */
export interface RoleSpan {
  readonly fromUs: number;
  readonly toUs: number;
  readonly role: MemberRole | 'down' | 'exited' | 'starting';
  readonly term: number;
}

/** A request of a client, a step of the operator, or a response that a watcher received. */
export interface DrawnOperation {
  readonly lane: string;
  readonly fromUs: number;
  readonly toUs: number;
  /** 'put k0 = 0.1 -> ok, revision 2' */
  readonly text: string;
  readonly outcome: 'ok' | 'rejected' | 'unknown';
  /** It is open for long, and so is not stretched. */
  readonly isWatch?: boolean | undefined;
  /** The event of the story that it belongs to, as an index; absent: none. */
  readonly event?: number | undefined;
}

/** A message between members, a request, or a response. */
export interface DrawnMessage {
  readonly from: string;
  readonly to: string;
  readonly sentUs: number;
  /** Absent: it was lost. */
  readonly receivedUs?: number | undefined;
  /** It needed much longer than most messages of the run. */
  readonly isDelayed?: boolean | undefined;
  /** Nothing is wrong with it, even if its event is bad. */
  readonly isHarmless?: boolean | undefined;
  /** 'entry 9', '9 stored', 'vote for term 3' */
  readonly text: string;
  readonly event?: number | undefined;
}

export interface DrawnFault {
  readonly fromUs: number;
  readonly toUs: number;
  readonly members: readonly string[];
  /** 'power cut' */
  readonly text: string;
}

/** One cell of the table of members. */
export interface MemberFact {
  /** Of its column: 'leases', 'tokens', 'alarms'. */
  readonly title: string;
  readonly lines: readonly string[];
  /** Those of the lines that show the failure. */
  readonly wrong: readonly string[];
}

/** What a member held from this time on, until its next state. */
export interface MemberState {
  readonly atUs: number;
  readonly member: string;
  readonly role: RoleSpan['role'];
  readonly term: number;
  readonly release: string;
  /** Log entries, oldest first; those before `firstIndex` are in a snapshot. */
  readonly log: {
    readonly firstIndex: number;
    /** Term of each entry from `firstIndex` on. */
    readonly terms: readonly number[];
    /** Entries up to here are on disk. */
    readonly syncedIndex: number;
    /** Entries that a crash took away, by index; they are no longer in `terms`. */
    readonly lost: readonly number[];
  };
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** What it holds of the things that the finding is about. The page shows these; the next three fields repeat some of them for programs. */
  readonly facts: readonly MemberFact[];
  /** The keys that matter for the story, as 'k0 = 0.1, revision 2' or 'no k0'. */
  readonly store: readonly string[];
  /** The members as this one lists them, where the list matters: 'm4 voter', 'm5 learner'. */
  readonly members: readonly string[];
  /** The same in the copy that another release reads; empty: it does not differ. */
  readonly otherMembers: readonly string[];
}
