// commands/upgrade/page/write-page.ts: `upgrade --out`: writes the page of an answer, and next to it one that explains each problem.

import {basename, dirname, join} from 'node:path';
import {requireFolder, writeText} from '../../../base/host/files.ts';
import {pastedParts} from '../../../deployment/plan/pasted.ts';
import {scriptOf} from '../../../deployment/plan/script.ts';
import {renderUpgradePage} from '../../../reports/bundle.ts';
import {renderStoryPage} from '../../../reports/story/story-page.ts';
import type {PageBlock} from '../../../reports/upgrade/upgrade-page.ts';
import type {Problem, UpgradeAnswer} from '../answer.ts';
import {upgradeLines} from '../answer-text.ts';
import type {AnswerDocument} from '../document/document.ts';
import {planOf, runbookIn} from '../plan/plan-of.ts';
import {failureStory} from './failure-story.ts';
import {upgradePage} from './page-data.ts';

/** `out` is the page or its folder. Throws InputError if nothing can be written there. */
export function pagePath(out: string, name = 'upgrade.html'): string {
  const path = /\.html?$/i.test(out) ? out : join(out, name);
  requireFolder(dirname(path), '--out');
  return path;
}

/** `real`: what --rehearse has printed. */
export async function writePage(
  path: string,
  answer: UpgradeAnswer,
  document: AnswerDocument,
  real: readonly string[] = [],
): Promise<void> {
  const failures: (PageBlock | undefined)[] = [];
  // For a rejected flag, the message is the whole explanation.
  for (const [i, problem] of answer.problems.entries())
    failures.push(problem.flags === undefined ? await explained(path, i + 1, problem, answer) : undefined);
  const runbook = runbookIn(answer);
  const [steps, download] = typeof runbook === 'string' ? [runbook] : [pastedParts(runbook), scriptOf(runbook)];
  const page = {...upgradePage(answer, document, steps, failures), download};
  const items = real
    .slice(1)
    .map((line) => line.trim())
    .filter(Boolean);
  const checked = items.length === 0 ? [] : [{title: 'On real servers', blocks: [{kind: 'bullets', items}]} as const];
  const text = [...upgradeLines(document), ...real, '', ...planOf(answer)].join('\n');
  writeText(path, await renderUpgradePage({...page, sections: [...checked, ...page.sections]}, text));
}

async function explained(page: string, number: number, problem: Problem, {upgrade}: UpgradeAnswer): Promise<PageBlock> {
  const [first, last] = [upgrade.now ?? upgrade.route[0]?.release, upgrade.route.at(-1)?.release];
  const story = await failureStory(upgrade, problem, `etcdsim upgrade --from ${first} --to ${last}`);
  if (story === undefined)
    return {
      kind: 'paragraph',
      text: 'No page explains this failure: it needs your data or secrets, which no page may contain.',
    };
  const path = page.replace(/\.html?$/i, `-problem-${number}.html`);
  const href = (file: string): string => `./${encodeURIComponent(basename(file))}`;
  writeText(path, await renderStoryPage(story, {places: [{label: 'the upgrade', href: href(page)}]}));
  const where = upgrade.data === undefined ? '' : ' in a simulated cluster without your data';
  return {kind: 'paragraph', text: `Show the failure${where}`, href: href(path)};
}
