// runs/state/record-night.ts: adds a night to the state. Guarantee: a night that runs or is merged twice is there once.

import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {withCauseSeen} from '../../explain/fix/rate.ts';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {namesOfReleases} from '../../history/overrides.ts';
import {factsOf} from '../causes/describe.ts';
import type {Entry} from '../causes/entries.ts';
import {entriesOf, groupsOf, isDifferenceEntry, replayOf} from '../causes/entries.ts';
import {copiedExplanation, folderOfCause} from '../causes/explanations.ts';
import type {Found, SavedExplanation} from '../causes/found.ts';
import {runCountOf} from '../causes/found.ts';
import {findingNamesOf, symptomsOf} from '../causes/groups.ts';
import type {Manifest} from '../output/manifest.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import type {Tally} from '../results/tally.ts';
import {changeKeyOf, lastBuildOf} from '../spec.ts';
import {withoutOldNights} from './forget.ts';
import {recordLastBuild} from './last-build.ts';
import type {EarlierCause, State, StoredNight} from './state.ts';
import {changeState} from './state.ts';
import {storePlans} from './stored-plans.ts';

export interface NightInput {
  readonly file: Manifest;
  readonly tally: Tally;
  readonly found: Found;
  readonly accepted: AcceptedFailures;
}

/** A difference from the model has no failed run that a later night could replay. */
const isKept = (entry: Entry): boolean => entry.status !== 'resolved' && !isDifferenceEntry(entry);

export function nightOf({file, tally, found: {replays}}: NightInput, entries: readonly Entry[]): StoredNight {
  const countsOf = (some: readonly Entry[]): Record<string, number> =>
    Object.fromEntries(some.map((one) => [one.name, runCountOf(groupsOf(one).flatMap(({counts}) => counts))]));
  const differences = entries.filter(isDifferenceEntry);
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
    ...cursorOf(file.spec, tally),
  };
}

/** With a baseline, each campaign has another change, and begins with its lines. */
function cursorOf(spec: Manifest['spec'], {experiments}: Tally): Pick<StoredNight, 'experiments' | 'aimed'> {
  const {firstPart = 0} = spec.limits;
  const summary = experiments.summary(firstPart);
  if (summary === undefined || spec.baseline !== undefined) return {};
  const cursor = {nextPart: experiments.firstMissing(firstPart), hasEnded: summary.hasEnded};
  if (spec.nightlyChange !== undefined) return {aimed: {...cursor, change: changeKeyOf(spec, spec.nightlyChange)}};
  return {experiments: {...cursor, build: lastBuildOf(spec)}};
}

/** A shard writes nothing, because the merge does; nor does a campaign whose self-check has failed. Throws InputError. */
export function recordNight(folder: string, out: string, input: NightInput): void {
  const {spec, selfCheck} = input.file;
  if (spec.shard.count > 1 || selfCheck?.isFound === false) return;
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
  recordLastBuild(folder, out, input.file);
}

/** Copies an explanation into the state. */
type Keep = (explanation: SavedExplanation) => SavedExplanation | undefined;

/** If a reproduction has stopped failing, a run that still has the cause's name is another failure, and needs its own explanation. */
function withReplays(state: State, found: Found): State {
  const causes = state.causes.map((cause): EarlierCause => {
    const {trials, result} = replayOf(found, cause.name) ?? {};
    const small = cause.small && trials ? {...cause.small, trials} : cause.small;
    return {...cause, small, explanation: result === 'passes' ? undefined : cause.explanation};
  });
  return {...state, causes};
}

function withNight(state: State, input: NightInput, keep: Keep): State {
  const {id} = input.file.spec;
  const entries = entriesOf({...input, state, id});
  const night = nightOf(input, entries);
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
  for (const entry of entries) if (isKept(entry)) causes.set(entry.name, earlierCauseOf(entry, input.file.spec, keep));
  return {
    causes: [...causes.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
    nights: before === undefined ? [...state.nights, whole] : state.nights.map((one) => (one === before ? whole : one)),
  };
}

function earlierCauseOf(entry: Entry, {baseline}: Manifest['spec'], keep: Keep): EarlierCause {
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
  // With a baseline, an explanation is about one change, and was not compared with the one that the state has.
  const isFresh = told !== undefined && told.reused === undefined && baseline === undefined;
  const {triedIn, fruitlessCount} = told ?? before ?? {};
  const cases = !isFresh && (stillFails || before !== undefined) ? [...old, ...tonight] : tonight;
  return {
    name,
    formerNames: [...formerNames],
    ...factsOf(entry),
    symptomOf: own?.symptomOf ?? earlier?.symptomOf,
    // A continuation can still find the bug, which then gives the cause its name.
    ...(told?.isCutShort === true && {isExplained: false}),
    findingNames: [...new Set([...(earlier?.findingNames ?? []), ...groups.flatMap(findingNamesOf)])],
    symptoms: [...new Set([...(earlier?.symptoms ?? []), ...groups.flatMap(symptomsOf)])],
    small: (isFresh || before !== undefined ? undefined : cases.find(({isSmall}) => isSmall)) ?? cases[0] ?? old[0],
    explanation: (isFresh ? keep(told) : undefined) ?? (before && {...before, triedIn, fruitlessCount}),
  };
}
