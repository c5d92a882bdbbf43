// runs/causes/found.ts: `causes.json` in the output folder: the failed runs of a campaign by cause. A continuation and a merge read it.
// Its paths are relative to that folder, with `/`.

import {existsSync} from 'node:fs';
import {join, relative, sep} from 'node:path';
import {z} from 'zod';
import {writeText} from '../../base/host/files.ts';
import {readVersioned} from '../../base/host/versioned-file.ts';
import type {Diagnosis} from '../../explain/cause/failure.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {SEVERITIES} from '../../history/findings/severities.ts';
import {placeCodeSchema, situationPartSchema} from '../../history/situation-schema.ts';
import {experimentSchema, trialSchema} from '../trials/trial.ts';
import {causesOfVersion1} from '../trials/version-1.ts';
import {NAME_PATTERN} from './names.ts';

const FORMAT = {format: 'etcdsim-causes', formatVersion: 2} as const;
const FILE = 'causes.json';
export const REPLAYS_FOLDER = 'replays';

const count = z.int().min(0);
export const nameSchema = z.string().regex(NAME_PATTERN);
/** Does the path stay in the folder that it starts from? */
export const isInside = (path: string): boolean => !/^$|^\/|[\\:]|(^|\/)\.{1,2}(\/|$)/.test(path);
export const pathInside = (out: string, path: string): string => relative(out, path).replaceAll(sep, '/');
const inside = z.string().refine(isInside, 'not a path inside the folder');

/** A finding without its evidence. */
const findingSchema = z
  .looseObject({rule: z.string(), check: z.string(), message: z.string(), kind: z.literal('violation')})
  .transform((finding) => finding as Finding);

const keptRun = z.object({
  scenario: z.string(),
  release: z.string().optional(),
  seed: count,
  /** Of all members. */
  releases: z.array(z.string()),
  plant: z.string().optional(),
  /** The violation that users care about most, and its name. */
  finding: findingSchema,
  findingName: nameSchema,
  /** The worst of the violations that it stands for. Absent in the files of etcdsim 0.8.0 and earlier. */
  severity: z.enum(SEVERITIES).optional(),
  eventCount: count,
  record: inside.optional(),
  /** In place of `record`, if its finding is withheld. */
  encrypted: inside.optional(),
  /** Commands that take its record would be about another of its failures. */
  isAmongOthers: z.boolean().optional(),
  reproduce: z.string(),
  /** It is the replay of an earlier failure with this name. */
  replayOf: nameSchema.optional(),
  /** The accept file lists its finding. */
  isAccepted: z.boolean(),
  /** Its finding is a difference from the model, which --fail-on difference has made a violation. */
  failsOnDifference: z.boolean().optional(),
  /** Its run has several failures, and another one stands for it in the totals. */
  isFurther: z.boolean().optional(),
  /** One of its violations remains without the cause. */
  hasOther: z.boolean().optional(),
  /** What the same seed has shown on the baseline. Absent: nothing yet, or nothing that decides. */
  twinVerdict: z.enum(['old', 'new']).optional(),
  /** When the builds parted in that run, and the first result that differs. */
  partedUs: count.optional(),
  difference: z.string().optional(),
  experiment: experimentSchema.optional(),
});

/** Runs that differ in nothing that a report shows. */
const alike = z.object({like: keptRun, count});

const frame = z.object({name: z.string(), file: z.string(), line: z.int()});

/** See `Lead` of a story. */
const lead = z.object({
  conditions: z.string().optional(),
  request: z.string().optional(),
  variations: z.string().optional(),
  stack: z.array(frame).readonly().optional(),
  handler: frame.optional(),
});

/** What one failed run shows, before anything is shrunk. `record`: one in which this failure is the main one. */
export const firstPageSchema = z.object({
  page: inside,
  record: inside,
  lead: lead.optional(),
  events: z.array(z.string()),
});

export const explanationSchema = z.object({
  folder: inside,
  title: z.string(),
  lines: z.array(z.string()),
  lead: lead.optional(),
  faults: count,
  operations: count,
  /** Absent in older files. `requests`: only if those of all services are counted. */
  steps: count.optional(),
  requests: count.optional(),
  /** See ExplainedDiagnosis. */
  bugsOnModel: z.array(z.string()).readonly().optional(),
  /** Of a regression: the changed functions that the reproduction executes. */
  changed: z.array(z.string()).optional(),
  /** Of its story. */
  events: count.optional(),
  /** A limit has ended its search, so the reproduction may not be minimal. */
  isCutShort: z.boolean().optional(),
  /** The campaign that has last worked on it, and how many have continued it without a gain. */
  triedIn: z.string().optional(),
  fruitlessCount: count.optional(),
  /** See programsOf(). */
  programs: z.string().optional(),
  /** It comes from the state. With `other-programs`, its records do not replay on what this campaign tests. */
  reused: z.enum(['same-programs', 'other-programs']).optional(),
  /** What the model says about the failure of a binary, its events with their stacks, and the commands for Delve and git. */
  binary: z
    .object({
      model: z.array(z.string()),
      events: z.array(z.string()),
      debug: z.string().optional(),
      bisect: z.string().optional(),
      report: z.string().optional(),
      /** No known bug explains it. */
      isNew: z.boolean().optional(),
    })
    .optional(),
});

/** Other seeds of a reproduction: up to the last time that its cause was seen, and those that have passed since then. */
const trials = z.object({runCount: count, failedCount: count, passedCount: count});

/** What a later night needs to run a failure again. */
export const smallCaseSchema = z.object({
  scenario: z.string(),
  seed: count,
  /** Absent: `scenario` is a case of the user, which runs from its file. */
  plan: z.record(z.string(), z.unknown()).optional(),
  /** Of a withheld cause: the record that has all this. The other fields then say nothing about it. */
  encrypted: inside.optional(),
  /** The releases that the campaign chose, which those of a later night replace. */
  releases: z.array(z.string()),
  /** Of its finding, which can be another one than that of the original run. */
  symptom: z.string(),
  isReal: z.boolean(),
  /** Of a difference from the model, which fails a run only if it is selected. */
  difference: z.string().optional(),
  /** False: it is a whole failed run, because there was no explanation. */
  isSmall: z.boolean(),
  trials: trials.optional(),
  /** See history/situation.ts. If both are absent, a run passes whatever its faults achieve. */
  situation: z.array(z.string()).optional(),
  reached: z.array(situationPartSchema).optional(),
  /** The code around its holds and stalls. Absent in the states of etcdsim 0.7.0 and earlier. */
  places: z.array(placeCodeSchema).optional(),
});

const group = z.object({
  name: nameSchema,
  /** Absent: no experiment was made. */
  diagnosis: z
    .looseObject({})
    .transform((one) => one as unknown as Diagnosis)
    .optional(),
  /** All of its runs are counted here. */
  counts: z.array(alike),
  /** The shortest ones. */
  runs: z.array(keptRun),
  firstPage: firstPageSchema.optional(),
  /** The known bug whose plan fails on this binary in the same way. */
  publicBug: z.string().optional(),
  /** The cause whose bug it has too; see same-bugs.ts. */
  symptomOf: nameSchema.optional(),
  explanation: explanationSchema.optional(),
  /** See likely-triggers.ts. */
  trigger: z.string().optional(),
  /** On the baseline or on earlier builds. Absent: none has ended. */
  trials: z.array(trialSchema).optional(),
  small: smallCaseSchema.optional(),
});

const replay = z.object({
  name: nameSchema,
  result: z.enum(['passes', 'fails', 'not-run']),
  /** Why it has no result. */
  why: z.string().optional(),
  failed: keptRun.optional(),
  /** If it has only passed too few seeds: how many it needs. */
  neededCount: count.optional(),
  /** With those of earlier nights. */
  trials: trials.optional(),
  /** See runs/state/executed-functions.ts. */
  executed: z.string().optional(),
});

const found = z.object({
  causes: z.array(group),
  /** Runs that wait for their experiment, by the name of their finding. */
  waiting: z.array(group),
  replays: z.array(replay),
  /** Open causes that are reported even without a run: regressions, and those that need no replay. They have no runs. */
  standing: z.array(group).optional(),
  /** The open causes for whose replay there was no time. */
  unreplayed: z.array(nameSchema).optional(),
  /** Of a review: the known bugs and open causes that were tried on both builds, each with its rows for the tested build. */
  fixes: z.array(z.tuple([z.string(), z.array(trialSchema)])).optional(),
  /** How many more have got no answer. */
  untriedFixCount: z.number().optional(),
  /** What experiments have shown, so that a continuation does not repeat them: the run, its cause, and `hasOther`. */
  decided: z.array(z.tuple([z.string(), nameSchema, z.boolean()])),
  /** The causes and the kinds of changed behaviour that have a page with both builds. */
  shown: z.array(nameSchema).optional(),
  /** What has ended the experiments and explanations, if any were left. */
  endedBy: z.enum(['time', 'signal']).optional(),
});

export type KeptRun = z.infer<typeof keptRun>;
export type Alike = z.infer<typeof alike>;
export type SavedExplanation = z.infer<typeof explanationSchema>;
export type FirstPage = z.infer<typeof firstPageSchema>;
export type SmallCase = z.infer<typeof smallCaseSchema>;
export type Trials = z.infer<typeof trials>;
export type Group = z.infer<typeof group>;
export type Replay = z.infer<typeof replay>;
export type Found = z.infer<typeof found>;

/** Undefined: the folder has no such file. Throws InputError. */
export function readFound(folder: string): Found | undefined {
  const path = join(folder, FILE);
  return existsSync(path) ? readVersioned(path, FORMAT, found, 'remove this file', {1: causesOfVersion1}) : undefined;
}

export const writeFound = (folder: string, all: Found): void =>
  writeText(join(folder, FILE), `${JSON.stringify({...FORMAT, ...all})}\n`);

/** Without replays. */
export const runCountOf = (counts: readonly Alike[]): number =>
  counts.reduce((sum, one) => sum + (one.like.replayOf === undefined ? one.count : 0), 0);
