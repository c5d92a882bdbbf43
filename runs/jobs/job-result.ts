// runs/jobs/job-result.ts: what a thread returns for each kind of job.

import type {Covered} from '../../cluster/engines/binary/etcd-functions.ts';
import type {Availability} from '../../history/availability.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type Identity, identityOf} from '../../history/findings/same-failure.ts';
import type {LeftOut} from '../../history/left-out.ts';
import type {Situation} from '../../history/situation.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {verdictOf} from '../../history/verdict.ts';
import type {SameSeedResult} from '../baseline/runs/same-seed.ts';

import type {PartRun} from '../comparison/experiment-job.ts';
import type {Job} from './job.ts';

/** Every job has this much, also one that could not run or has thrown an exception. */
export interface BasicResult {
  readonly scenario: string;
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly verdict: VerdictKind;
  readonly findings: readonly Finding[];
  /** Real time, in contrast to `simulatedUs`. */
  readonly seconds: number;
  /** All that was simulated for it, such as a second run on the baseline; see base/work.ts. */
  readonly work?: number;
  readonly simulatedUs: number;
  readonly eventCount: number;
  readonly operationCount: number;
  readonly marks: Readonly<Record<string, number>>;
}

/** With a finding, `record` and `page` are set unless they are too large. */
export interface Documents {
  /** The run record as JSON text. */
  readonly record?: string | undefined;
  /** With `wantLogs`: by the names of their files. */
  readonly logs?: Readonly<Record<string, string>> | undefined;
  /** The run as an HTML page. */
  readonly page?: string | undefined;
  /** The folder that was claimed for the files, because the page names it. */
  readonly folder?: string | undefined;
  /** Why there is no record although one was wanted. */
  readonly recordProblem?: string | undefined;
}

/** Of a RunJob whose run has ended. */
export interface RunJobResult extends BasicResult, Documents, Covered {
  readonly digest: string;
  /** How often it has reached some situations. */
  readonly counts: Readonly<Record<string, number>>;
  /** Of a case: what it accepted, what was not judged, and whether it expected the failure. */
  readonly notes: readonly string[];
  /** Of all members during the run. */
  readonly releases?: readonly string[] | undefined;
  readonly availability?: Availability | undefined;
  /** What faults met. */
  readonly situations?: readonly string[] | undefined;
  /** What they have achieved: see history/situation.ts. */
  readonly situation?: Situation | undefined;
  /** What the verdict does not cover. */
  readonly leftOut?: readonly LeftOut[] | undefined;
  /** The digest of the second run, if it was requested and differs. */
  readonly otherDigest?: string | undefined;
  /** Where a binary has behaved differently from the model. They do not change the verdict; absent: none. */
  readonly differences?: readonly Finding[] | undefined;
  /** If the baseline has made the same run. */
  readonly twin?: SameSeedResult | undefined;
  /** With `acceptedFixes`: the name of the cause, if experiments found one and it explains all violations. */
  readonly cause?: string | undefined;
  /** The Go functions at which a fault has acted. */
  readonly faulted?: readonly string[] | undefined;
  /** About the requests of the user's program. */
  readonly warnings?: readonly Finding[] | undefined;
  /** Of a run that is not ok: what the user's program has printed last. */
  readonly programOutput?: string | undefined;
  /** Faults of the plan that did nothing; absent: none. */
  readonly idleFaults?: readonly string[] | undefined;
  /** A line for each reason why requests of the plan were never sent. */
  readonly unsentRequests?: readonly string[] | undefined;
  /** Of a case whose code has failed: the place, the message and a code frame. */
  readonly failureLines?: readonly string[] | undefined;
}

/** Of a PartJob. It has the verdict and the record of the one finding that its search shows. */
export interface PartJobResult extends BasicResult, PartRun {}

type Without<T> = {readonly [K in keyof T]?: undefined};
type OneKind<T> = T & Without<Omit<RunJobResult & PartJobResult, keyof T>>;

/** Totals and lists treat all kinds alike, so the fields of another kind can be read, and are undefined. */
export type JobResult = OneKind<BasicResult> | OneKind<RunJobResult> | OneKind<PartJobResult>;

/** The rule of a run that needs something which its members do not have. Its message says what. */
export const CANNOT_RUN = 'case-needs-simulation';

/** The rule of a run that a mistake in its case has ended. Only a shipped case has such a result; that of a user throws. */
export const CASE_MISTAKE = 'case-mistake';

/** Does a result with this rule say nothing about etcd, because there was no whole run? */
export const isWithoutRun = (rule: string | undefined): boolean => rule === CANNOT_RUN || rule === CASE_MISTAKE;

/** A message can contain keys and values of any size. The record has all of it. */
const MESSAGE_LENGTH_MAX = 2_000;

/** The result of a job that threw an exception, or whose thread crashed. */
export const failedResult = (job: Job, error: unknown, seconds: number): BasicResult =>
  resultWithoutRun(job, failureOf(error), seconds);

export function resultWithoutRun({scenario, seed, plant}: Job, reason: Finding, seconds: number): BasicResult {
  const findings = [reason];
  return {
    scenario,
    seed,
    plant,
    verdict: verdictOf(findings),
    findings,
    seconds,
    simulatedUs: 0,
    eventCount: 0,
    operationCount: 0,
    marks: {},
  };
}

/** The finding that decides the verdict of a run, for lists. */
export function decidingFinding({verdict, findings}: Pick<JobResult, 'verdict' | 'findings'>): {
  readonly check: string;
  readonly message: string;
} {
  const {check, message} = findings.find(({kind}) => kind === verdict) ?? {check: verdict, message: 'no finding'};
  const isLong = message.length > MESSAGE_LENGTH_MAX;
  return {check, message: isLong ? `${message.slice(0, MESSAGE_LENGTH_MAX)}…` : message};
}

/** Which failure that finding is, to group runs. */
export function decidingIdentity(result: Pick<JobResult, 'verdict' | 'findings'>): Identity {
  const first = result.findings.find(({kind}) => kind === result.verdict);
  return identityOf({
    rule: 'verdict-without-finding',
    check: 'verdict',
    ...first,
    message: decidingFinding(result).message,
  });
}

export function failureOf(error: unknown): Finding {
  const thrown = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  const stack = error instanceof Error ? error.stack : undefined;
  return finding('simulator-failed', {thrown, stack});
}
