// runs/state/state.ts: what lasts from night to night (--state): the causes with their reproductions and trials, the builds, and what each night found.
// Guarantee: state.json is replaced in one step, after the folders that it names are written. A file that cannot be read is never overwritten.

import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {isFolder, requireFolder, writeText} from '../../base/host/files.ts';
import {awaitFolder} from '../../base/host/folder-lock.ts';
import {readVersioned} from '../../base/host/versioned-file.ts';
import {InputError} from '../../base/input-error.ts';
import {SEVERITIES} from '../../history/findings/severities.ts';
import {TESTED_BUILD} from '../baseline/change/change.ts';
import {explanationSchema, firstPageSchema, nameSchema, smallCaseSchema} from '../causes/found.ts';
import {trialSchema} from '../trials/trial.ts';
import {stateOfVersion1} from '../trials/version-1.ts';
import {readKeptBuilds, testedBuildOf} from './kept-builds.ts';

const FORMAT = {format: 'etcdsim-state', formatVersion: 2} as const;
const FILE = 'state.json';

const count = z.int().min(0);
const ids = z.array(z.string()).readonly();

const earlierCause = z.object({
  name: nameSchema,
  /** Its names before an experiment found the bug, or before findings had details. */
  formerNames: z.array(nameSchema),
  /** Absent: the next run with it gives it one. */
  title: z.string().optional(),
  check: z.string(),
  severity: z.enum(SEVERITIES),
  /** Its findings were not ranked, so the night that sees them again may lower the severity. */
  hasSeverityOfCheck: z.boolean().optional(),
  component: z.string().optional(),
  /** The cause of which this one is a duplicate. */
  symptomOf: nameSchema.optional(),
  /** Its rows of the table of trials, the oldest first. Accepting it changes none. */
  trials: z.array(trialSchema),
  /** See Group. */
  publicBug: z.string().optional(),
  trigger: z.string().optional(),
  /** What its reproduction has executed at its last replay; see executed-functions.ts. */
  executed: z.string().optional(),
  /** The names and the symptoms of the findings that it has caused. */
  findingNames: z.array(nameSchema),
  symptoms: z.array(z.string()),
  /** What makes its runs pass; absent: nothing that is known. */
  cure: z
    .discriminatedUnion('kind', [
      z.object({kind: z.literal('fixes'), ids, needs: ids, evidence: z.enum(['exact', 'likely'])}),
      z.object({
        kind: z.literal('later-release'),
        from: z.string(),
        release: z.string(),
        change: z.string().optional(),
      }),
      z.object({kind: z.literal('no-defect')}),
    ])
    .optional(),
  /** Of the runs that found it last. */
  releases: z.array(z.string()),
  certainty: z.enum(['proven', 'possible', 'unknown']),
  /** False: its name can still change. */
  isExplained: z.boolean(),
  /** Absent: no run of it had a record. */
  small: smallCaseSchema.optional(),
  /** Of an open cause. Its folder is in that of the state. */
  explanation: explanationSchema.optional(),
  /** In place of an explanation, for the nights that do not see it. */
  firstPage: firstPageSchema.optional(),
});

const night = z.object({
  /** Of the campaign. */
  id: z.string(),
  date: z.iso.date(),
  runCount: count,
  /** See `Night` of the report. */
  builds: z.array(z.string()).optional(),
  scenarios: z.record(z.string(), count),
  /** Failed runs by cause; 0: only its small case failed. */
  causes: z.record(nameSchema, count),
  differences: z.record(nameSchema, count).optional(),
  resolved: z.array(nameSchema),
  replayed: z.array(nameSchema).optional(),
  /** The open causes that it has not replayed, because nothing that they execute had changed. */
  spared: z.array(nameSchema).optional(),
  /** By scenario: how many causes were new. */
  finds: z.record(z.string(), count).optional(),
  /** Where its experiments have stopped. `build`: the SHA-256 of the last binary. */
  experiments: z.object({nextPart: count, hasEnded: z.boolean(), build: z.string()}).optional(),
});

const state = z.object({causes: z.array(earlierCause), builds: z.array(TESTED_BUILD), nights: z.array(night)});

export type EarlierCause = z.infer<typeof earlierCause>;
export type StoredNight = z.infer<typeof night>;
/** Builds and nights are in order, the oldest first. */
export type State = z.infer<typeof state>;

export const NO_STATE: State = {causes: [], builds: [], nights: []};

/** The first night has no folder yet. Throws InputError. */
export function readState(folder: string): State {
  if (isFolder(folder) === false) throw new InputError(`--state ${folder}: is not a folder`);
  const path = join(folder, FILE);
  if (!existsSync(path)) return NO_STATE;
  const migrations = {1: stateOfVersion1(() => readKeptBuilds(folder).map(testedBuildOf))};
  return readVersioned(
    path,
    FORMAT,
    state,
    'restore it, or remove it to begin again without earlier campaigns',
    migrations,
  );
}

/** Changes the state as it is now: another campaign can have ended since this one read it. Throws InputError. */
export function changeState(folder: string, change: (old: State) => State): void {
  const {causes, builds, nights} = change(readState(folder));
  const lines = (items: readonly object[]) => `[\n${items.map((item) => JSON.stringify(item)).join(',\n')}\n]`;
  // A line for each cause and night keeps the differences small if the state is in a repository.
  const head = JSON.stringify(FORMAT).slice(0, -1);
  writeText(
    join(folder, FILE),
    `${head},"causes":${lines(causes)},"builds":${lines(builds)},"nights":${lines(nights)}}\n`,
  );
}

const PATIENCE_MS = 120_000;

/** Nights that end at once would overwrite each other. Throws InputError. */
export async function inTurnAt(folder: string, write: () => void): Promise<void> {
  requireFolder(folder, '--state');
  const release = await awaitFolder(folder, PATIENCE_MS);
  if (release === undefined) throw new InputError(`--state ${folder}: another campaign has held it for two minutes`);
  try {
    write();
  } finally {
    release();
  }
}

/** The nights before this one. A night that runs again is judged as it was the first time, so a retry does not turn a new cause into an open one. */
export function nightsBefore({nights}: State, id: string): readonly StoredNight[] {
  const at = nights.findIndex((one) => one.id === id);
  return at < 0 ? nights : nights.slice(0, at);
}

/** The part of the experiments with which this night begins. After their end, another build begins again. */
export function firstPartOf(state: State, id: string, build: string): number {
  const last = nightsBefore(state, id).findLast(({experiments}) => experiments !== undefined)?.experiments;
  return last === undefined || (last.hasEnded && last.build !== build) ? 0 : last.nextPart;
}

export interface Past {
  /** The date of its first night. */
  readonly firstSeen: string;
  /** The date on which it was resolved; undefined: it is open. */
  readonly resolvedOn: string | undefined;
}

/** What these nights say about the cause with these names; undefined: none had it. */
export function pastOf(names: readonly string[], nights: readonly StoredNight[]): Past | undefined {
  let past: Past | undefined;
  for (const {date, causes, resolved} of nights) {
    if (names.some((name) => Object.hasOwn(causes, name)))
      past = {firstSeen: past?.firstSeen ?? date, resolvedOn: undefined};
    if (past !== undefined && names.some((name) => resolved.includes(name))) past = {...past, resolvedOn: date};
  }
  return past;
}
