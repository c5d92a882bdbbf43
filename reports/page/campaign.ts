// reports/page/campaign.ts: the page of a campaign: what changed, the nights, what ran, and whether it can be trusted.

import {changeAdvice, changeCounts, changeWithLine} from '../baseline/baseline-words.ts';
import type {
  CampaignReport,
  ChangeSummary,
  ReportedCause,
  ReportedRun,
  ReportedScenario,
} from '../campaign/campaign-report.ts';
import {nameText} from '../campaign/named.ts';
import type {TrustRow} from '../campaign/trust-row.ts';
import {
  causeText,
  contextParts,
  dayText,
  firstLine,
  OUTCOME_WORDS,
  reasonText,
  runCountOf,
  shareText,
  smallText,
  sortedCauses,
  statusWord,
  tagOf,
  totalOf,
  trustRows,
} from '../campaign/words.ts';
import {counted, grouped} from '../format.ts';
import {costList} from './campaign-cost.ts';
import {nightBars, nightsChart} from './campaign-nights.ts';
import {appElement, commandLine, h, readData} from './dom.ts';

/** With more scenarios, the rest is folded. */
const SCENARIOS_SHOWN = 8;
const BOTH_BUILDS = 'both builds side by side';

const report = readData<CampaignReport>();
const hasNights = report.nights.length > 1;

appElement().append(
  h(
    'main',
    {},
    header(),
    report.causes.length > 0 &&
      h('section', {class: 'card', 'aria-label': 'Causes'}, ...sortedCauses(report).map(causeRow)),
    report.change !== undefined && section('What the change does', changeList(report.change)),
    report.cost !== undefined && section('Cost', costList(report.cost)),
    hasNights && section('Nights', nightsChart(report)),
    h('div', {class: 'columns'}, section('What ran', scenarioTable()), section('Can it be trusted?', trustList())),
    h('footer', {}, commandLine(report.command)),
  ),
);

function section(title: string, content: HTMLElement): HTMLElement {
  return h('section', {}, h('h2', {}, title), h('div', {class: 'card'}, content));
}

function header(): HTMLElement {
  const {outcome, date} = report;
  const newCount = report.causes.filter((cause) => tagOf(cause) === 'new').length;
  const isNews = outcome === 'failed' && date !== undefined && newCount > 0;
  const tone = outcome === 'passed' ? 'good' : outcome === 'failed' ? 'bad' : 'warn';
  const [lead, rest] = isNews
    ? [counted(newCount, 'new cause'), `in ${counted(totalOf(report, 'runCount'), 'run')}`]
    : [OUTCOME_WORDS[outcome], reasonText(report)];
  return h(
    'header',
    {},
    h('h1', {}, h('span', {class: tone}, lead), ` ${rest}`),
    h('p', {}, [...(isNews ? [firstLine(report)] : []), ...contextParts(report)].join(' · ')),
  );
}

/** A link to a file of the folder. Whatever the path is, it names no other host and no script. */
function link(path: string | undefined, text: string): HTMLElement {
  if (path === undefined) return h('span', {}, text);
  const parts = path.replace(/\p{Cs}/gu, '\ufffd').split('/');
  return h('a', {href: parts.filter(Boolean).map(encodeURIComponent).join('/')}, text);
}

function causeRow(cause: ReportedCause): HTMLElement {
  const {status, small, command, binary, runs = []} = cause;
  const size = smallText(cause);
  const share = shareText(cause, report) || (status === 'resolved' ? '' : 'tonight');
  return h(
    'article',
    {class: 'cause'},
    h('span', {class: `tag ${tagOf(cause)}`}, statusWord(cause, report)),
    h(
      'div',
      {class: 'what'},
      h('h3', {}, link(cause.page, cause.title)),
      h('p', {class: 'note'}, causeText(cause, report)),
      h(
        'p',
        {class: 'note'},
        'Name: ',
        h('code', {}, nameText(cause)),
        small && ' · ',
        small && link(small.path, 'minimal reproduction'),
        size && `: ${size}`,
        cause.bothBuilds && ' · ',
        cause.bothBuilds && link(cause.bothBuilds, BOTH_BUILDS),
      ),
    ),
    h('div', {class: 'count'}, h('b', {}, counted(runCountOf(cause), 'run')), h('p', {class: 'note'}, share)),
    hasNights && causeHistory(cause),
    (command !== undefined || runs.length > 0) &&
      h(
        'div',
        {class: 'more'},
        binary && h('pre', {tabindex: 0}, binary.events.join('\n')),
        command !== undefined && commandLine(command),
        binary?.debug !== undefined && commandLine(binary.debug),
        binary?.bisect !== undefined && commandLine(binary.bisect),
        runs.length > 0 && runList(runs),
      ),
  );
}

function causeHistory({name, status}: ReportedCause): HTMLElement {
  const countIn = ({causes}: CampaignReport['nights'][number]) =>
    Object.hasOwn(causes, name) ? causes[name] : undefined;
  const seen = report.nights.filter((night) => countIn(night) !== undefined);
  const last = seen.at(-1);
  const note =
    status === 'new'
      ? 'first seen tonight'
      : status === 'resolved' && last !== undefined
        ? `last seen ${dayText(last.date, report.date)}`
        : `seen in ${seen.length} of ${counted(report.nights.length, 'night')}`;
  return h('div', {class: 'history'}, nightBars(report, countIn, 'failed run'), h('p', {class: 'note'}, note));
}

function runList(runs: readonly ReportedRun[]): HTMLElement {
  const items = runs.map(({scenario, seed, message, command, page}) =>
    h('li', {}, link(page, `${scenario} seed ${seed}`), message && `: ${message}`, command && commandLine(command)),
  );
  return h('details', {}, h('summary', {}, `Show ${counted(runs.length, 'run')}`), h('ul', {class: 'runs'}, ...items));
}

function changeList(change: ChangeSummary): HTMLElement {
  const kinds = change.differences.map((one) =>
    h(
      'li',
      {},
      changeWithLine(one),
      h(
        'p',
        {class: 'note'},
        changeAdvice(one),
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
  const button = h('button', {type: 'button', class: 'all', click: showAll}, `Show all ${rows.length} scenarios`);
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
    h('th', {scope: 'row'}, scenario, others.length > 0 && h('p', {class: 'note warn'}, others.join(', '))),
    h('td', {class: `number ${runCount === 0 ? 'bad' : ''}`}, grouped(runCount)),
    h('td', {class: `number ${violationCount > 0 ? 'bad' : 'good'}`}, runCount === 0 ? '' : grouped(violationCount)),
    bars && h('td', {class: 'number ran'}, bars),
  );
}

function trustList(): HTMLElement {
  const row = ({label, text, tone, items = []}: TrustRow) =>
    h(
      'div',
      {},
      h('dt', {}, label),
      h('dd', {class: tone}, text),
      items.length > 0 &&
        h(
          'dd',
          {class: 'wide'},
          h('details', {}, h('summary', {}, 'list'), h('ul', {}, ...items.map((item) => h('li', {}, item)))),
        ),
    );
  const {undecidedRuns = []} = report.trust;
  return h(
    'dl',
    {class: 'trust'},
    ...trustRows(report).map(row),
    undecidedRuns.length > 0 &&
      h(
        'div',
        {},
        h('dt', {}, 'runs with an error or without a verdict'),
        h('dd', {class: 'wide'}, runList(undecidedRuns)),
      ),
  );
}
