// runs/trials/try-builds.ts: tries a failed run on earlier builds, and returns the rows for the table.
import {must} from '../../base/assert.ts';
import {changedPlaces, withCoverage} from '../../cluster/engines/binary/etcd-functions.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import type {TestedBuild} from '../baseline/change/change.ts';
import {changeOf, compareBuilds} from '../baseline/change/changed-functions.ts';
import type {Compared} from '../baseline/runs/compare-failure.ts';
import type {Baseline} from '../baseline/runs/paired-runs.ts';
import {presence, presenceIn} from './presence.ts';
import {idOf, isInTimeline, type Trial, trialOf} from './trial.ts';

export interface EarlierBuild extends Baseline {
  /** As the state has it: with the commit of its checkout, if the binary names none. */
  readonly name: TestedBuild;
}

export interface Question {
  /** The key of the run. */
  readonly reproduction: string;
  /** At least one; the newest first. */
  readonly builds: readonly EarlierBuild[];
  /** The older releases of a night. They say whether users have a regression too. */
  readonly releases?: readonly EarlierBuild[] | undefined;
  /** What the same seed has shown on the newest. */
  readonly known?: BaselineComparison | undefined;
  /** Present if a regression gets its functions. `changed`: since the newest build, if they are known. */
  readonly locates?: {readonly changed: readonly string[] | undefined} | undefined;
}

export interface Tried extends Pick<Compared, 'reduced'> {
  readonly trials: readonly Trial[];
}

/** Nearly every failure is old, which the newest and the oldest build show. The others are tried only to narrow a range. */
function nextBuild(builds: readonly EarlierBuild[], trials: readonly Trial[]): EarlierBuild | undefined {
  const isUntried = ({name}: EarlierBuild): boolean => !trials.some(({build}) => build === idOf(name));
  const lacksAt = builds.findIndex(({name}) => presence(trials, idOf(name)) === 'absent');
  const wanted = lacksAt < 0 ? [...builds.slice(0, 1), ...builds.slice(-1)] : builds.slice(0, lacksAt);
  return wanted.find(isUntried);
}

export async function tryBuilds(
  question: Question,
  compare: (build: EarlierBuild) => Promise<Compared>,
): Promise<Tried> {
  const {reproduction, builds, releases = [], known} = question;
  const trials: Trial[] = [];
  let reduced: Tried['reduced'];
  for (let build = builds[0]; build !== undefined; build = nextBuild(builds, trials)) {
    const compared: Compared = build === builds[0] && known !== undefined ? {comparison: known} : await compare(build);
    trials.push(trialOf(reproduction, idOf(build.name), compared.comparison));
    reduced ??= compared.reduced;
  }
  const isRegression = trials.some((one) => presenceIn(one) === 'absent');
  for (const release of isRegression ? releases : []) {
    const {comparison} = await compare(release);
    trials.push({...trialOf(reproduction, idOf(release.name), comparison), release: release.name.version});
  }
  return {trials, reduced};
}

/** Adds to the last build without the bug the functions that have changed up to the first one with it. */
export async function withFunctions(
  trials: readonly Trial[],
  record: RunRecord,
  place: string,
  {builds, locates}: Question,
): Promise<readonly Trial[]> {
  const at = builds.findIndex(({name}) => presence(trials, idOf(name)) === 'absent');
  const without = builds[at];
  if (without === undefined || locates === undefined) return trials;
  const first = builds.slice(0, at).findLast(({name}) => presence(trials, idOf(name)) === 'present');
  const tonight = must(buildsIn(record.overrides ?? [])?.[without.replaces], 'the run has the build');
  const pair = {build: first?.build ?? tonight, baseline: without.build};
  const known = at === 0 ? locates.changed : undefined;
  const changed = [...(known ?? changeOf(pair, compareBuilds(pair.build, pair.baseline)).changed)];
  const {functions = [], calls = {}} = await withCoverage(changed, async () => playRecord(record, place));
  const executed = changedPlaces(tonight, changed, [...functions, ...Object.keys(calls)]).map(({name}) => name);
  return trials.map((one) =>
    one.build === idOf(without.name) && isInTimeline(one) ? {...one, changed, executed} : one,
  );
}
