// commands/campaign/queue/worker-files.ts: whether a worker can take part in a campaign, and with which of its files.
// Guarantee: a campaign cannot make a worker execute anything but its own shipped cases, and the cases and binaries on
// its command line.

import {writeFileSync} from 'node:fs';
import {basename, extname, join} from 'node:path';
import {isCasePath} from '../../../base/case-path.ts';
import {InputError} from '../../../base/input-error.ts';
import {codeName} from '../../../explain/repeat/code-commit.ts';
import {type Build, binariesIn, buildOverride, choiceOf, type PlanOverride} from '../../../history/overrides.ts';
import type {LocalFiles} from '../../../runs/local-files.ts';
import {DRIVERS_FOLDER} from '../../../runs/output/kept-drivers.ts';
import {type CampaignSpec, SPEC_SCHEMA, scenariosOf} from '../../../runs/spec.ts';

/** What the user gave to the worker: paths by their hash. */
export interface OwnFiles {
  readonly cases: ReadonlyMap<string, string>;
  readonly binaries: ReadonlyMap<string, string>;
  /** Those of --binary, with their drivers. */
  readonly builds?: readonly Build[];
  readonly baseline?: Build | undefined;
}

const DATA = /^\.(?:ya?ml|json)$/i;

/**
 * Writes the cases that are data into `folder`. Throws InputError with the reason why this worker cannot make the runs.
 */
export function acceptCampaign(
  offered: {readonly code: string; readonly spec: unknown},
  own: OwnFiles,
  folder: string,
): {readonly spec: CampaignSpec; readonly local: LocalFiles} {
  if (offered.code !== codeName())
    throw new InputError(`it needs etcdsim ${offered.code}, and the worker is ${codeName()}; install the same version`);
  const {data: spec} = SPEC_SCHEMA.safeParse(offered.spec);
  if (spec?.code !== offered.code || !namesOnlyItsFiles(spec))
    throw new InputError('its description in the database is damaged; start the campaign again');
  const cases = spec.cases.map(({name, hash, text}, index) => {
    const path = own.cases.get(hash);
    if (path !== undefined) return [name, path];
    if (text === undefined || !DATA.test(extname(name)))
      throw new InputError(
        `it needs the case ${name} with SHA-256 ${short(hash)}; give the worker that file as an argument`,
      );
    const copy = join(
      folder,
      `${index + 1}-${basename(name)
        .replaceAll(/[^\w.-]/g, '_')
        .slice(-100)}`,
    );
    writeFileSync(copy, text);
    return [name, copy];
  });
  const binaries = spec.binaries.map(({release, hash}) => {
    const path = own.binaries.get(hash);
    if (path !== undefined) return [release, path];
    throw new InputError(
      `it needs etcd ${release} with SHA-256 ${short(hash)}; give the worker that binary with --real-time ${release}=PATH`,
    );
  });
  const overrides = spec.overrides.map((override) => withOwnBuild(override, own));
  const baseline = own.baseline?.sha256 === spec.baseline?.build.sha256 ? own.baseline : undefined;
  return {
    spec: {...spec, overrides},
    local: {cases: Object.fromEntries(cases), binaries: Object.fromEntries(binaries), baseline},
  };
}

/** The path of a binary in a campaign is one of another machine. Throws InputError. */
function withOwnBuild(override: PlanOverride, own: OwnFiles): PlanOverride {
  const choice = choiceOf(override);
  if (choice.kind !== 'build') return override;
  const {release, build} = choice;
  const file = own.binaries.get(build.sha256);
  if (file !== undefined) return buildOverride(release, {...build, file, ...ownDriver(release, build, own)});
  throw new InputError(
    `it needs etcd ${release} with SHA-256 ${short(build.sha256)}; give the worker that binary with --binary PATH`,
  );
}

/** Throws InputError: with another driver, a seed would give another run. */
function ownDriver(release: string, {sha256, driver}: Build, {builds = []}: OwnFiles): Pick<Build, 'driver'> {
  if (driver === undefined) return {};
  const own = builds.find((one) => one.sha256 === sha256);
  if (own?.driver?.sha256 === driver.sha256) return {driver: own.driver};
  throw new InputError(
    `it needs the driver for the Go client of etcd ${release} with SHA-256 ${short(driver.sha256)}; ` +
      `copy it from ${DRIVERS_FOLDER}/ in the campaign's --out folder into the folder of the worker's binary`,
  );
}

/** Any other case or binary would be a path on this machine. */
function namesOnlyItsFiles(spec: CampaignSpec): boolean {
  const files = scenariosOf(spec)
    .filter(isCasePath)
    .map((scenario) => scenario.replace(/#\d+$/, ''));
  return binariesIn(spec.overrides) === undefined && files.every((file) => spec.cases.some(({name}) => name === file));
}

const short = (hash: string): string => `${hash.slice(0, 12)}…`;
