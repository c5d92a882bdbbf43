// runs/baseline/runs/judge-pair.ts: what one run of the baseline, with the same seed, says about a run of the tested build.
// Guarantee: a finding is called new only if the builds were in step until it, or until its own request was sent.

import {must} from '../../../base/assert.ts';
import type {RunView} from '../../../cluster/evidence/specification/run-view.ts';
import {isRace, racingFunctionsOf} from '../../../history/findings/data-race.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {isDifference, isIndependentViolation} from '../../../history/findings/independent.ts';
import {outlineOf, signatureOf} from '../../../history/findings/same-failure.ts';
import {isUnexamined} from '../../../history/left-out.ts';
import {notesAbout} from '../../../history/notes.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {innerStallsIn} from '../../../history/stalls.ts';
import {
  differenceOf,
  differencesOf,
  isOfDatabase,
  isOfTiming,
  isSameForClients,
  lacksResponse,
  type PairDifference,
  partingOf,
  type Views,
} from './first-difference.ts';
import type {PairedRuns, ViewedRun} from './paired-runs.ts';

/** A run that has come to its end. */
export interface WholeRun {
  readonly record: RunRecord;
  readonly view: RunView;
}

export type Pair = readonly [own: WholeRun, baseline: WholeRun];

/** A client records a response a little after it has arrived. */
const RECORDING_US = 5_000;
/** A commit of the database that has begun is complete after this time. */
const COMMIT_US = 20_000;
/** How long a pair with other timing gets to show a difference again. */
const AFTERWARDS_US = 1_000_000;
const CONFIRMATIONS = ['first', 'second'];

/** For a run whose view has no end. */
export const wholeRun = ({record, view}: ViewedRun): WholeRun => ({record: must(record, 'the run has ended'), view});

export const viewsOf = ([own, baseline]: Pair): Views => [own.view, baseline.view];

/** The violations of a run, and its differences from the model. */
export const problemsOf = ({findings, differences = []}: RunRecord): Finding[] => [
  ...findings.filter(({kind}) => kind === 'violation'),
  ...differences,
];

const operationsOf = ({operations: ids = []}: Finding, {operations}: RunRecord) =>
  ids.length === 0 ? [] : operations.filter(({id}) => ids.includes(id));

/** When it showed at the latest. */
export function timeOf(finding: Finding, record: RunRecord): number {
  const {simulatedUs} = record.statistics;
  const returned = operationsOf(finding, record).map(({returnUs = simulatedUs}) => returnUs);
  return finding.atUs ?? (returned.length > 0 ? Math.max(...returned) : simulatedUs);
}

const stallsOf = ({timeline}: RunRecord, untilUs: number): string =>
  [...notesAbout(timeline, 'function-hit'), ...innerStallsIn(timeline)]
    .filter(({atUs}) => atUs <= untilUs)
    .map(({atUs, member}) => `${member} ${atUs}`)
    .join();

/** Is this result that differs the one that is wrong? */
function isAbout(finding: Finding, record: RunRecord, {sinceUs, atUs}: PairDifference): boolean {
  const isOfOperation = operationsOf(finding, record).some(
    ({callUs, returnUs = Number.POSITIVE_INFINITY}) =>
      callUs <= sinceUs && atUs <= returnUs && returnUs <= atUs + RECORDING_US,
  );
  const foundUs = timeOf(finding, record);
  return isOfOperation || (atUs <= foundUs && foundUs <= atUs + RECORDING_US);
}

/** Could the two be one failure, if the change has renamed or split a function in which it occurs? */
function mayBeRenamed(finding: Finding, other: Finding): boolean {
  if (other.member !== finding.member || other.atUs !== finding.atUs) return false;
  if (!isRace(finding)) return outlineOf(other) === outlineOf(finding);
  const functions = racingFunctionsOf(finding.accesses ?? []);
  return racingFunctionsOf(other.accesses ?? []).some((name) => functions.includes(name));
}

/** At any time. Or under its former name: then the baseline has, in the same moment, a finding that the build lacks. */
function isInBaseline(finding: Finding, own: RunRecord, baseline: RunRecord): boolean {
  const isIn = ({findings}: RunRecord, like: Finding): boolean =>
    findings.some((one) => signatureOf(one) === signatureOf(like));
  return isIn(baseline, finding) || baseline.findings.some((one) => mayBeRenamed(finding, one) && !isIn(own, one));
}

/** Undefined: this pair cannot tell, because a harmless change can tip an old race. */
export function verdictOfPair(finding: Finding, pair: Pair): 'old' | 'new' | undefined {
  const [{record}, {record: other}] = pair;
  if (isIndependentViolation(finding) && isInBaseline(finding, record, other)) return 'old';
  // Whether the detector notices a race depends on locks and pools that no output shows, so one pass proves nothing.
  if (isRace(finding)) return undefined;
  const foundUs = timeOf(finding, record);
  const partedUs = partingOf(viewsOf(pair))?.atUs ?? Number.POSITIVE_INFINITY;
  const isOfDifference = differencesOf(viewsOf(pair)).some((difference) => isAbout(finding, record, difference));
  const alike = problemsOf(other).filter((one) => signatureOf(one) === signatureOf(finding));
  const isInStep = partedUs >= foundUs || isOfDifference;
  // While they are in step, the same failure at another time is another one.
  if (alike.some((one) => !isInStep || Math.abs(timeOf(one, other) - foundUs) <= RECORDING_US)) return 'old';
  const hasResult =
    (other.verdict === 'ok' || other.verdict === 'violation') && !isUnexamined(finding.check, other.leftOut);
  return isInStep && hasResult && stallsOf(record, foundUs) === stallsOf(other, foundUs) ? 'new' : undefined;
}

/** The violations of `baseline` that `own` lacks. A difference from the model breaks no promise. */
export const violationsOnlyIn = (baseline: readonly Finding[], own: readonly Finding[]): Finding[] =>
  baseline.filter(
    (one) =>
      one.kind === 'violation' && !isDifference(one) && !own.some((other) => signatureOf(other) === signatureOf(one)),
  );

/** The promises that the baseline has broken while it was in step with the build, which has kept them. */
export const fixedIn = ([own, baseline]: Pair): Finding[] =>
  violationsOnlyIn(baseline.record.findings, own.record.findings).filter(
    (one) => verdictOfPair(one, [baseline, own]) === 'new',
  );

/** What a change does to a run that passes. */
export interface Effect {
  readonly kind: 'identical' | 'timing' | 'behaviour';
  /** Only of behaviour. */
  readonly difference?: PairDifference;
}

/**
 * Even in step, goroutines of one microsecond can run in another order. So a difference is one of behaviour only if it
 * comes back when both builds get other timing from just before it.
 */
export async function effectOf(pair: Pair, runs: PairedRuns): Promise<Effect> {
  const views = viewsOf(pair);
  const parting = partingOf(views);
  const viewsWith = async (options: RunView['options']): Promise<Views> => [
    (await runs.onBuild(options)).view,
    (await runs.onBaseline(options)).view,
  ];
  let difference = differenceOf(views);
  if (difference === undefined && isSameForClients(views)) return {kind: 'identical'};
  // The next look at the databases may come when the members have long had other entries.
  const storedAtUs = difference === undefined && parting?.isAtDatabase ? parting.atUs + COMMIT_US : undefined;
  if (storedAtUs !== undefined) difference = differenceOf(await viewsWith({storedAtUs, untilUs: storedAtUs + 1}));
  // A fault or the client's timeout cuts off a response that is only late. Experiments find a request that hangs.
  if (difference === undefined || lacksResponse(difference) || isOfTiming(difference)) return {kind: 'timing'};
  const {kind, sinceUs, atUs} = difference;
  const fromUs = Math.max(0, Math.min(sinceUs, parting?.atUs ?? sinceUs) - 1);
  // A database is read again at the same time, whatever made the first run read it.
  const readUs = isOfDatabase(difference) ? atUs + (storedAtUs === undefined ? COMMIT_US : 0) : undefined;
  for (const salt of CONFIRMATIONS) {
    const again = await viewsWith({future: {fromUs, salt}, storedAtUs: readUs, untilUs: atUs + AFTERWARDS_US});
    if (!differencesOf(again).some((one) => one.kind === kind)) return {kind: 'timing'};
  }
  return {kind: 'behaviour', difference};
}
