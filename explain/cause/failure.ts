// explain/cause/failure.ts: a failed run, which of its findings is explained, and what is known about its cause.

import type {BugAct} from '../../history/acts.ts';
import {type VirtualEngine, virtualEngineOf} from '../../history/engine.ts';
import {checkNamed, rankOf} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {type Identity, isAlike, isWrongData} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type ClientPackage, isIntermediary} from '../../history/through.ts';
import type {Certainty} from '../../reports/story/story.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {mayBeOfExamination} from '../../scenarios/plan/examination.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {RunOptions} from '../../scenarios/plan/run-plan.ts';

/** A failed run of a plan. */
export interface FailedRun {
  readonly engine: VirtualEngine;
  readonly plan: Plan;
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly record: RunRecord;
  /** What is explained. A run of an old release can have findings of several bugs. */
  readonly finding: Finding;
  /** A second finding of the same failure, which every smaller run must have too. */
  readonly kept?: Finding | undefined;
}

/** The change that makes the run pass. */
export type Cure =
  | {
      readonly kind: 'fixes';
      readonly ids: readonly string[];
      /** See Suspect in suspects.ts, also for `evidence`. */
      readonly needs: readonly string[];
      readonly evidence: 'exact' | 'likely';
    }
  | {readonly kind: 'no-defect'}
  /** `release` is the first one without the failure; it replaces `from`. `change`: the id of the ledger's change that is enough on `from`. */
  | {
      readonly kind: 'later-release';
      readonly from: string;
      readonly release: string;
      readonly change?: string | undefined;
    };

/** Why a run failed. */
export interface Diagnosis {
  readonly plant?: string | undefined;
  /** Undefined: no known bug, defect or later release explains it. */
  readonly cure: Cure | undefined;
  /** `unknown` if and only if there is no cure. */
  readonly certainty: Certainty;
  /** The moment at which a member executed the buggy code, in the run that was examined last. */
  readonly act?: BugAct | undefined;
  /** The run passes without some known bugs, but it is not clear which of them matters, or the budget was spent first. */
  readonly isUndecided?: boolean;
  /** See Cause, in reports/story/story.ts. */
  readonly doubt?: string | undefined;
  readonly alsoIn?: readonly string[] | undefined;
  readonly hiddenBy?: string | undefined;
  readonly isOpaque?: boolean | undefined;
  /** Its finding names a client or proxy of etcd, but the same rule fails without that. */
  readonly isOfMember?: boolean | undefined;
  /** Of such a failure: the finding of the run without that process, if it has another rule. */
  readonly memberFinding?: Identity | undefined;
  /** Its finding names the Go client, and the run passes without this package. */
  readonly package?: ClientPackage | undefined;
}

/** The finding that users care about most: wrong data, then a cluster that does not serve them, then a broken rule between members. */
export function mainFinding({findings}: Pick<RunRecord, 'findings'>): Finding | undefined {
  const violations = findings.filter(({kind}) => kind === 'violation');
  const [first] = violations;
  // An independent finding comes before other violations only if the engine has selected it.
  if (first !== undefined && isIndependent(first)) return first;
  const [main] = violations.filter((one) => !isIndependent(one)).toSorted((a, b) => rankOf(a.check) - rankOf(b.check));
  // As for members, a general check says more about a client or proxy than an assertion of a case.
  return main?.check === 'expectation' ? (violations.find(({program}) => isIntermediary(program)) ?? main) : main;
}

/** The finding of a run that has the symptom of `like`, whatever else went wrong in it. */
export function findingLike(like: Finding, {findings}: Pick<RunRecord, 'findings'>): Finding | undefined {
  return mainFinding({findings: findings.filter((finding) => isAlike(like, finding))});
}

/** The run of a record with its main finding; undefined: it did not fail. */
export function failedRunIn(record: RunRecord, plan: Plan): FailedRun | undefined {
  const {seed, plant, verdict} = record;
  const finding = mainFinding(record);
  if (verdict !== 'violation' || finding === undefined) return undefined;
  return {engine: virtualEngineOf(record), plan, seed, plant, record, finding};
}

/** The phase in which a run of binaries has shown its failure. Experiments save the later ones. Undefined: they need all. */
export function lastPhaseOf({
  engine,
  record,
  finding,
}: Pick<FailedRun, 'engine' | 'record' | 'finding'>): RunOptions['lastPhase'] {
  if (engine.program === 'model') return undefined;
  if (mayBeOfExamination(finding, record)) return finding.rule === 'service-hangs' ? 'services' : undefined;
  const isHealed = record.timeline.some((event) => event.kind === 'phase' && event.phase === 'heal');
  const hasEndedRun =
    (checkNamed(finding.check).harm === 'exit' || finding.step !== undefined) && !isIndependent(finding);
  return hasEndedRun && !isHealed ? 'faults' : 'history';
}

/** For a run whose passing is evidence. It must recover, and have its history checked. */
export function lastPhaseOfPass(run: FailedRun): RunOptions['lastPhase'] {
  const phase = lastPhaseOf(run);
  return phase === 'faults' ? 'history' : phase;
}

/** The known bugs that an experiment can switch off. From outside, nothing shows whether a bug took part in a run. */
export const switchableBugs = ({view}: VirtualEngine, releases: readonly string[]): readonly string[] =>
  view === 'inside' ? fixableBugsIn(releases) : [];

/**
 * The run with what is explained: its first finding, which `run` prints. The rule between members that stopped it leads if there is one, because it is
 * nearer to the cause.
 */
export function withFirstFinding(run: FailedRun): FailedRun {
  const violations = run.record.findings.filter(({kind}) => kind === 'violation');
  const [first = run.finding] = violations;
  // That the keys differ says no more than the wrong data itself.
  const rule = violations.find(
    (one) => isHidden(one) && !isIndependent(one) && one.atEvent !== undefined && one.rule !== 'keys-differ',
  );
  return rule === undefined || isHidden(first) || !isWrongData(first)
    ? {...run, finding: first}
    : {...run, finding: rule, kept: first};
}

/** Is it about a user, or does an error of etcd speak of one? */
export const isAboutUsers = ({check, user, error = ''}: Finding): boolean =>
  user !== undefined || checkNamed(check).topic === 'auth' || /\b(user|auth)\b/.test(error);

/** Has a step of the operator failed? An audit can also follow a run that has no steps. */
export const isOfStep = ({step, check}: Finding): boolean => step !== undefined && check !== 'audit';

/** Did only members notice it? */
export const isHidden = (finding: Finding): boolean => checkNamed(finding.check).harm === 'hidden';
