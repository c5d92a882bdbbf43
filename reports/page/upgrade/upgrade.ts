// reports/page/upgrade/upgrade.ts: the page of an upgrade: verdict, routes, what the answer says, and the steps.
import type {UpgradePage} from '../../upgrade/upgrade-page.ts';
import {blockOf, section} from '../answer/blocks.ts';
import {stepsOf} from '../answer/steps.ts';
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
    page.routes.length > 0 && picture,
    ...page.sections.map(({title, blocks}) => section(title, ...blocks.map(blockOf))),
    page.steps !== undefined && section('Steps', stepsOf(page.steps, page.download)),
    h('footer', {class: 'muted'}, ...page.scope.map(blockOf), h('p', {}, `etcdsim ${page.codeVersion}`)),
  ),
);
if (page.routes.length > 0) {
  drawRoutes(picture, page.routes);
  addEventListener('resize', () => drawRoutes(picture, page.routes));
}
