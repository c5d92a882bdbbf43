// commands/upgrade/fleet/fleet-report.ts: the answers for many clusters as one table and one file of JUnit.
import {printable} from '../../../base/printable.ts';
import {counted, listed} from '../../../reports/format.ts';
import {type JunitProblem, xmlOf} from '../../../reports/junit-xml.ts';
import type {Tone} from '../../../reports/upgrade/upgrade-page.ts';
import {wrapped} from '../../../reports/wrap.ts';
import {counts, itemText} from '../document/gate-section.ts';
import type {Gate, GateItem, GateResult} from '../gate-result.ts';

export interface FleetRow extends Gate {
  readonly name: string;
  /** Undefined: it was not examined. */
  readonly from: string | undefined;
  readonly to: string | undefined;
  /** The first line of its answer, and the other sentences of the verdict. */
  readonly headline: string;
  readonly remarks: readonly string[];
  /** The file with its whole answer, and its script. */
  readonly answerPath?: string | undefined;
  readonly script?: string | undefined;
}

/** The worst first. */
export const RESULTS: Readonly<Record<GateResult, {readonly words: string; readonly tone: Tone}>> = {
  failed: {words: 'failed', tone: 'bad'},
  undecided: {words: 'undecided', tone: 'open'},
  accepted: {words: 'accepted', tone: 'open'},
  passed: {words: 'no problem found', tone: 'good'},
  'same-release': {words: 'same release', tone: 'good'},
  'up-to-date': {words: 'up to date', tone: 'good'},
};

export type FleetResult = 'failed' | 'undecided' | 'passed';

export const resultOfFleet = (rows: readonly FleetRow[]): FleetResult =>
  (['failed', 'undecided'] as const).find((worst) => rows.some(({result}) => result === worst)) ?? 'passed';

export function countsText(rows: readonly FleetRow[]): string {
  const byResult = Map.groupBy(rows, ({result}): string => result);
  const texts = Object.entries(RESULTS).flatMap(([result, {words}]) => {
    const count = byResult.get(result)?.length;
    return count === undefined
      ? []
      : [`${count} ${{passed: 'with ', 'same-release': 'on the '}[result] ?? ''}${words}`];
  });
  return `${counted(rows.length, 'cluster')}: ${texts.join(', ')}`;
}

export const counting = ({items}: FleetRow): GateItem[] => items.filter(counts);
const routeOf = ({from = 'unknown', to = from}: FleetRow): string => (from === to ? from : `${from} -> ${to}`);

export function namesIn(row: FleetRow): string {
  const shown = counting(row).filter(({isAccepted}) => !isAccepted || row.result !== 'failed');
  return [...new Set(shown.map(({name}) => name ?? 'needs a repair'))].join(', ');
}

/** What a cluster that is not simply green has to say. */
const detailsOf = (row: FleetRow): string[] => [
  ...new Set([
    ...(row.result === 'undecided' && row.from !== undefined ? [row.headline, ...row.remarks] : []).filter(
      (text) => text !== `UNDECIDED  ${routeOf(row)}` && !row.items.some((item) => text.includes(item.text)),
    ),
    ...counting(row).map(itemText),
  ]),
];

/** Clusters of one kind have the same details, which stand once. */
function detailLines(rows: readonly FleetRow[]): string[] {
  const withDetails = rows.filter((row) => detailsOf(row).length > 0);
  return [...Map.groupBy(withDetails, (row) => detailsOf(row).join('\n'))].flatMap(([details, same]) => [
    '',
    ...wrapped(printable(`${listed(same.map(({name}) => name))}:`)),
    ...details.split('\n').flatMap((text) => wrapped(text, '  - ')),
  ]);
}

export function fleetLines(rows: readonly FleetRow[]): string[] {
  const cells = [
    ['cluster', 'route', 'result', 'because of'],
    ...rows.map((row) => [printable(row.name), routeOf(row), RESULTS[row.result].words, namesIn(row)]),
  ];
  const widths = [0, 1, 2].map((column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  return [
    `${resultOfFleet(rows).toUpperCase()}  ${countsText(rows)}`,
    '',
    ...cells.map((row) => `  ${row.map((text, column) => text.padEnd(widths[column] ?? 0)).join('   ')}`.trimEnd()),
    ...detailLines(rows),
  ];
}

function problemOf(row: FleetRow): JunitProblem | undefined {
  const {result, headline, remarks} = row;
  if (result === 'passed' || result === 'up-to-date' || result === 'same-release') return undefined;
  const element = ({failed: 'failure', undecided: 'error', accepted: 'skipped'} as const)[result];
  return {element, type: result, message: headline, text: [...remarks, ...counting(row).map(itemText)].join('\n')};
}

/** One test for each cluster. The file is green exactly if the job passes. */
export function fleetJunit(rows: readonly FleetRow[]): string {
  const tests = rows.map((row) => ({name: row.name, problem: problemOf(row)}));
  return xmlOf([{name: 'upgrade', className: 'etcdsim.upgrade', tests}]);
}
