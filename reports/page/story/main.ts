// reports/page/story/main.ts: the page of a failure: reads its data and assembles the parts.

import {unpackStory} from '../../story/picture/packed-story.ts';
import type {StoryPageData} from '../../story/story-page.ts';
import {appElement, h, readData} from '../dom.ts';
import {actionList} from './actions.ts';
import {changedList, logList, stackList} from './binary.ts';
import {eventList} from './events.ts';
import {guarantee, lastLines, programOutput, storyFooter, variantTable} from './explanation.ts';
import {storyHeader} from './header.ts';
import {listenToKeys, spokenLook} from './keyboard.ts';
import {memberTable} from './members.ts';
import {Picture} from './picture.ts';
import {View} from './view.ts';

const {story: packed, links} = readData<StoryPageData>();
const story = unpackStory(packed);
const view = new View(story);
const picture = new Picture(view);
appElement().append(
  storyHeader(story, links),
  h(
    'main',
    {},
    picture.element,
    h('div', {class: 'side'}, eventList(view), stackList(story), changedList(story), guarantee(story)),
    h(
      'div',
      {class: 'below'},
      lastLines(story),
      programOutput(story),
      actionList(view),
      memberTable(view),
      variantTable(story),
    ),
    logList(links),
  ),
  storyFooter(story, links),
  spokenLook(view),
);
listenToKeys(view);
picture.start();
