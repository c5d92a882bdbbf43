// explain/shrink/small-case.ts: from the record of a failing case to a small run that fails in the same way, and to a small case file if case files have a
// verb for each of its steps. The file is run before it is given to anybody.

import {stringify} from 'yaml';
import {InputError} from '../../base/input-error.ts';
import {findPlant} from '../../cluster/plants.ts';
import {isRepeatable, repeatingOverrides, virtualEngineOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {assertionOf, isExit} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {CaseOptions} from '../../library/api/case.ts';
import {loadData} from '../../library/file/load-case.ts';
import type {JudgedJournal} from '../../library/journal/judge-journal.ts';
import {ANY_EVENT, ownersIn, RecordedAnswers} from '../../library/journal/judge-journal.ts';
import type {CasePlan} from '../../library/journal/record.ts';
import {readCasePlan, recordOf, worldOf} from '../../library/journal/record.ts';
import {outcomeOf} from '../../library/run/outcome.ts';
import type {ClusterOptions} from '../../library/run/simulate.ts';
import {type CaseRun, runCase} from '../../library/run/simulate.ts';
import {runJournal} from '../repeat/experiments.ts';
import {asCaseFile} from './as-case.ts';
import {recentInputs} from './recent-inputs.ts';
import type {CaseShrinkLimits, ShrunkJournal} from './shrink-journal.ts';
import {shrinkJournal} from './shrink-journal.ts';
import {beginningOf} from './shrink-served.ts';

/** A small run, and how it came about. */
export interface SmallCase {
  /** Its run. A replay shows the failure. */
  readonly record: RunRecord;
  /** The small case file. */
  readonly file: SmallFile;
  readonly finding: Finding;
  /** Inputs before and after. */
  readonly inputCounts: readonly [number, number];
  readonly tries: number;
  readonly isEarly: boolean;
}

/** YAML; `isVerified`: the file fails as the record does. Without `text`, `why` says what case files cannot express. */
export type SmallFile =
  | {readonly text: string; readonly isVerified: boolean; readonly why?: never}
  | {readonly why: string; readonly text?: never; readonly isVerified?: false};

/** Of the budget for a served run. The rest is for removing inputs. */
const BEGINNING_SHARE = 0.5;

/** Shrinks the record of a case and writes the rest down. Throws InputError for a record that cannot be shrunk. */
export async function smallCaseOf(record: RunRecord, place: string, limits: CaseShrinkLimits): Promise<SmallCase> {
  const {seed, statistics} = record;
  const plan = readCasePlan(record.plan, place);
  if (!isRepeatable(record))
    throw new InputError(`${place}: a run on real binaries cannot be shrunk: run the case in the simulation`);
  const members = membersOf(record);
  const world = worldOf(record, plan);
  const first = record.findings.find(({kind}) => kind === 'violation');
  const journal =
    record.excerpt === undefined ? plan.journal : recentInputs(record, place, first?.atUs ?? statistics.simulatedUs);
  const recorded =
    plan.served === undefined || first === undefined
      ? {entries: journal, endUs: statistics.simulatedUs}
      : await beginningOf(world, {record, journal, finding: first}, limits.budget.shareOfRest(BEGINNING_SHARE));
  const shrunk = await shrinkJournal(world, recorded, limits).catch((error: unknown) => {
    if (record.excerpt === undefined || !(error instanceof InputError)) throw error;
    throw new InputError('the run is too long for experiments, and its last requests alone do not fail');
  });
  const {finding, entries, tries, isEarly} = shrunk;
  const inputCounts = [plan.journal.length + (record.excerpt?.inputCount ?? 0), entries.length] as const;
  const file = await fileOf(shrunk, {plan, seed, place, members});
  return {record: journalRecord(record, plan, shrunk.judged), file, finding, inputCounts, tries, isEarly};
}

/** The options that give a case the engine and the deliberate defect of a recorded run. */
const membersOf = (record: RunRecord): Pick<ClusterOptions, 'engine' | 'defects'> => ({
  engine: virtualEngineOf(record),
  ...(record.plant === undefined ? {} : {defects: findPlant(record.plant).defects}),
});

/** For the search of a cause. */
export interface InputChanges {
  /** Known bugs that no member has. */
  readonly fixes?: readonly string[];
  /** Members of one release run another one. */
  readonly move?: {readonly from: string; readonly to: string} | undefined;
  /** Each input comes at its event, as long as the run has the recorded events. */
  readonly isExact?: boolean;
  readonly onActs?: (acts: CaseRun['acts']) => void;
}

/** The run of all recorded inputs with any seed: each comes at its time. Undefined: one of them makes no sense in this run. */
export async function runInputsAgain(
  record: RunRecord,
  place: string,
  seed: number,
  {fixes = [], move, isExact = false, onActs}: InputChanges = {},
): Promise<RunRecord | undefined> {
  const plan = readCasePlan(record.plan, place);
  if (record.excerpt !== undefined)
    throw new InputError(
      `${place}: etcdsim ${record.codeVersion} has recorded this long run; give its journal in place of the record, to judge it with this version`,
    );
  const entries = plan.journal.map(({event, atUs, input}, at) => ({
    event: isExact ? event : ANY_EVENT,
    atUs,
    input:
      input.do === 'start' && input.spec.release === move?.from
        ? {...input, spec: {...input.spec, release: move.to}}
        : input,
    place: at,
  }));
  const options = {...worldOf({...record, seed}, plan), fixes};
  const answers = new RecordedAnswers({owners: ownersIn(entries, record.calls ?? [])});
  try {
    const judged = await runJournal(options, {entries, endUs: record.statistics.simulatedUs, awaitsIds: true}, answers);
    onActs?.(judged.port.acts);
    return journalRecord({...record, seed}, plan, judged, record.accept === undefined ? {} : {accept: record.accept});
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** The run of a journal, as a record that can be replayed. */
function journalRecord(
  original: RunRecord,
  plan: CasePlan,
  judged: JudgedJournal,
  options: CaseOptions = {},
): RunRecord {
  const {findings, evidence, leftOut, journal, port} = judged;
  const started = new Set(journal.flatMap(({input}) => (input.do === 'start' ? [input.member] : [])));
  const run = {
    findings,
    evidence,
    leftOut,
    failure: undefined,
    members: original.members.filter((name) => started.has(name)),
    releases: plan.cluster,
    keyFiles: worldOf(original, plan).keyFiles,
    ...(plan.world && {world: plan.world}),
    marks: port.trace.marks(),
    journal,
    ...port.fingerprint,
    virtualUs: port.nowUs(),
  };
  const {scenario: name, seed, plant} = original;
  const overrides = repeatingOverrides(original);
  const {title, served} = plan;
  return recordOf(run, {title, name, options, seed, plant, overrides, isBroken: false, served});
}

interface FileToWrite {
  readonly plan: CasePlan;
  readonly seed: number;
  readonly place: string;
  readonly members: object;
}

/** Units of the times of steps, the one that is easiest to read first. Steps that follow each other have no times, but do not always fail. */
const UNITS_US = [undefined, 1_000, 1];
const OTHER_SEEDS = Array.from({length: 20}, (_, at) => at + 2);

async function fileOf(shrunk: ShrunkJournal, {place, members, ...given}: FileToWrite): Promise<SmallFile> {
  const {finding} = shrunk;
  try {
    const texts = UNITS_US.map((unitUs) => textOf(shrunk, {...given, unitUs}));
    // A case file has a slower network and slower disks than a served cluster, so the seed of that one means nothing there.
    const seeds = given.plan.served === undefined ? [] : OTHER_SEEDS;
    const others = seeds.map((seed) => textOf(shrunk, {...given, seed, unitUs: undefined}));
    for (const text of [...texts, ...(shrunk.isEarly ? [] : others)])
      if (await failsAlike(text, place, {finding, members})) return {text, isVerified: true};
    return {text: texts.at(-1) ?? '', isVerified: false};
  } catch (error) {
    if (error instanceof InputError) return {why: error.message};
    throw error;
  }
}

const textOf = (
  {entries, judged: {journal}, finding, answers}: ShrunkJournal,
  given: Omit<Parameters<typeof asCaseFile>[1], 'owners'>,
): string => {
  const timed = entries
    .filter(({input}) => input.do !== 'probe')
    .map((entry, at) => ({...entry, atUs: journal[at]?.atUs ?? entry.atUs}));
  const file = asCaseFile(timed, {...given, owners: answers.owners});
  return `# ${finding.check}: ${finding.message}\n${stringify(file, {lineWidth: 140})}`;
};

/** Runs the file. An expectation that fails may report the same exit of a member before the general checks do. */
async function failsAlike(
  text: string,
  place: string,
  {finding, members}: {readonly finding: Finding; readonly members: object},
): Promise<boolean> {
  const [one] = loadData(place, text);
  if (one === undefined) return false;
  const run = await runCase({...one.options, ...members}, one.run);
  const {findings} = outcomeOf(run, one.options);
  const {check, error} = finding;
  // The case can have caught the exit as an error of a request or of a start, with the same last message.
  const hasError = (one: Finding): boolean =>
    error !== undefined && (one.error ?? assertionOf(one))?.includes(error) === true;
  return findings.some((one) => (one.check === check && !isExit(one)) || hasError(one));
}
