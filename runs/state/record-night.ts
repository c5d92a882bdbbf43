// runs/state/record-night.ts: adds a night to the state. Guarantee: a night that runs or is merged twice is there once.

import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {withCauseSeen} from '../../explain/fix/rate.ts';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {namesOfReleases} from '../../history/overrides.ts';
import type {BuildFiles} from '../baseline/build-copies.ts';
import {factsOf} from '../causes/describe.ts';
import type {Entry} from '../causes/entries.ts';
import {
  entriesOf,
  groupsOf,
  isDifferenceEntry,
  isUndated,
  isUntried,
  regressionOf,
  replayOf,
} from '../causes/entries.ts';
import {copiedExplanation, folderOfCause} from '../causes/explanations.ts';
import type {Found, SavedExplanation} from '../causes/found.ts';
import {runCountOf} from '../causes/found.ts';
import {findingNamesOf, symptomsOf} from '../causes/groups.ts';
import type {Manifest} from '../output/manifest.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import type {Tally} from '../results/tally.ts';
import {isReview, lastBuildOf} from '../spec.ts';
import {withoutOldNights} from './forget.ts';
import {keepInState} from './kept-builds.ts';
import {sparedCauses} from './replay-tasks.ts';
import type {EarlierCause, State, StoredNight} from './state.ts';
import {changeState} from './state.ts';
import {storePlans} from './stored-plans.ts';

export interface NightInput {
  readonly file: Manifest;
  readonly tally: Tally;
  readonly found: Found;
  readonly accepted: AcceptedFailures;
  /** Where this machine has tonight's build. */
  readonly build?: BuildFiles | undefined;
}

/** Has tonight seen it, and must later nights know it? A difference from the model fails no night, unless it is a regression. */
const isKept = (entry: Entry, {past}: Manifest['spec']): boolean =>
  entry.status !== 'resolved' &&
  entry.unseen === undefined &&
  (!isDifferenceEntry(entry) || regressionOf(entry, past?.build) !== undefined);

/** The scenario that has had the most runs with it gets the credit. */
function findsOf(entries: readonly Entry[]): Record<string, number> {
  const finders = entries
    .filter((entry) => entry.status === 'new' && !isDifferenceEntry(entry))
    .flatMap(
      (entry) =>
        groupsOf(entry)
          .flatMap(({counts}) => counts)
          .toSorted((a, b) => b.count - a.count)[0] ?? [],
    );
  return Object.fromEntries(
    Array.from(
      Map.groupBy(finders, ({like}) => like.scenario),
      ([name, {length}]) => [name, length],
    ),
  );
}

export function nightOf(
  {file, tally, state, found: {replays}}: NightInput & {readonly state: State},
  entries: readonly Entry[],
): StoredNight {
  const countsOf = (some: readonly Entry[]): Record<string, number> =>
    Object.fromEntries(some.map((one) => [one.name, runCountOf(groupsOf(one).flatMap(({counts}) => counts))]));
  // One that is still undated must look new to the next night, which then compares it again.
  const differences = entries.filter((entry) => isDifferenceEntry(entry) && !isUndated(entry, file.spec));
  return {
    id: file.spec.id,
    date: file.startedAt.slice(0, 'YYYY-MM-DD'.length),
    runCount: tally.total('runCount'),
    builds: namesOfReleases(tally.releases, file.spec.overrides),
    scenarios: Object.fromEntries(tally.scenarios.map(({scenario, runCount}) => [scenario, runCount])),
    causes: countsOf(entries.filter((entry) => isKept(entry, file.spec))),
    ...(differences.length > 0 && {differences: countsOf(differences)}),
    resolved: entries.filter(({status}) => status === 'resolved').map(({name}) => name),
    replayed: replays.map(({name}) => name),
    ...(file.spec.past && {
      spared: sparedCauses({state, spec: file.spec}).map(({name}) => name),
      finds: findsOf(entries),
    }),
    ...cursorOf(file.spec, tally),
  };
}

/** With a baseline, each campaign has another change, and begins with its lines. */
function cursorOf(spec: Manifest['spec'], {experiments}: Tally): Pick<StoredNight, 'experiments'> {
  const {firstPart = 0} = spec.limits;
  const summary = experiments.summary(firstPart);
  if (summary === undefined || spec.baseline !== undefined) return {};
  const cursor = {nextPart: experiments.firstMissing(firstPart), hasEnded: summary.hasEnded};
  return {experiments: {...cursor, build: lastBuildOf(spec)}};
}

/** A shard writes nothing, because the merge does; nor does a campaign whose self-check has failed. */
export const isRecorded = ({spec, selfCheck}: Manifest): boolean =>
  spec.shard.count === 1 && selfCheck?.isFound !== false;

/** Throws InputError. */
export function recordNight(folder: string, out: string, input: NightInput): void {
  const {spec} = input.file;
  if (!isRecorded(input.file)) return;
  const keep: Keep = (explanation) =>
    copiedExplanation(explanation, {
      from: out,
      to: folder,
      folder: folderOfCause(fingerprintOf(explanation).slice(0, 16)),
    });
  const foldersIn = ({causes}: State): string[] => causes.flatMap(({explanation}) => explanation?.folder ?? []);
  let unused: string[] = [];
  changeState(folder, (state) => {
    const next = withoutOldNights(withNight(withReplays(state, input.found), input, keep));
    unused = foldersIn(state).filter((one) => one.startsWith(`${CAUSES_FOLDER}/`) && !foldersIn(next).includes(one));
    return next;
  });
  for (const one of unused) rmSync(join(folder, one), {recursive: true, force: true});
  storePlans(folder, input.tally.plans);
  // A build without a run would push out one that was tested.
  const isTested = input.tally.total('runCount') > 0;
  if (spec.past !== undefined && input.build !== undefined && isTested)
    keepInState(folder, input.build, spec.past.build, spec.id);
}

/** Copies an explanation into the state. */
type Keep = (explanation: SavedExplanation) => SavedExplanation | undefined;

/** If a reproduction has stopped failing, a run that still has the cause's name is another failure, and needs its own explanation. */
function withReplays(state: State, found: Found): State {
  const causes = state.causes.map((cause): EarlierCause => {
    const {trials, result, executed = cause.executed} = replayOf(found, cause.name) ?? {};
    const small = cause.small && trials ? {...cause.small, trials} : cause.small;
    return {...cause, small, executed, ...(result === 'passes' && {explanation: undefined, regression: undefined})};
  });
  return {...state, causes};
}

function withNight(state: State, input: NightInput, keep: Keep): State {
  const {id} = input.file.spec;
  const entries = entriesOf({...input, state, id});
  const night = nightOf({...input, state}, entries);
  const before = state.nights.find((one) => one.id === id);
  // What an earlier attempt of this night has found stays open until its small case passes.
  const kept = Object.entries(before?.causes ?? {}).filter(([name]) => !Object.hasOwn(night.causes, name));
  const renamed = entries.flatMap(({formerNames}) => formerNames);
  const passed = input.found.replays.filter(({result}) => result === 'passes').map(({name}) => name);
  const whole = {
    ...night,
    causes: {...Object.fromEntries(kept.filter(([name]) => !renamed.includes(name))), ...night.causes},
    resolved: [...new Set([...night.resolved, ...kept.map(([name]) => name).filter((name) => passed.includes(name))])],
  };
  const causes = new Map(state.causes.filter(({name}) => !renamed.includes(name)).map((one) => [one.name, one]));
  const {spec} = input.file;
  for (const entry of entries) if (isKept(entry, spec)) causes.set(entry.name, earlierCauseOf(entry, spec, keep));
  return {
    causes: [...causes.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
    nights: before === undefined ? [...state.nights, whole] : state.nights.map((one) => (one === before ? whole : one)),
  };
}

function earlierCauseOf(entry: Entry, spec: Manifest['spec'], keep: Keep): EarlierCause {
  const {name, formerNames, earlier, own} = entry;
  // What only resembles it must not widen what resembles it in the next night.
  const groups = groupsOf(entry).filter((group) => group === own || group.name === name);
  const tonight = groups.flatMap(({small}) => small ?? []);
  // A case that has passed tonight does not show the cause that other runs still have.
  const stillFails = groupsOf(entry).some(({counts}) => counts.some(({like}) => like.replayOf !== undefined));
  const old =
    earlier?.small === undefined
      ? []
      : [{...earlier.small, trials: earlier.small.trials && withCauseSeen(earlier.small.trials)}];
  const told = groups.find(({explanation}) => explanation !== undefined)?.explanation;
  const before = earlier?.name === name ? earlier.explanation : undefined;
  // In a review, an explanation is about one change, and was not compared with the one that the state has.
  const isFresh = told !== undefined && told.reused === undefined && !isReview(spec);
  const {triedIn, fruitlessCount} = told ?? before ?? {};
  const cases = !isFresh && (stillFails || before !== undefined) ? [...old, ...tonight] : tonight;
  return {
    name,
    formerNames: [...formerNames],
    ...factsOf(entry),
    symptomOf: own?.symptomOf ?? earlier?.symptomOf,
    // It is one again when its line is taken out of the accept file.
    regression: regressionOf({...entry, status: 'open'}, spec.past?.build),
    isUndated: isUndated(entry, spec) || undefined,
    isUntried: isUntried(entry, spec) || undefined,
    publicBug: own?.publicBug,
    trigger: earlier?.trigger ?? own?.trigger,
    executed: isFresh ? undefined : earlier?.executed,
    // A continuation can still find the bug, which then gives the cause its name.
    ...(told?.isCutShort === true && {isExplained: false}),
    findingNames: [...new Set([...(earlier?.findingNames ?? []), ...groups.flatMap(findingNamesOf)])],
    symptoms: [...new Set([...(earlier?.symptoms ?? []), ...groups.flatMap(symptomsOf)])],
    small: (isFresh || before !== undefined ? undefined : cases.find(({isSmall}) => isSmall)) ?? cases[0] ?? old[0],
    explanation: (isFresh ? keep(told) : undefined) ?? (before && {...before, triedIn, fruitlessCount}),
  };
}
