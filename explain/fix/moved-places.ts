// explain/fix/moved-places.ts: finds the places of holds and stalls in another build. A plan names them by a line or by
// the number of a lock, and any edit nearby changes those. A hold at the wrong line would make a race look fixed.

import type {GoFrame} from '../../base/go-process.ts';
import {withMovedStalls} from '../../cluster/control/faults/moved-stalls.ts';
import {locateBuild, namedFileWith, whyOtherProcessor} from '../../cluster/engines/binary/build-file.ts';
import {functionSpecOf} from '../../cluster/engines/binary/etcd-functions.ts';
import type {MovedPlaces} from '../../history/case-changes.ts';
import {type Build, buildsIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {PlaceCode} from '../../history/situation-schema.ts';
import {type StalledPlace, stalledPlacesIn} from '../../history/stalled-places.ts';
import {isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {type Plan, parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import type {FunctionSpec} from '../../sim/linux/supervision.ts';
import {linesOf, possibleLines} from '../../sim/linux/traps/corresponding-lines.ts';
import {nameOfLine, ownLinesOf, parseLine, stallPlacesOf} from '../../sim/linux/traps/stall-places.ts';

/** If the code leaves it open which line is meant, each is tried with all seeds. */
const CANDIDATES_MAX = 4;

/** The lines and locks that holds and stalls name. */
export const placesNamedIn = ({faults, experiments}: Plan): string[] => [
  ...faults.flatMap((fault) => (fault.kind === 'stalls' ? (fault.places ?? fault.lines ?? []) : [])),
  ...(experiments?.list ?? []).flatMap(({hold}) => hold?.line ?? []),
];

const namedInRecord = ({plan}: RunRecord): string[] =>
  isCasePlan(plan)
    ? readCasePlan(plan, 'its plan').journal.flatMap(({input}) =>
        input.do === 'begin-fault' && input.kind.kind === 'stalls' ? (input.kind.places ?? input.kind.lines ?? []) : [],
      )
    : placesNamedIn(parseRecordedPlan(plan, 'its plan'));

/** Those of the named places at which the run has held a goroutine, with the release of its member. */
export function heldPlacesOf(record: RunRecord): (StalledPlace & {readonly release: string})[] {
  const {timeline, plan} = record;
  const stalled = isTestPlan(plan) ? [] : stalledPlacesIn(timeline);
  const named = new Set(stalled.length === 0 ? [] : namedInRecord(record));
  const held = stalled.flatMap((place) => {
    const start = timeline.findLast(
      (event) => event.kind === 'start' && event.member === place.member && event.atUs <= place.atUs,
    );
    return start?.kind === 'start' && named.has(place.name) ? [{...place, release: start.release}] : [];
  });
  return [...new Map(held.map((place) => [place.name, place])).values()];
}

/** From the record's own binaries, or from what it has stored. A place is left out if neither is there. */
export function codeOfPlaces(record: RunRecord): PlaceCode[] {
  const builds = buildsIn(record.overrides ?? []) ?? {};
  return heldPlacesOf(record).flatMap(({name, release, frame}) => {
    const stored = record.rate?.places?.find((one) => one.name === name);
    if (stored !== undefined) return [stored];
    const build = builds[release];
    const path = build && whyOtherProcessor(build) === undefined ? namedFileWith(build.sha256, build.file) : undefined;
    const functions = path === undefined ? undefined : functionSpecOf(path);
    const lines = functions === undefined ? [] : linesOf(functions, frame);
    const index = lines.findIndex(({line}) => line === frame.line);
    const code = lines.map(({signature}) => signature);
    return index < 0 ? [] : [{name, release, function: frame.name, file: frame.file, code, index}];
  });
}

/** The rate of a reproduction, with what finds its places when its binary is gone. */
export function withPlaces(rate: RunRecord['rate'], record: RunRecord): RunRecord['rate'] {
  const places = codeOfPlaces(record);
  return rate === undefined || places.length === 0 ? rate : {...rate, places};
}

/** What a plan calls that line, or the locks in it. Empty: no goroutine can be held there. */
function namesAt(frame: GoFrame, before: string, functions: FunctionSpec): string[] {
  const isAtLine = (address: number): boolean =>
    functions.table.framesAt(address).some(({name, line}) => name === frame.name && line === frame.line);
  if (/#\d+$/.test(before))
    return stallPlacesOf(functions, 'locks').flatMap(({name, addresses}) =>
      name.startsWith(`${frame.name}#`) && addresses.some(isAtLine) ? [name] : [],
    );
  const {path} = parseLine(before);
  const file = ownLinesOf(functions).filesEndingWith(path).includes(frame.file) ? path : frame.file;
  return stallPlacesOf(functions, [nameOfLine({file, line: frame.line})]).map(({name}) => name);
}

/** Its possible names in another build, or why it cannot be found there. */
export function findPlace(place: PlaceCode, functions: FunctionSpec | undefined): string[] | {readonly why: string} {
  if (functions === undefined) return {why: 'the new binary has no table of functions'};
  const lines = linesOf(functions, {name: place.function, file: place.file});
  if (lines.length === 0) return {why: `the new binary has no function ${place.function}`};
  const code = lines.map(({signature}) => signature);
  const frames = possibleLines(place.code, place.index, code).flatMap((index) => lines[index] ?? []);
  const names = frames.flatMap((frame) => namesAt(frame, place.name, functions));
  return names.length > 0 && names.length <= CANDIDATES_MAX
    ? names
    : {why: `${place.function} has changed too much around it`};
}

export interface FoundPlaces {
  /** Only those whose name has changed. */
  readonly moved: MovedPlaces;
  /** Why runs that pass prove nothing: a place was not found, and keeps its old name. */
  readonly doubt: string | undefined;
}

export const lostPlace = (name: string, why: string): string =>
  `the place of the hold at ${name} cannot be found, because ${why}`;

/** `buildFor`: the build that takes the place of a release, if there is one. Throws InputError. */
export function findPlaces(
  places: readonly PlaceCode[],
  buildFor: (release: string) => Build | undefined,
): FoundPlaces {
  const moved: Record<string, readonly string[]> = {};
  let doubt: string | undefined;
  for (const place of places) {
    const build = buildFor(place.release);
    if (build === undefined) continue;
    const found = findPlace(place, functionSpecOf(locateBuild(build)));
    if (!Array.isArray(found)) doubt ??= lostPlace(place.name, found.why);
    else if (found.some((name) => name !== place.name)) moved[place.name] = found;
  }
  return {moved, doubt};
}

/** A fault can stall at all possible places at once. A hold has one line, so there is a plan for each. */
export function plansWithMovedPlaces(plan: Plan, moved: MovedPlaces): Plan[] {
  const faults = plan.faults.map((fault) => (fault.kind === 'stalls' ? withMovedStalls(fault, moved) : fault));
  const {experiments} = plan;
  if (experiments === undefined) return [{...plan, faults}];
  const count = Math.max(...experiments.list.map(({hold}) => (hold && moved[hold.line]?.length) ?? 1));
  return Array.from({length: count}, (_, at) => {
    const list = experiments.list.map((one) => {
      const lines = one.hold && moved[one.hold.line];
      const line = lines?.[at % lines.length];
      return one.hold === undefined || line === undefined ? one : {...one, hold: {...one.hold, line}};
    });
    return {...plan, faults, experiments: {...experiments, list}};
  });
}
