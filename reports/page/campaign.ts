// reports/page/campaign.ts: the page of a campaign: what changed, the nights, what ran, and whether it can be trusted.

import {listedName} from '../../base/case-path.ts';
import {changeAdvice, changeCounts, changeFacts, changeWithLine} from '../baseline/baseline-words.ts';
import type {CampaignReport, ChangeSummary, ReportedScenario} from '../campaign/campaign-report.ts';
import type {TrustRow} from '../campaign/trust-row.ts';
import {
  contextParts,
  OUTCOME_WORDS,
  outcomeText,
  remarksOf,
  scenariosText,
  tagOf,
  totalOf,
  trustRows,
} from '../campaign/words.ts';
import {counted, grouped} from '../format.ts';
import {causeList} from './campaign-causes.ts';
import {costList} from './campaign-cost.ts';
import {GAPS_TITLE, gapList, gapRows, isGap} from './campaign-gaps.ts';
import {BOTH_BUILDS, link, runList} from './campaign-links.ts';
import {nightBars, nightsChart} from './campaign-nights.ts';
import {appElement, commandLine, h, readData} from './dom.ts';

/** With more scenarios, the rest is folded. */
const SCENARIOS_SHOWN = 8;

const report = readData<CampaignReport>();
const hasNights = report.nights.length > 1;
const gaps = gapRows(report);

appElement().append(
  h(
    'main',
    {},
    header(),
    report.causes.length > 0 && causeList(report),
    report.change !== undefined && section('What the change does', changeList(report.change)),
    report.cost !== undefined && section('Cost', costList(report.cost)),
    gaps.length > 0 && section(GAPS_TITLE, gapList(gaps), 'not-tested'),
    hasNights && section('Nights', nightsChart(report)),
    h('div', {class: 'columns'}, section('What ran', scenarioTable()), section('Can it be trusted?', trustList())),
    h('footer', {}, commandLine(report.command)),
  ),
);

function section(title: string, content: HTMLElement, id?: string): HTMLElement {
  return h('section', {id}, h('h2', {}, title), h('div', {class: 'card'}, content));
}

function header(): HTMLElement {
  const {outcome, date} = report;
  const newCount = report.causes.filter((cause) => tagOf(cause) === 'new').length;
  const isNews = outcome === 'failed' && date !== undefined && newCount > 0 && report.failOn !== 'regression';
  const tone = outcome === 'passed' ? 'good' : outcome === 'failed' ? 'bad' : 'warn';
  const [lead, rest] = isNews
    ? [counted(newCount, 'new cause'), `in ${counted(totalOf(report, 'runCount'), 'run')}`]
    : [OUTCOME_WORDS[outcome], outcomeText(report)];
  const remarks = [...(isNews ? [`${OUTCOME_WORDS[outcome]}: ${outcomeText(report)}`] : []), ...remarksOf(report)];
  return h(
    'header',
    {},
    h('h1', {}, h('span', {class: tone}, lead), ` ${rest}`),
    remarks.length > 0 && h('p', {}, remarks.join('; ')),
    h('p', {class: 'note'}, contextParts(report).join(' · ')),
    gaps.length > 0 && h('p', {}, h('a', {href: '#not-tested'}, GAPS_TITLE)),
  );
}

function changeList(change: ChangeSummary): HTMLElement {
  const advice = changeAdvice(change);
  const kinds = change.differences.map((one) =>
    h(
      'li',
      {},
      changeWithLine(one),
      h(
        'p',
        {class: 'note'},
        changeFacts(one),
        one.bothBuilds && ' See ',
        one.bothBuilds && link(one.bothBuilds, BOTH_BUILDS),
        one.bothBuilds && '.',
      ),
      one.example.command && commandLine(one.example.command),
    ),
  );
  return h(
    'div',
    {class: 'change'},
    h('p', {}, changeCounts(change)),
    kinds.length > 0 && h('ul', {class: 'runs'}, ...kinds),
    advice !== undefined && h('p', {class: 'note'}, advice),
  );
}

function scenarioTable(): HTMLElement {
  const isPlain = (row: ReportedScenario) =>
    Number(row.runCount > 0 && row.violationCount + row.acceptedCount + row.errorCount + row.unknownCount === 0);
  const rows = report.scenarios.toSorted((a, b) => isPlain(a) - isPlain(b)).map(scenarioRow);
  const heads = ['runs', 'failed', ...(hasNights ? ['by night'] : [])];
  const body = h('tbody', {}, ...rows.slice(0, SCENARIOS_SHOWN));
  const showAll = () => {
    body.append(...rows);
    button.remove();
  };
  const button = h('button', {type: 'button', class: 'all', click: showAll}, `Show all ${scenariosText(report)}`);
  const head = h(
    'tr',
    {},
    h('th', {scope: 'col'}, 'scenario'),
    ...heads.map((name) => h('th', {scope: 'col', class: 'number'}, name)),
  );
  return h('div', {}, h('table', {}, h('thead', {}, head), body), rows.length > SCENARIOS_SHOWN && button);
}

function scenarioRow({scenario, runCount, violationCount, acceptedCount, errorCount, unknownCount}: ReportedScenario) {
  const others = [
    acceptedCount > 0 && `${grouped(acceptedCount)} accepted`,
    errorCount > 0 && counted(errorCount, 'error'),
    unknownCount > 0 && `${grouped(unknownCount)} without a verdict`,
  ].filter(Boolean);
  const bars =
    hasNights &&
    nightBars(
      report,
      ({scenarios = {}}) => (Object.hasOwn(scenarios, scenario) && scenarios[scenario]) || undefined,
      'run',
    );
  return h(
    'tr',
    {},
    h('th', {scope: 'row'}, listedName(scenario), others.length > 0 && h('p', {class: 'note warn'}, others.join(', '))),
    h('td', {class: `number ${runCount === 0 ? 'bad' : ''}`}, grouped(runCount)),
    h('td', {class: `number ${violationCount > 0 ? 'bad' : 'good'}`}, runCount === 0 ? '' : grouped(violationCount)),
    bars && h('td', {class: 'number ran'}, bars),
  );
}

function trustList(): HTMLElement {
  const row = ({label, text, tone}: TrustRow) => h('div', {}, h('dt', {}, label), h('dd', {class: tone}, text));
  const {undecidedRuns = []} = report.trust;
  return h(
    'dl',
    {class: 'trust'},
    ...trustRows(report)
      .filter((one) => !isGap(one))
      .map(row),
    undecidedRuns.length > 0 &&
      h(
        'div',
        {},
        h('dt', {}, 'runs with an error or without a verdict'),
        h('dd', {class: 'wide'}, runList(undecidedRuns)),
      ),
  );
}
