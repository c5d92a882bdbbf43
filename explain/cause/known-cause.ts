// explain/cause/known-cause.ts: which known bug of etcd made a recorded run fail, or which later release fixes it. The run is repeated as it is, so it can be one of a case.

import {InputError} from '../../base/input-error.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runCaseAgain} from '../../library/file/run-file.ts';
import {isCasePlan, isServedPlan} from '../../library/journal/record.ts';
import {THE_CAUSE} from '../../reports/cause-text.ts';
import type {Variant} from '../../reports/story.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {parseRecordedPlan} from '../../scenarios/plan.ts';
import type {Observed} from '../repeat/experiments.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {runInputsAgain} from '../shrink/small-case.ts';
import type {Diagnosis} from './failure.ts';
import {findingLike, mainFinding} from './failure.ts';
import type {Difference, Repeatable, Sample} from './later-release.ts';
import {endingIn, lastAnswer} from './later-release.ts';
import {movedPlan} from './other-release.ts';
import type {Repeat, WantsMore} from './prove-cause.ts';
import {causeAmong, confirmCause, FAILING_WANTED} from './prove-cause.ts';
import {needsOf, resultOf} from './reach.ts';
import {bugVerdict, conditionAmong, NO_TIME, REMAINS} from './verdict.ts';

export interface RecordedCause {
  readonly failure: Diagnosis;
  /** How many other seeds were run, and how many of them fail in the same way. */
  readonly variations: number;
  readonly failing: number;
  /** What makes it pass. */
  readonly variants: readonly Variant[];
}

const SEEDS_MAX = 60;

/** Without time a known bug is found, but not proven. Throws InputError for a run that cannot be repeated. */
export async function knownCauseOf(
  record: RunRecord,
  path: string,
  hasTime: () => boolean = () => true,
  wantsMore?: WantsMore,
): Promise<RecordedCause> {
  // A plan stops at its first finding; the code of a case continues, and the checks say more than its assertion.
  const recorded = isCasePlan(record.plan)
    ? mainFinding(record)
    : record.findings.find(({kind}) => kind === 'violation');
  if (recorded === undefined) throw new InputError(`${path}: this run did not fail`);
  const again = runnerOf(record, path);
  const observed = await again({}, record.seed);
  const finding = observed && findingLike(recorded, observed.record);
  if (observed === undefined || finding === undefined)
    throw new InputError(
      `${path}: ${record.scenario} does not fail as recorded: restore the case that made this record`,
    );
  const run = repeatableOf(observed, finding, again);
  const failure = symptomOf(finding);
  const repeat: Repeat = async (fixes, variation) =>
    (await run.endingOf({fixes}, variation)) === 'fails' ? failure : undefined;
  const candidates = run.bugs.filter((id) => run.conditionOf([id]).kind !== 'absent');
  const found = await causeAmong(candidates, failure, repeat);
  const known = found && (await confirmCause(found.ids, {candidates, failure}, repeat, hasTime, wantsMore));
  if (known === undefined) {
    const sample = await sampleOf(run, hasTime);
    return {
      failure: await lastAnswer(run, sample, hasTime),
      variations: sample.runs,
      failing: sample.failing.length,
      variants: [],
    };
  }
  const {ids, variations: runs, failing, isProven} = known;
  const verdict = bugVerdict(run.conditionOf(ids), {runs, failed: failing, failedWithFix: 0, isExact: false});
  const isOpen = !isProven && failing >= FAILING_WANTED;
  const doubt = hasTime() ? REMAINS : NO_TIME;
  const rows = [
    {change: 'unchanged', failed: failing, runs, note: ''},
    {change: 'with the known bug fixed', failed: 0, runs, note: verdict.certainty === 'proven' ? THE_CAUSE : ''},
  ];
  return {
    failure: {
      cure: {kind: 'fixes', ids, needs: [], evidence: 'likely'},
      ...verdict,
      ...(isOpen ? {certainty: 'possible', doubt} : {}),
    },
    variations: runs,
    failing,
    variants: isProven ? rows : [],
  };
}

async function sampleOf({endingOf}: Repeatable, hasTime: () => boolean): Promise<Sample> {
  const failing = [0];
  let runs = 1;
  for (; failing.length < FAILING_WANTED && runs < SEEDS_MAX && hasTime(); runs++)
    if ((await endingOf({}, runs)) === 'fails') failing.push(runs);
  return {runs, failing};
}

/** Undefined: there is no such run. */
type Runner = (difference: Difference, seed: number) => Promise<Observed | undefined>;

function repeatableOf(observed: Observed, finding: Finding, again: Runner): Repeatable {
  const {releases, seed, findings} = observed.record;
  // What the code of a case noticed says little about its subject, so all findings count.
  const all = [finding, ...findings.filter(({kind}) => kind === 'violation')];
  const needs = needsOf(finding, observed.record);
  return {
    releases,
    bugs: fixableBugsIn(releases),
    conditionOf: (ids) => conditionAmong(ids, all, observed),
    endingOf: async (difference, variation) => {
      const other = await again(difference, seed + variation);
      return other === undefined ? 'impossible' : endingIn(finding, resultOf(other.record), needs);
    },
  };
}

function runnerOf(record: RunRecord, path: string): Runner {
  const {plan, plant} = record;
  if (plant !== undefined) throw new InputError(`${path}: this run has the deliberate defect ${plant}`);
  if (isServedPlan(plan)) return (difference, seed) => runOfInputs(record, path, difference, seed);
  if (isCasePlan(plan)) return (difference, seed) => runOfCase(record, difference, seed);
  const parsed = parseRecordedPlan(plan, path);
  return async ({move, fixes = []}, seed) => {
    const changed = move === undefined ? parsed : movedPlan(parsed, move);
    return changed && runExperiment({plan: changed, seed, fixes});
  };
}

/** Real clients do not run again: their inputs come at the recorded times. */
async function runOfInputs(
  recorded: RunRecord,
  path: string,
  {move, fixes = []}: Difference,
  seed: number,
): Promise<Observed | undefined> {
  let acts: Observed['acts'] = [];
  const onActs = (all: Observed['acts']): void => {
    acts = all;
  };
  const isExact = seed === recorded.seed && move === undefined && fixes.length === 0;
  const record = await runInputsAgain(recorded, path, seed, {fixes, move, isExact, onActs});
  return record && {record, acts};
}

async function runOfCase(
  recorded: RunRecord,
  {move, fixes = []}: Difference,
  seed: number,
): Promise<Observed | undefined> {
  let acts: Observed['acts'] = [];
  const onActs = (all: Observed['acts']): void => {
    acts = all;
  };
  try {
    const record = await runCaseAgain(recorded, {seed, fixes, onActs, ...(move && {release: move.to})});
    // The code of a case can name its releases itself.
    const isMoved = move === undefined || (record.releases.includes(move.to) && !record.releases.includes(move.from));
    return isMoved ? {record, acts} : undefined;
  } catch (error) {
    if (move !== undefined && error instanceof InputError) return undefined;
    throw error;
  }
}
