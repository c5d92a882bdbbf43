// reports/page/story/explanation.ts: the rule that was broken, who is affected, what makes the run pass, and links.

import {isOnlyExpected, promiseOf} from '../../guarantees.ts';
import {
  changeText,
  isNewInBinary,
  modelLines,
  REPORT_PRIVATELY,
  secondNote,
  unknownText,
} from '../../story/cause-text.ts';
import {isReduced, type Story, type Variant} from '../../story/story.ts';
import type {StoryLinks} from '../../story/story-page.ts';
import {lastLinesTitle, OUTPUT_TITLE, OWN_ASSERTION, WARNING_TITLE} from '../../story/story-text.ts';
import {commandLine, h} from '../dom.ts';
import {issueLink} from '../issue-link.ts';
import {quotedNodes} from './text.ts';

/** What etcd guarantees, and what to do about a known bug. */
export function guarantee(story: Story): HTMLElement | undefined {
  const {guarantee: rule, cause, second, binary} = story;
  if (cause.kind === 'program') return warningList(story);
  const notes = [
    rule.check === 'expectation'
      ? note('What was expected', OWN_ASSERTION)
      : note(
          isOnlyExpected(rule.check) ? 'What was expected' : `What ${promiseOf(rule.check)}`,
          rule.text,
          h('span', {class: 'muted'}, `${rule.source}. Check: `, h('code', {}, rule.check)),
        ),
  ];
  if (second !== undefined) notes.push(note(...secondNote(second)));
  const isProven = cause.certainty === 'proven';
  if (binary?.model !== undefined) notes.push(note('On the model', modelLines(story).join(' ')));
  if (isNewInBinary(story)) notes.push(note('What to do', REPORT_PRIVATELY));
  if (cause.kind === 'new' && binary === undefined) notes.push(note('Root cause unknown', unknownText(cause)));
  if (cause.kind === 'later-release' && cause.change !== undefined)
    notes.push(note(`${isProven ? 'Fixed' : 'Possibly fixed'} in ${cause.release}`, `by ${changeText(cause.change)}`));
  if (cause.kind === 'known-bug') {
    const ids = cause.ids.flatMap((id, index) => [index === 0 ? '' : ', ', issueLink(id)]);
    notes.push(
      note(
        isProven ? (cause.isByDesign === true ? 'By design' : 'Known bug') : 'Possibly a known bug',
        cause.title,
        h('span', {}, ...ids),
      ),
      ...(cause.doubt === undefined ? [] : [note('No proof', cause.doubt)]),
      note('Who is affected', cause.affects),
      note('What to do', cause.workaround),
    );
  }
  if (cause.kind === 'defect') notes.push(note('Deliberate defect', cause.summary, h('code', {}, cause.name)));
  return h('section', {class: 'card notes', 'aria-label': 'Background'}, h('dl', {}, ...notes.flat()));
}

function warningList({warnings = []}: Story): HTMLElement | undefined {
  if (warnings.length === 0) return undefined;
  const notes = warnings.flatMap(({rule, message}) => note(WARNING_TITLE, message, h('code', {}, rule)));
  return h('section', {class: 'card notes', 'aria-label': 'Warnings'}, h('dl', {}, ...notes));
}

function note(title: string, text: string, source?: Node): [HTMLElement, HTMLElement] {
  return [
    h('dt', {}, title),
    h(
      'dd',
      {},
      ...quotedNodes(`${text.slice(0, 1).toUpperCase()}${text.slice(1)}${/[.?!]$/.test(text) ? '' : '.'} `),
      source,
    ),
  ];
}

export function programOutput({output = []}: Story): HTMLElement | undefined {
  if (output.length === 0) return undefined;
  const text = h('pre', {tabindex: 0}, output.join('\n'));
  return h('section', {class: 'card logs'}, h('details', {open: ''}, h('summary', {}, OUTPUT_TITLE), text));
}

export function lastLines({lastLines: log}: Story): HTMLElement | undefined {
  if (log === undefined) return undefined;
  const text = h('pre', {}, ...log.lines.map((line) => h('span', {}, `${line}\n`)));
  return h(
    'section',
    {class: 'card logs last-lines'},
    h('details', {open: ''}, h('summary', {}, lastLinesTitle(log.member)), text),
  );
}

/** The same run with one change. */
export function variantTable({variants}: Story): HTMLElement | undefined {
  // The unchanged run alone says nothing about what makes it pass.
  if (variants.length < 2) return undefined;
  return h(
    'section',
    {class: 'card variants', 'aria-labelledby': 'variants-title'},
    h('h2', {id: 'variants-title'}, 'What makes it pass'),
    h(
      'table',
      {},
      h(
        'thead',
        {},
        h(
          'tr',
          {},
          h('th', {scope: 'col'}, 'the same run, but…'),
          h('th', {scope: 'col', colspan: 2}, 'fails'),
          h('th', {}),
        ),
      ),
      h('tbody', {}, ...variants.map(variantRow)),
    ),
  );
}

function variantRow({change, failed, runs, note: proof}: Variant): HTMLElement {
  const share = runs === 0 ? 0 : (100 * failed) / runs;
  return h(
    'tr',
    {},
    h('th', {scope: 'row'}, change),
    h('td', {class: failed === 0 ? 'passes' : 'fails'}, `${failed} of ${runs} seeds`),
    h('td', {class: 'share', 'aria-hidden': 'true'}, h('i', {}, h('b', {style: `width: ${share}%`}))),
    h('td', {class: 'muted'}, proof),
  );
}

const OTHER_RUN =
  'This page tells of the shrunk run. The original run has more actions and another timing, so it can show the same failure with other requests, keys and times.';

export function storyFooter(story: Story, {places, trace, debug, report, fix, bisect}: StoryLinks): HTMLElement {
  const {run} = story;
  return h(
    'footer',
    {},
    h('p', {}, ...places.flatMap(({label, href}, index) => [index === 0 ? '' : ' · ', h('a', {href}, label)])),
    isReduced(story) && h('p', {}, OTHER_RUN),
    h('div', {class: 'again'}, 'Original run:', commandLine(run.command)),
    trace !== undefined && h('div', {class: 'again'}, 'Trace of the reproduction:', commandLine(trace)),
    debug !== undefined && h('div', {class: 'again'}, 'Open it in Delve:', commandLine(debug)),
    report !== undefined && h('div', {class: 'again'}, 'Write a report for etcd:', commandLine(report)),
    fix !== undefined && h('div', {class: 'again'}, 'Try a fix:', commandLine(fix)),
    bisect !== undefined && h('div', {class: 'again'}, 'For git bisect run:', commandLine(bisect)),
    h('p', {}, 'etcdsim ', run.codeVersion, ' · digest of the original run ', h('code', {}, run.digest)),
  );
}
