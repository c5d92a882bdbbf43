// commands/campaign/causes/attribute.ts: the experiments that give one failed run its cause.
import {InputError} from '../../../base/input-error.ts';
import type {Cure, Diagnosis, FailedRun} from '../../../explain/cause/failure.ts';
import {
  failedRunIn,
  findFailure,
  findingLike,
  findingsOf,
  hasSameCause,
  isNew,
  withFirstFinding,
} from '../../../explain/cause/failure.ts';
import {symptomOf} from '../../../history/findings/same-failure.ts';
import {binariesIn} from '../../../history/overrides.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {runCaseAgain} from '../../../library/file/run-file.ts';
import {isCasePlan} from '../../../library/journal/record.ts';
import {fixableBugsIn, KNOWN_BUGS} from '../../../scenarios/known-bugs/catalogue.ts';
import {parseRecordedPlan} from '../../../scenarios/plan.ts';
import {isFixable} from '../../../server-core/release/released.ts';
import {caseDiagnosis} from './case-failure.ts';
import {fixesOf, nameOfCure} from './names.ts';

export interface Attribution {
  readonly diagnosis: Diagnosis;
  /** One of the violations of the run remains without the cause. */
  readonly hasOther: boolean;
}

export interface Experiment {
  /** Causes that are tried before all others, because that takes two runs for each and not a dozen. */
  readonly likely: readonly Diagnosis[];
  /** If none of them is the cause, this is the answer. Absent: the cause is searched for. */
  readonly otherwise?: Diagnosis | undefined;
  /** Known bugs that the user accepts. They are tried next, and a violation that they cause is no other failure. */
  readonly accepted: readonly string[];
  readonly hasTime: () => boolean;
}

function planRunOf(record: RunRecord, place: string): FailedRun | undefined {
  const run = isCasePlan(record.plan) ? undefined : failedRunIn(record, parseRecordedPlan(record.plan, place));
  return run && withFirstFinding(run);
}

/** `record`: a simulated run of this version, which has failed. */
export async function attribute(record: RunRecord, place: string, given: Experiment): Promise<Attribution> {
  const {likely, otherwise, accepted, hasTime} = given;
  const run = planRunOf(record, place);
  const possible = fixableBugsIn(record.releases);
  const canBe = (one: Diagnosis) =>
    one.plant === record.plant && (one.cure?.kind !== 'fixes' || one.cure.ids.every((id) => possible.includes(id)));
  const listed = accepted.filter((id) => !likely.some((one) => nameOfCure(one) === id));
  const candidates = [...likely, ...listed.map((id) => candidateFor(id, record))];
  const diagnosis: Diagnosis =
    run === undefined
      ? ((await caseDiagnosis(record, place, hasTime)) ?? {plant: record.plant, cure: undefined, certainty: 'unknown'})
      : (candidates.find((one) => canBe(one) && isCauseOf(run, one)) ?? otherwise ?? (await findFailure(run, hasTime)));
  const own = fixesOf(diagnosis);
  // The experiment was about one symptom.
  const hasSeveral = new Set(violationsOf(record).map(symptomOf)).size > 1;
  const fixes = [...new Set([...own, ...accepted.filter((id) => possible.includes(id))])];
  return {diagnosis, hasOther: own.length > 0 && hasSeveral && (await failsDespite(fixes, record, run))};
}

/** A fix can move the random draws of a run so that a new failure disappears. It would have to disappear with all fixes too. */
const isCauseOf = (run: FailedRun, cause: Diagnosis): boolean =>
  hasSameCause(run, cause) && (cause.cure?.kind !== 'fixes' || !isNew(run));

/** For a campaign that must know at once whether a run is accepted. The search is made only if the accepted fixes help. */
export async function causeToAccept(record: RunRecord, accepted: readonly string[] = []): Promise<{cause?: string}> {
  const {verdict, plant, overrides = [], scenario} = record;
  if (accepted.length === 0 || verdict !== 'violation' || plant !== undefined || binariesIn(overrides)) return {};
  if (await failsDespite(accepted.filter(isFixable), record, planRunOf(record, scenario))) return {};
  const {diagnosis} = await attribute(record, scenario, {likely: [], accepted, hasTime: () => true});
  const cause = nameOfCure(diagnosis);
  return cause === undefined ? {} : {cause};
}

function candidateFor(id: string, {releases: [from = '']}: RunRecord): Diagnosis {
  const cure: Cure = KNOWN_BUGS.has(id)
    ? {kind: 'fixes', ids: [id], needs: [], evidence: 'likely'}
    : {kind: 'later-release', from, release: from, change: id};
  return {cure, certainty: 'possible'};
}

const violationsOf = ({findings}: RunRecord) => findings.filter(({kind}) => kind === 'violation');

/** Does one of the violations of the run remain with these fixes? */
async function failsDespite(fixes: readonly string[], record: RunRecord, run: FailedRun | undefined): Promise<boolean> {
  const {seed, plant} = record;
  try {
    const fixed = run === undefined ? await runCaseAgain(record, {fixes}) : findingsOf(run.plan, {seed, plant, fixes});
    return violationsOf(record).some((one) => findingLike(one, fixed) !== undefined);
  } catch (error) {
    if (error instanceof InputError) return true;
    throw error;
  }
}
