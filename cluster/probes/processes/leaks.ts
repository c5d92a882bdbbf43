// cluster/probes/processes/leaks.ts: finds leaks without a baseline. What a process still holds when the clients have left leads to
// some actions. They are repeated, and checkers/processes/leaks.ts judges what grows meanwhile.

import type {Fiber} from '../../../base/env/fiber.ts';
import {MissingProgram} from '../../../base/input-error.ts';
import type {Holdings} from '../../../checkers/processes/holdings.ts';
import {LeakReadings} from '../../../checkers/processes/leaks.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {missingSymbolsOf} from '../../engines/binary/missing-symbols.ts';
import {votersOf} from '../experiments/reset.ts';
import type {Action, ActionLog, GroupAction} from './action-log.ts';
import {holdingsOf, raftIndexOf, type Wanted} from './holdings.ts';
import {canBeRepeated, describe, leave, type Repeated, repeat} from './repetition.ts';
import {type Examined, type ProcessSite, passLongTime, processesOf, stillRuns} from './site.ts';
import {suspicionOf} from './suspicions.ts';

/** More than a pool of connections takes, or one of etcd's small histories, such as that of its hashes. Each such interval ends with all timeouts. */
const MANY = 12;
/** The repetitions between two readings. The run itself has filled most pools. */
const INTERVALS = [1, 2, MANY] as const;
/**
 * Only what is allocated while it is recorded can be counted, so the first repetition replaces what the caches have.
 * A process has many small queues that are in no table, such as that of its leases. They are full before the last
 * interval ends, which only a run with a candidate pays for.
 */
const INTERVALS_OF_MEMORY = [1, 1, 2, MANY, MANY, 4 * MANY] as const;
const ACTIONS_MAX = 6;

interface Trial extends Repeated {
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

function memoryTrial(site: ProcessSite, group: GroupAction): Trial {
  const processes = examinedIn(site).filter(({subject: {member}}) => member === undefined || member === group.member);
  // A client or proxy would take the requests to another member.
  const isCutOff =
    group.measuresMemory === 'cut-off' && site.intermediary === undefined && votersOf(site.members).length > 1;
  return {actions: [group], isCutOff, processes, wanted: {gauges: true, memory: true}};
}

/** What a suspicion leads to depends on the timing, so another build or seed would otherwise be asked another question. */
function namedTrial(site: ProcessSite, log: ActionLog, ids: readonly number[]): Trial | undefined {
  const actions = ids.length === 0 ? [] : [...log.ids].flatMap(([action, id]) => (ids.includes(id) ? [action] : []));
  return actions.length === 0
    ? undefined
    : {actions, processes: examinedIn(site), wanted: {gauges: true, memory: false}};
}

export interface LeakChoices {
  /** For a plan that marks no group, and for a run without a suspicion. */
  readonly drawn: GroupAction | undefined;
  /** The ids of the actions that the plan wants to have repeated. */
  readonly repeated: readonly number[];
}

function* trialsOf(site: ProcessSite, log: ActionLog, {drawn, repeated}: LeakChoices): Fiber<Trial[]> {
  const suspected = yield* suspectedTrial(site, log);
  const marked = log.groups.find(({measuresMemory}) => measuresMemory !== undefined);
  const measured = marked ?? (suspected === undefined ? drawn : undefined);
  const named = namedTrial(site, log, repeated);
  const isSuspected =
    named?.actions.length === suspected?.actions.length &&
    named?.actions.every((one) => suspected?.actions.includes(one)) === true;
  return [measured && memoryTrial(site, measured), isSuspected ? undefined : named, suspected].filter(
    (trial) => trial !== undefined,
  );
}

const intervalsOf = ({wanted}: Trial): readonly number[] => (wanted.memory ? INTERVALS_OF_MEMORY : INTERVALS);

/** One process during a trial. */
class Subject {
  readonly process: Examined;
  readonly readings: LeakReadings;
  private readonly trial: Trial;
  private firstIndex: number | undefined;

  constructor(process: Examined, trial: Trial) {
    this.process = process;
    this.trial = trial;
    this.readings = new LeakReadings(intervalsOf(trial).reduce((sum, count) => sum + count, 0));
  }

  /** Undefined: the bound of its raft log is not known. */
  *read(site: ProcessSite): Fiber<Holdings | undefined> {
    const {process, trial} = this;
    const index = trial.wanted.memory ? yield* raftIndexOf(process, site) : 0;
    if (index === undefined) return undefined;
    this.firstIndex ??= index;
    return yield* holdingsOf(process, site, trial.wanted, index - this.firstIndex);
  }
}

/** Undefined: the trial could not be completed. */
function* grownIn(site: ProcessSite, trial: Trial): Fiber<Subject[] | undefined> {
  const {processes, wanted} = trial;
  let subjects = processes.map((process) => new Subject(process, trial));
  const record = (isOn: boolean): void => {
    for (const {inspection} of processes.filter(stillRuns)) {
      inspection.notesStacks = true;
      if (wanted.memory) inspection.heap?.record(isOn);
    }
  };
  for (const [at, count] of [0, ...intervalsOf(trial)].entries()) {
    for (let done = 0; done < count; done++) if (!(yield* repeat(site, trial, record))) return undefined;
    if (count >= MANY) yield* passLongTime(site);
    if (count >= MANY) yield* leave(site);
    for (const subject of subjects) {
      if (!stillRuns(subject.process)) continue;
      const holdings = yield* subject.read(site);
      if (holdings === undefined) return undefined;
      subject.readings.add(holdings, count);
    }
    subjects = subjects.filter(({process, readings}) => stillRuns(process) && (at === 0 || readings.growth.size > 0));
    if (subjects.length === 0) break;
  }
  return subjects;
}

function* leaksIn(site: ProcessSite, trial: Trial): Fiber<LeaksResult> {
  yield* leave(site);
  const subjects = yield* grownIn(site, trial);
  if (subjects === undefined || subjects.length === 0) return {findings: [], isComplete: subjects !== undefined};
  const findings: Finding[] = [];
  let isComplete = true;
  const judge = function* (isOfMembers: boolean): Fiber<void> {
    yield* leave(site);
    for (const subject of subjects) {
      const {process} = subject;
      if (!stillRuns(process) || (process.subject.member !== undefined) !== isOfMembers) continue;
      const last = yield* subject.read(site);
      if (last === undefined) isComplete = false;
      else findings.push(...subject.readings.findings(last, process.subject, describe(trial)));
    }
  };
  yield* judge(false);
  // What a client or proxy has not given up is no leak of a member.
  site.intermediary?.takeDown(site.intermediary.name, 'kill');
  yield* judge(true);
  return {findings, isComplete};
}

export interface LeaksResult {
  readonly findings: readonly Finding[];
  /** False: a process was left out, its goroutines or its heap cannot be read, or the actions could not be repeated. */
  readonly isComplete: boolean;
  /** The ids of the actions that have shown the findings, if a suspicion has chosen them. */
  readonly repeated?: readonly number[];
}

/** If etcd has renamed a holder, what that may keep would look like a leak. */
function hasAllBounds({port: {engine}}: ProcessSite, {rule}: Finding): boolean {
  const builds = engine.program === 'binary' && engine.clock === 'virtual' ? Object.entries(engine.binaries) : [];
  const missing = builds.flatMap(([release, build]) => missingSymbolsOf(release, build));
  return !missing.some(({uses}) => uses.some((use) => use === rule));
}

export function* findLeaks(site: ProcessSite, log: ActionLog, choices: LeakChoices): Fiber<LeaksResult> {
  yield* leave(site);
  const all = examinedIn(site);
  let isComplete =
    all.length === processesOf(site).length && all.every(({inspection}) => inspection.goroutines() !== undefined);
  for (const trial of yield* trialsOf(site, log, choices)) {
    try {
      const result = yield* leaksIn(site, trial);
      isComplete &&= result.isComplete;
      const findings = result.findings.filter((one) => hasAllBounds(site, one));
      isComplete &&= findings.length === result.findings.length;
      // The next trial would mostly find the same leak again.
      if (findings.length === 0) continue;
      const repeated = [...log.ids].flatMap(([action, id]) => (trial.actions.includes(action) ? [id] : []));
      return {findings, isComplete, ...(!trial.wanted.memory && {repeated})};
    } catch (error) {
      if (!(error instanceof MissingProgram)) throw error;
      isComplete = false;
    }
  }
  return {findings: [], isComplete};
}
