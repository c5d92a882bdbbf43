// commands/pull-request/heads/rows.ts: the finished rows of a table, one file for each head. So a table is continued, and
// shards are merged, by having those files in one folder.

import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {readText, writeText} from '../../../base/host/files.ts';
import {parseJson} from '../../../base/parse-json.ts';
import {SEVERITIES} from '../../../history/findings/severities.ts';
import {type HeadRow, ROW_VERDICTS} from '../../../reports/baseline/heads-table.ts';
import type {Head} from './heads.ts';

const FORMAT = {format: 'etcdsim-head', formatVersion: 1} as const;
const FILE = 'row.json';

export const judgedSchema = z.object({
  verdict: z.enum(ROW_VERDICTS),
  severity: z.enum(SEVERITIES).optional(),
  isJudged: z.boolean(),
  lines: z.array(z.string()),
  bugs: z.array(z.string()),
});

const storedSchema = judgedSchema.extend({
  commit: z.string(),
  subject: z.string(),
  page: z.string().optional(),
  /** The base and the arguments with which it was made. */
  key: z.string(),
});

/** From the folder of the table. */
export const folderOfHead = ({label, commit}: Head): string =>
  `heads/${label
    .replaceAll(/[^\w.-]+/g, '-')
    .replace(/^[.-]+/, '')
    .slice(0, 60)}-${commit.slice(0, 10)}`;

/** Undefined: it has none for this base and these arguments. Throws InputError. */
export function readRow(out: string, head: Head, key: string): HeadRow | undefined {
  const path = join(out, folderOfHead(head), FILE);
  const {data} = storedSchema.safeParse(existsSync(path) ? parseJson(readText(path), path) : undefined);
  if (data?.key !== key || data.commit !== head.commit) return undefined;
  const {key: _, ...row} = data;
  return {...row, label: head.label};
}

export const writeRow = (out: string, row: HeadRow, key: string): void =>
  writeText(join(out, folderOfHead(row), FILE), `${JSON.stringify({...FORMAT, key, ...row}, undefined, 2)}\n`);
