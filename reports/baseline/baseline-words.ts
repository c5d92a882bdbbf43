// reports/baseline/baseline-words.ts: the sentences about the comparison with the baseline: of a cause, and of the runs that pass.

import {listedName} from '../../base/case-path.ts';
import type {BaselineComparison, ChangedBehaviour, ChangeSummary} from '../campaign/campaign-report.ts';
import {nameText} from '../campaign/named.ts';
import {counted, duration, grouped} from '../format.ts';

/** Sentences, without the last full stop. */
export function comparisonText(comparison: BaselineComparison): string {
  const {verdict, seedCount, failedCount, baselineFailedCount, pValue, level, why, fromUs = 0, difference} = comparison;
  if (seedCount === 0) return `Not compared with the baseline: ${why}`;
  if (comparison.isSameSeed === true) {
    if (verdict === 'old') return 'With the same seed, the baseline fails in the same way';
    const first = difference === undefined ? '' : `. The first difference is ${difference}`;
    return `With the same seed, the baseline makes the same run until this build goes wrong${first}`;
  }
  const counts =
    `${fromUs === 0 ? 'This' : `From ${duration(fromUs)} on, this`} build fails with ${failedCount} of ` +
    `${counted(seedCount, 'new seed')}, and the baseline with ${baselineFailedCount === 0 ? 'none' : baselineFailedCount}`;
  if (verdict === 'old') return `${counts}, in the same way`;
  if (verdict === 'undecided') return `${counts}. That can be chance${why === undefined ? '' : `, and ${why}`}`;
  if (pValue === undefined || level === undefined) return counts;
  const p = pValue < 0.0001 ? '< 0.0001' : `= ${pValue.toFixed(4)}`;
  return `${counts} (p ${p}, significant at the level of ${Math.round(level * 100)} %)`;
}

/** For a commit message, the text of a pull request, or the accept file. */
export const acceptLine = (name: string): string => `Etcdsim-Accept: ${name}`;

/** What the change does to runs that pass. The kinds of difference follow it. */
export function changeCounts(change: ChangeSummary): string {
  const hasOthers = change.differences.some(({isOfExperiment}) => isOfExperiment === true);
  if (!hasOthers) return runCounts(change);
  const runs =
    change.executedCount === 0
      ? ''
      : `${runCounts(change).replace(/, the first difference is:$/, ', a result differs.')} `;
  return `${runs}Your change behaves differently from the baseline:`;
}

function runCounts({executedCount, isUnlocated, identicalCount, timingCount, differences}: ChangeSummary): string {
  const ofRuns = differences.filter(({isOfExperiment}) => isOfExperiment !== true);
  const differingCount = ofRuns.reduce((sum, {runCount}) => sum + runCount, 0);
  const comparedCount = identicalCount + timingCount + differingCount;
  const executed =
    isUnlocated === true
      ? `${counted(executedCount, 'run')} passed`
      : `${counted(executedCount, 'passing run')} executed your change`;
  if (executedCount === 0 && isUnlocated !== true) return 'No long run that passed has executed your change.';
  if (comparedCount === 0) return `${executed}${executedCount === 0 ? '' : ', and none of them ran on the baseline'}.`;
  return [
    `${executed}${comparedCount < executedCount ? `, and ${grouped(comparedCount)} of them ran on the baseline too` : ''}.`,
    `${counted(identicalCount, 'is', 'are')} identical on the baseline.`,
    ...(timingCount === 0 ? [] : [`${counted(timingCount, 'differs', 'differ')} only in timing.`]),
    ...(differingCount === 0 ? [] : [`In ${grouped(differingCount)}, the first difference is:`]),
  ].join(' ');
}

/** The name of one kind of difference, and where else it shows. */
export function changeFacts(change: ChangedBehaviour): string {
  const {runCount, example, isAccepted, isOfExperiment, others = []} = change;
  const name = `Name: ${nameText(change)}${isAccepted ? ', which is accepted' : ''}.`;
  if (isOfExperiment === true) return others.length === 0 ? name : `${name} It comes with this: ${others.join('; ')}.`;
  return `${name} ${counted(runCount, 'run')}, such as ${listedName(example.scenario)} seed ${example.seed}.`;
}

/** Once, below all kinds. Undefined: all are accepted. */
export function changeAdvice({differences}: ChangeSummary): string | undefined {
  const [first, second] = differences.filter(({isAccepted}) => !isAccepted);
  if (first === undefined) return undefined;
  const line = `'${acceptLine(nameText(first))}'`;
  return second === undefined
    ? `If it is intended, accept it with the line ${line}.`
    : `If a change is intended, accept it by its name, with a line such as ${line}.`;
}

export const changeWithLine = ({text, line}: ChangedBehaviour): string =>
  line === undefined ? text : `${text} (${line})`;
