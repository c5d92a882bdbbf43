// reports/page/campaign-causes.ts: the causes on the page of a campaign. Each is one low row, so that ten fit on a screen.

import {listedName} from '../../base/case-path.ts';
import {regressionText} from '../campaign/age-words.ts';
import type {CampaignReport, Night, ReportedCause, ReportedSymptom} from '../campaign/campaign-report.ts';
import {
  buildsText,
  commandsOf,
  dotted,
  foldedText,
  labelText,
  nightLines,
  nightsText,
  rateText,
  shareText,
  smallText,
  smallTitle,
} from '../campaign/cause-words.ts';
import {nameText} from '../campaign/named.ts';
import {sortedCauses, statusWord, tagOf} from '../campaign/words.ts';
import {counted} from '../format.ts';
import {requestText, stackLines, whereText} from '../story/lead-text.ts';
import {causeFilter} from './campaign-filter.ts';
import {BOTH_BUILDS, link, runList} from './campaign-links.ts';
import {nightBars} from './campaign-nights.ts';
import {commandLine, h} from './dom.ts';
import {issueLink} from './issue-link.ts';

/** So few causes leave room for their details. */
const UNFOLDED_MAX = 2;

/** Fewer causes are seen at a glance. */
const FILTERED_MIN = 5;

export function causeList(report: CampaignReport): HTMLElement {
  const rows = sortedCauses(report).map((cause) => ({cause, element: causeRow(cause, report)}));
  return h(
    'section',
    {class: 'card', 'aria-label': 'Causes'},
    rows.length >= FILTERED_MIN && causeFilter(rows),
    ...rows.map(({element}) => element),
  );
}

const note = (text: string): HTMLElement | false => text !== '' && h('p', {class: 'note'}, text);

/** The numbers of etcd's issues, and the user's own link. */
function withLinks(text: string, {link: own, knownBug}: ReportedCause): (string | Node)[] {
  return text.split(/(?<= )(https?:\S+|(?:etcd )?#\d+)/).map((part) => {
    if (part === own) return h('a', {href: own, rel: 'noreferrer'}, own);
    const id = /^(?:etcd )?#(\d+)$/.exec(part)?.[1];
    return id !== undefined && knownBug?.ids.includes(id) === true ? issueLink(id) : part;
  });
}

function causeRow(cause: ReportedCause, report: CampaignReport): HTMLElement {
  const {page, title, severity} = cause;
  const scenarios = cause.withheld === undefined ? cause.scenarios : [];
  const where =
    scenarios.length > 1 ? counted(scenarios.length, 'scenario') : scenarios[0] && listedName(scenarios[0].scenario);
  return h(
    'article',
    {class: 'cause'},
    h('span', {class: `tag ${tagOf(cause)}`}, statusWord(cause, report)),
    h(
      'div',
      {class: 'what'},
      h('span', {class: `severity ${severity}`}, severity),
      h('h3', {}, link(page, title)),
      note(dotted(regressionText(cause), cause.conditions ?? '')),
      h(
        'p',
        {class: 'note'},
        ...withLinks(dotted(whereText(cause), labelText(cause), buildsText(cause, report)), cause),
      ),
    ),
    h('div', {class: 'count'}, h('b', {}, rateText(cause, report)), where !== undefined && note(`in ${where}`)),
    report.nights.length > 1 && causeHistory(cause, report),
    h(
      'details',
      report.causes.length <= UNFOLDED_MAX ? {open: ''} : {},
      h('summary', {}, 'details'),
      causeDetails(cause, report),
    ),
  );
}

function causeHistory(cause: ReportedCause, report: CampaignReport): HTMLElement {
  const countIn = ({causes}: Night): number | undefined =>
    Object.hasOwn(causes, cause.name) ? causes[cause.name] : undefined;
  const text = nightsText(cause, report);
  return h('div', {class: 'history'}, text !== '' && nightBars(report, countIn, 'failed run'), note(text));
}

const foldedLines = (summary: string, lines: readonly string[]): HTMLElement =>
  h('details', {}, h('summary', {}, summary), h('pre', {}, lines.join('\n')));

const symptomList = (symptoms: readonly ReportedSymptom[]): HTMLElement =>
  h(
    'ul',
    {class: 'runs'},
    ...symptoms.map((one) =>
      h('li', {}, link(one.page, one.title), note(dotted(nameText(one), counted(one.runCount, 'run')))),
    ),
  );

function causeDetails(cause: ReportedCause, report: CampaignReport): HTMLElement {
  const {small, bothBuilds, binary, scenarios, runs = []} = cause;
  const size = smallText(cause);
  const nights = nightLines(cause, report);
  return h(
    'div',
    {class: 'more'},
    note(dotted(requestText(cause), cause.variations ?? '')),
    note(foldedText(cause)),
    cause.stack && h('pre', {}, stackLines(cause).join('\n')),
    cause.symptoms && symptomList(cause.symptoms),
    h(
      'p',
      {class: 'note'},
      'Name: ',
      h('code', {}, nameText(cause)),
      small && ' · ',
      small && link(small.path, smallTitle(cause)),
      size && `: ${size}`,
      bothBuilds && ' · ',
      bothBuilds && link(bothBuilds, BOTH_BUILDS),
      scenarios.length > 1 && ` · ${shareText(cause, report)}`,
    ),
    ...commandsOf(cause).map(commandLine),
    binary && foldedLines('Show the events and actions', binary.events),
    cause.events && foldedLines('Show the events', cause.events),
    nights.length > 1 && foldedLines(`Show ${nights.length} nights`, nights),
    runs.length > 0 && runList(runs),
  );
}
