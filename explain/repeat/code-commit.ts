// explain/repeat/code-commit.ts: which code made a record: the version and the commit. A change of the code can change every run, so the version alone says little.

import {existsSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {CODE_VERSION} from '../../base/code-version.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {tryGit} from '../../base/host/git.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {machineDifferences, machineFactsFor} from './machine-facts.ts';

/** The file in the package that names the commit. */
export const COMMIT_FILE = 'commit.txt';

let name: string | undefined;

/** '0.1.0 (0f99401)'; the version alone if there is no git. */
export function codeName(): string {
  if (name !== undefined) return name;
  const folder = import.meta.dirname;
  const file = join(folder, COMMIT_FILE);
  const commit = existsSync(file) ? readFileSync(file, 'utf8').trim() : commitIn(folder);
  name = commit === '' ? CODE_VERSION : `${CODE_VERSION} (${commit})`;
  return name;
}

/** '0f99401', with '+' if files differ from it; '' outside of a checkout. */
export function commitIn(folder: string): string {
  // Without .ts it is an installed package, perhaps in the repository of the user.
  if (!import.meta.url.endsWith('.ts')) return '';
  const {status, stdout} = tryGit(folder, ['rev-parse', '--short=7', 'HEAD']);
  if (status !== 0) return '';
  // `git describe --dirty` would always write the index.
  const isClean = tryGit(folder, ['status', '--porcelain', '--untracked-files=no']).stdout.length === 0;
  return stdout.toString().trim() + (isClean ? '' : '+');
}

/** The record, with the commit in its version and the facts of this computer, and sealed. */
export function withCommit(record: RunRecord): RunRecord {
  const machine = machineFactsFor(record);
  const named = {...record, codeVersion: codeName(), ...(machine === undefined ? {} : {machine})};
  return {...named, seal: sealOf(named)};
}

const sealOf = ({codeVersion, seed, plant, plan, verdict, digest}: RunRecord): string =>
  fingerprintOf([codeVersion, seed, plant, plan, verdict, digest]);

/** Was the record edited after it was written? Of one without a seal, that is not known. */
export const isChanged = (record: RunRecord): boolean => record.seal !== undefined && record.seal !== sealOf(record);

/** Did exactly this code write exactly this record, on a computer like this one? A version alone, or a commit with changed files, can be any code. */
export const isOfThisCode = (record: RunRecord): boolean =>
  record.codeVersion === codeName() &&
  /\([0-9a-f]+\)$/.test(record.codeVersion) &&
  record.seal === sealOf(record) &&
  machineDifferences(record).length === 0;
