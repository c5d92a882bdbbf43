// reports/page/story/actions.ts: the actions of the reproduction. Choosing one moves the cursor of the picture to it, and the cursor marks one.
import type {TimedAction} from '../../story/story.ts';
import {ACTIONS_TITLE} from '../../story/story-text.ts';
import {h} from '../dom.ts';
import type {Look, View} from './view.ts';

export function actionList(view: View): HTMLElement | undefined {
  const {actions, timedActions = [], events} = view.story;
  if (actions === undefined) return undefined;
  const headCount = actions.length - timedActions.length;
  /** Of several that last at that time, the one that has begun last. */
  const actionAt = (atUs: number): number => {
    const ending = timedActions.findIndex(({fromUs, toUs}) => toUs === atUs && fromUs < toUs);
    return ending >= 0 ? ending : timedActions.findLastIndex(({fromUs}) => fromUs <= atUs);
  };
  const mark = (marked: number): void => {
    for (const [index, row] of rows.entries()) row.setAttribute('aria-current', String(index === marked));
  };
  const choose = ({fromUs, toUs}: TimedAction, index: number): void => {
    const event = events.findLastIndex(({atUs}) => atUs >= fromUs && atUs <= toUs);
    if (event >= 0) view.choose(event);
    else view.pass(fromUs, undefined);
    mark(index);
  };
  const rows = timedActions.map((action, index) =>
    h(
      'button',
      {type: 'button', class: `is-${action.kind}`, click: () => choose(action, index)},
      `${actions[headCount + index]}\n`,
    ),
  );
  view.follow(({atUs}: Look) => mark(actionAt(atUs)));
  const text = h('pre', {}, ...actions.slice(0, headCount).map((line) => h('span', {}, `${line}\n`)), ...rows);
  return h('section', {class: 'card logs actions'}, h('details', {open: ''}, h('summary', {}, ACTIONS_TITLE), text));
}
