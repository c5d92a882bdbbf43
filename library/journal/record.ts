// library/journal/record.ts: a run of a case as a run record: the same document as for scenarios, so that it is saved, checked, replayed and
// shown in the same way. In place of a drawn plan it has the cluster and the journal of what the case did.

import {z} from 'zod';
import {CODE_VERSION} from '../../base/code-version.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {SimulatedOptions} from '../../cluster/engines/model/simulated-options.ts';
import {findPlant} from '../../cluster/plants.ts';
import {KEY_FILES, OWN_KEY} from '../../cluster/setup/token-key.ts';
import {availabilityOf} from '../../history/availability.ts';
import {operationCounts} from '../../history/call-log.ts';
import {overridesFor, scheduleOf, virtualEngineOf} from '../../history/engine.ts';
import {exemptionsSchema} from '../../history/exemptions.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {RUN_RECORD_FORMAT, RUN_RECORD_VERSION} from '../../history/run-record.ts';
import type {CaseOptions} from '../api/case.ts';
import {isAnnounced, outcomeOf} from '../run/outcome.ts';
import type {CaseRun} from '../run/simulate.ts';
import {fromBase64, toBase64} from '../run/text.ts';
import type {JournalEntry} from './inputs.ts';

const CASE_PLAN_VERSION = 1;

const count = z.int().min(0);

/** The world of a served cluster. A record has its own numbers, so that it replays also if `serve` gets others. */
export const servedWorldSchema = z.strictObject({
  walSegmentBytes: z.int().min(1),
  purgeUs: z.int().min(1),
  wallOffsetUs: z.int(),
  link: z.strictObject({latencyUsMin: count, latencyUsSpread: count, tailOneIn: count, bytesPerUs: z.int().min(1)}),
  disk: z.strictObject({syncUsMin: count, syncUsMax: count, slowSyncOneIn: count, bytesPerUs: z.int().min(1)}),
  scheduling: z.strictObject({starvedOneIn: count}),
  /** False: the members began with data that no history contains. */
  isObserved: z.boolean(),
});

export type ServedWorld = Readonly<z.infer<typeof servedWorldSchema>>;

const casePlanSchema = z.strictObject({
  caseVersion: z.literal(CASE_PLAN_VERSION),
  title: z.string(),
  /** Releases of the initial members, by name. */
  cluster: z.record(z.string(), z.string()),
  /** Files that flags name, in base64. */
  keyFiles: z.record(z.string(), z.string()),
  /** Only if the case has a date, TLS between binaries, or exemptions of its own. */
  world: z
    .strictObject({
      wallOffsetUs: z.int().optional(),
      hasPeerTls: z.boolean().optional(),
      exemptions: exemptionsSchema.optional(),
    })
    .optional(),
  /** Only if real clients took part. */
  served: servedWorldSchema.optional(),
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

/** Did real clients take part? Then there is no code of a case, and no seed gives the run again. */
export const isServedPlan = (plan: Readonly<Record<string, unknown>>): boolean => plan['served'] !== undefined;

/** Reads the plan of a case record. Throws InputError. */
export function readCasePlan(plan: Readonly<Record<string, unknown>>, place: string): CasePlan {
  const result = casePlanSchema.safeParse(plan);
  if (result.success) return {...result.data, title: printable(result.data.title)};
  const [issue] = result.error.issues;
  throw new InputError(`${place}: plan.${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'not the plan of a case'}`);
}

/** The world in which the inputs of a record, or of a journal, give the recorded run. Throws InputError for an unknown plant. */
export function worldOf(
  run: Pick<RunRecord, 'seed' | 'plant' | 'overrides' | 'schedule'> & {readonly format?: string},
  {keyFiles, served, world}: Pick<CasePlan, 'keyFiles' | 'served' | 'world'>,
): SimulatedOptions & {readonly keyFiles: ReadonlyMap<string, Uint8Array>} {
  const {seed, plant} = run;
  const files = new Map(Object.entries(keyFiles).map(([path, base64]) => [path, fromBase64(base64)]));
  // The record of a served run names the keys of etcdsim, and does not contain them.
  if (served !== undefined) for (const [path, bytes] of KEY_FILES) files.set(OWN_KEY + path, bytes);
  return {
    ...world,
    ...served,
    // A served cluster must know its leader, and its replay must have the same requests.
    ...(served === undefined ? {} : {asksForStatus: true}),
    seed,
    engine: virtualEngineOf(run),
    keyFiles: files,
    ...(plant === undefined ? {} : {defects: findPlant(plant).defects}),
  };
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
  readonly served?: ServedWorld | undefined;
}

/** What a record is made from. */
type RecordedRun = Omit<CaseRun, 'verdict' | 'calls' | 'urls' | 'acts'>;

/** The record of a finished run. Findings that the case accepts are notes. */
export function recordOf(run: RecordedRun, given: RecordedCase): RunRecord {
  const {title, name, options, seed, plant, overrides: chosen = [], isBroken, notSimulated, served} = given;
  // A case can name its binaries itself, and its record must name them too.
  const isNamed = run.engine?.program !== 'binary' || buildsIn(chosen) !== undefined;
  const overrides = isNamed ? chosen : [...chosen, ...overridesFor(run.engine)];
  const outcome = outcomeOf(run, options);
  const {verdict, findings, accepted} = outcome;
  const expectation = isAnnounced(outcome, true, options)
    ? 'the case expects this failure in this release (brokenIn)'
    : `the case expects another failure in this release (brokenAs: ${printable(String(options.brokenAs))})`;
  const notes = [
    ...accepted,
    ...(verdict === 'violation' && isBroken ? [expectation] : []),
    ...(notSimulated === undefined ? [] : [`this release is not simulated correctly: ${notSimulated}`]),
  ];
  const {operations} = run.evidence;
  const keyFiles = [...run.keyFiles].filter(([path]) => served === undefined || !path.startsWith(OWN_KEY));
  const plan: CasePlan = {
    caseVersion: CASE_PLAN_VERSION,
    title,
    cluster: run.releases,
    keyFiles: Object.fromEntries(keyFiles.map(([path, bytes]) => [path, toBase64(bytes)])),
    ...(Object.keys(run.world ?? {}).length === 0 ? {} : {world: run.world}),
    ...(served === undefined ? {} : {served}),
    eventCount: run.eventCount,
    notes,
    journal: [...run.journal],
  };
  return {
    format: RUN_RECORD_FORMAT,
    formatVersion: RUN_RECORD_VERSION,
    codeVersion: CODE_VERSION,
    schedule: scheduleOf(run.engine?.clock === 'virtual' ? run.engine : {overrides}),
    scenario: name,
    seed,
    members: [...run.members],
    releases: [...new Set(Object.values(run.releases))],
    ...(plant === undefined ? {} : {plant}),
    ...(overrides.length === 0 ? {} : {overrides}),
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
