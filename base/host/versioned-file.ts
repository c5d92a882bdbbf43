// base/host/versioned-file.ts: reads a JSON file that etcdsim wrote and that names its format. What is wrong with it is one message.
import type {z} from 'zod';
import {InputError, UnusableFile} from '../input-error.ts';
import {FIRST_ISSUE, requireMemoryFor} from '../parse-memory.ts';
import {readText} from './files.ts';

interface Format {
  readonly format: string;
  readonly formatVersion: number;
}

/** By version: turns the contents of an older file into those of the current version. */
type Migrations = Readonly<Record<number, z.ZodType>>;

/** `solution`: what the user can do about a damaged file. Throws InputError. */
export function readVersioned<T>(
  path: string,
  wanted: Format,
  schema: z.ZodType<T>,
  solution: string,
  migrations: Migrations = {},
): T {
  const damaged = (why: string) => new UnusableFile(`${path}: damaged: ${why}`, solution);
  const text = readText(path);
  requireMemoryFor(text, 'json', path);
  let json: Partial<Format> | null;
  try {
    json = JSON.parse(text) as Partial<Format> | null;
  } catch {
    throw damaged('not complete JSON');
  }
  if (json?.format !== wanted.format) throw damaged(`its format is not ${wanted.format}`);
  const {formatVersion} = json;
  if (typeof formatVersion === 'number' && formatVersion > wanted.formatVersion)
    throw new InputError(
      `${path}: a newer etcdsim wrote it (format ${formatVersion}, and this one reads ${wanted.formatVersion}); upgrade etcdsim`,
    );
  const migration = typeof formatVersion === 'number' ? migrations[formatVersion] : undefined;
  if (formatVersion !== wanted.formatVersion && migration === undefined) throw damaged('formatVersion: not a version');
  const parsed = (migration?.pipe(schema) ?? schema).safeParse(json, FIRST_ISSUE);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw damaged(`${issue?.path.join('.')}: ${issue?.message}`);
}
