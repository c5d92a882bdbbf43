// commands/upgrade/fleet/fleet-page.ts: the page of many clusters.
// Guarantee: it is made from the documents that the clusters' texts are made from, so it omits none of their warnings.
import {CODE_VERSION} from '../../../base/code-version.ts';
import {counted} from '../../../reports/format.ts';
import type {Cell, PageBlock, PageSection, UpgradePage} from '../../../reports/upgrade/upgrade-page.ts';
import type {AnswerDocument, AnswerSection} from '../document/document.ts';
import {counts, itemText} from '../document/gate-section.ts';
import type {GateItem} from '../gate-result.ts';
import {pageBlock} from '../page/page-data.ts';
import {counting, countsText, type FleetRow, namesIn, RESULTS, resultOfFleet} from './fleet-report.ts';

export interface ClusterOnPage {
  readonly row: FleetRow;
  /** With each stop. */
  readonly route: readonly string[];
  /** Undefined: it was not examined. */
  readonly document?: AnswerDocument | undefined;
  /** How to begin the upgrade, or why there are no steps. */
  readonly firstStep?: string | undefined;
}

const sentencesOf = (items: readonly GateItem[]): string => [...new Set(items.map(({text}) => `${text}.`))].join(' ');

const cellsOf = ({row, route, document}: ClusterOnPage): Cell[] => [
  {text: row.name, section: hasNothingToSay({row, route, document}) ? undefined : row.name},
  {text: route.join(' → ') || 'unknown'},
  {text: RESULTS[row.result].words, tone: RESULTS[row.result].tone},
  {text: namesIn(row), note: sentencesOf(counting(row)) || undefined},
  {text: sentencesOf(row.items.filter((item) => !counts(item)))},
];

const blocksOf = ({title, blocks}: AnswerSection): PageBlock[] => [
  ...(title === undefined ? [] : [{kind: 'paragraph', label: title, text: ''} as const]),
  ...blocks.map(pageBlock),
];

function sectionOf({row, document, firstStep}: ClusterOnPage, hrefOf: (path: string) => string): PageSection {
  const linkTo = (text: string, path: string | undefined): PageBlock[] =>
    path === undefined ? [] : [{kind: 'paragraph', text, href: hrefOf(path)}];
  const items = document === undefined ? counting(row).map(itemText) : row.remarks;
  return {
    title: row.name,
    blocks: [
      {kind: 'paragraph', text: row.headline},
      {kind: 'bullets', items},
      ...(firstStep === undefined ? [] : [{kind: 'paragraph', label: 'First step', text: firstStep} as const]),
      ...linkTo('The script', row.script),
      ...(document?.sections ?? []).flatMap(blocksOf),
      ...linkTo('This answer as text', row.answerPath),
    ],
  };
}

const hasNothingToSay = ({row, document}: ClusterOnPage): boolean =>
  row.result === 'up-to-date' && row.remarks.length === 0 && document?.sections.length === 0;

/** `notes`: sentences about the call as a whole. `hrefOf`: makes a path relative to the page. */
export function fleetPage(
  clusters: readonly ClusterOnPage[],
  notes: readonly string[],
  hrefOf: (path: string) => string,
): UpgradePage {
  const rows = clusters.map(({row}) => row);
  const result = resultOfFleet(rows);
  const head = ['cluster', 'route', 'result', 'because of', 'notices'];
  return {
    path: counted(rows.length, 'cluster'),
    verdict: result,
    condition: '',
    tone: RESULTS[result].tone,
    summary: [`${countsText(rows)}.`, ...notes].map((text) => ({kind: 'paragraph', text})),
    routes: [],
    sections: [
      {title: 'All clusters', blocks: [{kind: 'table', head, rows: clusters.map(cellsOf)}]},
      ...clusters.filter((one) => !hasNothingToSay(one)).map((one) => sectionOf(one, hrefOf)),
    ],
    scope: [],
    codeVersion: CODE_VERSION,
  };
}
