// runs/baseline/runs/same-seed.ts: makes a run of a campaign on the baseline too, with the same seed: every run with a
// failure, with a difference from the model or without a verdict, and a share of the others that execute the change.

import {hashText} from '../../../base/digest.ts';
import {InputError} from '../../../base/input-error.ts';
import {passesOtherwise} from '../../../history/counted-findings.ts';
import {hasFailedAtStart} from '../../../history/failed-start.ts';
import {isIndependentViolation} from '../../../history/findings/independent.ts';
import {type Identity, identityOf, signatureOf} from '../../../history/findings/same-failure.ts';
import {differenceOf, differenceText, partingOf} from './first-difference.ts';
import {
  type Effect,
  effectOf,
  fixedIn,
  type Pair,
  problemsOf,
  timeOf,
  verdictOfPair,
  viewsOf,
  type WholeRun,
  wholeRun,
} from './judge-pair.ts';
import {type Baseline, PairedRuns} from './paired-runs.ts';

/** The baseline of a campaign, and which passing runs it makes too. */
export interface BaselineChoice extends Baseline {
  /** One in so many of those that execute the change; 0: none. */
  readonly oneIn: number;
}

/** What the baseline has shown. Plain data, for the line of the run. */
export interface SameSeedResult {
  /** By the signatures of the run's violations and differences. Absent: this pair cannot tell. */
  readonly verdicts?: Readonly<Record<string, 'old' | 'new'>>;
  /** Of those that are neither old nor an independent violation, the one that showed first. */
  readonly first?: string;
  /** Until then both builds were in step. */
  readonly partedUs?: number;
  /** The run has no verdict, and the baseline has each finding that prevents one. */
  readonly isAlsoUnknown?: boolean;
  /** The violations that only the baseline has. */
  readonly fixed?: readonly Identity[];
  /** Of a run without a violation, apart from independent ones. */
  readonly effect?: Effect['kind'];
  /** The first result that differs: its kind, such as `KV/Range kvs.lease`, a sentence, and its time. */
  readonly difference?: {readonly kind: string; readonly text: string; readonly atUs?: number};
}

/** `executesChange`: as far as that is known. Undefined: the run needs no second one, or the baseline cannot make it. */
export async function onBaselineToo(
  own: WholeRun,
  choice: BaselineChoice,
  executesChange: boolean,
): Promise<SameSeedResult | 'both-fail-at-start' | undefined> {
  const {record} = own;
  const problems = problemsOf(record);
  const isInShare =
    executesChange && choice.oneIn > 0 && hashText(`${record.scenario} ${record.seed}`) % choice.oneIn === 0;
  // What a small limit drops or rejects is no change of behaviour.
  const showsEffect = !record.leftOut?.some(({name}) => name === 'model-at-small-limit');
  const isUnknown = showsEffect && record.verdict === 'unknown';
  if (problems.length === 0 && !isUnknown && !(isInShare && showsEffect && record.verdict === 'ok')) return undefined;
  try {
    const runs = new PairedRuns(record, choice);
    const pair: Pair = [own, wholeRun(await runs.onBaseline())];
    if (pair.every((run) => hasFailedAtStart(run.record))) return 'both-fail-at-start';
    const fixed = showsEffect && executesChange ? fixedIn(pair).map(identityOf) : [];
    // What else differs follows from the fix.
    if (fixed.length > 0 && record.verdict === 'ok') return {fixed};
    const effect = showsEffect && passesOtherwise(record) ? await effectOf(pair, runs) : undefined;
    const difference = effect === undefined ? differenceOf(viewsOf(pair)) : effect.difference;
    return {
      ...(problems.length > 0 && verdictsOf(pair)),
      ...(fixed.length > 0 && {fixed}),
      ...(isUnknown && sharesFindings(pair) && {isAlsoUnknown: true}),
      ...(effect !== undefined && {effect: effect.kind}),
      ...(difference !== undefined && {
        difference: {kind: difference.kind, text: differenceText(difference), atUs: difference.atUs},
      }),
    };
  } catch (error) {
    // For a failure, the comparison of its cause tries again and reports the reason. A passing run counts as not compared.
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function sharesFindings([own, baseline]: Pair): boolean {
  const signatures = baseline.record.findings.map(signatureOf);
  return own.record.findings.every((one) => one.kind !== 'unknown' || signatures.includes(signatureOf(one)));
}

function verdictsOf(pair: Pair): SameSeedResult {
  const [{record}] = pair;
  const judged = problemsOf(record)
    .toSorted((a, b) => timeOf(a, record) - timeOf(b, record))
    .map((finding) => ({finding, signature: signatureOf(finding), verdict: verdictOfPair(finding, pair)}));
  const open = judged.filter(({verdict}) => verdict !== 'old');
  const verdicts: Record<string, 'old' | 'new'> = {};
  // A signature is old only if each of its findings is.
  for (const {signature, verdict} of judged) {
    const isHidden = verdict === 'old' && open.some((one) => one.signature === signature);
    if (verdict !== undefined && !isHidden) verdicts[signature] ??= verdict;
  }
  const partedUs = partingOf(viewsOf(pair))?.atUs ?? record.statistics.simulatedUs;
  const first = open.find(({finding}) => !isIndependentViolation(finding));
  return {verdicts, partedUs, ...(first !== undefined && {first: first.signature})};
}
