// reports/page/story/keyboard.ts: the digits choose events, the arrow keys move the cursor; screen readers say where it is.

import {decimalsFor, secondsText} from '../../story/picture/seconds.ts';
import {plain} from '../../story/story.ts';
import {h} from '../dom.ts';
import type {View} from './view.ts';

/** A key has one digit. The arrows reach the later events. */
export const KEYED_EVENTS_MAX = 9;

export function listenToKeys(view: View): void {
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const isStep = event.key === 'ArrowLeft' || event.key === 'ArrowRight';
    if (isStep) view.step(event.key === 'ArrowRight' ? 1 : -1);
    else if (/^[1-9]$/.test(event.key)) view.choose(Number(event.key) - 1);
    else return;
    event.preventDefault();
  });
}

/** A live region: time and event, after a key or a click. The mouse changes them too often. */
export function spokenLook(view: View): HTMLElement {
  const {events} = view.story;
  const decimals = decimalsFor(events.map(({atUs}) => atUs));
  const region = h('div', {class: 'visually-hidden', role: 'status', 'aria-live': 'polite'});
  view.follow(({atUs, event, isChosen}) => {
    if (!isChosen) return;
    const chosen = event === undefined ? undefined : events[event];
    const words = chosen === undefined || event === undefined ? '' : `: event ${event + 1}, ${plain(chosen.text)}`;
    region.textContent = `${secondsText(atUs, decimals)}${words}`;
  });
  return region;
}
