// runs/results/branches.ts: which branches of a binary the runs of a night have taken.

import {InputError} from '../../base/input-error.ts';
import type {Decision} from '../../cluster/engines/binary/branches/decision.ts';
import {decisionsOfAll} from '../../cluster/engines/binary/branches/decisions.ts';
import {tablesOf} from '../../cluster/engines/binary/etcd-functions.ts';
import {type Build, buildsIn} from '../../history/overrides.ts';
import type {BranchesOfPackage} from '../../reports/campaign/campaign-report.ts';
import {shortName} from '../../sim/linux/executable/go-table.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import {type SourceName, sourceOf} from '../schedule/policy.ts';
import {type CampaignSpec, isReview, type RunKey} from '../spec.ts';

/** Finding the branches takes each thread a few seconds, which a shorter campaign should not lose. */
const TIME_MS_MIN = 60_000;
const SEEDS_MIN = 20;
/** Of each source. The benchmark `branches` replays these runs. Later ones need no breakpoint there. */
export const RUNS_NOTED = 10;

/** The newest binary. Undefined: the campaign notes no branches. With a baseline, the changed lines matter instead. */
export function buildWithDecisions(spec: CampaignSpec): Build | undefined {
  const {overrides, limits, seeds} = spec;
  const seedCount = (seeds.last ?? Number.POSITIVE_INFINITY) - seeds.first + 1;
  const isLong = (limits.timeMs ?? TIME_MS_MIN) >= TIME_MS_MIN && seedCount >= SEEDS_MIN;
  return isLong && !isReview(spec) ? Object.values(buildsIn(overrides) ?? {}).at(-1) : undefined;
}

export function sourceOfRun(spec: CampaignSpec, {scenario}: RunKey): SourceName {
  return sourceOf(spec.targets.find((target) => target.scenario === scenario) ?? {scenario}, spec);
}

export class NotedDecisions {
  private readonly spec: CampaignSpec;
  private readonly runCounts = new Map<SourceName, Map<number, number>>();
  private readonly passed = new Set<number>();

  constructor(spec: CampaignSpec) {
    this.spec = spec;
  }

  add(line: ResultLine): void {
    if (line.decisions === undefined) return;
    const source = sourceOfRun(this.spec, keyOfLine(line));
    const counts = this.runCounts.getOrInsertComputed(source, () => new Map<number, number>());
    for (const id of line.decisions) counts.set(id, (counts.get(id) ?? 0) + 1);
  }

  /** The functions in which this passing run is the first to take a branch. */
  deepenedBy({decisions = [], verdict}: ResultLine): string[] {
    const ids = new Set(verdict === 'ok' ? decisions.filter((id) => !this.passed.has(id)) : []);
    if (ids.size === 0) return [];
    for (const id of ids) this.passed.add(id);
    return [
      ...new Set(decisionsIn(this.spec).flatMap(({id, place}) => (ids.has(id) ? shortName(place.function) : []))),
    ];
  }

  /** Those that this run need not note. */
  knownTo(run: RunKey): number[] {
    const counts = this.runCounts.get(sourceOfRun(this.spec, run)) ?? [];
    return [...counts].flatMap(([id, count]) => (count < RUNS_NOTED ? [] : id));
  }
}

const known = new WeakMap<CampaignSpec, readonly Decision[]>();

/** Empty: a merge lacks the file. */
function decisionsIn(spec: CampaignSpec): readonly Decision[] {
  try {
    const build = Object.values(buildsIn(spec.overrides) ?? {}).at(-1);
    return known.getOrInsertComputed(spec, () => (build === undefined ? [] : decisionsOfAll(tablesOf(build))));
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}

/** Undefined: nothing was measured. */
export function branchesOf(spec: CampaignSpec, reached: ReadonlySet<number>): BranchesOfPackage[] | undefined {
  const branches = reached.size === 0 ? [] : decisionsIn(spec).filter(({kind}) => kind === 'branch');
  if (branches.length === 0) return undefined;
  const packages = [...Map.groupBy(branches, ({place}) => place.package)].map(([name, own]) => ({
    name,
    count: own.length,
    notReached: own
      .flatMap(({id, place: {file, line}}) => (reached.has(id) ? [] : {file, line}))
      .sort((a, b) => a.file.localeCompare(b.file, 'en') || a.line - b.line),
  }));
  return packages.sort((a, b) => a.name.localeCompare(b.name, 'en'));
}
