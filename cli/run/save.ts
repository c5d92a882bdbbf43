// cli/run/save.ts: where results go by default, and the files of a single run for the demo.

import type {JobResult} from '../../runs/jobs/job-result.ts';
import type {SavedRun} from '../../runs/output/result-store.ts';
import {ResultStore} from '../../runs/output/result-store.ts';
import {programName} from '../program-name.ts';
import {reproduceLine} from './reproduce.ts';

/** Where results go without --out. */
export const DEFAULT_OUT = 'etcdsim-out';

/** Writes the record and the page of one run to a folder in `out`. */
export function saveRecord(result: JobResult, out: string): SavedRun | undefined {
  const reproduce = (run: {scenario: string; seed: number}) => reproduceLine(run, {plant: result.plant, overrides: []});
  return new ResultStore({out, program: programName(), reproduce, warn: (line) => console.error(line)}).save(result)
    .saved;
}
