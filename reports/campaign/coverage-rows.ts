// reports/campaign/coverage-rows.ts: what a campaign has reached, in words.

import {counted, grouped} from '../format.ts';
import type {
  BranchesOfPackage,
  CampaignReport,
  ChangedLines,
  Coverage,
  CoveredFunctions,
  ReportedLine,
} from './campaign-report.ts';
import type {TrustRow} from './trust-row.ts';

const NAMES_SHOWN = 5;

const executed = ({count, neverRan}: CoveredFunctions): string =>
  `${grouped(count - neverRan.length)} of ${grouped(count)}`;

function someOf(names: readonly string[]): string {
  const more = names.length > NAMES_SHOWN ? ` and ${grouped(names.length - NAMES_SHOWN)} more` : '';
  return `${names.slice(0, NAMES_SHOWN).join(', ')}${more}`;
}

/** A pass says nothing about a changed function that never ran, so the terminal and the job summary have this line. */
export function changedText({changed}: Coverage): string | undefined {
  if (changed === undefined) return undefined;
  const {neverRan: missed, notMeasured, movedCount = 0} = changed;
  return [
    executed(changed),
    ...(missed.length === 0 ? [] : [`not executed: ${someOf(missed)}`]),
    ...(notMeasured.length === 0 ? [] : [`not measured, in Go's own library or in assembly: ${someOf(notMeasured)}`]),
    ...(movedCount === 0 ? [] : [`in ${counted(movedCount, 'other function')}, only offsets have moved`]),
  ].join('; ');
}

/** Changed lines of one function that never ran, with no changed line between them that did. */
export interface MissedRange extends Pick<ReportedLine, 'file' | 'function'> {
  readonly first: number;
  last: number;
}

/** A longer gap between two changed lines probably has code that was not changed, and that may have run. */
const GAP_LINES_MAX = 2;

export function missedRanges(lines: readonly ReportedLine[]): MissedRange[] {
  const ranges: MissedRange[] = [];
  let open: MissedRange | undefined;
  for (const {file, line, function: name, hasRun} of lines) {
    if (hasRun) open = undefined;
    else if (open?.file === file && open.function === name && line - open.last <= GAP_LINES_MAX + 1) open.last = line;
    else {
      open = {file, function: name, first: line, last: line};
      ranges.push(open);
    }
  }
  return ranges;
}

const placeOf = ({file, first, last}: MissedRange): string => `${file}:${first}${last === first ? '' : `-${last}`}`;

export const missedText = (range: MissedRange): string => `${placeOf(range)} in ${range.function}`;

export interface BranchCounts {
  readonly count: number;
  readonly ranCount: number;
}

/** Undefined: no changed line is tracked. */
export function changedBranchesIn(changed: ChangedLines | undefined): BranchCounts | undefined {
  const branches = changed?.lines.filter(({beginsBranch}) => beginsBranch === true) ?? [];
  if (branches.length === 0) return undefined;
  return {count: branches.length, ranCount: branches.filter(({hasRun}) => hasRun).length};
}

const changedBranchesText = ({count, ranCount}: BranchCounts): string =>
  `${grouped(ranCount)} of ${counted(count, 'changed branch', 'changed branches')} ran`;

type Covered = Pick<CampaignReport['trust'], 'changedLines' | 'coverage'>;

/** The changed functions for which no changed line stands, as those of a dependency. Undefined: there are none. */
export function changedFunctionsIn({coverage}: Covered): BranchCounts | undefined {
  const {count = 0, neverRan = []} = coverage?.changed?.withoutLines ?? {};
  return count === 0 ? undefined : {count, ranCount: count - neverRan.length};
}

/** How much of the change has run, for the first line of a review. */
export function changedPartsTexts(trust: Covered): string[] {
  const [branches, functions] = [changedBranchesIn(trust.changedLines), changedFunctionsIn(trust)];
  const where = branches === undefined ? '' : ' of dependencies';
  return [
    branches && changedBranchesText(branches),
    functions && `${grouped(functions.ranCount)} of ${counted(functions.count, 'changed function')}${where} ran`,
  ].filter((text) => text !== undefined);
}

/** A function of which no changed line has run stands for all of them, and comes first. `short`: for a place. */
export function neverRanIn({changedLines, coverage}: Covered, short: (place: string) => string): string[] {
  const lines = changedLines?.lines ?? [];
  const isWhole = (range: MissedRange): boolean => !lines.some((one) => one.function === range.function && one.hasRun);
  const {whole = [], parts = []} = Object.groupBy(missedRanges(lines), (range) => (isWhole(range) ? 'whole' : 'parts'));
  const ofParts = [...Map.groupBy(parts, (range) => range.function)].map(
    ([name, own]) =>
      `${name} at ${short(placeOf(own[0] as MissedRange))}${own.length > 1 ? ` (${own.length} places)` : ''}`,
  );
  return [
    ...new Set(whole.map((range) => range.function)),
    ...ofParts,
    ...(coverage?.changed?.withoutLines?.neverRan ?? []),
  ];
}

export function changedLineRows({lines, warnings}: ChangedLines): TrustRow[] {
  const missed = missedRanges(lines);
  const ran = `${grouped(lines.filter(({hasRun}) => hasRun).length)} of ${grouped(lines.length)}`;
  const text = missed.length === 0 ? ran : `${ran}; never ran: ${someOf(missed.map(placeOf))}`;
  return [
    {
      label: 'changed lines that were executed',
      text: lines.length === 0 ? 'no changed line with code was found in the binary' : text,
      tone: missed.length === 0 && warnings.length === 0 ? 'good' : 'warn',
      isAlwaysShown: true,
      items: missed.map(missedText),
    },
    ...warnings.map((warning) => ({label: 'warning', text: warning, tone: 'warn' as const})),
  ];
}

/** The total, and a line for each package with the functions that never ran. */
export function packageLines({packages}: Coverage): {readonly text: string; readonly items: string[]} {
  const count = packages.reduce((sum, one) => sum + one.count, 0);
  const lineOf = (one: Coverage['packages'][number]): string => {
    const names = one.neverRan.map((name) => name.slice(one.name.length + 1));
    const isListed = names.length > 0 && one.neverRan.length < one.count;
    return `${one.name}: ${executed(one)}${isListed ? `; never ran: ${names.join(', ')}` : ''}`;
  };
  const neverRan = packages.flatMap((one) => one.neverRan);
  return {text: executed({count, neverRan}), items: packages.map(lineOf)};
}

function branchesReached(all: readonly BranchesOfPackage[]): string {
  const count = all.reduce((sum, one) => sum + one.count, 0);
  const reached = count - all.reduce((sum, {notReached}) => sum + notReached.length, 0);
  return `${grouped(reached)} of ${grouped(count)} (${Math.floor((100 * reached) / count)} %)`;
}

/** The total, and a line for each package with the places of the others. */
export function branchRow(packages: readonly BranchesOfPackage[]): TrustRow {
  const lineOf = (one: BranchesOfPackage): string => {
    const byFile = [...Map.groupBy(one.notReached, ({file}) => file)];
    const places = byFile.map(([file, own]) => `${file}:${own.map(({line}) => line).join(', ')}`);
    return `${one.name}: ${branchesReached([one])}${places.length === 0 ? '' : `; not reached: ${places.join('; ')}`}`;
  };
  return {
    label: 'branches of the server and clientv3 that were reached',
    text: branchesReached(packages),
    tone: 'good',
    isAlwaysShown: true,
    items: packages.map(lineOf),
  };
}

export function situationRow(counts: NonNullable<CampaignReport['trust']['situationCounts']>): TrustRow {
  const missed = counts.filter(({count}) => count === 0).map(({name}) => name);
  const reached = `${counts.length - missed.length} of ${counts.length}`;
  return {
    label: 'situations reached',
    text: missed.length === 0 ? reached : `${reached}; none of: ${someOf(missed)}`,
    tone: missed.length === 0 ? 'good' : 'warn',
    items: counts.map(({name, count, runCount}) => `${name}: ${grouped(count)}, in ${counted(runCount, 'run')}`),
  };
}
