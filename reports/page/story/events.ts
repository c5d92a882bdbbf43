// reports/page/story/events.ts: "What happened": the numbered events in words. They are also the text alternative of the picture.

import {decimalsFor, secondsText} from '../../story/picture/seconds.ts';
import {h} from '../dom.ts';
import {frameList} from './binary.ts';
import {textNodes} from './text.ts';
import type {View} from './view.ts';

export function eventList(view: View): HTMLElement {
  const {events, harmsClients} = view.story;
  const decimals = decimalsFor(events.map(({atUs}) => atUs));
  const items = events.map(({atUs, text, isBad, stack}, index) =>
    h(
      'li',
      {class: isBad ? 'bad' : '', mouseenter: () => view.choose(index)},
      h(
        'button',
        {type: 'button', click: () => view.choose(index), focus: () => view.choose(index)},
        h('span', {class: 'number', 'aria-hidden': 'true'}, String(index + 1)),
        h('time', {}, secondsText(atUs, decimals)),
        h('span', {class: 'text'}, ...textNodes(text)),
      ),
      stack && frameList(stack),
    ),
  );
  view.follow(({event}) => {
    for (const [index, item] of items.entries()) {
      const isShown = index === event;
      item.classList.toggle('active', isShown);
      if (isShown) item.firstElementChild?.setAttribute('aria-current', 'step');
      else item.firstElementChild?.removeAttribute('aria-current');
    }
  });
  return h(
    'section',
    {class: 'card events', 'aria-labelledby': 'events-title'},
    h('h2', {id: 'events-title'}, 'What happened'),
    h('ol', {id: 'events', role: 'list'}, ...items),
    !harmsClients && h('p', {class: 'harmless'}, 'No client was harmed in the runs that were tried.'),
  );
}
