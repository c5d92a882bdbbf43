// runs/baseline/runs/corresponding-stalls.ts: moves the stalls of a plan to the places that the baseline has for them.
// Stalls that spared the baseline would make an old race look new.
import {pickerOf, type StallsFault} from '../../../cluster/control/faults/stalls-fault.ts';
import {notesAbout} from '../../../history/notes.ts';
import {innerStallsIn} from '../../../history/stalls.ts';
import {isIntermediary} from '../../../history/through.ts';
import type {StackFrame, TimelineEvent} from '../../../history/timeline.ts';
import type {Plan} from '../../../scenarios/plan/plan.ts';
import type {FunctionSpec} from '../../../sim/linux/supervision.ts';
import {correspondingLine} from '../../../sim/linux/traps/corresponding-lines.ts';
import {ownLinesOf, parseLine, stallPlacesOf} from '../../../sim/linux/traps/stall-places.ts';

interface Builds {
  readonly own: FunctionSpec;
  readonly baseline: FunctionSpec;
}

/** In a function that the change has added, the stall moves to the nearest caller that the baseline has. */
function lineFor(stack: readonly StackFrame[], {own, baseline}: Builds): string | undefined {
  for (const frame of stack) {
    const found = correspondingLine(frame, own, baseline);
    if (found !== undefined) return `${found.file}:${found.line}`;
  }
  return undefined;
}

/** The rests depend on the number of lines. So a line that is left out becomes the first of its file, which has no code. */
const leftOut = (name: string): string => `${parseLine(name).path}:1`;

/** A fault that names its places stalls only at those of its lines. */
function withLines(fault: StallsFault, lines: string[]): StallsFault {
  return {...fault, lines, oneIn: 1, ...(fault.places !== undefined && {places: lines})};
}

function withBaselineLines(fault: StallsFault, timeline: readonly TimelineEvent[], builds: Builds): StallsFault {
  const program = ownLinesOf(builds.own);
  const places = notesAbout(timeline, 'stalls').flatMap(({about}) => about.places);
  const isPicked = (name: string): boolean => fault.places?.includes(name) ?? pickerOf(fault)(name);
  const lines = (fault.lines ?? []).map((name) => {
    const {path, line} = parseLine(name);
    const frames = program.filesEndingWith(path).flatMap((file) => {
      const code = program.linesIn(file).get(line);
      return code === undefined ? [] : [{name: code.name, file, line}];
    });
    const stack = places.find((place) => place.name === name)?.stack ?? [];
    const callers = stack.slice(stack.findIndex((frame) => frame.name === frames[0]?.name) + 1);
    return (isPicked(name) ? lineFor([...frames, ...callers], builds) : undefined) ?? leftOut(name);
  });
  return withLines(fault, lines);
}

/**
 * For the own build. `moved`: the same plan for the baseline. Several lines of an added function have one counterpart, which stalls
 * only once for all of them. So only the first of them stays, and no line without a counterpart.
 */
export function withEqualStalls(plan: Plan, moved: Plan): Plan {
  const faults = plan.faults.map((fault, index) => {
    const other = moved.faults[index];
    const counterparts = other?.kind === 'stalls' ? other.lines : undefined;
    if (fault.kind !== 'stalls' || fault.lines === undefined || counterparts === undefined || other === fault)
      return fault;
    const isOwn = (at: number): boolean => {
      const counterpart = counterparts[at] ?? '';
      return counterpart !== leftOut(counterpart) && counterparts.indexOf(counterpart) === at;
    };
    return withLines(
      fault,
      fault.lines.map((name, at) => (isOwn(at) ? name : leftOut(name))),
    );
  });
  return {...plan, faults};
}

/** For the locks that have stalled and that the baseline lacks: a fault at their lines, while they did. */
function forLackedLocks(timeline: readonly TimelineEvent[], builds: Builds, isOfDriver: boolean): StallsFault[] {
  const notes = notesAbout(timeline, 'stalls').filter(
    ({about, member}) => about.at === 'locks' && (member === 'clientv3') === isOfDriver,
  );
  const names = new Set(notes.length === 0 ? [] : stallPlacesOf(builds.baseline, 'locks').map(({name}) => name));
  return notes.flatMap((note): StallsFault[] => {
    const stalls = innerStallsIn([note]).filter(({place}) => !names.has(place.name));
    const places = [...new Set(stalls.map(({place}) => place))];
    const lines = places.flatMap(({stack}) => lineFor(stack, builds) ?? []);
    if (lines.length === 0) return [];
    const atUs = Math.max(0, (stalls[0]?.atUs ?? 0) - 1);
    const durationUs = (stalls.at(-1)?.atUs ?? 0) + 1 - atUs;
    const delayUs = Math.max(...note.about.stalls.map(([, us]) => us));
    const target: StallsFault['target'] = isIntermediary(note.member)
      ? {who: 'replica', number: 1}
      : {who: 'named', names: [note.member]};
    return [{kind: 'stalls', atUs, durationUs, target, at: 'lines', lines, delayUs, oneIn: 1, pick: 0}];
  });
}

/** `timeline`: of a run of the plan on the own build. `isOfDriver`: the builds are drivers, and only their stalls move. */
export function withCorrespondingStalls(
  plan: Plan,
  timeline: readonly TimelineEvent[],
  builds: Builds,
  isOfDriver = false,
): Plan {
  const hitsDriver = ({target}: StallsFault): boolean =>
    plan.through?.program === 'clientv3' && target.who === 'replica';
  const faults = plan.faults.map((fault) =>
    fault.kind === 'stalls' && fault.at === 'lines' && hitsDriver(fault) === isOfDriver
      ? withBaselineLines(fault, timeline, builds)
      : fault,
  );
  return {...plan, faults: [...faults, ...forLackedLocks(timeline, builds, isOfDriver)]};
}

/**
 * The timelines are of one plan on both builds. Returns a line at which a process of the build has stalled, while that process of
 * the baseline has stalled at no line. Any old race that needs a stall would then look new.
 */
export function stallWithoutCounterpart(
  own: readonly TimelineEvent[],
  baseline: readonly TimelineEvent[],
): string | undefined {
  const atLines = (timeline: readonly TimelineEvent[]) =>
    notesAbout(timeline, 'stalls').filter(({about}) => about.at === 'lines');
  const stalled = new Set(atLines(baseline).map(({member}) => member));
  return atLines(own).find(({member}) => !stalled.has(member))?.about.places[0]?.name;
}
