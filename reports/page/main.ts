// reports/page/main.ts: the page of a run: reads its data and assembles the parts.
import {matchCount} from '../run/filter.ts';
import {rowIndex} from '../run/marks/operations.ts';
import {decodePageData, type PageData} from '../run/page-data.ts';
import {unpackSteps} from '../run/page-steps.ts';
import {Chart} from './chart.ts';
import {appElement, h, readData} from './dom.ts';
import {findingList, goToFinding, remarkLists} from './findings.ts';
import {header} from './header.ts';
import {keyHelp, listenToKeys} from './keyboard.ts';
import {legend} from './legend.ts';
import {MessageNote} from './message-note.ts';
import {Overview} from './overview.ts';
import type {RunPage} from './run-page.ts';
import {serveCommand} from './serve-command.ts';
import {side} from './side.ts';
import {statistics} from './statistics.ts';
import {Store} from './store.ts';
import {toolbar} from './toolbar.ts';

const data = readData<PageData>();
const {head} = data;
const operations = decodePageData(data);
const store = new Store();
const rows = rowIndex(operations.columns, head.rowCount);
const steps = data.steps && unpackSteps(data.steps);
const chart: Chart = new Chart({head, operations, rows, steps, store}, (band) => {
  overview.follow(band);
  note.follow(band);
});
const page: RunPage = {
  head,
  operations,
  rows,
  steps,
  store,
  camera: chart,
  isShown: (operation) => chart.matches[operation] === 1,
};
const overview = new Overview(head, operations.columns, (band) => chart.showAtOnce(band));

const note = new MessageNote(page);
const picture = h('div', {class: 'picture card'}, chart.element);
picture.prepend(overview.element);
if (operations.columns.count === 0)
  picture.append(h('p', {class: 'muted empty'}, 'This run contains no client operations.'));
picture.append(...serveCommand(page, chart), note.element, legend());
const shownCount = () => matchCount(chart.matches);
const findings = findingList(page);
appElement().append(
  header(head, head.okCount + head.errorCount + head.unknownCount),
  ...(findings === undefined ? [] : [findings]),
  ...remarkLists(page),
  h('main', {}, toolbar(page, shownCount), h('div', {class: 'stage'}, picture, side(page))),
  statistics(page),
  keyHelp(),
);
listenToKeys(page);
chart.start();
// Whoever opens the page of a failed run wants to see the failure.
goToFinding(
  page,
  head.findings.findIndex(({kind}) => kind === head.verdict),
);
if (head.valueSizeMax > 0) {
  appElement().append(
    h(
      'p',
      {class: 'muted cut'},
      `To keep this page small, values are cut at ${head.valueSizeMax} bytes; the run record contains the full values.`,
    ),
  );
}
