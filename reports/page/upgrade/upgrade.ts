// reports/page/upgrade/upgrade.ts: the page of an upgrade: verdict, routes, what the answer says, and the steps.
import type {Cell, PageBlock, PlanLine, PlanPart, UpgradePage} from '../../upgrade/upgrade-page.ts';
import {typedLine} from '../../upgrade/upgrade-page.ts';
import {appElement, h, readData} from '../dom.ts';
import {drawRoutes} from './routes.ts';

const page = readData<UpgradePage>();
const picture = h('div', {class: 'card routes'});

appElement().append(
  h(
    'main',
    {},
    h('h1', {}, `${page.path}: `, h('span', {class: page.tone}, page.verdict), page.condition),
    h('div', {class: 'summary'}, ...page.summary.map(blockOf)),
    picture,
    ...page.sections.map(({title, blocks}) => section(title, ...blocks.map(blockOf))),
    section(
      'Steps',
      typeof page.steps === 'string' ? h('p', {}, page.steps) : h('ol', {class: 'steps'}, ...page.steps.map(partOf)),
    ),
    h('footer', {class: 'muted'}, ...page.scope.map(blockOf), h('p', {}, `etcdsim ${page.codeVersion}`)),
  ),
);
drawRoutes(picture, page.routes);
addEventListener('resize', () => drawRoutes(picture, page.routes));

function section(title: string, ...children: readonly HTMLElement[]): HTMLElement {
  return h('section', {}, h('h2', {}, title), h('div', {class: 'card'}, ...children));
}

function blockOf(block: PageBlock): HTMLElement {
  switch (block.kind) {
    case 'paragraph': {
      const {label, text, href} = block;
      return h(
        'p',
        {},
        label !== undefined && h('b', {}, `${label}: `),
        ...(href === undefined ? withCode(text) : [h('a', {href}, text)]),
      );
    }
    case 'bullets':
      return h('ul', {}, ...block.items.map((item) => h('li', {}, ...withCode(item))));
    case 'table':
      return h(
        'table',
        {class: block.head.length === 0 ? 'facts' : 'affected'},
        block.head.length > 0 &&
          h('thead', {}, h('tr', {}, ...block.head.map((text) => h('th', {scope: 'col'}, text)))),
        h('tbody', {}, ...block.rows.map((cells) => h('tr', {}, ...cells.map(cellOf)))),
      );
  }
}

/** The terminal has commands and messages between backticks. */
function withCode(text: string): (string | HTMLElement)[] {
  return text.split(/`([^`]+)`/).map((part, i) => (i % 2 === 0 ? part : h('code', {}, part)));
}

function cellOf({text, tone, note}: Cell): HTMLElement {
  return h('td', {class: tone}, text, note !== undefined && h('small', {class: 'muted'}, ` ${note}`));
}

/** Lines for the shell that follow each other are one block, which can be selected and copied. */
function partOf({title, lines}: PlanPart, index: number): HTMLElement {
  const item = h('li', {}, h('h3', {}, `${index}. ${title}`));
  for (const line of lines) {
    if (line.kind === 'prose') item.append(h('p', {}, line.text));
    else {
      if (item.lastElementChild?.tagName !== 'PRE') item.append(h('pre', {class: 'mono'}));
      item.lastElementChild?.append(h('span', {class: classOf(line)}, `${typedLine(line)}\n`));
    }
  }
  return item;
}

function classOf({kind, text}: PlanLine): string {
  if (kind !== 'diff') return kind;
  return text.startsWith('+') ? 'added' : text.startsWith('-') ? 'removed' : 'muted';
}
