// commands/campaign/merge/shards.ts: which of the given folders are the shards of one campaign, and which shards are
// missing, repeated or foreign.

import {realpathSync} from 'node:fs';
import {isFolder} from '../../../base/host/files.ts';
import {fingerprintOf} from '../../../base/host/fingerprint.ts';
import {InputError, UnusableFile} from '../../../base/input-error.ts';
import {buildOverride, choiceOf, type PlanOverride} from '../../../history/overrides.ts';
import {listed} from '../../../reports/format.ts';
import type {Manifest} from '../../../runs/output/manifest.ts';
import {isFinished, MANIFEST_FILE, readManifest} from '../../../runs/output/manifest.ts';
import type {CampaignSpec} from '../../../runs/spec.ts';
import {campaignKey, driverHashesOf, withoutDrivers} from '../../../runs/spec.ts';

export interface Shard {
  readonly folder: string;
  readonly file: Manifest;
}

export interface Shards {
  /** That of the first shard. */
  readonly spec: CampaignSpec;
  /** By their number. Of a repeated one, the copy that has run to its end comes first. */
  readonly shards: readonly Shard[];
  readonly missing: number[];
  readonly repeated: number[];
  /** A sentence for each folder that is not merged. What it has found is unknown. */
  readonly leftOut: readonly string[];
}

/** A build is known by its hash. With --build, each shard has it in its own output folder. */
function withoutPath(override: PlanOverride): PlanOverride {
  const choice = choiceOf(override);
  return choice.kind === 'build' ? buildOverride(choice.release, {...choice.build, file: ''}) : override;
}

const PARTS: Readonly<Record<string, (spec: CampaignSpec) => unknown>> = {
  'its id': ({id}) => id,
  'the version of etcdsim': ({code}) => code,
  'its scenarios or releases': ({targets}) => targets,
  'the contents of its cases': ({cases}) => cases,
  'its binaries': ({binaries}) => binaries,
  'its baseline': ({baseline}) => baseline ?? null,
  "the driver of etcd's Go client": driverHashesOf,
  'its settings': ({overrides, plant}) => [withoutDrivers(overrides).map(withoutPath), plant],
  'its seeds': ({seeds}) => seeds,
  'the number of shards': ({shard}) => shard.count,
};

function differences(a: CampaignSpec, b: CampaignSpec): string {
  const parts = Object.entries(PARTS).filter(([, of]) => fingerprintOf(of(a)) !== fingerprintOf(of(b)));
  return listed(parts.map(([name]) => name).filter((name) => name !== 'its seeds' || a.id === b.id));
}

/** The shard, or why the folder is none. */
function shardIn(folder: string): Shard | string {
  try {
    const file = isFolder(folder) === true ? readManifest(folder) : undefined;
    if (file === undefined) return `${folder} has no ${MANIFEST_FILE}`;
    return file.merged === undefined ? {folder, file} : `${folder} is the result of a merge`;
  } catch (error) {
    if (error instanceof UnusableFile) return error.problem;
    if (error instanceof InputError) return error.message;
    throw error;
  }
}

/**
 * The campaign is the one with most shards. `out` is skipped if it has an earlier merge, because a pattern can name it.
 * Throws InputError.
 */
export function findShards(folders: readonly string[], out: string): Shards {
  const absent = folders.find((folder) => isFolder(folder) === undefined);
  if (absent !== undefined) throw new InputError(`${absent}: no such folder; name the --out folder of each shard`);
  const isOut = (folder: string) => isFolder(out) === true && realpathSync(folder) === realpathSync(out);
  const all = folders.filter((folder) => !isOut(folder) || readManifest(out)?.merged === undefined).map(shardIn);
  const leftOut = all.filter((one) => typeof one === 'string');
  const keyOf = ({file: {spec}}: Shard) =>
    `${campaignKey({...spec, overrides: spec.overrides.map(withoutPath)})} ${spec.shard.count}`;
  const read = all.filter((one) => typeof one !== 'string');
  const sizeOf = (some: readonly Shard[]) => new Set(some.map(indexOf)).size;
  const [shards = [], ...foreign] = [...Map.groupBy(read, keyOf).values()].sort((a, b) => sizeOf(b) - sizeOf(a));
  const [[first], [rival] = []] = [shards, ...foreign];
  if (first === undefined)
    throw new InputError(`${leftOut[0] ?? `${out} is the result of a merge`}; name the --out folder of each shard`);
  const {spec} = first.file;
  if (rival !== undefined && sizeOf(foreign[0] ?? []) === sizeOf(shards))
    throw new InputError(
      `${rival.folder} is of another campaign than ${first.folder}: it differs in ${differences(spec, rival.file.spec)}; name the shards of one`,
    );
  for (const {folder, file} of foreign.flat())
    leftOut.push(`${folder} is of another campaign: it differs in ${differences(spec, file.spec)}`);
  const copies = Map.groupBy(shards, indexOf);
  const numbers = Array.from({length: spec.shard.count}, (_, at) => at + 1);
  const isLate = ({file}: Shard) => Number(!isFinished(file));
  return {
    spec,
    shards: shards.toSorted((a, b) => indexOf(a) - indexOf(b) || isLate(a) - isLate(b)),
    missing: numbers.filter((number) => !copies.has(number)),
    repeated: numbers.filter((number) => (copies.get(number)?.length ?? 0) > 1),
    leftOut,
  };
}

export const indexOf = ({file}: Shard): number => file.spec.shard.index;
