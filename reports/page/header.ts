// reports/page/header.ts: what was run, the verdict, and the command that reproduces it.

import {duration, grouped} from '../format.ts';
import type {RunHead} from '../run/view-types.ts';
import {OUTPUT_TITLE} from '../story/story-text.ts';
import {commandLine, h} from './dom.ts';
import {releaseText} from './run-page.ts';

const VERDICT_SIGNS = {ok: '✓', violation: '✗', unknown: '?', error: '!'} as const;
const VERDICT_WORDS = {ok: 'ok', violation: 'violation', unknown: 'no verdict', error: 'etcdsim failed'} as const;

export function header(head: RunHead, operationCount: number): HTMLElement {
  const fact = (name: string, ...value: (Node | string)[]) =>
    h('div', {class: 'fact'}, h('dt', {}, name), h('dd', {}, ...value));
  const words = head.aboutEtcd === undefined ? VERDICT_WORDS[head.verdict] : 'your program failed';
  const outcome = [
    `${grouped(head.okCount)} ok`,
    `${grouped(head.errorCount)} rejected`,
    `${grouped(head.unknownCount)} unknown`,
  ];
  return h(
    'header',
    {class: 'top'},
    h(
      'div',
      {class: 'title-row'},
      h('span', {class: `badge ${head.verdict}`}, `${VERDICT_SIGNS[head.verdict]} ${words}`),
      h('h1', {}, head.scenario, ' ', h('span', {class: 'seed'}, `seed ${head.seed}`)),
      head.plant !== undefined &&
        h('span', {class: 'badge plant', title: 'A deliberate defect was enabled'}, `defect: ${head.plant}`),
      ...explanationLink(),
      commandLine(head.reproduce),
    ),
    h(
      'dl',
      {class: 'facts'},
      fact('etcd', releaseText(head.releases) || '–'),
      fact('members', head.members.map(({name}) => name).join(', ') || '–'),
      fact('operations', grouped(operationCount), h('span', {class: 'muted'}, `  ${outcome.join(' · ')}`)),
      fact('virtual time', duration(head.simulatedUs)),
      fact('events', grouped(head.eventCount)),
      fact('digest', h('code', {}, head.digest)),
      fact('etcdsim', head.codeVersion),
    ),
    plan(head),
    head.aboutEtcd !== undefined && h('p', {class: 'no-findings'}, head.aboutEtcd),
    output(head),
  );
}

/** linkExplanation() in reports/bundle.ts adds the address. */
function explanationLink(): Node[] {
  const href = document.querySelector<HTMLMetaElement>('meta[name="explanation"]')?.content ?? '';
  return href === '' ? [] : [h('a', {class: 'explanation', href}, 'Why it failed')];
}

function output({output: text = '', aboutEtcd}: RunHead): HTMLElement | undefined {
  if (text === '') return undefined;
  const summary = h('summary', {}, h('b', {}, OUTPUT_TITLE));
  return h(
    'details',
    {class: 'plan', ...(aboutEtcd === undefined ? {} : {open: ''})},
    summary,
    h('pre', {class: 'mono', tabindex: 0}, text),
  );
}

function plan({planSummary, plan: json}: RunHead): HTMLElement {
  return h(
    'details',
    {class: 'plan'},
    h(
      'summary',
      {},
      h('b', {}, 'Plan'),
      ' ',
      planSummary.join(' · ') || (Object.keys(json).length === 0 ? 'not in the record' : 'as recorded'),
    ),
    h('pre', {class: 'mono', tabindex: 0}, JSON.stringify(json, null, 2)),
  );
}
