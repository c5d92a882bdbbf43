// cli/records/record-of-cause.ts: the record for the folder of a cause that its campaign has not shrunk. That folder has none.

import {basename, dirname, join, resolve} from 'node:path';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {readFound} from '../../runs/causes/found.ts';
import {printedNameOf} from '../../runs/causes/names.ts';

/** Undefined: it is no such folder, or no run of the cause was kept. Throws InputError. */
export function recordOfCause(folder: string): string | undefined {
  const whole = resolve(folder);
  if (basename(dirname(whole)) !== CAUSES_FOLDER) return undefined;
  const out = join(folder, '../..');
  const cause = readFound(out)?.causes.find(({name}) => printedNameOf(name) === basename(whole));
  const own = cause?.runs.find(({record, isAmongOthers}) => record !== undefined && isAmongOthers !== true);
  const record = cause?.firstPage?.record ?? own?.record;
  return record === undefined ? undefined : join(out, record);
}
