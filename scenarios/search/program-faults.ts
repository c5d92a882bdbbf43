// scenarios/search/program-faults.ts: when the faults for the user's program come. If a run without faults has shown what
// the program does, they are spread over that. Otherwise they take turns.
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {ProgramProfile} from '../../history/go-program.ts';
import {oneIn} from './space/odds.ts';
import {
  type ProgramFaultEntry,
  type ProgramFaults,
  type ProgramScene,
  type Unscheduled,
  WINDOW_US,
} from './space/program-faults.ts';
import {ALL} from './space/targets.ts';

/** The cluster has a leader by then, with any seed. So the program does the same at the same time in every run. */
export const PROGRAM_START_US = 2_500_000;
/** The program can recover between two faults. */
const TURN_US = 2_500_000;
const LONG_ONE_IN = 4;
const HITS_MAX = 1_000_000;
/** In a shorter test, the times of requests differ too much between seeds to aim at them. */
const SHORT_US = 5 * SECOND_US;

function isOfUse({needs}: ProgramFaultEntry, {profile, replicas}: ProgramScene): boolean {
  if (needs === 'restarts') return replicas !== undefined;
  if (needs === undefined || profile === undefined) return true;
  return {
    requests: profile.requestsUs.length > 0,
    writes: profile.writeCount > 0,
    watches: profile.watchCount > 0,
    leases: profile.ttlUs !== undefined,
    locks: profile.mayLock,
    logins: profile.logsIn,
  }[needs];
}

/** Each entry as often as its count says, in a random order. */
const roundOf = (entries: readonly ProgramFaultEntry[], {random}: ProgramScene): ProgramFaultEntry[] =>
  random.shuffle(entries.flatMap((entry) => Array.from({length: entry.count}, () => entry)));

/** One of the long faults in some runs. */
function longOf(entries: readonly ProgramFaultEntry[], scene: ProgramScene): ProgramFaultEntry[] {
  const long = entries.filter(({isLong}) => isLong === true);
  return long.length > 0 && scene.random.below(LONG_ONE_IN) < long.length ? [scene.random.pick(long)] : [];
}

/** Every round has all the short faults. */
export function faultsInTurns(table: ProgramFaults, scene: ProgramScene, lengthUs: number): Fault[] {
  const entries = Object.values(table).filter((entry) => isOfUse(entry, scene));
  const short = entries.filter(({isLong}) => isLong !== true);
  const turns: ProgramFaultEntry[] = [];
  const count = Math.ceil(lengthUs / TURN_US) - 1;
  while (turns.length < count) turns.push(...roundOf(short, scene));
  const faults = [
    ...turns.slice(0, count).map(({draw}, turn): Fault => ({...draw(scene), atUs: (turn + 1) * TURN_US})),
    // The long one is last, so that a short session meets all others.
    ...longOf(entries, scene).map(({draw}): Fault => ({...draw(scene), atUs: lengthUs - 1})),
  ];
  // Many programs list and watch only once, when they start.
  const first = {atUs: 0, target: ALL, durationUs: WINDOW_US, afterHits: 1, holdUs: SECOND_US};
  const delaysWatches = faults.some((fault) => fault.kind === 'delay-request' && fault.at === 'watch');
  return [...(delaysWatches ? [{kind: 'delay-request', at: 'watch', ...first} as const] : []), ...faults];
}

/** The times and the number of the requests for which the fault waits. Undefined: it waits for none of them. */
function momentsOf(fault: Unscheduled, profile: ProgramProfile): [times: readonly number[], count: number] | undefined {
  if (!('at' in fault) || fault.at === 'now' || fault.at === 'lock') return undefined;
  return fault.at === 'watch' || fault.at === 'resume'
    ? [profile.watchesUs, profile.watchCount]
    : [profile.writesUs, profile.writeCount];
}

/** A subset of the faults that the program can notice, each near one of its requests or anywhere in its life. */
export function spreadFaults(
  table: ProgramFaults,
  scene: ProgramScene,
  profile: ProgramProfile,
  lengthUs: number,
): Fault[] {
  const {random} = scene;
  const [firstUs = PROGRAM_START_US] = profile.requestsUs;
  const activeUs = Math.max(1, Math.min(profile.endUs ?? lengthUs, lengthUs) - firstUs);
  const entries = Object.values(table).filter((entry) => isOfUse(entry, scene));
  const short = entries.filter(({isLong}) => isLong !== true);
  const subset = random.shuffle(short).slice(0, random.between(Math.ceil(short.length / 3), short.length));
  const count = 1 + Math.floor(activeUs / TURN_US / random.between(1, 3)) + random.below(2);
  const turns: ProgramFaultEntry[] = [];
  while (turns.length < count) turns.push(...roundOf(subset, scene));
  /** How many faults wait for each list of requests. */
  const waiting = new Map<readonly number[], number>();
  return [...turns.slice(0, count), ...longOf(entries, scene)].flatMap(({draw, isLong, isEarly}, turn): Fault[] => {
    const fault = draw(scene);
    // A long outage needs a program that outlives it.
    if (isLong === true || isEarly === true) return [{...fault, atUs: firstUs + random.below(Math.ceil(activeUs / 5))}];
    const inTurnUs = firstUs + Math.floor((turn * activeUs + random.below(activeUs)) / count);
    const moments = momentsOf(fault, profile);
    if (moments === undefined || !('afterHits' in fault)) {
      const isAtRequest = profile.requestsUs.length > 0 && oneIn(random, activeUs < SHORT_US ? 2 : count);
      return [{...fault, atUs: isAtRequest ? random.pick(profile.requestsUs) : inTurnUs}];
    }
    const [times, total] = moments;
    waiting.set(times, (waiting.get(times) ?? 0) + 1);
    if ((waiting.get(times) ?? 0) > total) return [];
    const isUnderLock = 'at' in fault && fault.at.startsWith('locked-');
    const afterHits = random.between(1, Math.min(total, isUnderLock ? fault.afterHits : HITS_MAX));
    // At the start, no replica holds a lock yet.
    if ((activeUs < SHORT_US || total === times.length) && fault.target.who !== 'lock-holder')
      return [{...fault, atUs: 0, durationUs: fault.durationUs + firstUs + activeUs, afterHits}];
    return [{...fault, atUs: inTurnUs}];
  });
}
