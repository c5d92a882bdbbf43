// reports/page/serve-command.ts: the command that lets etcdctl or Delve look at the members at the moment under the pointer, or else at that of the selection.
import {exactSeconds} from '../format.ts';
import {commandLine, h} from './dom.ts';
import {operationFacts} from './operation-facts.ts';
import type {RunPage} from './run-page.ts';
import {type Selection, timeOf} from './store.ts';

interface Pointed {
  readonly element: HTMLElement;
  timeAt(clientX: number): number;
}

/** None if the run cannot be replayed. */
export function serveCommand(page: RunPage, chart: Pointed): HTMLElement[] {
  const {head, store} = page;
  const {atMoment} = head;
  if (atMoment === undefined) return [];
  const line = commandLine('');
  const show = (us: number | undefined): void => {
    if (us === undefined) return;
    const time = exactSeconds(Math.round(Math.min(Math.max(1, us), head.simulatedUs))).replace(' ', '');
    line.querySelector('code')?.replaceChildren(`${atMoment.command} ${time}`);
  };
  const showSelected = () => show(selectedUs(page, store.choice.selection));
  chart.element.addEventListener('pointermove', ({clientX}) => show(chart.timeAt(clientX)));
  // The way to the button leads over other moments.
  chart.element.addEventListener('pointerleave', showSelected);
  store.listen((choice, before) => {
    if (choice.selection !== before.selection) showSelected();
  });
  show(head.simulatedUs);
  const label = h('span', {class: 'muted'}, `${atMoment.purpose} (a click keeps it):`);
  return [h('div', {class: 'serve-command'}, label, line)];
}

function selectedUs(page: RunPage, selection: Selection): number | undefined {
  const {head} = page;
  switch (selection.kind) {
    case 'operation': {
      const {callUs, returnUs} = operationFacts(page, selection.operation);
      return Math.max(callUs, returnUs);
    }
    case 'fault':
      return head.faults[selection.fault]?.fromUs;
    case 'step':
      return head.steps[selection.step]?.fromUs;
    case 'event':
      return head.members[selection.member]?.events[selection.event]?.atUs;
    default:
      return timeOf(head, selection);
  }
}
