// reports/baseline/heads-table.ts: the reviews of many pull requests as one table, in the order in which to read them.

import {rankOfSeverity, SEVERITIES, type Severity} from '../../history/findings/severities.ts';
import type {CampaignReport} from '../campaign/campaign-report.ts';
import {isFailing} from '../campaign/failing.ts';
import {counted} from '../format.ts';
import {clipped} from '../wrap.ts';
import type {CostSummary, ReportedCost} from './cost-summary.ts';
import {costCells, isOpenWarning, savingsOf} from './cost-words.ts';
import {capitalized} from './differential-words.ts';
import {fixLines} from './fixes.ts';
import {failsWithChange, ownTestLines, showsBug} from './own-tests.ts';

/** In the order of the table. */
export const ROW_WORDS = {
  harmful: 'HARMFUL',
  incomplete: 'INCOMPLETE',
  fixes: 'FIXES',
  'not-fixed': 'NOT FIXED',
  cheaper: 'CHEAPER',
  'not-shown': 'NOT SHOWN',
  'no-evidence': 'NO EVIDENCE',
  'not-tested': 'NOT TESTED',
} as const;

export const ROW_VERDICTS = Object.keys(ROW_WORDS) as (keyof typeof ROW_WORDS)[];

/** What a review says about one head. */
export interface Judged {
  readonly verdict: keyof typeof ROW_WORDS;
  /** Of its harm, or of what it fixes. Absent: only a Go test shows that. */
  readonly severity?: Severity | undefined;
  /** Its search for harm has come to a result, or the change has no code. */
  readonly isJudged: boolean;
  /** The most important first. */
  readonly lines: readonly string[];
  /** Heads that share one of these fix the same bug. */
  readonly bugs: readonly string[];
}

export interface HeadRow extends Judged {
  readonly label: string;
  readonly commit: string;
  readonly subject: string;
  /** Its report, or else its log; from the folder of the table. */
  readonly page?: string | undefined;
}

/** Without a campaign, a review has only the first of these. */
export type Review = Pick<CampaignReport, 'outcome' | 'reason' | 'ownTests'> &
  Partial<CampaignReport> & {readonly nothingToTest?: string};

const worstOf = (all: readonly {readonly severity: Severity}[]): Severity | undefined =>
  SEVERITIES.find((one) => all.some(({severity}) => severity === one));

const savingsIn = (cost: Review['cost']): ReportedCost[] => (cost === undefined ? [] : savingsOf(cost));

/** A saving in one action says nothing about the others. */
function uncomparedLines({comparedCount, actionCount = 0}: CostSummary): string[] {
  return comparedCount < actionCount ? [`Costs were compared for only ${comparedCount} of ${actionCount} actions`] : [];
}

function savingText(saving: ReportedCost): string {
  const [action, measure, before, now] = costCells(saving);
  return `Cheaper: ${measure} for ${action}: now ${now}; before, ${before}`;
}

function verdictOf({outcome, nothingToTest, fixed = [], ownTests = [], cost}: Review): Judged['verdict'] {
  const has = (wanted: string): boolean => ownTests.some(({verdict}) => verdict === wanted);
  if (outcome === 'failed') return 'harmful';
  if (fixed.some(({remainsAs}) => remainsAs !== undefined)) return 'incomplete';
  if (fixed.length > 0 || ownTests.some(showsBug)) return 'fixes';
  if (has('fails-on-both')) return 'not-fixed';
  if (savingsIn(cost).length > 0 && cost?.differences.some(isOpenWarning) === false) return 'cheaper';
  // A test that needs the change may be the one that shows the bug, and the others its controls.
  if (has('passes-without') && !has('needs-change') && !has('failed-once-without')) return 'not-shown';
  return outcome === 'passed' && nothingToTest === undefined ? 'no-evidence' : 'not-tested';
}

const TOO_FEW = 'its review has made too few runs; raise --time';

/** `claims`: the issues that it says it fixes. */
export function judged(review: Review, claims: readonly string[]): Judged {
  const {outcome, reason, nothingToTest, causes = [], fixed = [], ownTests, change, cost, failOn = 'new'} = review;
  const verdict = verdictOf(review);
  const harms = causes.filter((cause) => isFailing(cause, {failOn}));
  const changes = change?.differences.filter(({isAccepted}) => !isAccepted) ?? [];
  const warningCount = cost?.differences.filter(isOpenWarning).length ?? 0;
  const isJudged = outcome === 'failed' || outcome === 'passed';
  const doubt =
    nothingToTest ?? reason ?? (outcome === 'not-enough' ? TOO_FEW : `its review has ended as "${outcome}"`);
  const lines = [
    ...harms.map(({title}) => title),
    ...(ownTests?.some(failsWithChange) === true ? ownTestLines(ownTests).slice(0, 1) : []),
    ...fixLines(fixed),
    ...(verdict === 'cheaper' ? [] : ownTestLines(ownTests).slice(0, 1)),
    ...savingsIn(cost).slice(0, 1).map(savingText),
    ...(verdict === 'cheaper' && cost !== undefined ? uncomparedLines(cost) : []),
    ...changes.slice(0, 1).map(({text}) => `${counted(changes.length, 'change')} of behaviour: ${text}`),
    ...(warningCount === 0 ? [] : [`${counted(warningCount, 'warning')} about costs`]),
    ...ownTestLines(ownTests),
    ...(isJudged ? [nothingToTest ?? []].flat().map(capitalized) : [`Harm is not ruled out: ${doubt}`]),
  ];
  const tests = ownTests?.filter(showsBug).map(({folder, name}) => `${folder}: ${name}`) ?? [];
  return {
    verdict,
    isJudged,
    severity: worstOf(verdict === 'harmful' ? harms : fixed),
    lines: [...new Set(lines)],
    bugs: [...new Set([...fixed.map(({name}) => name), ...claims, ...tests])],
  };
}

/** What only a Go test shows may be worse than a minor bug. */
const rankOf = ({severity}: Judged): number =>
  severity === undefined ? rankOfSeverity('minor') - 0.5 : rankOfSeverity(severity);

const placeOf = ({verdict}: Judged): number => ROW_VERDICTS.indexOf(verdict === 'incomplete' ? 'fixes' : verdict);

/** Each group fixes one bug, and stands where its first row would. A harmful row stays among the harmful ones. */
export function groupedRows(rows: readonly HeadRow[]): HeadRow[][] {
  const left = new Set(rows.toSorted((a, b) => placeOf(a) - placeOf(b) || rankOf(a) - rankOf(b)));
  const groups: HeadRow[][] = [];
  for (const first of left) {
    const group = new Set([first]);
    for (const one of group)
      for (const other of left)
        if (sharesBug(one, other) && (other.verdict === 'harmful') === (first.verdict === 'harmful')) group.add(other);
    for (const one of group) left.delete(one);
    groups.push([...group]);
  }
  return groups;
}

const sharesBug = (one: Judged, other: Judged): boolean => one.bugs.some((bug) => other.bugs.includes(bug));

const SUBJECT_LENGTH_MAX = 72;
const LINE_LENGTH_MAX = 200;
const LINES_MAX = 5;

function notesOf(row: HeadRow, rows: readonly HeadRow[]): string[] {
  const others = rows.filter((other) => other !== row && sharesBug(row, other)).map(({label}) => label);
  // The doubt comes last, and must not be cut off.
  const shown =
    row.lines.length > LINES_MAX ? [...row.lines.slice(0, LINES_MAX - 1), ...row.lines.slice(-1)] : row.lines;
  return [...shown, ...(others.length === 0 ? [] : [`For the same bug as ${others.join(', ')}`])].map((line) =>
    clipped(line, LINE_LENGTH_MAX),
  );
}

/** For the terminal. */
export function tableLines(rows: readonly HeadRow[]): string[] {
  const widthOf = (texts: readonly string[]): number => Math.max(0, ...texts.map(({length}) => length));
  const cellsOf = ({verdict, severity, label}: HeadRow): string[] => [ROW_WORDS[verdict], severity ?? '', label];
  const widths = [0, 1, 2].map((at) => widthOf(rows.map((row) => cellsOf(row)[at] ?? '')));
  return groupedRows(rows)
    .flat()
    .flatMap((row) => {
      const cells = cellsOf(row).map((cell, at) => cell.padEnd(widths[at] ?? 0));
      const first = [...cells.filter(Boolean), clipped(row.subject, SUBJECT_LENGTH_MAX)].join('  ');
      return [first.trimEnd(), ...notesOf(row, rows).map((line) => `    ${line}`)];
    });
}

/** `escaped`: makes a text safe for a cell. */
export function tableMarkdown(rows: readonly HeadRow[], escaped: (text: string) => string): string[] {
  const lineOf = (row: HeadRow): string => {
    const {verdict, severity = '', label, subject, page} = row;
    const name = page === undefined ? escaped(label) : `[${escaped(label)}](${page})`;
    const cells = [ROW_WORDS[verdict], severity, name, escaped(subject), notesOf(row, rows).map(escaped).join('<br>')];
    return `| ${cells.join(' | ')} |`;
  };
  return [
    '| result | severity | change | subject | evidence |',
    '|---|---|---|---|---|',
    ...groupedRows(rows).flat().map(lineOf),
  ];
}

export function tableSummary(rows: readonly HeadRow[]): string {
  const counts = ROW_VERDICTS.flatMap((verdict) => {
    const count = rows.filter((row) => row.verdict === verdict).length;
    return count === 0 ? [] : [`${count} ${ROW_WORDS[verdict].toLowerCase()}`];
  });
  return [counted(rows.length, 'change'), counts.join(', ')].filter(Boolean).join(': ');
}
