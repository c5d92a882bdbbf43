// cli/bisect-worker.ts: a thread that runs cases for case-command.ts, each on one release.
import {must} from '../base/assert.ts';
import {serve} from '../campaign/serve.ts';
import type {Case} from '../cluster/api/case.ts';
import type {BisectRow} from '../cluster/case/bisect.ts';
import {bisect} from '../cluster/case/bisect.ts';
import {loadCases} from '../cluster/case/load-case.ts';

/** A case of a file, by its place there, and a release. */
export interface BisectJob {
  readonly path: string;
  readonly index: number;
  readonly release: string;
}

const loaded = new Map<string, Case[]>();

serve(async ({path, index, release}: BisectJob): Promise<BisectRow[]> => {
  const cases = loaded.get(path) ?? (await loadCases(path));
  loaded.set(path, cases);
  return bisect(must(cases[index], 'the case is in its file', {path}), release);
});
