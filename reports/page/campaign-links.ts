// reports/page/campaign-links.ts: links from the page of a campaign to the files and the runs in its folder.
import {listedName} from '../../base/case-path.ts';
import type {ReportedRun} from '../campaign/campaign-report.ts';
import {counted} from '../format.ts';
import {commandLine, h} from './dom.ts';

export const BOTH_BUILDS = 'both builds side by side';

/** Whatever the path is, the link names no other host and no script. */
export function link(path: string | undefined, text: string): HTMLElement {
  if (path === undefined) return h('span', {}, text);
  const parts = path.replace(/\p{Cs}/gu, '\ufffd').split('/');
  return h('a', {href: parts.filter(Boolean).map(encodeURIComponent).join('/')}, text);
}

export function runList(runs: readonly ReportedRun[]): HTMLElement {
  const items = runs.map(({scenario, seed, message, command, page}) =>
    h(
      'li',
      {},
      link(page, `${listedName(scenario)} seed ${seed}`),
      message && `: ${message}`,
      command && commandLine(command),
    ),
  );
  return h('details', {}, h('summary', {}, `Show ${counted(runs.length, 'run')}`), h('ul', {class: 'runs'}, ...items));
}
