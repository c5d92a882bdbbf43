// cli/records/record-in.ts: the record that a folder stands for.
import {existsSync} from 'node:fs';
import {join} from 'node:path';

export const SMALL = 'small.json';
export const RUN = 'run.json';

/** The minimal reproduction, or else the whole run. Undefined: it is no folder of a run or a cause. */
export const recordIn = (folder: string): string | undefined =>
  [SMALL, RUN].map((name) => join(folder, name)).find((path) => existsSync(path));
