// cluster/processes/leaks.ts: finds leaks without a baseline. What a process still holds when the clients have left leads to
// some actions. It is a leak if it grows with each repetition of those, and no timeout takes it back.

import type {Fiber} from '../../base/env/fiber.ts';
import {MissingProgram} from '../../base/input-error.ts';
import type {Random} from '../../base/random.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {requestCountOf} from '../requests/request-schema.ts';
import type {Action, ActionLog} from './action-log.ts';
import {type Interval, steadyGrowth} from './growth.ts';
import {type Holdings, holdingsOf, type Wanted} from './holdings.ts';
import {canBeRepeated, describeActions, leave, repeat} from './repetition.ts';
import {type Examined, type ProcessSite, passLongTime, processesOf, stillRuns} from './site.ts';
import {suspicionOf} from './suspicions.ts';

/** More than a pool of connections takes, or one of etcd's small histories, such as that of its hashes. Each such interval ends with all timeouts. */
const MANY = 12;
/** The repetitions between two readings. The run itself has filled most pools. */
const INTERVALS = [1, 2, MANY] as const;
/** Only what is allocated while it is recorded can be counted, so the first repetition replaces what the caches have. */
const INTERVALS_OF_MEMORY = [1, 1, 2, MANY, MANY] as const;
/** Nothing shows which action has left memory behind, and recording it is slow. So one run of so many tries a drawn one, and fewer if it has several processes. */
const MEMORY_ONE_IN = 8;
const RECORDED_REQUESTS_MAX = 60;
const ACTIONS_MAX = 6;

interface Trial {
  readonly actions: readonly Action[];
  readonly processes: readonly Examined[];
  readonly wanted: Wanted;
}

/** The package `leasing` keeps a goroutine for each key that it owns, and no other client may delete those keys. */
const examinedIn = (site: ProcessSite): Examined[] =>
  processesOf(site).filter(
    ({subject}) => subject.member !== undefined || site.port.recorder.through?.package !== 'leasing',
  );

function* suspectedTrial(site: ProcessSite, log: ActionLog): Fiber<Trial | undefined> {
  const processes = examinedIn(site);
  const suspected = new Set<Action>();
  let gauges = false;
  // The members rightly hold the streams of an intermediary, which has not left.
  const isSuspect = ({subject}: Examined): boolean => site.intermediary === undefined || subject.member === undefined;
  for (const process of processes.filter(isSuspect)) {
    const suspicion = yield* suspicionOf(process, site, log);
    for (const action of suspicion.actions.filter(canBeRepeated)) suspected.add(action);
    gauges ||= suspicion.isOfGauge;
  }
  const actions = log.actions.filter((action) => suspected.has(action)).slice(-ACTIONS_MAX);
  return actions.length === 0 ? undefined : {actions, processes, wanted: {gauges, memory: false}};
}

function drawnTrial(site: ProcessSite, log: ActionLog, random: Random): Trial | undefined {
  const groups = log.actions.filter(
    (action) => 'calls' in action && requestCountOf([action]) <= RECORDED_REQUESTS_MAX && canBeRepeated(action),
  );
  if (groups.length === 0 || random.below(MEMORY_ONE_IN * processesOf(site).length) > 0) return undefined;
  const action = random.pick(groups);
  const isUsed = ({subject: {member}}: Examined): boolean =>
    member === undefined || ('member' in action && action.member === member);
  return {actions: [action], processes: examinedIn(site).filter(isUsed), wanted: {gauges: true, memory: true}};
}

/** One process during a trial. */
class Subject {
  readonly process: Examined;
  readonly readings: Holdings[] = [];
  private readonly intervals: Interval<string>[] = [];

  constructor(process: Examined) {
    this.process = process;
  }

  /** For each repetition. What only some repetitions add is a pool that fills slowly. */
  get growth(): ReadonlyMap<string, number> {
    return new Map([...steadyGrowth(this.intervals)].filter(([, rate]) => rate >= 1));
  }

  add(holdings: Holdings, repetitions: number): void {
    const before = this.readings.at(-1);
    this.readings.push(holdings);
    if (before === undefined) return;
    const change = [...holdings].map(([key, {amount}]) => [key, amount - (before.get(key)?.amount ?? 0)] as const);
    this.intervals.push({repetitions, change: new Map(change)});
  }

  /** `last`: after all timeouts. Everything that the repetitions have added must still be there. */
  findings(last: Holdings, action: string): Finding[] {
    const repetitions = this.intervals.reduce((sum, one) => sum + one.repetitions, 0);
    return [...this.growth].flatMap(([key, rate]) => {
      const holding = last.get(key);
      const kept = (holding?.amount ?? 0) - (this.readings[0]?.get(key)?.amount ?? 0);
      if (holding === undefined || kept < rate * repetitions) return [];
      const {rule, place, stack} = holding;
      return finding(rule, {...this.process.subject, place, count: Math.floor(rate), action, stack});
    });
  }
}

function* grownIn(site: ProcessSite, {actions, processes, wanted}: Trial): Fiber<Subject[]> {
  let subjects = processes.map((process) => new Subject(process));
  const record = (isOn: boolean): void => {
    for (const {inspection} of processes.filter(stillRuns)) {
      inspection.notesStacks = true;
      if (wanted.memory) inspection.heap?.record(isOn);
    }
  };
  for (const [at, count] of [0, ...(wanted.memory ? INTERVALS_OF_MEMORY : INTERVALS)].entries()) {
    for (let done = 0; done < count; done++) if (!(yield* repeat(site, actions, record))) return [];
    if (count >= MANY) yield* passLongTime(site);
    if (count >= MANY) yield* leave(site);
    for (const subject of subjects)
      if (stillRuns(subject.process)) subject.add(yield* holdingsOf(subject.process, site, wanted), count);
    subjects = subjects.filter(({process, growth}) => stillRuns(process) && (at === 0 || growth.size > 0));
    if (subjects.length === 0) break;
  }
  return subjects;
}

function* leaksIn(site: ProcessSite, trial: Trial): Fiber<Finding[]> {
  yield* leave(site);
  const subjects = yield* grownIn(site, trial);
  if (subjects.length === 0) return [];
  const findings: Finding[] = [];
  const judge = function* (isOfMembers: boolean): Fiber<void> {
    yield* leave(site);
    for (const subject of subjects) {
      const {process} = subject;
      if (!stillRuns(process) || (process.subject.member !== undefined) !== isOfMembers) continue;
      findings.push(
        ...subject.findings(yield* holdingsOf(process, site, trial.wanted), describeActions(trial.actions)),
      );
    }
  };
  yield* judge(false);
  // What a client or proxy has not given up is no leak of a member.
  site.intermediary?.takeDown(site.intermediary.name, 'kill');
  yield* judge(true);
  return findings;
}

export interface LeaksResult {
  readonly findings: readonly Finding[];
  /** False: a process was left out, or its goroutines or its heap cannot be read. */
  readonly isComplete: boolean;
}

export function* findLeaks(site: ProcessSite, log: ActionLog, random: Random): Fiber<LeaksResult> {
  yield* leave(site);
  const all = examinedIn(site);
  const isReadable =
    all.length === processesOf(site).length && all.every(({inspection}) => inspection.goroutines() !== undefined);
  const trial = (yield* suspectedTrial(site, log)) ?? drawnTrial(site, log, random);
  try {
    return {findings: trial === undefined ? [] : yield* leaksIn(site, trial), isComplete: isReadable};
  } catch (error) {
    if (!(error instanceof MissingProgram)) throw error;
    return {findings: [], isComplete: false};
  }
}
