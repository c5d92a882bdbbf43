// reports/page/campaign.ts: the page of many runs: a table by scenario, failures in groups, marks.
import type {VerdictKind} from '../../history/verdict.ts';
import {
  type CampaignScenario,
  type CampaignSummary,
  campaignTotal,
  groupFailures,
  groupName,
  moreFailuresText,
  splitMarks,
} from '../campaign-page.ts';
import {counted, grouped, longDuration} from '../format.ts';
import {appElement, commandLine, h, readData} from './dom.ts';
import {VERDICT_SIGNS} from './header.ts';

/** Number of runs of a group that are listed; the others are folded. */
const RUNS_SHOWN = 5;

const VERDICT_WORDS = {
  ok: 'ok',
  violation: 'violation',
  error: 'etcdsim failed in some runs',
  unknown: 'no verdict in some runs',
} as const;

const summary = readData<CampaignSummary>();
const total = campaignTotal(summary.scenarios);
const verdict = verdictOf(total);

appElement().append(
  h(
    'header',
    {class: 'top'},
    h('span', {class: `badge ${verdict}`}, `${VERDICT_SIGNS[verdict]} ${VERDICT_WORDS[verdict]}`),
    h('h1', {}, `${counted(total.runs, 'run')} of ${counted(summary.scenarios.length, 'scenario')}`),
    commandLine(summary.startedWith),
  ),
  scenarioTable(summary.scenarios, total),
  failures(summary),
  marks(summary),
  h('footer', {class: 'muted'}, `etcdsim ${summary.codeVersion ?? ''}`),
);

/** The same order as verdictOfAll() of history/verdict.ts. */
function verdictOf({violations, errors, unknown}: CampaignScenario): VerdictKind {
  if (violations > 0) return 'violation';
  if (errors > 0) return 'error';
  return unknown > 0 ? 'unknown' : 'ok';
}

function scenarioTable(rows: readonly CampaignScenario[], sum: CampaignScenario): HTMLElement {
  const cell = (count: number, className = '') =>
    h('td', {class: `number ${count === 0 ? 'zero' : className}`}, grouped(count));
  const hasAccepted = (sum.accepted ?? 0) > 0;
  const line = (row: CampaignScenario, isSum: boolean) =>
    h(
      'tr',
      {class: isSum ? 'sum' : ''},
      h('th', {scope: 'row'}, row.scenario),
      h('td', {class: 'share'}, share(row)),
      cell(row.runs),
      cell(row.ok),
      cell(row.violations, 'violation'),
      hasAccepted && cell(row.accepted ?? 0),
      cell(row.errors, 'error'),
      cell(row.unknown, 'unknown'),
      cell(row.operationCount),
      cell(row.eventCount ?? 0),
      h('td', {class: 'number'}, longDuration(row.simulatedUs)),
      cell(row.leaderChangeCount),
      h('td', {class: 'number'}, longDuration(row.leaderlessUs)),
      cell(row.rejectedCount),
    );
  const heads = [
    'scenario',
    '',
    'runs',
    'ok',
    'violations',
    ...(hasAccepted ? ['accepted'] : []),
    'errors',
    'unknown',
    'operations',
    'events',
    'virtual time',
    'leader changes',
    'without leader',
    'rejected',
  ];
  return h(
    'section',
    {class: 'card'},
    h(
      'table',
      {},
      h(
        'thead',
        {},
        h('tr', {}, ...heads.map((name, at) => h('th', {class: at < 2 ? '' : 'number', scope: 'col'}, name))),
      ),
      h('tbody', {}, ...rows.map((row) => line(row, false)), line(sum, true)),
    ),
  );
}

/** Verdicts of a scenario's runs as parts of one bar, with the numbers next to it. */
function share({runs, ok, violations, errors, unknown}: CampaignScenario): HTMLElement {
  const part = (count: number, name: string) =>
    count > 0 &&
    h('span', {
      class: name,
      style: `flex-grow:${count}`,
      title: `${grouped(count)} of ${counted(runs, 'run')}: ${name}`,
    });
  return h(
    'div',
    {class: 'bar', 'aria-hidden': 'true'},
    part(violations, 'violation'),
    part(errors, 'error'),
    part(unknown, 'unknown'),
    part(ok, 'ok'),
  );
}

function failures({failures: all, moreFailureCount = 0, explanations = {}}: CampaignSummary): HTMLElement {
  if (all.length === 0) return h('section', {class: 'card pad'}, h('p', {}, 'No run has findings.'));
  const groups = groupFailures(all).map(({title, failures: runs}) => {
    const items = runs.map(({scenario, seed, message, reproduce, page}) =>
      h(
        'li',
        {class: 'run'},
        page === undefined ? h('b', {}, `${scenario} seed ${seed}`) : h('a', {href: page}, `${scenario} seed ${seed}`),
        h('span', {}, message),
        commandLine(reproduce),
      ),
    );
    const rest = items.slice(RUNS_SHOWN);
    const explained = explanations[title];
    return h(
      'section',
      {class: 'card pad group'},
      h(
        'h2',
        {},
        h('span', {class: 'check'}, groupName(title, explained)),
        ' ',
        h('span', {class: 'muted'}, counted(runs.length, 'run')),
      ),
      explained?.title !== undefined &&
        h(
          'p',
          {},
          `${explained.title}. `,
          explained.page !== undefined && h('a', {href: explained.page}, 'Why it failed'),
        ),
      h('ol', {}, ...items.slice(0, RUNS_SHOWN)),
      rest.length > 0 &&
        h('details', {}, h('summary', {}, `${counted(rest.length, 'run')} more`), h('ol', {}, ...rest)),
    );
  });
  return h(
    'div',
    {class: 'groups'},
    h('h2', {}, `${counted(all.length, 'failure')} in ${counted(groups.length, 'group')}`),
    ...groups,
    moreFailureCount > 0 && h('p', {class: 'muted'}, moreFailuresText(moreFailureCount)),
  );
}

function marks({marks: all}: CampaignSummary): HTMLElement {
  const {never, hit} = splitMarks(all);
  return h(
    'section',
    {class: 'card pad'},
    h('h2', {}, never.length === 0 ? 'Every mark was hit' : `Marks never hit: ${never.length}`),
    never.length > 0 &&
      h('p', {class: 'muted'}, 'Places in the code that no run of this campaign reached, so they were not tested.'),
    never.length > 0 && h('ul', {class: 'never'}, ...never.map((name) => h('li', {}, name))),
    h(
      'details',
      {},
      h('summary', {}, `${counted(hit.length, 'mark')} hit`),
      h(
        'table',
        {},
        h(
          'tbody',
          {},
          ...hit.map(([name, count]) =>
            h('tr', {}, h('td', {}, name), h('td', {class: 'number mono'}, grouped(count))),
          ),
        ),
      ),
    ),
  );
}
