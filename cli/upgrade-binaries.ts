// cli/upgrade-binaries.ts: `etcdsim upgrade --binary`: real binaries have the last word.
import {InputError} from '../base/input-error.ts';
import type {UpgradeAnswer} from '../commands/upgrade/answer.ts';
import type {MemberConfig} from '../commands/upgrade/config/member-config.ts';
import {BinaryWorld} from '../commands/upgrade/on-binaries/binary-world.ts';
import {decidedByBinaries} from '../commands/upgrade/on-binaries/decide.ts';
import {runRoutes} from '../commands/upgrade/on-binaries/run-routes.ts';
import type {Upgrade} from '../commands/upgrade/runs.ts';
import {stagesRun} from '../commands/upgrade/walk.ts';
import type {Build} from '../history/overrides.ts';
import {listed} from '../reports/format.ts';

/** Each with the release that it is judged as, the oldest first. */
export type Builds = readonly (readonly [release: string, build: Build])[];

/** Throws InputError if the binaries cannot run the user's own route. */
export function requireBuilds(upgrade: Upgrade, builds: Builds, isReleaseAssumed: boolean): void {
  const {data, facts, by} = upgrade;
  const missing = stagesRun(upgrade)
    .map(({release}) => release)
    .filter((one) => !builds.some(([release]) => release === one));
  if (missing.length > 0) {
    const otherwise =
      isReleaseAssumed && by !== 'restoring' ? '. If your cluster runs another release, name it with --from' : '';
    throw new InputError(
      `--binary: the upgrade also needs etcd ${listed(missing)}; add --binary PATH for each${otherwise}`,
    );
  }
  if (data !== undefined && by !== 'restoring' && facts?.sources.includes('data-dir') !== true)
    throw new InputError(
      '--binary: a snapshot has no log, which decides whether a real member starts; use --data-dir or --by restoring',
    );
  const urls = data?.flatMap(({addresses}) => [...addresses.peerUrls, ...addresses.clientUrls]) ?? [];
  const ipv6 = urls.find((url) => url.includes('['));
  if (ipv6 !== undefined)
    throw new InputError(
      `--binary: a member has the URL ${ipv6}, and the virtual network has no IPv6; use --rehearse --etcd`,
    );
}

export async function withBinaries(
  answer: UpgradeAnswer,
  builds: Builds,
  configs: readonly MemberConfig[],
): Promise<UpgradeAnswer> {
  const paths = builds.map(([, {file}]) => file);
  const world = new BinaryWorld(paths, configs, Date.now());
  const runs = await runRoutes(answer, {
    releases: builds.map(([release]) => release),
    world,
    onRun: (number, count) => console.error(`real binaries: route ${number} of ${count}`),
  });
  return decidedByBinaries(answer, runs, world.setup);
}
