// runs/state/record-night.ts: adds a night to the state. Guarantee: a night that runs or is merged twice is there once.

import {namesOfReleases} from '../../history/overrides.ts';
import {factsOf} from '../causes/describe.ts';
import type {Entry} from '../causes/entries.ts';
import {entriesOf, groupsOf, isDifferenceEntry} from '../causes/entries.ts';
import type {Found} from '../causes/found.ts';
import {runCountOf} from '../causes/found.ts';
import {findingNamesOf, symptomsOf} from '../causes/groups.ts';
import type {Manifest} from '../output/manifest.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import type {Tally} from '../results/tally.ts';
import {lastBuildOf} from '../spec.ts';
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

export function nightOf({file, tally}: NightInput, entries: readonly Entry[]): StoredNight {
  const found = entries.filter(isKept);
  return {
    id: file.spec.id,
    date: file.startedAt.slice(0, 'YYYY-MM-DD'.length),
    runCount: tally.total('runCount'),
    builds: namesOfReleases(tally.releases, file.spec.overrides),
    scenarios: Object.fromEntries(tally.scenarios.map(({scenario, runCount}) => [scenario, runCount])),
    causes: Object.fromEntries(found.map((one) => [one.name, runCountOf(groupsOf(one).flatMap(({counts}) => counts))])),
    resolved: entries.filter(({status}) => status === 'resolved').map(({name}) => name),
    ...cursorOf(file.spec, tally),
  };
}

/** With a baseline, each campaign has another change, and begins with its lines. */
function cursorOf(spec: Manifest['spec'], {experiments}: Tally): Pick<StoredNight, 'experiments'> {
  const {firstPart = 0} = spec.limits;
  const summary = experiments.summary(firstPart);
  if (summary === undefined || spec.baseline !== undefined) return {};
  return {
    experiments: {nextPart: experiments.firstMissing(firstPart), hasEnded: summary.hasEnded, build: lastBuildOf(spec)},
  };
}

/** A shard writes nothing, because the merge does; nor does a campaign whose self-check has failed. Throws InputError. */
export function recordNight(folder: string, input: NightInput): void {
  const {spec, selfCheck} = input.file;
  if (spec.shard.count > 1 || selfCheck?.isFound === false) return;
  changeState(folder, (state) => withNight(state, input));
  storePlans(folder, input.tally.plans);
}

function withNight(state: State, input: NightInput): State {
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
  for (const entry of entries) if (isKept(entry)) causes.set(entry.name, earlierCauseOf(entry));
  return {
    causes: [...causes.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
    nights: before === undefined ? [...state.nights, whole] : state.nights.map((one) => (one === before ? whole : one)),
  };
}

function earlierCauseOf(entry: Entry): EarlierCause {
  const {name, formerNames, earlier, own} = entry;
  // What only resembles it must not widen what resembles it in the next night.
  const groups = groupsOf(entry).filter((group) => group === own || group.name === name);
  const tonight = groups.flatMap(({small}) => small ?? []);
  // A case that has passed tonight does not show the cause that other runs still have.
  const stillFails = groupsOf(entry).some(({counts}) => counts.some(({like}) => like.replayOf !== undefined));
  const old = earlier?.small === undefined ? [] : [earlier.small];
  const cases = stillFails ? [...old, ...tonight] : tonight;
  return {
    name,
    formerNames: [...formerNames],
    ...factsOf(entry),
    findingNames: [...new Set([...(earlier?.findingNames ?? []), ...groups.flatMap(findingNamesOf)])],
    symptoms: [...new Set([...(earlier?.symptoms ?? []), ...groups.flatMap(symptomsOf)])],
    small: cases.find(({isSmall}) => isSmall) ?? cases[0] ?? old[0],
  };
}
