// runs/causes/kept-runs.ts: under which findings the line of a run counts. A failed run counts once, and once more for each
// independent finding. What the baseline has too never stands for it, and what only follows from its first difference is no further cause.

import {must} from '../../base/assert.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {failuresAmong, isOwnFailure, selectionOf} from '../../history/counted-findings.ts';
import {isDifference} from '../../history/findings/independent.ts';
import {type Identity, isSameFailure, signatureOf} from '../../history/findings/same-failure.ts';
import {worstOf} from '../../history/findings/severities.ts';
import {severityOf} from '../../history/findings/severity.ts';
import {selectionOverride} from '../../history/overrides.ts';
import {optionsFor} from '../../reports/reproduce.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import {type AcceptedFailures, namingFindings} from '../results/accepted-failures.ts';
import {ENCRYPTED_RECORD_FILE, isWithheld} from '../secrecy/withhold.ts';
import type {KeptRun} from './found.ts';
import {onlyDiffers} from './groups.ts';
import {nameOfFinding, nameOfReason} from './names.ts';

interface Context {
  readonly plant: string | undefined;
  readonly accepted: AcceptedFailures;
  readonly hasBaseline: boolean;
}

const verdictIn = ({twin}: ResultLine, finding: Identity): KeptRun['twinVerdict'] =>
  twin?.verdicts?.[signatureOf(finding)];

/** The run under the main one of these findings, or under another detail of it that is not accepted. */
export function keptRunOf(line: ResultLine, given: readonly Identity[], {plant, accepted}: Context): KeptRun {
  const {releases = [], eventCount = 0, folder, reproduce = '', twin} = line;
  const verdict = 'violation';
  const findings = given.map((one) => ({...one, kind: verdict}) as const);
  const {scenario, release, seed} = keyOfLine(line);
  const naming = namingFindings({findings});
  const open = naming.find((one) => !accepted.hasFinding(one, scenario));
  const finding = must(open ?? naming[0], 'a failed run has a finding');
  const selection = selectionOf(finding);
  const main = mainFinding({findings: (line.findings ?? []).map((one) => ({...one, kind: verdict}))});
  const isAmongOthers = selection !== undefined && (main === undefined || signatureOf(main) !== signatureOf(finding));
  const selecting = isAmongOthers ? optionsFor({overrides: [selectionOverride(selection)]}) : [];
  return {
    ...{scenario, release, seed, plant, finding, eventCount},
    reproduce: [reproduce, ...selecting].join(' '),
    ...(isAmongOthers && {isAmongOthers}),
    severity: worstOf(findings.map(severityOf)),
    findingName: nameOfFinding(finding, scenario),
    releases: [...releases],
    ...(folder !== undefined &&
      (isWithheld(finding) ? {encrypted: `${folder}/${ENCRYPTED_RECORD_FILE}`} : {record: `${folder}/run.json`})),
    isAccepted:
      (isWithheld(finding) && line.accepted === true) || accepted.has({scenario, verdict, findings, releases, plant}),
    ...(line.experiments?.comment && {experiment: line.experiments.comment}),
    ...(line.differential?.comment && {experiment: line.differential.comment}),
    ...(twin && {twinVerdict: verdictIn(line, finding), partedUs: twin.partedUs, difference: twin.difference?.text}),
  };
}

/**
 * The run counts once for each reason, however many of its requests show it. A difference that is accepted by its own
 * name keeps that name, and so accepts no other. With a baseline nothing is merged, because each has its own verdict.
 */
function byReason(differing: readonly KeptRun[], {accepted}: Context): KeptRun[] {
  const named = differing.map((run): KeptRun => {
    const shared = nameOfReason(run.finding);
    return shared === undefined || (run.isAccepted && !accepted.hasCause(shared)) ? run : {...run, findingName: shared};
  });
  return named.filter((run, at) => named.findIndex(({findingName}) => findingName === run.findingName) === at);
}

function ofDifferences(line: ResultLine, context: Context): KeptRun[] {
  const all = (line.differences ?? []).map((one) => keptRunOf(line, [one], context));
  // One that every run has must hide no other, and without a baseline nothing says which that is.
  if (!context.hasBaseline) return byReason(all, context);
  if (line.twin === undefined) return all;
  const isOpen = ({twinVerdict, isAccepted}: KeptRun): boolean => twinVerdict !== 'old' && !isAccepted;
  const first = all.find(isOpen);
  return all.filter((one) => one === first || !isOpen(one));
}

export function keptRunsOf(line: ResultLine, context: Context): KeptRun[] {
  if (line.verdict !== 'violation') return ofDifferences(line, context);
  const all = line.findings ?? [line as Identity];
  const uncounted = line.differences?.filter((one) => !all.some((like) => isSameFailure(like, one)));
  // Such a violation is one of the differences, and the others mostly follow from it.
  const isDecided = all.some((one) => one.check === 'api-reference' && verdictIn(line, one) !== 'old');
  const differing = ofDifferences({...line, differences: isDecided ? [] : (uncounted ?? [])}, context);
  const others = all.filter((one) => !isOwnFailure(one));
  const ofOthers = others.length === 0 ? differing : ofViolations(line, others, differing, context);
  const independent = failuresAmong(all.filter(isOwnFailure))
    .map((same) => keptRunOf(line, same, context))
    .map((one) => (isDifference(one.finding) ? {...one, failsOnDifference: true} : one));
  if (independent.length === 0) return ofOthers;
  // The run is accepted only if each of its failures is. A hash of etcdsim 0.7 can stand for several of them.
  const {isAccepted} = keptRunOf(line, all, context);
  const failures = [...ofOthers.filter((one) => !onlyDiffers(one)), ...independent]
    .map((one) => (isAccepted ? {...one, isAccepted} : one))
    .toSorted((a, b) => Number(a.isAccepted) - Number(b.isAccepted))
    .map((one, at) => (at === 0 ? one : {...one, isFurther: true}));
  return [...failures, ...ofOthers.filter(onlyDiffers)];
}

function ofViolations(
  line: ResultLine,
  all: readonly Identity[],
  differing: readonly KeptRun[],
  context: Context,
): KeptRun[] {
  const own = all.filter((one) => verdictIn(line, one) !== 'old');
  const failed = keptRunOf(line, own.length > 0 ? own : all, context);
  if (own.length === 0) return [failed, ...differing.filter(({twinVerdict}) => twinVerdict !== 'old')];
  const {first = '', verdicts = {}} = line.twin ?? {};
  const isIntended = differing.some(({finding, isAccepted}) => isAccepted && signatureOf(finding) === first);
  const isNew = own.some((one) => verdictIn(line, one) === 'new') || (verdicts[first] === 'new' && !isIntended);
  return [isNew ? {...failed, twinVerdict: 'new'} : failed];
}
