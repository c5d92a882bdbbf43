// reports/page/campaign-filter.ts: sorts the causes, and shows only those of some severities, of one component, or with a text.
import {SEVERITIES} from '../../history/findings/severities.ts';
import type {ReportedCause} from '../campaign/campaign-report.ts';
import {counted} from '../format.ts';
import {stackLines} from '../story/lead-text.ts';
import {h} from './dom.ts';

export interface FilteredRow {
  readonly cause: ReportedCause;
  readonly element: HTMLElement;
}

/** Commands and folded lists have words of other causes and of paths, which the reader does not see. */
const searchedText = ({cause, element}: FilteredRow): string =>
  [
    element.querySelector('.tag')?.textContent,
    element.querySelector('.what')?.textContent,
    cause.name,
    cause.request,
    ...stackLines(cause),
  ]
    .join('\n')
    .toLowerCase();

const runCountOf = ({cause}: FilteredRow): number => cause.scenarios.reduce((sum, {runCount}) => sum + runCount, 0);

/** Rows that an order does not tell apart stay as in the report. */
const ORDERS: Readonly<Record<string, (a: FilteredRow, b: FilteredRow) => number>> = {
  'by status': () => 0,
  'by severity': (a, b) => SEVERITIES.indexOf(a.cause.severity) - SEVERITIES.indexOf(b.cause.severity),
  'by failed runs': (a, b) => runCountOf(b) - runCountOf(a),
};

export function causeFilter(rows: readonly FilteredRow[]): HTMLElement {
  const present = SEVERITIES.filter((severity) => rows.some(({cause}) => cause.severity === severity));
  const boxes = new Map(present.map((severity) => [severity, h('input', {type: 'checkbox', checked: ''})]));
  const search = h('input', {type: 'search', placeholder: 'request, file, number…', 'aria-label': 'Filter by text'});
  const components = [...new Set(rows.flatMap(({cause}) => cause.component ?? []))].sort();
  const options = components.map((one) => h('option', {value: one}, one));
  const component = h('select', {'aria-label': 'Component'}, h('option', {value: ''}, 'all components'), ...options);
  const order = h(
    'select',
    {'aria-label': 'Order'},
    ...Object.keys(ORDERS).map((one) => h('option', {value: one}, one)),
  );
  const count = h('span', {class: 'note', role: 'status'});
  const update = (): void => {
    const words = search.value.toLowerCase().split(/\s+/);
    bar.after(...rows.toSorted(ORDERS[order.value]).map(({element}) => element));
    for (const row of rows) {
      const {cause, element} = row;
      const text = searchedText(row);
      const isChosen = boxes.get(cause.severity)?.checked === true && ['', cause.component].includes(component.value);
      element.hidden = !isChosen || !words.every((word) => text.includes(word));
    }
    const shownCount = rows.filter(({element}) => !element.hidden).length;
    count.textContent = shownCount === rows.length ? '' : `${shownCount} of ${counted(rows.length, 'cause')}`;
  };
  const labels = [...boxes].map(([severity, box]) =>
    h('label', {}, box, ` ${severity} (${rows.filter(({cause}) => cause.severity === severity).length})`),
  );
  const bar = h(
    'div',
    {class: 'filter', role: 'search'},
    ...labels,
    components.length > 1 && component,
    order,
    search,
    count,
  );
  bar.addEventListener('input', update);
  // After Back, a browser restores the controls without an event of theirs.
  addEventListener('pageshow', () => setTimeout(update));
  return bar;
}
