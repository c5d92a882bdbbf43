// runs/state/record-night.ts: adds a night to the state. Guarantee: a night that runs or is merged twice is there once.

import {hash} from 'node:crypto';
import {existsSync, readFileSync, rmSync} from 'node:fs';
import {join, posix} from 'node:path';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {writeWhole} from '../../base/host/write-file.ts';
import {withCauseSeen} from '../../explain/fix/rate.ts';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {namesOfReleases} from '../../history/overrides.ts';
import type {BuildFiles} from '../baseline/build-copies.ts';
import type {TestedBuild} from '../baseline/change/change.ts';
import {factsOf} from '../causes/describe.ts';
import type {Entry} from '../causes/entries.ts';
import {entriesOf, groupsOf, isDifferenceEntry, isUndated, replayOf} from '../causes/entries.ts';
import {copiedExplanation, folderOfCause} from '../causes/explanations.ts';
import type {FirstPage, Found, SavedExplanation, SmallCase} from '../causes/found.ts';
import {runCountOf} from '../causes/found.ts';
import {findingNamesOf, symptomsOf} from '../causes/groups.ts';
import {copiedFirstPage} from '../causes/kept-first-page.ts';
import type {Manifest} from '../output/manifest.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import type {Tally} from '../results/tally.ts';
import {ENCRYPTED_RECORD_FILE} from '../secrecy/withhold.ts';
import {isReview, lastBuildOf} from '../spec.ts';
import {buildsNamedIn, rowsToKeep} from '../trials/age.ts';
import {Timeline} from '../trials/timeline.ts';
import {idOf} from '../trials/trial.ts';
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
const isKept = (entry: Entry): boolean =>
  entry.status !== 'resolved' &&
  entry.unseen === undefined &&
  (!isDifferenceEntry(entry) || entry.age?.verdict === 'regression');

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
  const differences = entries.filter((entry) => isDifferenceEntry(entry) && !isUndated(entry));
  return {
    id: file.spec.id,
    date: file.startedAt.slice(0, 'YYYY-MM-DD'.length),
    runCount: tally.total('runCount'),
    builds: namesOfReleases(tally.releases, file.spec.overrides),
    scenarios: Object.fromEntries(tally.scenarios.map(({scenario, runCount}) => [scenario, runCount])),
    causes: countsOf(entries.filter(isKept)),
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
  const keep: Keep = {
    explanation: (explanation) =>
      copiedExplanation(explanation, {
        from: out,
        to: folder,
        folder: folderOfCause(fingerprintOf(explanation).slice(0, 16)),
      }),
    firstPage: (page) =>
      copiedFirstPage(page, {from: out, to: folder, folder: folderOfCause(fingerprintOf(page).slice(0, 16))}),
    reproduction: (small) =>
      small.encrypted === undefined ? small : withKeptRecord(small, join(out, small.encrypted), folder),
  };
  const foldersIn = ({causes}: State): string[] =>
    causes.flatMap(({explanation, small, firstPage}) => {
      const file = firstPage?.page ?? small?.encrypted;
      return explanation?.folder ?? (file && posix.dirname(file)) ?? [];
    });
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
  if (spec.past !== undefined && isTested) keepInState(folder, input.build, spec.past.build, spec.id);
}

/** Copies the files of each into the state. Undefined: they are missing. */
interface Keep {
  readonly explanation: (explanation: SavedExplanation) => SavedExplanation | undefined;
  readonly firstPage: (page: FirstPage) => FirstPage | undefined;
  readonly reproduction: (small: SmallCase) => SmallCase | undefined;
}

function withKeptRecord(small: SmallCase, path: string, state: string): SmallCase | undefined {
  if (!existsSync(path)) return undefined;
  const bytes = readFileSync(path);
  const encrypted = `${folderOfCause(hash('sha256', bytes).slice(0, 16))}/${ENCRYPTED_RECORD_FILE}`;
  writeWhole(join(state, encrypted), bytes);
  return {...small, encrypted};
}

/** If a reproduction has stopped failing, a run that still has the cause's name is another failure, and needs its own explanation. */
function withReplays(state: State, found: Found): State {
  const causes = state.causes.map((cause): EarlierCause => {
    const {trials, result, executed = cause.executed} = replayOf(found, cause.name) ?? {};
    const small = cause.small && trials ? {...cause.small, trials} : cause.small;
    return {
      ...cause,
      small,
      executed,
      ...(result === 'passes' && {explanation: undefined, firstPage: undefined, trials: []}),
    };
  });
  return {...state, causes};
}

function withNight(state: State, input: NightInput, keep: Keep): State {
  const {spec} = input.file;
  const {id} = spec;
  const entries = entriesOf({...input, state, spec});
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
  const timeline = new Timeline(state.builds, spec);
  for (const entry of entries.filter(isKept))
    causes.set(entry.name, {...earlierCauseOf(entry, spec, keep), trials: rowsToKeep(entry.trials, timeline)});
  const named = new Set(buildsNamedIn([...causes.values()].flatMap(({trials}) => trials)));
  const isNeeded = (build: TestedBuild): boolean =>
    named.has(idOf(build)) || !timeline.isBefore(idOf(build), timeline.horizon ?? timeline.tonight);
  return {
    builds: timeline.builds.filter(isNeeded),
    causes: [...causes.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
    nights: before === undefined ? [...state.nights, whole] : state.nights.map((one) => (one === before ? whole : one)),
  };
}

function earlierCauseOf(entry: Entry, spec: Manifest['spec'], keep: Keep): Omit<EarlierCause, 'trials'> {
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
  const best = (isFresh || before !== undefined ? undefined : cases.find(({isSmall}) => isSmall)) ?? cases[0];
  const explanation =
    (isFresh ? keep.explanation(told) : undefined) ?? (before && {...before, triedIn, fruitlessCount});
  const page = isReview(spec) ? undefined : groups.find(({firstPage}) => firstPage !== undefined)?.firstPage;
  return {
    name,
    formerNames: [...formerNames],
    ...factsOf(entry),
    symptomOf: own?.symptomOf ?? earlier?.symptomOf,
    publicBug: own?.publicBug,
    trigger: earlier?.trigger ?? own?.trigger,
    executed: isFresh ? undefined : earlier?.executed,
    // A continuation can still find the bug, which then gives the cause its name.
    ...(told?.isCutShort === true && {isExplained: false}),
    findingNames: [...new Set([...(earlier?.findingNames ?? []), ...groups.flatMap(findingNamesOf)])],
    symptoms: [...new Set([...(earlier?.symptoms ?? []), ...groups.flatMap(symptomsOf)])],
    small: (best !== undefined && tonight.includes(best) ? keep.reproduction(best) : best) ?? old[0],
    explanation,
    firstPage: explanation === undefined ? (earlier?.firstPage ?? (page && keep.firstPage(page))) : undefined,
  };
}
