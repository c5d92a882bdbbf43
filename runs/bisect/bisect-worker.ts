// runs/bisect/bisect-worker.ts: a thread that runs cases for `bisect` and `known-bugs verify`, each on one
// release.

import {must} from '../../base/assert.ts';
import {serve} from '../../base/host/pool-worker.ts';
import {MissingProgram} from '../../base/input-error.ts';
import {ownCondition} from '../../explain/cause/own-condition.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Case} from '../../library/api/case.ts';
import type {BisectRow} from '../../library/file/bisect.ts';
import {bisect, rowWithoutRun} from '../../library/file/bisect.ts';
import {loadCases} from '../../library/file/load-case.ts';
import type {CaseRun} from '../../library/run/simulate.ts';

/** A case of a file, by its place there, and a release. */
export interface BisectJob {
  readonly path: string;
  readonly index: number;
  readonly release: string;
  /** Default: that of the case. */
  readonly seed?: number;
  /** Known bugs whose acts a failure is searched for. */
  readonly bugs?: readonly string[];
  /** Binaries that run in place of the model. */
  readonly binary?: readonly string[];
}

const loaded = new Map<string, Case[]>();

serve(async ({path, index, release, seed, bugs = [], binary = []}: BisectJob): Promise<BisectRow[]> => {
  const cases = loaded.get(path) ?? (await loadCases(path));
  loaded.set(path, cases);
  const one = must(cases[index], 'the case is in its file', {path});
  const actedIn = (finding: Finding, {acts, evidence}: CaseRun): string[] =>
    bugs.filter((id) => ownCondition(id, finding, acts, evidence).kind !== 'absent');
  const options = {...one.options, ...(seed === undefined ? {} : {seed}), ...(binary.length === 0 ? {} : {binary})};
  try {
    return await bisect({...one, options}, [release], bugs.length === 0 ? undefined : actedIn);
  } catch (error) {
    // The other releases and cases may have all that they need.
    if (error instanceof MissingProgram) return [rowWithoutRun([release], error.message)];
    throw error;
  }
});
