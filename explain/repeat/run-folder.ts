// explain/repeat/run-folder.ts: gives each run a folder of its own.
// Guarantee: different runs never get the same folder, also not from two processes at once, and the same run gets its folder again.

import {existsSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync} from 'node:fs';
import {basename, join, normalize} from 'node:path';
import {isCasePath} from '../../base/case-path.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {CAMPAIGN_FILE, ERROR_FILE, RECORD_FILE, RUN_PAGE_FILE, SMALL_FILE} from '../../base/run-files.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {binariesIn, planFileOverride} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';

/** What etcdsim writes to the folder of a run. */
export const RUN_FILES = [RECORD_FILE, RUN_PAGE_FILE, ERROR_FILE, SMALL_FILE, 'small.case.yaml', 'index.html'];

/** Has the key of the run and the id of the process, from before the first of its files is written. */
export const CLAIM_FILE = '.run';

/** File systems allow 255 bytes, and seed, defect and key follow the name. */
const NAME_BYTES_MAX = 180;

type RunName = Pick<RunRecord, 'scenario' | 'seed' | 'plant'>;

/** What distinguishes runs. A run that did not finish has no plan and no digest. */
export interface RunIdentity extends RunName, Pick<RunRecord, 'verdict' | 'findings'> {
  readonly overrides?: readonly PlanOverride[] | undefined;
  readonly plan?: RunRecord['plan'] | undefined;
  readonly digest?: string | undefined;
}

export interface FolderChoice {
  readonly wanted: string;
  /** If that has another run: this path with the key of the run added. Default: `wanted`. */
  readonly otherwise?: string;
}

/** A case is named after its file. */
export function folderName(scenario: string): string {
  if (!isCasePath(scenario)) return scenario;
  const letters = [
    ...basename(scenario)
      .replace(/(\.case)?\.\w+(?=#|$)/, '')
      .replaceAll(/[^\p{L}\p{M}\p{N}_.-]+/gu, '-'),
  ];
  while (Buffer.byteLength(letters.join('')) > NAME_BYTES_MAX) letters.pop();
  return letters.join('');
}

/** The folder that a run gets if no other run has it. */
export function runFolder(out: string, {scenario, seed, plant}: RunName): string {
  return join(out, [folderName(scenario), seed, ...(plant === undefined ? [] : [plant])].join('-'));
}

/** Options that lead to the same plan are the same run. The result is a part of it: other code or real members can give another one. */
function keyOf({scenario, seed, plant, overrides = [], plan, digest, verdict, findings}: RunIdentity): string {
  const found = findings.map(({check, message}) => [check, message]);
  const input = [normalize(scenario), seed, plant, plan ?? overrides, binariesIn(overrides)];
  return fingerprintOf([input, digest, verdict, found]);
}

/** Creates the folder of this run, or finds it. Throws what the file system throws. */
export function claimFolder({wanted, otherwise = wanted}: FolderChoice, run: RunIdentity): string {
  const key = keyOf(run);
  const own = `${otherwise}-${key.slice(0, 8)}`;
  if (ownerOf(own) === key) return own;
  if (claim(wanted, key)) return wanted;
  for (let count = 1; ; count++) {
    const folder = count === 1 ? own : `${own}-${count}`;
    if (claim(folder, key)) return folder;
  }
}

function claim(folder: string, key: string): boolean {
  const owner = ownerOf(folder);
  if (owner !== undefined) return owner === key;
  makeFolder(folder);
  try {
    writeFileSync(join(folder, CLAIM_FILE), `${key} ${process.pid}`, {flag: 'wx'});
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    return ownerOf(folder) === key;
  }
}

/** Removes a folder that was claimed and got no files. */
export function releaseFolder(folder: string): void {
  if (hasRunFiles(folder)) return;
  rmSync(join(folder, CLAIM_FILE), {force: true});
  try {
    rmdirSync(folder);
  } catch {
    // It has files of the user.
  }
}

/** Removes the folders that this process claimed in `out` and that got no files. Those of other campaigns may still get theirs. */
export function releaseOwnFolders(out: string): void {
  for (const name of existsSync(out) ? readdirSync(out) : []) {
    const claimed = join(out, name, CLAIM_FILE);
    if (existsSync(claimed) && readFileSync(claimed, 'utf8').endsWith(` ${process.pid}`))
      releaseFolder(join(out, name));
  }
}

/** Whose files the folder has; undefined: of no run. */
export function folderHolds(folder: string, run: RunIdentity): 'this run' | 'another run' | undefined {
  const owner = ownerOf(folder);
  if (owner === undefined) return undefined;
  return owner === keyOf(run) ? 'this run' : 'another run';
}

const hasRunFiles = (folder: string): boolean => RUN_FILES.some((name) => existsSync(join(folder, name)));

/** The owner of files that cannot be attributed. No run has this key. */
const SOMEBODY = 'somebody';

/** The key of the run in the folder; undefined: it is free. The record decides, because users copy records without the hidden file. */
function ownerOf(folder: string): string | undefined {
  const [record, claimed] = [join(folder, RECORD_FILE), join(folder, CLAIM_FILE)];
  try {
    if (existsSync(record)) {
      const run = JSON.parse(readFileSync(record, 'utf8').trimStart()) as RunIdentity;
      // A run that passes has no small case, so that is what is left of a failure.
      return run.verdict === 'ok' && existsSync(join(folder, SMALL_FILE)) ? SOMEBODY : keyOf(run);
    }
    const hasFiles = hasRunFiles(folder);
    if (existsSync(claimed)) return readFileSync(claimed, 'utf8').split(' ')[0];
    return hasFiles ? SOMEBODY : undefined;
  } catch {
    return SOMEBODY;
  }
}

/** A run with a kept plan names its own record as its plan file, before its folder is known. */
export function withOwnPlanFile(overrides: readonly PlanOverride[], wanted: string, folder: string): PlanOverride[] {
  const pathIn = (place: string) => planFileOverride(join(place, RECORD_FILE), undefined).path;
  return overrides.map((one) => (one.path === pathIn(wanted) ? {...one, path: pathIn(folder)} : one));
}

/** For a page in this folder: the link to its campaign, if it belongs to one. */
export const campaignLinks = (folder: string): {readonly label: string; readonly href: string}[] =>
  existsSync(join(folder, '../..', CAMPAIGN_FILE)) ? [{label: 'campaign', href: '../../index.html'}] : [];
