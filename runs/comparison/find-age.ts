// runs/comparison/find-age.ts: since which of the kept builds a failure occurs.
// Guarantee: it is a regression only if a comparison shows that an earlier build lacks it.
import {must} from '../../base/assert.ts';
import {changedPlaces, withCoverage} from '../../cluster/engines/binary/etcd-functions.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import type {BuildName} from '../baseline/change/change.ts';
import {changeOf, compareBuilds} from '../baseline/change/changed-functions.ts';
import type {Baseline} from '../baseline/runs/paired-runs.ts';
import type {Age} from '../causes/found.ts';

export interface EarlierBuild extends Baseline {
  /** As the state has it: with the commit of its checkout, if the binary names none. */
  readonly name: BuildName;
}

export interface AgeQuestion {
  /** At least one; the newest first. */
  readonly builds: readonly EarlierBuild[];
  /** What the same seed has shown on the newest. */
  readonly known?: BaselineComparison | undefined;
  /** The functions in which tonight's build differs from the newest, if they are known. */
  readonly changed?: readonly string[] | undefined;
}

type Compare = (build: EarlierBuild) => Promise<BaselineComparison>;

/** Nearly every failure is old, which the newest and the oldest build show. The others are tried only to narrow a range. */
export async function ageAmong({builds, known}: AgeQuestion, compare: Compare): Promise<Age> {
  const [newest, oldest] = [must(builds[0], 'there is a build'), must(builds.at(-1), 'there is a build')];
  const ofNewest = known ?? (await compare(newest));
  if (ofNewest.verdict === 'new') return {verdict: 'regression', comparison: ofNewest, without: newest.name};
  if (oldest === newest) return {verdict: ofNewest.verdict, comparison: ofNewest};
  const ofOldest = await compare(oldest);
  if (ofOldest.verdict === 'old') return {verdict: 'old', comparison: ofOldest};
  let first = ofNewest.verdict === 'old' ? newest.name : undefined;
  if (ofOldest.verdict === 'undecided') return {verdict: 'undecided', comparison: ofOldest, first};
  for (const build of builds.slice(1, -1)) {
    const comparison = await compare(build);
    if (comparison.verdict === 'new') return {verdict: 'regression', comparison, without: build.name, first};
    if (comparison.verdict === 'old') first = build.name;
  }
  return {verdict: 'regression', comparison: ofOldest, without: oldest.name, first};
}

/** Adds to a regression the functions that its range has changed, and those of them that its run executes. */
export async function withFunctions(age: Age, record: RunRecord, place: string, question: AgeQuestion): Promise<Age> {
  const named = (name: BuildName | undefined) => question.builds.find((one) => one.name === name);
  const without = named(age.without);
  if (without === undefined) return age;
  const tonight = must(buildsIn(record.overrides ?? [])?.[without.replaces], 'the run has the build');
  const pair = {build: named(age.first)?.build ?? tonight, baseline: without.build};
  const known = without === question.builds[0] ? question.changed : undefined;
  const changed = known ?? changeOf(pair, compareBuilds(pair.build, pair.baseline)).changed;
  const {functions = [], calls = {}} = await withCoverage(changed, async () => playRecord(record, place));
  const executed = changedPlaces(tonight, changed, [...functions, ...Object.keys(calls)]).map(({name}) => name);
  return {...age, changed: [...changed], executed};
}
