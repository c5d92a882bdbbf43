// runs/bisect/started-worker.ts: a thread that runs a case on the model, to learn which releases it starts.
import {must} from '../../base/assert.ts';
import {serve} from '../../base/host/pool-worker.ts';
import {InputError} from '../../base/input-error.ts';
import type {Case} from '../../library/api/case.ts';
import {loadCases} from '../../library/file/load-case.ts';
import {runCase} from '../../library/run/simulate.ts';
import type {BisectJob} from './bisect-worker.ts';

const loaded = new Map<string, Case[]>();

serve(async ({path, index, release}: BisectJob): Promise<string[]> => {
  const cases = loaded.get(path) ?? (await loadCases(path));
  loaded.set(path, cases);
  const {options, run} = must(cases[index], 'the case is in its file', {path});
  try {
    const {evidence} = await runCase({...options, release, binary: []}, run);
    return [...new Set(evidence.timeline.flatMap((event) => (event.kind === 'start' ? [event.release] : [])))];
  } catch (error) {
    // Some cases run only on binaries. If the case has a real mistake, the run on the binary reports it.
    if (error instanceof InputError) return [];
    throw error;
  }
});
