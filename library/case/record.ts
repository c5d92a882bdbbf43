// library/case/record.ts: a run of a case as a run record: the same document as for scenarios, so that it is saved, checked, replayed and
// shown in the same way. In place of a drawn plan it has the cluster and the journal of what the case did.

import {z} from 'zod';
import {CODE_VERSION} from '../../base/code-version.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {availabilityOf} from '../../history/availability.ts';
import {operationCounts} from '../../history/call-log.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {RUN_RECORD_FORMAT, RUN_RECORD_VERSION} from '../../history/run-record.ts';
import type {CaseOptions} from '../api/case.ts';
import {toBase64} from './driver.ts';
import type {JournalEntry} from './inputs.ts';
import {outcomeOf} from './outcome.ts';
import type {CaseRun} from './simulate.ts';

const CASE_PLAN_VERSION = 1;

const casePlanSchema = z.strictObject({
  caseVersion: z.literal(CASE_PLAN_VERSION),
  title: z.string(),
  /** Releases of the initial members, by name. */
  cluster: z.record(z.string(), z.string()),
  /** Files that flags name, in base64. */
  keyFiles: z.record(z.string(), z.string()),
  /** Number of kernel events until the end. */
  eventCount: z.int().min(0),
  /** For readers: accepted findings, and whether the failure was expected. */
  notes: z.array(z.string()),
  journal: z.array(z.custom<JournalEntry>((value) => typeof value === 'object' && value !== null)),
});

/** What the record of a case has in place of a plan. */
export type CasePlan = Readonly<z.infer<typeof casePlanSchema>>;

/** Is this the plan of a case? */
export const isCasePlan = (plan: Readonly<Record<string, unknown>>): boolean => 'caseVersion' in plan;

/** Reads the plan of a case record. Throws InputError. */
export function readCasePlan(plan: Readonly<Record<string, unknown>>, place: string): CasePlan {
  const result = casePlanSchema.safeParse(plan);
  if (result.success) return {...result.data, title: printable(result.data.title)};
  const [issue] = result.error.issues;
  throw new InputError(`${place}: plan.${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'not the plan of a case'}`);
}

/** How a run was started. */
export interface RecordedCase {
  readonly title: string;
  /** The name of the run in reports: the file of the case. */
  readonly name: string;
  readonly options: CaseOptions;
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly overrides?: RunRecord['overrides'];
  /** The case must fail in this release. */
  readonly isBroken: boolean;
  /** Why this release is not simulated correctly, if the case says so. */
  readonly notSimulated?: string | undefined;
}

/** What a record is made from. */
type RecordedRun = Omit<CaseRun, 'verdict' | 'calls' | 'urls' | 'acts'>;

/** The record of a finished run. Findings that the case accepts are notes. */
export function recordOf(run: RecordedRun, given: RecordedCase): RunRecord {
  const {title, name, options, seed, plant, overrides, isBroken, notSimulated} = given;
  const {verdict, findings, accepted} = outcomeOf(run, options);
  const notes = [
    ...accepted,
    ...(verdict === 'violation' && isBroken ? ['the case expects this failure in this release (brokenIn)'] : []),
    ...(notSimulated === undefined ? [] : [`this release is not simulated correctly: ${notSimulated}`]),
  ];
  const {operations} = run.evidence;
  const plan: CasePlan = {
    caseVersion: CASE_PLAN_VERSION,
    title,
    cluster: run.releases,
    keyFiles: Object.fromEntries([...run.keyFiles].map(([path, bytes]) => [path, toBase64(bytes)])),
    eventCount: run.eventCount,
    notes,
    journal: [...run.journal],
  };
  return {
    format: RUN_RECORD_FORMAT,
    formatVersion: RUN_RECORD_VERSION,
    codeVersion: CODE_VERSION,
    scenario: name,
    seed,
    members: [...run.members],
    releases: [...new Set(Object.values(run.releases))],
    ...(plant === undefined ? {} : {plant}),
    ...(overrides === undefined || overrides.length === 0 ? {} : {overrides}),
    plan,
    verdict,
    findings,
    ...(options.accept === undefined ? {} : {accept: [...options.accept]}),
    leftOut: run.leftOut,
    // Released records of cases have these also if they are empty.
    watches: [],
    calls: [],
    leases: [],
    ...run.evidence,
    statistics: {
      simulatedUs: run.virtualUs,
      eventCount: run.eventCount,
      ...operationCounts(operations, run.evidence.calls),
      marks: run.marks,
      availability: availabilityOf({...run.evidence, endUs: run.virtualUs}),
    },
    digest: run.digest,
  };
}
