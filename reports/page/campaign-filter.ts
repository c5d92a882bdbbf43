// reports/page/campaign-filter.ts: shows only the causes of some severities or of one component, or those that contain a text.
import {SEVERITIES} from '../../history/findings/severities.ts';
import type {ReportedCause} from '../campaign/campaign-report.ts';
import {counted} from '../format.ts';
import {h} from './dom.ts';

export interface FilteredRow {
  readonly cause: ReportedCause;
  readonly element: HTMLElement;
}

export function causeFilter(rows: readonly FilteredRow[]): HTMLElement {
  const present = SEVERITIES.filter((severity) => rows.some(({cause}) => cause.severity === severity));
  const boxes = new Map(present.map((severity) => [severity, h('input', {type: 'checkbox', checked: ''})]));
  const search = h('input', {type: 'search', placeholder: 'request, file, number…', 'aria-label': 'Filter by text'});
  const components = [...new Set(rows.flatMap(({cause}) => cause.component ?? []))].sort();
  const options = components.map((one) => h('option', {value: one}, one));
  const component = h('select', {'aria-label': 'Component'}, h('option', {value: ''}, 'all components'), ...options);
  const count = h('span', {class: 'note', role: 'status'});
  const update = (): void => {
    const words = search.value.toLowerCase().split(/\s+/);
    for (const {cause, element} of rows) {
      const text = (element.textContent ?? '').toLowerCase();
      const isChosen = boxes.get(cause.severity)?.checked === true && ['', cause.component].includes(component.value);
      element.hidden = !isChosen || !words.every((word) => text.includes(word));
    }
    const shownCount = rows.filter(({element}) => !element.hidden).length;
    count.textContent = shownCount === rows.length ? '' : `${shownCount} of ${counted(rows.length, 'cause')}`;
  };
  const labels = [...boxes].map(([severity, box]) =>
    h('label', {}, box, ` ${severity} (${rows.filter(({cause}) => cause.severity === severity).length})`),
  );
  const bar = h('div', {class: 'filter', role: 'search'}, ...labels, components.length > 1 && component, search, count);
  bar.addEventListener('input', update);
  return bar;
}
