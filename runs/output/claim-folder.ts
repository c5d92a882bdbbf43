// runs/output/claim-folder.ts: what happens if the output folder already contains a campaign: it is
// continued, it is moved aside, or the new one does not start. Guarantee: the results of two campaigns are never mixed,
// nothing is deleted, and no report of an earlier campaign stays in its place.

import {existsSync, readdirSync, renameSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {namesIn} from '../../base/host/files.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {InputError} from '../../base/input-error.ts';
import {CLAIM_FILE} from '../../explain/repeat/run-folder.ts';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {BASELINE_PAGES_FOLDER} from '../../reports/baseline/baseline-page.ts';
import {COVER_PROFILE} from '../../reports/campaign/cover-profile.ts';
import {listed} from '../../reports/format.ts';
import {DRAFTS_FOLDER} from '../causes/explanations.ts';
import type {Found} from '../causes/found.ts';
import {type CampaignSpec, driverHashesOf, withoutDrivers} from '../spec.ts';
import {BUILD_FOLDER} from '../state/kept-builds.ts';
import {DRIVERS_FOLDER} from './kept-drivers.ts';
import {isFinished, MANIFEST_FILE, type Manifest, readManifest, writeManifest} from './manifest.ts';
import {RESULTS_FILE} from './result-line.ts';
import {RUNS_FOLDER} from './result-store.ts';

/** What a campaign writes. campaign.json is moved last, so that the same command completes a move that was killed. */
const OWN_NAMES = [
  'index.html',
  'junit.xml',
  'summary.md',
  COVER_PROFILE,
  BASELINE_PAGES_FOLDER,
  'causes',
  'causes.json',
  'replays',
  DRIVERS_FOLDER,
  BUILD_FOLDER,
  RUNS_FOLDER,
  RESULTS_FILE,
];
/** Has a folder for each finished campaign that a later one has replaced. */
const EARLIER_FOLDER = 'earlier';
/** Of writeWhole(), after a crash. */
const PART_FILE = /\.\d+\.part$/;

export interface ClaimedFolder {
  readonly file: Manifest;
  readonly isContinued: boolean;
  /** Where the finished campaign is that the folder had. */
  readonly movedTo?: string | undefined;
}

/**
 * Makes the folder that of the campaign; the caller has its lock. `specFor` gets the id of an unfinished campaign in
 * the folder, for a command that names none. Throws InputError, and what the file system throws.
 */
export function claimCampaignFolder(out: string, specFor: (keptId: string | undefined) => CampaignSpec): ClaimedFolder {
  const before = readManifest(out);
  if (before !== undefined && before.merged === undefined && !isFinished(before)) {
    const spec = specFor(before.spec.id);
    requireSame(out, before.spec, spec);
    for (const name of readdirSync(out))
      if (PART_FILE.test(name) && [...OWN_NAMES, MANIFEST_FILE].includes(name.replace(PART_FILE, '')))
        rmSync(join(out, name), {force: true});
    const {ended: _, ...rest} = before;
    return {file: {...rest, spec}, isContinued: true};
  }
  const spec = specFor(undefined);
  const file = {spec, startedAt: new Date().toISOString(), seconds: 0};
  return {file, isContinued: false, movedTo: replace(out, before, file)};
}

/** The same for a merge, which replaces only another merge. Returns where that is now. */
export function claimMergeFolder(out: string, {ended: _, ...file}: Manifest): string | undefined {
  const before = readManifest(out);
  if (before !== undefined && before.merged === undefined)
    throw new InputError(`--out ${out}: has a campaign or a shard; merge into another folder`);
  return replace(out, before, file);
}

function replace(out: string, before: Manifest | undefined, file: Manifest): string | undefined {
  const movedTo = before && moveAside(out, before);
  const foreign = OWN_NAMES.filter((name) => existsSync(join(out, name)));
  if (foreign.length > 0)
    throw new InputError(`--out ${out}: has ${listed(foreign)} of another command; use another folder`);
  writeManifest(out, file);
  return movedTo;
}

/** An explanation that was killed has claimed the folder of its cause, which the next one needs. */
export function removeUnfinishedExplanations(out: string, saved: Found | undefined): void {
  rmSync(join(out, DRAFTS_FOLDER), {recursive: true, force: true});
  const folder = join(out, CAUSES_FOLDER);
  const finished = saved?.causes.map(({explanation}) => explanation?.folder) ?? [];
  for (const name of existsSync(folder) ? namesIn(folder) : [])
    if (!finished.includes(`${CAUSES_FOLDER}/${name}`)) rmSync(join(folder, name), {recursive: true, force: true});
}

/** For commands that would mix their results with those of a campaign. Throws InputError. */
export function requireNoCampaign(out: string): void {
  if (existsSync(join(out, MANIFEST_FILE)))
    throw new InputError(`--out ${out}: belongs to \`etcdsim campaign\`; use another folder`);
}

function requireSame(out: string, before: CampaignSpec, spec: CampaignSpec): void {
  const parts: Readonly<Record<string, (one: CampaignSpec) => unknown>> = {
    [`etcdsim (${before.code})`]: ({code}) => code,
    [`--id (${before.id})`]: ({id}) => id,
    'scenarios or releases': ({targets}) => targets,
    'contents of cases': ({cases}) => cases,
    binaries: ({binaries}) => binaries,
    'the baseline or the diff': ({baseline}) => [baseline],
    "the driver of etcd's Go client": driverHashesOf,
    settings: ({overrides, plant}) => [withoutDrivers(overrides), plant],
    seeds: ({seeds}) => seeds,
    [`--shard (${before.shard.index}/${before.shard.count})`]: ({shard}) => shard,
  };
  const different = Object.entries(parts).filter(([, of]) => fingerprintOf(of(before)) !== fingerprintOf(of(spec)));
  if (different.length === 0) return;
  throw new InputError(
    `--out ${out}: has an unfinished campaign that differs in ${listed(different.map(([name]) => name))}; ` +
      'continue it with its own command, use another folder, or remove this one',
  );
}

function moveAside(out: string, {startedAt}: Manifest): string {
  const wanted = join(out, EARLIER_FOLDER, startedAt.slice(0, 19).replaceAll(/\W/g, '-'));
  let folder = wanted;
  for (let count = 2; existsSync(join(folder, MANIFEST_FILE)); count++) folder = `${wanted}-${count}`;
  makeFolder(folder);
  // A second explanation of one cause is in the folder of its run.
  const claimed = readdirSync(out).filter((name) => existsSync(join(out, name, CLAIM_FILE)));
  for (const name of [...OWN_NAMES, ...claimed, MANIFEST_FILE])
    if (existsSync(join(out, name))) renameSync(join(out, name), join(folder, name));
  return folder;
}
