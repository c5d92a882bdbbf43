// commands/upgrade/fleet/fleet-report.ts: the answers for many clusters as one table, one page and one file of JUnit.
import {CODE_VERSION} from '../../../base/code-version.ts';
import {groupBy} from '../../../base/group-by.ts';
import {printable} from '../../../base/printable.ts';
import {counted, listed} from '../../../reports/format.ts';
import {type JunitProblem, xmlOf} from '../../../reports/junit-xml.ts';
import type {PageSection, Tone, UpgradePage} from '../../../reports/upgrade/upgrade-page.ts';
import {wrapped} from '../../../reports/wrap.ts';
import {itemText} from '../document/gate-section.ts';
import type {Gate, GateItem, GateResult} from '../gate-result.ts';

export interface FleetRow extends Gate {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  /** The first line of its answer, and the other sentences of the verdict. */
  readonly headline: string;
  readonly remarks: readonly string[];
  /** The file with its whole answer, and its script. */
  readonly answerPath?: string | undefined;
  readonly script?: string | undefined;
}

/** The worst first. */
const RESULTS: Readonly<Record<GateResult, {readonly words: string; readonly tone: Tone}>> = {
  failed: {words: 'failed', tone: 'bad'},
  undecided: {words: 'undecided', tone: 'open'},
  accepted: {words: 'accepted', tone: 'good'},
  passed: {words: 'no problem found', tone: 'good'},
  'up-to-date': {words: 'up to date', tone: 'good'},
};

export type FleetResult = 'failed' | 'undecided' | 'passed';

export const resultOfFleet = (rows: readonly FleetRow[]): FleetResult =>
  (['failed', 'undecided'] as const).find((worst) => rows.some(({result}) => result === worst)) ?? 'passed';

function countsText(rows: readonly FleetRow[]): string {
  const byResult = groupBy(rows, ({result}): string => result);
  const counts = Object.entries(RESULTS).flatMap(([result, {words}]) => {
    const count = byResult.get(result)?.length;
    return count === undefined ? [] : [`${count} ${result === 'passed' ? 'with ' : ''}${words}`];
  });
  return `${counted(rows.length, 'cluster')}: ${counts.join(', ')}`;
}

const counting = ({items}: FleetRow): GateItem[] => items.filter(({fails, isAccepted}) => fails || isAccepted);
const routeOf = ({from, to}: FleetRow, arrow: string): string => (from === to ? from : `${from} ${arrow} ${to}`);

function namesIn(row: FleetRow): string {
  const shown = counting(row).filter(({isAccepted}) => !isAccepted || row.result !== 'failed');
  return [...new Set(shown.map(({name}) => name ?? 'needs a repair'))].join(', ');
}

/** What a cluster that is not simply green has to say. */
const detailsOf = (row: FleetRow): string[] => [
  ...new Set([...(row.result === 'undecided' ? [row.headline, ...row.remarks] : []), ...counting(row).map(itemText)]),
];

/** Clusters of one kind have the same details, which stand once. */
function detailLines(rows: readonly FleetRow[]): string[] {
  const withDetails = rows.filter((row) => detailsOf(row).length > 0);
  return [...groupBy(withDetails, (row) => detailsOf(row).join('\n'))].flatMap(([details, same]) => [
    '',
    ...wrapped(printable(`${listed(same.map(({name}) => name))}:`)),
    ...details.split('\n').flatMap((text) => wrapped(text, '  - ')),
  ]);
}

export function fleetLines(rows: readonly FleetRow[]): string[] {
  const cells = [
    ['cluster', 'route', 'result', 'because of'],
    ...rows.map((row) => [printable(row.name), routeOf(row, '->'), RESULTS[row.result].words, namesIn(row)]),
  ];
  const widths = [0, 1, 2].map((column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  return [
    `${resultOfFleet(rows).toUpperCase()}  ${countsText(rows)}`,
    '',
    ...cells.map((row) => `  ${row.map((text, column) => text.padEnd(widths[column] ?? 0)).join('   ')}`.trimEnd()),
    ...detailLines(rows),
  ];
}

/** `hrefOf`: makes a path relative to the page. */
export function fleetPage(rows: readonly FleetRow[], hrefOf: (path: string) => string): UpgradePage {
  const result = resultOfFleet(rows);
  const cellsOf = (row: FleetRow) => [
    {text: row.name},
    {text: routeOf(row, '→')},
    {text: RESULTS[row.result].words, tone: RESULTS[row.result].tone},
    {text: namesIn(row)},
  ];
  const linkTo = (text: string, path: string | undefined): PageSection['blocks'] =>
    path === undefined ? [] : [{kind: 'paragraph', text, href: hrefOf(path)}];
  const sectionOf = (row: FleetRow): PageSection => ({
    title: row.name,
    blocks: [
      {kind: 'paragraph', text: row.headline},
      {kind: 'bullets', items: [...row.remarks, ...counting(row).map(itemText)]},
      ...linkTo('The whole answer', row.answerPath),
      ...linkTo('The script', row.script),
    ],
  });
  const table = {kind: 'table', head: ['cluster', 'route', 'result', 'because of'], rows: rows.map(cellsOf)} as const;
  return {
    path: counted(rows.length, 'cluster'),
    verdict: result,
    condition: '',
    tone: RESULTS[result].tone,
    summary: [{kind: 'paragraph', text: `${countsText(rows)}.`}],
    routes: [],
    sections: [
      {title: 'All clusters', blocks: [table]},
      ...rows.filter((row) => row.result !== 'up-to-date').map(sectionOf),
    ],
    scope: [{kind: 'paragraph', text: 'The whole answer of each cluster says what was tried, and what was not.'}],
    codeVersion: CODE_VERSION,
  };
}

function problemOf(row: FleetRow): JunitProblem | undefined {
  const {result, headline, remarks} = row;
  if (result === 'passed' || result === 'up-to-date') return undefined;
  const element = ({failed: 'failure', undecided: 'error', accepted: 'skipped'} as const)[result];
  return {element, type: result, message: headline, text: [...remarks, ...counting(row).map(itemText)].join('\n')};
}

/** One test for each cluster. The file is green exactly if the job passes. */
export function fleetJunit(rows: readonly FleetRow[]): string {
  const tests = rows.map((row) => ({name: row.name, problem: problemOf(row)}));
  return xmlOf([{name: 'upgrade', className: 'etcdsim.upgrade', tests}]);
}
