// reports/page/answer/blocks.ts: the sections, paragraphs, lists and tables of an answer.
import type {Cell, PageBlock} from '../../upgrade/upgrade-page.ts';
import {h} from '../dom.ts';

export function section(title: string, ...children: readonly HTMLElement[]): HTMLElement {
  return h('section', {id: title}, h('h2', {}, title), h('div', {class: 'card'}, ...children));
}

export function blockOf(block: PageBlock): HTMLElement {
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
        'div',
        {class: 'scrolls'},
        h(
          'table',
          {class: block.head.length === 0 ? 'facts' : 'affected'},
          block.head.length > 0 &&
            h('thead', {}, h('tr', {}, ...block.head.map((text) => h('th', {scope: 'col'}, text)))),
          h('tbody', {}, ...block.rows.map((cells) => h('tr', {}, ...cells.map(cellOf)))),
        ),
      );
  }
}

/** Only etcd's own pages: any other URL is the user's text, such as that of a member. */
const LINK = /(https:\/\/(?:etcd\.io|github\.com\/etcd-io)\/[\w./#-]*[\w/])/;

const withLinks = (text: string): (string | HTMLElement)[] =>
  text.split(LINK).map((part, i) => (i % 2 === 0 ? part : h('a', {href: part}, part)));

/** The terminal has commands and messages between backticks. */
export function withCode(text: string): (string | HTMLElement)[] {
  return text.split(/`([^`]+)`/).flatMap((part, i) => (i % 2 === 0 ? withLinks(part) : [h('code', {}, part)]));
}

function cellOf({text, tone, note, section: title}: Cell): HTMLElement {
  const content =
    title === undefined ? withCode(text) : [h('a', {href: `#${encodeURIComponent(title.toWellFormed())}`}, text)];
  return h('td', {class: tone}, ...content, note !== undefined && h('small', {class: 'muted'}, ' ', ...withCode(note)));
}
