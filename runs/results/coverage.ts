// runs/results/coverage.ts: the functions of a binary that a campaign has executed, by package, and
// the changed lines.

import {InputError} from '../../base/input-error.ts';
import {apiOf, unknownNamesIn} from '../../cluster/engines/binary/api-schema.ts';
import {functionsOf, type KnownFunctions} from '../../cluster/engines/binary/etcd-functions.ts';
import {missingSymbolsOf} from '../../cluster/engines/binary/missing-symbols.ts';
import {type Build, buildsIn} from '../../history/overrides.ts';
import type {ChangedLines, Coverage, CoveredFunctions} from '../../reports/campaign/campaign-report.ts';
import {nameOfLine} from '../../sim/linux/traps/stall-places.ts';
import {changedLinesIn} from '../baseline/change/change.ts';
import type {CampaignSpec} from '../spec.ts';
import type {Tally} from './tally.ts';

const known = new WeakMap<CampaignSpec, KnownFunctions | undefined>();

/** Of the binary that is compared with the baseline, or else of the newest. Undefined: a merge lacks its file. */
function functionsIn(spec: CampaignSpec): KnownFunctions | undefined {
  if (known.has(spec)) return known.get(spec);
  const builds = buildsIn(spec.overrides) ?? {};
  const build = builds[spec.baseline?.replaces ?? ''] ?? Object.values(builds).at(-1);
  try {
    known.set(spec, build && functionsOf(build, spec.baseline?.changed ?? []));
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    known.set(spec, undefined);
  }
  return known.get(spec);
}

/** Undefined: nothing was measured. */
export function coverageOf(spec: CampaignSpec, tally: Pick<Tally, 'functions' | 'called'>): Coverage | undefined {
  const functions = tally.functions.size + tally.called.size === 0 ? undefined : functionsIn(spec);
  if (functions === undefined) return undefined;
  const {names, measurable, inlinedInto} = functions;
  const hasRun = (name: string): boolean =>
    [name, ...(inlinedInto.get(name) ?? [])].some((one) => tally.functions.has(one) || tally.called.has(one));
  const partOf = (all: readonly string[]): CoveredFunctions => ({
    count: all.length,
    neverRan: all.filter((name) => !hasRun(name)),
  });
  const byPackage = Map.groupBy(names.toSorted(), (name) => name.slice(0, name.indexOf('.')));
  const measured = new Set(measurable);
  const {changed = [], movedCount} = spec.baseline ?? {};
  const notMeasured = changed.filter((name) => !measured.has(name));
  // Beside changed lines, etcd's other functions differ only because they inline those.
  const own = new Set(changedLinesIn(spec.baseline ?? {changed}).length === 0 ? [] : changed).difference(
    new Set(spec.baseline?.ofLibraries),
  );
  const withoutLines = partOf(measurable.filter((name) => !own.has(name)));
  return {
    packages: [...byPackage].map(([name, all]) => ({name, ...partOf(all)})),
    changed: changed.length === 0 ? undefined : {...partOf(measurable), notMeasured, movedCount, withoutLines},
  };
}

/** Undefined: the campaign has no diff. The spec has all that this needs, so a merge does not need the binary. */
export function changedLinesOf({baseline}: CampaignSpec, {called}: Pick<Tally, 'called'>): ChangedLines | undefined {
  if (baseline?.diff === undefined) return undefined;
  return {
    lines: changedLinesIn(baseline).map(({addresses: _, text: _text, ...line}) => ({
      ...line,
      hasRun: called.has(nameOfLine(line)),
    })),
    warnings: baseline.diff.warnings,
  };
}

/** Of all its binaries. Undefined: there is none, or a merge lacks their files. */
function namesOfBuilds(spec: CampaignSpec, namesOf: (release: string, build: Build) => string[]): string[] | undefined {
  try {
    const names = Object.entries(buildsIn(spec.overrides) ?? {}).flatMap((entry) => namesOf(...entry));
    return names.length === 0 ? undefined : [...new Set(names)];
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

export const untestedApiOf = (spec: CampaignSpec): string[] | undefined =>
  namesOfBuilds(spec, (_, build) => unknownNamesIn(apiOf(build)));

export const missingSymbolsIn = (spec: CampaignSpec): string[] | undefined =>
  namesOfBuilds(spec, (release, build) =>
    missingSymbolsOf(release, build).map(({name, uses}) => `${name} (for ${uses.join(' and ')})`),
  );
