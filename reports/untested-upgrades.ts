// reports/untested-upgrades.ts: the one line which says that a campaign on binaries has had no second minor to go to.
import {buildsIn, type PlanOverride} from '../history/overrides.ts';

const minorIn = (version: string): string => version.split('.', 2).join('.');

/** Undefined: there are binaries of several minors, or none. */
export function untestedUpgradesLine(overrides: readonly PlanOverride[]): string | undefined {
  const builds = Object.values(buildsIn(overrides) ?? {});
  const [minor, ...others] = new Set(builds.map(({version}) => minorIn(version)));
  if (minor === undefined || others.length > 0) return undefined;
  const untested =
    builds.length === 1
      ? 'No upgrade or downgrade was tested, because the campaign had only one binary.'
      : `No upgrade from another minor and no downgrade was tested, because all binaries are etcd ${minor}.`;
  return `${untested} To test them, add --binary previous, which downloads the minor before ${minor}.`;
}
