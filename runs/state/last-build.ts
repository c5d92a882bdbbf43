// runs/state/last-build.ts: the digests of the functions of the last build, which tell the next night what has changed without the old binary.
// A campaign writes them into its output folder. They get into the state at its end, or with the merge, which may lack the binary.
import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {writeText} from '../../base/host/files.ts';
import {readVersioned} from '../../base/host/versioned-file.ts';
import {BUILD_NAME, NIGHTLY_CHANGE} from '../baseline/change/change.ts';
import type {Manifest} from '../output/manifest.ts';

const FORMAT = {format: 'etcdsim-functions', formatVersion: 1} as const;
export const LAST_BUILD_FILE = 'functions.json';

const schema = z.object({
  build: BUILD_NAME,
  /** All that changes the code of every function: the release of Go, the processor and the race detector. */
  compiler: z.string(),
  /** How it differs from the build before it, for further nights on the same build. */
  change: NIGHTLY_CHANGE.optional(),
  /** See FunctionDigests. */
  digests: z.record(z.string(), z.string()),
  /** The same for its driver, if it had one. */
  driver: z
    .object({sha256: z.string(), compiler: z.string().optional(), digests: z.record(z.string(), z.string())})
    .optional(),
});

export type LastBuild = Readonly<z.infer<typeof schema>>;

/** Undefined: the folder has none. Throws InputError. */
export function readLastBuild(folder: string): LastBuild | undefined {
  const path = join(folder, LAST_BUILD_FILE);
  if (!existsSync(path)) return undefined;
  return readVersioned(
    path,
    FORMAT,
    schema,
    'restore it, or remove it; the next campaign is then not focused on a change',
  );
}

/** Throws InputError. */
export function writeLastBuild(folder: string, last: LastBuild): void {
  writeText(join(folder, LAST_BUILD_FILE), `${JSON.stringify({...FORMAT, ...last})}\n`);
}

/** After a night that was cut short, the state keeps the earlier build, so the next night aims at both changes. Throws InputError. */
export function recordLastBuild(folder: string, out: string, {spec, ended, merged}: Manifest): void {
  const isWhole = (ended === 'time' || ended === 'seeds') && (merged?.missing.length ?? 0) === 0;
  const tonight = isWhole || spec.nightlyChange === undefined ? readLastBuild(out) : undefined;
  if (tonight !== undefined) writeLastBuild(folder, tonight);
}
