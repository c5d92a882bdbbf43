// cli/upgrade/upgrade-binaries.ts: `etcdsim upgrade --binary`: real binaries have the last word.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {canDownload, howToAdd} from '../../commands/upgrade/on-binaries/binary-run.ts';
import {BinaryWorld} from '../../commands/upgrade/on-binaries/binary-world.ts';
import {decidedByBinaries} from '../../commands/upgrade/on-binaries/decide.ts';
import {releasesWanted, runRoutes} from '../../commands/upgrade/on-binaries/run-routes.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {stagesRun} from '../../deployment/steps/walk.ts';
import type {Build} from '../../history/overrides.ts';
import {listed} from '../../reports/format.ts';
import {versionOf} from '../../server-core/release/release.ts';
import {buildsAt} from '../options/binary-option.ts';

/** Each with its name in routes. */
export type Builds = readonly (readonly [release: string, build: Build])[];

export interface BinariesGiven {
  readonly builds: Builds;
  /** `--download`: the user allows to get the releases that `builds` lacks. */
  readonly download: boolean;
}

const missingOf = (releases: readonly string[], builds: Builds): string[] =>
  releases.filter((one) => !builds.some(([release]) => release === one));

async function withDownloads({builds, download}: BinariesGiven, releases: readonly string[]): Promise<BinariesGiven> {
  const wanted = download ? missingOf(releases, builds).filter(canDownload) : [];
  return {builds: wanted.length === 0 ? builds : [...builds, ...(await buildsAt(wanted, '--download'))], download};
}

/** With the binaries of the user's own route. Throws InputError, before any download, if binaries cannot run it. */
export async function requireBuilds(
  upgrade: Upgrade,
  given: BinariesGiven,
  isReleaseAssumed: boolean,
): Promise<BinariesGiven> {
  const {data, facts, by} = upgrade;
  const releases = stagesRun(upgrade).map(({release}) => release);
  const missing = missingOf(releases, given.builds).filter((one) => !(given.download && canDownload(one)));
  if (missing.length > 0) {
    const otherwise =
      isReleaseAssumed && by !== 'restoring' ? '. If your cluster runs another release, name it with --from' : '';
    throw new InputError(`--binary: the upgrade also needs etcd ${listed(missing)}; ${howToAdd(missing)}${otherwise}`);
  }
  if (data !== undefined && by !== 'restoring' && facts?.sources.includes('data-dir') !== true)
    throw new InputError(
      '--binary: a snapshot has no log, which decides whether a real member starts; use --data-dir or --by restoring',
    );
  const urls = data?.flatMap(({addresses}) => [...addresses.peerUrls, ...addresses.clientUrls]) ?? [];
  const ipv6 = urls.find((url) => url.includes('['));
  if (ipv6 !== undefined)
    throw new InputError(
      `--binary: a member has the URL ${ipv6}, and the virtual network has no IPv6; use --rehearse --real-time`,
    );
  return withDownloads(given, releases);
}

/** Builds of one release have the same version, so only their files tell them apart. */
export function buildNotes(builds: Builds): string[] {
  const hasTwin = (release: string): boolean =>
    builds.some(([other]) => other !== release && versionOf(other) === versionOf(release));
  return builds.flatMap(([release, {file}]) => (hasTwin(release) ? `${release} is ${printable(file)}.` : []));
}

export async function withBinaries(
  answer: UpgradeAnswer,
  given: BinariesGiven,
  configs: readonly MemberConfig[],
  out: string,
): Promise<UpgradeAnswer> {
  const {builds} = await withDownloads(given, releasesWanted(answer, configs));
  const paths = builds.map(([, {file}]) => file);
  const world = new BinaryWorld(paths, configs, Date.now(), out);
  const runs = await runRoutes(answer, {
    releases: builds.map(([release]) => release),
    world,
    onRun: (number, count) => console.error(`real binaries: route ${number} of ${count}`),
  });
  return decidedByBinaries(answer, runs, world.setup);
}
