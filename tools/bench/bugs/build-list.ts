// tools/bench/bugs/build-list.ts: the list of builds with bugs, a JSON file outside the project. Its paths are relative to the file:
// [{"name": "b1", "binary": "b1/etcd", "clean": "main/etcd", "as": "night"}]
import {existsSync} from 'node:fs';
import {dirname, resolve} from 'node:path';
import {z} from 'zod';
import {readText} from '../../../base/host/files.ts';
import {InputError} from '../../../base/input-error.ts';
import {parseJson} from '../../../base/parse-json.ts';

function entrySchema(folder: string) {
  const path = z
    .string()
    .transform((given) => resolve(folder, given))
    .refine(existsSync, 'no such file');
  const bug = z.strictObject({name: z.string().regex(/^\w[\w.-]*$/), binary: path});
  return bug.extend({
    /** The same source without the bug. */
    clean: path,
    /** `night`: with the state of a night on the clean build. `baseline`: with that build as --baseline. */
    as: z.enum(['alone', 'night', 'baseline']).default('alone'),
    /** If the binary has several bugs: a build with each of them alone. */
    combines: z.array(bug).min(1).optional(),
    /** More options of `campaign`. */
    options: z.array(z.string()).default([]),
  });
}

export type ListedBuild = z.infer<ReturnType<typeof entrySchema>>;
export type BuildWithBug = Pick<ListedBuild, 'name' | 'binary'>;

export const bugsOf = (build: ListedBuild): readonly BuildWithBug[] => build.combines ?? [build];

/** Throws InputError. */
export function readBuildList(path: string): ListedBuild[] {
  const schema = z.array(entrySchema(dirname(path))).min(1);
  const parsed = schema.safeParse(parseJson(readText(path), path));
  if (!parsed.success) throw new InputError(`${path}: ${z.prettifyError(parsed.error)}`);
  return parsed.data;
}
