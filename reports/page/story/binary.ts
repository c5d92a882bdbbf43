// reports/page/story/binary.ts: what only the failure of a binary has: Go stacks, changed functions, and the members' logs.
import {counted} from '../../format.ts';
import type {Story, StoryFrame} from '../../story/story.ts';
import type {StoryLinks} from '../../story/story-page.ts';
import {CHANGED_TITLE} from '../../story/story-text.ts';
import {h} from '../dom.ts';

export const frameList = (frames: readonly StoryFrame[]): HTMLElement =>
  h(
    'ul',
    {class: 'stack'},
    ...frames.map(({name, file, line, isChanged}) =>
      h(
        'li',
        {},
        h('code', {}, name),
        ' ',
        h('span', {class: 'muted'}, `${file}:${line}`),
        isChanged === true && h('strong', {}, ' changed'),
      ),
    ),
  );

export function changedList({binary}: Story): HTMLElement | undefined {
  const {changed = []} = binary ?? {};
  return changed.length === 0
    ? undefined
    : h('section', {class: 'card'}, h('h2', {}, CHANGED_TITLE), frameList(changed));
}

/** The stack of a crash stands at its event, and that of a hang or a leak has none. */
export function stackList({lead, events}: Story): HTMLElement | undefined {
  const [innermost] = lead?.stack ?? [];
  const isShown = events.some(({stack = []}) => stack.some(({name}) => name === innermost?.name));
  return lead?.stack === undefined || isShown
    ? undefined
    : h('section', {class: 'card'}, h('h2', {}, 'Stack'), frameList(lead.stack));
}

export function logList({logs}: StoryLinks): HTMLElement | undefined {
  if (logs === undefined) return undefined;
  const parts = logs.map(({member, href, lines, lineCount}) =>
    h(
      'details',
      {},
      h(
        'summary',
        {},
        `${member}: ${lines.length < lineCount ? `the last ${lines.length} of ` : ''}${counted(lineCount, 'line')}`,
      ),
      h('a', {href}, 'the whole file'),
      h('pre', {tabindex: 0}, lines.join('\n')),
    ),
  );
  return h('section', {class: 'card logs'}, h('h2', {}, 'Logs of the members'), ...parts);
}
