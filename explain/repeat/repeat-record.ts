// explain/repeat/repeat-record.ts: repeats a recorded run and compares it with its record, for every command that needs more than the record has.
// Guarantee: a recorded failure never becomes `ok`. If it does not recur, other seeds are tried, and without success the verdict is `unknown`.

import {FileNotNamed, InputError} from '../../base/input-error.ts';
import {findPlant} from '../../cluster/plants.ts';
import {isRepeatable, overridesFor, repeatingOverrides, virtualEngineOf} from '../../history/engine.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {describeAbsence, describeNotFound} from '../../history/findings/rules/end-of-run.ts';
import {planFileOverride, programIn, withoutBinaries} from '../../history/overrides.ts';
import {PROGRAM} from '../../history/program-log.ts';
import type {Repeated, RunRecord} from '../../history/run-record.ts';
import {verdictOf} from '../../history/verdict.ts';
import {isNamedCase} from '../../library/file/named-case.ts';
import {runCaseAgain} from '../../library/file/run-file.ts';
import {isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import type {ReplayOptions} from '../../library/journal/replay.ts';
import {replayCase} from '../../library/journal/replay.ts';
import {runTest} from '../../scenarios/go-test/run-test.ts';
import {isTestPlan, readTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import type {RunOptions, RunOutcome} from '../../scenarios/plan/run-plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {findingLike} from '../cause/failure.ts';
import {runInputsAgain} from '../shrink/small-case.ts';
import {codeName, isChanged, isOfThisCode, withCommit} from './code-commit.ts';
import {machineDifferences} from './machine-facts.ts';
import {requireSameProcessor} from './other-processor.ts';

/** Limits of the search. They count work and not time, so that each machine gives the same answer. */
const SEEDS_MAX = 200;
const EVENT_COUNT_MAX = 1_000_000;

/** What a command wants to see of a run. */
export type Observers = Pick<ReplayOptions, 'traced' | 'log' | 'stacks' | 'steps' | 'transcript'> &
  Pick<RunOptions, 'untilEvent' | 'untilUs' | 'lastPhase' | 'inspect' | 'moments'>;

export interface Played {
  /** Of a case: the record as it is, because the code of the case does not run. */
  readonly record: RunRecord;
  /** Undefined: the inputs of a case do not fit the events of this run. */
  readonly digest: string | undefined;
  readonly trace: RunOutcome['trace'];
}

export interface Repetition {
  /** The run to work with. This code repeats it exactly, unless it is a case whose inputs cannot be sent at all. */
  readonly record: RunRecord;
  /** How it differs from the record; undefined: it is the recorded run. */
  readonly repeated: Repeated | undefined;
}

export interface RepeatOptions {
  /** The result of playRecord(), if the caller has it. */
  readonly played?: Played;
  /** The code of a case may be loaded from the file that the record names. */
  readonly runsCode?: boolean;
  /** False: only the recorded seed is run. */
  readonly searches?: boolean;
  readonly onSeed?: (count: number) => void;
}

/** Runs what a record has, once. Throws InputError if this version cannot run it. */
export function playRecord(record: RunRecord, place: string, observers: Observers = {}): Played {
  const {seed, plant} = record;
  if (plant !== undefined) findPlant(plant);
  requireSameProcessor(record, place);
  if (isTestPlan(record.plan)) return playTest(record, place, observers);
  if (!isCasePlan(record.plan)) {
    const overrides = withoutBinaries(repeatingOverrides(record));
    const outcome = runPlan(parseRecordedPlan(record.plan, place), {...observers, seed, plant, overrides});
    return {record: outcome.record, digest: outcome.record.digest, trace: outcome.trace};
  }
  const {eventCount} = readCasePlan(record.plan, place);
  if (!isRepeatable(record)) throw new InputError(`${place}: a run on real binaries cannot be replayed`);
  try {
    const {sim} = replayCase(record, place, {...observers, lastEvent: observers.untilEvent ?? eventCount});
    return {record, digest: sim.digest(), trace: sim.trace.lines};
  } catch (error) {
    // Inputs are tied to the numbers of events, which only the code that recorded them is sure to reach.
    const isOfInput = error instanceof FileNotNamed || (record.excerpt !== undefined && error instanceof InputError);
    if (isOfThisCode(record) || isOfInput) throw error;
    return {record, digest: undefined, trace: []};
  }
}

function playTest(
  {plan, seed, overrides = []}: RunRecord,
  place: string,
  {log, traced, untilEvent}: Observers,
): Played {
  const program = programIn(overrides);
  if (program === undefined) throw new InputError(`${place}: the record names no test binary; run stress again`);
  const run = {program, plan: readTestPlan(plan, place), seed};
  const printed = (line: string, atUs: number): void =>
    log?.({member: PROGRAM, release: '', flags: {}, atUs, wallUs: run.plan.wallUs + atUs, line});
  const {record, trace} = runTest(run, {printed, traced, untilEvent});
  return {record, digest: record.digest, trace};
}

/** Is this the recorded run, with the recorded verdict? */
const isAsRecorded = (recorded: RunRecord, {digest, record}: Played): boolean =>
  digest === recorded.digest && record.verdict === recorded.verdict && reasonOf(recorded) !== 'real-members';

/** Repeats a record, and searches for its failure if that does not recur. Throws InputError if this version cannot run it. */
export async function repeatRecord(recorded: RunRecord, place: string, given: RepeatOptions = {}): Promise<Repetition> {
  const {played = playRecord(recorded, place), searches = true} = given;
  const isCase = isCasePlan(recorded.plan);
  // The record of a search without success stays `unknown`, although its own run passes.
  if (played.digest === recorded.digest && recorded.repeated?.failure === 'not-found')
    return {record: recorded, repeated: recorded.repeated};
  if (isAsRecorded(recorded, played))
    return {
      record: isCase ? recorded : withCommit({...played.record, ...(recorded.rate && {rate: recorded.rate})}),
      repeated: undefined,
    };
  const reason = reasonOf(recorded);
  if (reason === 'not-deterministic')
    return repetitionOf(recorded, {...played.record, digest: played.digest ?? recorded.digest}, {seedsTried: 0});
  const runner = await runnerOf(recorded, place, given);
  const first = isCase ? await runner.run(recorded.seed) : withPlanFile(played.record, place);
  const note = runner.note;
  if (recorded.verdict !== 'violation' || !searches)
    return repetitionOf(recorded, first ?? unjudged(recorded), {seedsTried: 0, note});
  if (first !== undefined && failsAlike(recorded, first))
    return repetitionOf(recorded, first, {failure: 'recurs', seedsTried: 0, note});
  const {found, other, seedsTried} = await search(recorded, runner, given);
  if (found !== undefined) return repetitionOf(recorded, found, {failure: 'found', seedsTried, note});
  const failed = first?.verdict === 'violation' ? first : other;
  if (failed !== undefined) return repetitionOf(recorded, failed, {failure: 'other', seedsTried, note});
  return repetitionOf(recorded, first ?? unjudged(recorded), {failure: 'not-found', seedsTried, note});
}

/** Makes the runs of a record with any seed. */
export interface Runner {
  /** `variant`: the record with another plan or other overrides. Undefined: this seed gives no run. */
  readonly run: (seed: number, variant?: RunRecord) => Promise<RunRecord | undefined>;
  /** False: no seed can show the recorded failure. */
  readonly canFail: boolean;
  /** For the user: what these runs are. */
  readonly note?: string;
}

export const runnerOf = async (recorded: RunRecord, place: string, given: RepeatOptions): Promise<Runner> =>
  isCasePlan(recorded.plan) ? caseRunner(recorded, place, given) : planRunner(recorded, place);

const planRunner = (recorded: RunRecord, place: string): Runner => ({
  run: async (seed, variant = recorded) => withPlanFile(playRecord({...variant, seed}, place).record, place),
  canFail: true,
});

/** Another seed or version draws another plan, so commands that repeat this run must name the file. */
const withPlanFile = (run: RunRecord, place: string): RunRecord =>
  isTestPlan(run.plan)
    ? run
    : {...run, overrides: [planFileOverride(place, run.plan), ...overridesFor(virtualEngineOf(run))]};

/** The file of a case has its expectations. Without it, the general checks judge the recorded inputs. */
async function caseRunner(recorded: RunRecord, place: string, {runsCode = false}: RepeatOptions): Promise<Runner> {
  const file = recorded.scenario.replace(/#\d+$/, '');
  const isServed = readCasePlan(recorded.plan, place).served !== undefined;
  const first =
    !isServed && isNamedCase(file) && (runsCode || /\.(ya?ml|json)$/i.test(file))
      ? await fromFile(recorded)
      : undefined;
  if (first !== undefined) {
    const run = async (seed: number, variant = recorded) =>
      seed === recorded.seed && variant === recorded ? first : runCaseAgain(variant, {seed});
    return {run, canFail: true, note: `The case was run from ${file}.`};
  }
  const run = async (seed: number, variant = recorded) => {
    const again = await runInputsAgain(variant, place, seed);
    // Only the code of the case says which exits are intended, so other findings are no verdict about etcd.
    return again?.verdict === 'violation' && !failsAlike(recorded, again) ? unjudged(again) : again;
  };
  const rest = isServed
    ? 'the real clients could not react to other answers'
    : `what the case itself expects is checked by running ${file}`;
  const note = `The recorded inputs were sent at their times; ${rest}.`;
  return {run, canFail: violationsOf(recorded).some(({check}) => check !== 'expectation'), note};
}

/** Undefined: the file has no case, or another one. */
async function fromFile(recorded: RunRecord): Promise<RunRecord | undefined> {
  try {
    const again = await runCaseAgain(recorded, {});
    const nameOf = ({plan, releases}: RunRecord) => JSON.stringify([plan['title'], releases]);
    return nameOf(again) === nameOf(recorded) ? again : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

const unjudged = (record: RunRecord): RunRecord => ({
  ...record,
  verdict: 'unknown',
  findings: [finding('inputs-without-case', {})],
});

interface Searched {
  readonly found?: RunRecord;
  /** The first run with another failure. */
  readonly other: RunRecord | undefined;
  readonly seedsTried: number;
}

async function search(recorded: RunRecord, {run, canFail}: Runner, {onSeed}: RepeatOptions): Promise<Searched> {
  let other: RunRecord | undefined;
  let [seedsTried, eventCount] = [0, 0];
  while (canFail && seedsTried < SEEDS_MAX && eventCount < EVENT_COUNT_MAX) {
    seedsTried++;
    onSeed?.(seedsTried);
    const again = await run((recorded.seed + seedsTried) % Number.MAX_SAFE_INTEGER);
    eventCount += (again ?? recorded).statistics.eventCount;
    if (again?.verdict !== 'violation') continue;
    if (failsAlike(recorded, again)) return {found: again, other, seedsTried};
    other ??= again;
  }
  return {other, seedsTried};
}

const violationsOf = ({findings}: RunRecord): Finding[] => findings.filter(({kind}) => kind === 'violation');

const failsAlike = (recorded: RunRecord, again: RunRecord): boolean =>
  again.verdict === 'violation' && violationsOf(recorded).some((one) => findingLike(one, again) !== undefined);

/** Why a repetition of this record would differ. */
function reasonOf(recorded: RunRecord): Repeated['reason'] {
  if (!isRepeatable(recorded)) return 'real-members';
  if (isChanged(recorded)) return 'changed-record';
  if (recorded.codeVersion === codeName() && machineDifferences(recorded).length > 0) return 'other-machine';
  return isOfThisCode(recorded) ? 'not-deterministic' : 'other-version';
}

/** For the user: that the run differs from its record, and why. */
export function differenceText(recorded: RunRecord): string {
  const versions = `it was recorded by etcdsim ${recorded.codeVersion}, and this is ${codeName()}`;
  const differences = machineDifferences(recorded).join('; ');
  const reasons: Record<Repeated['reason'], string> = {
    'real-members': 'it was recorded on real members, and this is a simulation of its plan',
    'changed-record': 'the record was changed after it was written',
    'other-version': differences === '' ? versions : `${versions}. The computers differ too: ${differences}`,
    'other-machine': `it was recorded on a computer that differs from this one: ${differences}`,
    'not-deterministic': `${versions}. The same code must give the same run, so please report this record`,
  };
  return `this run differs from the recorded one: ${reasons[reasonOf(recorded)]}.`;
}

type Outcome = Pick<Repeated, 'failure' | 'seedsTried'> & {readonly note?: string | undefined};

function repetitionOf(recorded: RunRecord, run: RunRecord, {note, ...outcome}: Outcome): Repetition {
  const repeated: Repeated = {
    reason: reasonOf(recorded),
    recordedBy: recorded.codeVersion,
    recordedSeed: recorded.seed,
    recordedDigest: recorded.digest,
    recordedVerdict: recorded.verdict,
    ...outcome,
    message: [differenceText(recorded), note, failureText(recorded.seed, run.seed, outcome)].filter(Boolean).join(' '),
  };
  return {record: withCommit(withRepeated(run, repeated)), repeated};
}

function failureText(recordedSeed: number, seed: number, {failure, seedsTried}: Outcome): string | undefined {
  if (failure === undefined) return undefined;
  return {
    recurs: `Seed ${seed} still has the recorded failure.`,
    found: `${describeAbsence({recordedSeed, seedsTried: 0})}, but seed ${seed} has it: violation. What follows is the run of seed ${seed}.`,
    other: `${describeAbsence({recordedSeed, seedsTried})}, but seed ${seed} fails in another way: violation. What follows is the run of seed ${seed}.`,
    'not-found': describeNotFound({recordedSeed, seedsTried}),
  }[failure];
}

/** The run with what its repetition has shown: a failure that was not found, or that the simulation is not deterministic. */
export function withRepeated(run: RunRecord, repeated: Repeated): RunRecord {
  const {reason, failure} = repeated;
  const findings = [...run.findings];
  if (reason === 'not-deterministic') findings.push(finding('run-differs-from-record', repeated));
  if (failure === 'not-found') findings.push(finding('recorded-failure-not-found', repeated));
  return {...run, findings, verdict: reason === 'not-deterministic' ? 'error' : verdictOf(findings), repeated};
}
