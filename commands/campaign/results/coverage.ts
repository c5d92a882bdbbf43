// commands/campaign/results/coverage.ts: the functions of a binary that a campaign has executed, by package.
import {groupBy} from '../../../base/group-by.ts';
import {InputError} from '../../../base/input-error.ts';
import {functionsOf, type KnownFunctions} from '../../../cluster/binary/etcd-functions.ts';
import {buildsIn} from '../../../history/overrides.ts';
import type {Coverage} from '../../../reports/campaign-report.ts';
import type {CampaignSpec} from '../spec.ts';

const known = new WeakMap<CampaignSpec, KnownFunctions | undefined>();

/** Of the binary that is compared with the baseline, or else of the newest. Undefined: a merge lacks its file. */
function functionsIn(spec: CampaignSpec): KnownFunctions | undefined {
  if (known.has(spec)) return known.get(spec);
  const builds = buildsIn(spec.overrides) ?? {};
  const build = builds[spec.baseline?.replaces ?? ''] ?? Object.values(builds).at(-1);
  try {
    known.set(spec, build && functionsOf(build));
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    known.set(spec, undefined);
  }
  return known.get(spec);
}

/** Undefined: nothing was measured. */
export function coverageOf(spec: CampaignSpec, ran: ReadonlySet<string>): Coverage | undefined {
  const functions = ran.size === 0 ? undefined : functionsIn(spec);
  if (functions === undefined) return undefined;
  const {names, inlinedInto} = functions;
  const hasRun = (name: string): boolean => [name, ...(inlinedInto.get(name) ?? [])].some((one) => ran.has(one));
  const partOf = (all: readonly string[]) => ({count: all.length, neverRan: all.filter((name) => !hasRun(name))});
  const byPackage = groupBy(names.toSorted(), (name) => name.slice(0, name.indexOf('.')));
  const measured = new Set(names);
  const changed = spec.baseline?.changed ?? [];
  const notMeasured = changed.filter((name) => !measured.has(name));
  return {
    packages: [...byPackage].map(([name, all]) => ({name, ...partOf(all)})),
    changed: changed.length === 0 ? undefined : {...partOf(changed.filter((name) => measured.has(name))), notMeasured},
  };
}
