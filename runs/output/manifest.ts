// runs/output/manifest.ts: the manifest of an output folder, campaign.json: which campaign the folder
// contains, and how far it has come.
import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {readText} from '../../base/host/files.ts';
import {writeWhole} from '../../base/host/write-file.ts';
import {UnusableFile} from '../../base/input-error.ts';
import {parseJson} from '../../base/parse-json.ts';
import {CAMPAIGN_FILE} from '../../base/run-files.ts';
import {SPEC_SCHEMA} from '../spec.ts';

export const MANIFEST_FILE = CAMPAIGN_FILE;
const FORMAT = {format: 'etcdsim-campaign', formatVersion: 1} as const;

const SPENT = z.object({
  all: z.number(),
  start: z.number(),
  causes: z.number(),
  comparisons: z.number(),
  replays: z.number(),
  explanations: z.number(),
  /** The last step of a night. Other work goes on beside it, so it is an upper limit. */
  reproductions: z.number().optional(),
});

export type Spent = Readonly<z.infer<typeof SPENT>>;

export function addSpent(a: Spent, b: Spent | undefined): Spent {
  const sum = {...a};
  for (const part of SPENT.keyof().options) if (b?.[part] !== undefined) sum[part] = (sum[part] ?? 0) + b[part];
  return sum;
}

const SCHEMA = z.object({
  spec: SPEC_SCHEMA,
  /** Of the first attempt, as in 2026-12-03T02:00:00.000Z. */
  startedAt: z.string(),
  /** Real time of all attempts. */
  seconds: z.number(),
  /** Seconds of the threads: all that they had, and those for other work than new runs. */
  spent: SPENT.optional(),
  /**
   * Absent: it is running, or was killed. `seeds`: every run has a result. `time`, `causes`: by --time or --stop-after.
   * `self-check`: it failed, and nothing else ran. `interrupted`: by a signal or an error; only then, or without an
   * end, the same command continues it.
   */
  ended: z.enum(['seeds', 'time', 'causes', 'self-check', 'interrupted']).optional(),
  /**
   * The runs and the replays of earlier failures that had a result, whether or not the disk took it. A merge compares
   * them with results.jsonl and causes.json. Absent in the files of etcdsim 0.2.0.
   */
  runCount: z.number().optional(),
  replayCount: z.number().optional(),
  /** Absent: it has no result yet. `failure`: what the binary did in place of the deliberate defect, such as a panic. */
  selfCheck: z
    .object({plant: z.string(), isFound: z.boolean(), runCount: z.number(), failure: z.string().optional()})
    .optional(),
  /** Of a public job without a secret: repeats the whole campaign, and withholds nothing. */
  privateCommand: z.string().optional(),
  /** It is the result of a merge of this number of shards; the lists have the numbers of shards. */
  merged: z.object({count: z.number(), missing: z.array(z.number()), repeated: z.array(z.number())}).optional(),
});

export type Manifest = Readonly<z.infer<typeof SCHEMA>>;

/** Undefined: the folder has none. Throws InputError. */
export function readManifest(folder: string): Manifest | undefined {
  const path = join(folder, MANIFEST_FILE);
  if (!existsSync(path)) return undefined;
  const json = parseJson(readText(path), path);
  const {format, formatVersion} = {...(json as object)} as Record<string, unknown>;
  if (format === FORMAT.format && Number(formatVersion) > FORMAT.formatVersion)
    throw new UnusableFile(`${path}: a newer etcdsim wrote it`, 'use that one, or another folder');
  const {data} = SCHEMA.safeParse(json);
  if (format !== FORMAT.format || data === undefined)
    throw new UnusableFile(`${path}: not the file of a campaign, or damaged`, 'use another folder');
  return data;
}

/** Throws what the file system throws. */
export function writeManifest(folder: string, file: Manifest): void {
  writeWhole(join(folder, MANIFEST_FILE), `${JSON.stringify({...FORMAT, ...file}, undefined, 2)}\n`);
}

/** Has it come to its end, so that there is nothing to continue? */
export const isFinished = ({ended}: Pick<Manifest, 'ended'>): boolean => ended !== undefined && ended !== 'interrupted';
