// cli/upgrade-binaries.ts: `etcdsim upgrade --binary`: real binaries have the last word.
import {InputError} from '../base/input-error.ts';
import {temporaryFolder} from '../commands/etcd-files/temporary-folder.ts';
import type {UpgradeAnswer} from '../commands/upgrade/answer.ts';
import {binaryWorldOf} from '../commands/upgrade/on-binaries/binary-world.ts';
import {decidedByBinaries} from '../commands/upgrade/on-binaries/decide.ts';
import {runRoutes} from '../commands/upgrade/on-binaries/run-routes.ts';
import type {Upgrade} from '../commands/upgrade/runs.ts';
import type {Build} from '../history/overrides.ts';
import {listed} from '../reports/format.ts';

/** Each with the release that it is judged as, the oldest first. */
export type Builds = readonly (readonly [release: string, build: Build])[];

/** Throws InputError if the binaries cannot run the user's own route. */
export function requireBuilds({route, data, facts}: Upgrade, builds: Builds): void {
  const missing = route.map(({release}) => release).filter((one) => !builds.some(([release]) => release === one));
  if (missing.length > 0)
    throw new InputError(`--binary: the upgrade also needs etcd ${listed(missing)}; add --binary PATH for each`);
  if (data !== undefined && facts?.sources.includes('data-dir') !== true)
    throw new InputError('--binary: a snapshot has no log, which decides whether a real member starts; use --data-dir');
  if (data !== undefined && facts?.hasAuth === true)
    throw new InputError(
      '--binary: your data has users, and our clients have none of their passwords; use --check --etcd',
    );
}

export async function withBinaries(answer: UpgradeAnswer, builds: Builds): Promise<UpgradeAnswer> {
  const paths = builds.map(([, {file}]) => file);
  const folder = temporaryFolder();
  const runs = await runRoutes(answer, {
    releases: builds.map(([release]) => release),
    worldOf: (upgrade) => binaryWorldOf(upgrade, paths, folder),
    onRun: (number, count) => console.error(`real binaries: route ${number} of ${count}`),
  });
  return decidedByBinaries(answer, runs);
}
