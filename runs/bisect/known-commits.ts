// runs/bisect/known-commits.ts: what the bisections of earlier nights have found, in the state. It only saves work, so
// a night that cannot read or write it bisects again.
import {existsSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {writeText} from '../../base/host/files.ts';
import {readVersioned} from '../../base/host/versioned-file.ts';
import type {ReportedCause} from '../../reports/campaign/campaign-report.ts';
import {BISECTED, type Bisected} from '../../reports/campaign/guilty-commit.ts';

const FORMAT = {format: 'etcdsim-commits', formatVersion: 1} as const;
const FILE = 'commits.json';

/** A bug that comes back after its fix has other builds, and another commit. */
export const keyOfRegression = ({name, regression}: ReportedCause): string =>
  [name, regression?.without.sha256, regression?.first.sha256].join(' ');

/** By the key of the regression. Throws InputError. */
export function readKnownCommits(state: string): Map<string, Bisected> {
  const path = join(state, FILE);
  if (!existsSync(path)) return new Map();
  const schema = z.object({commits: z.record(z.string(), BISECTED)});
  return new Map(Object.entries(readVersioned(path, FORMAT, schema, 'the regressions are bisected again').commits));
}

/** Throws InputError. */
export function writeKnownCommits(state: string, known: ReadonlyMap<string, Bisected>): void {
  const path = join(state, FILE);
  if (known.size > 0) writeText(path, `${JSON.stringify({...FORMAT, commits: Object.fromEntries(known)})}\n`);
  else if (existsSync(path)) rmSync(path);
}
