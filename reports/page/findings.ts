// reports/page/findings.ts: the list of findings; selecting one moves the picture to it.
import {counted, exactSeconds} from '../format.ts';
import type {FindingView} from '../run/view-types.ts';
import {h} from './dom.ts';
import type {RunPage} from './run-page.ts';
import type {Selection} from './store.ts';

const SIGNS = {violation: '✗', unknown: '?', error: '!'} as const;

/** Selects a finding: its time range, its first operation, its first order. */
export function goToFinding({head, store, camera}: RunPage, index: number): void {
  const finding = head.findings[index];
  if (finding === undefined) return;
  const [operation] = finding.operations;
  store.change({
    finding: index,
    order: 0,
    selection: operation === undefined ? memberOf(finding) : {kind: 'operation', operation},
  });
  camera.show(finding.focus);
  if (operation !== undefined) camera.reveal(operation);
}

/** The member that a finding without operations names, at the time of the finding. */
const memberOf = ({member, atUs}: FindingView): Selection =>
  member === undefined || atUs === undefined ? {kind: 'none'} : {kind: 'member', member, atUs};

/** The next or the previous finding; wraps around at the ends. */
export function stepFinding(page: RunPage, step: 1 | -1): void {
  const {length} = page.head.findings;
  if (length === 0) return;
  const {finding} = page.store.choice;
  const from = finding ?? (step === 1 ? -1 : length);
  goToFinding(page, (from + step + length) % length);
}

export function findingList(page: RunPage): HTMLElement | undefined {
  const {findings, hiddenFindingCount, verdict} = page.head;
  if (findings.length === 0) {
    return verdict === 'ok'
      ? h('p', {class: 'no-findings'}, 'All checks passed, no findings.')
      : h('p', {class: 'no-findings'}, 'The record contains no findings.');
  }
  const items = findings.map((finding, index) =>
    h(
      'li',
      {},
      h(
        'button',
        {type: 'button', class: `finding ${finding.kind}`, click: () => goToFinding(page, index)},
        ...sentence(finding),
      ),
    ),
  );
  page.store.listen(({finding}) => {
    for (const [index, item] of items.entries()) item.classList.toggle('active', index === finding);
  });
  return h(
    'section',
    {class: 'findings', 'aria-label': 'Findings'},
    h('ol', {}, ...items),
    hiddenFindingCount > 0 &&
      h('p', {class: 'muted more'}, `… and ${counted(hiddenFindingCount, 'finding')} more in the run record`),
  );
}

/** Differences and warnings do not change the verdict, so they have lists of their own. */
export const remarkLists = ({head: {differences = [], warnings = []}}: RunPage): HTMLElement[] => [
  ...remarkList(differences, {sign: '≠', name: 'difference', label: 'Differences from the model'}),
  ...remarkList(warnings, {sign: '!', name: 'warning', label: 'Warnings'}),
];

function remarkList(
  remarks: NonNullable<RunPage['head']['warnings']>,
  {sign, name, label}: Readonly<Record<'sign' | 'name' | 'label', string>>,
): HTMLElement[] {
  const items = remarks.map(({atUs, message}) =>
    h(
      'li',
      {},
      h(
        'div',
        {class: 'finding unknown'},
        h('span', {class: 'sign'}, sign),
        h('b', {class: 'check'}, name),
        h('span', {class: 'mono time'}, atUs === undefined ? '' : exactSeconds(atUs)),
        h('span', {class: 'message'}, message),
      ),
    ),
  );
  return items.length === 0 ? [] : [h('section', {class: 'findings', 'aria-label': label}, h('ol', {}, ...items))];
}

function sentence({kind, check, message, atUs, key}: FindingView): Node[] {
  return [
    h('span', {class: 'sign', 'aria-label': kind}, SIGNS[kind]),
    h('b', {class: 'check'}, check),
    h('span', {class: 'mono time'}, atUs === undefined ? '' : exactSeconds(atUs)),
    h('span', {class: 'message'}, message, key === undefined ? '' : ` (key ${key})`),
  ];
}
