// reports/bundle.ts: writes records and summaries as self-contained HTML pages. Only this part of reports/ accesses
// files. In a checkout the template is built from reports/page/ on first use and cached; a published package contains
// it.
// Guarantee: equal records give equal pages, from any working directory; no page loads anything.

import {existsSync, readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import type {RunRecord} from '../history/run-record.ts';
import {type BaselinePage, baselinePageText, headline} from './baseline/baseline-page.ts';
import type {TemplateName} from './build-template.ts';
import type {CampaignReport} from './campaign/campaign-report.ts';
import {finalLines} from './campaign/terminal.ts';
import {firstLine} from './campaign/words.ts';
import {fillTemplate} from './page-template.ts';
import type {RecoveryAnswer} from './recover/recovery-answer.ts';
import {answerLines} from './recover/text.ts';
import {verdictText} from './recover/words.ts';
import type {CommandPlace} from './reproduce.ts';
import {pageDataOf} from './run/page-data.ts';
import type {RecordedSteps} from './run/page-steps.ts';
import {runText} from './run/text.ts';
import type {Script, UpgradePage} from './upgrade/upgrade-page.ts';

/** Files of a published package; TEMPLATES in build-template.ts has the same names. */
const SHIPPED: Readonly<Record<TemplateName, string>> = {
  run: 'report-template.html',
  campaign: 'campaign-template.html',
  upgrade: 'upgrade-template.html',
  recover: 'recover-template.html',
  story: 'story-template.html',
  baseline: 'baseline-template.html',
};

/** The page of one run. Its commands are written for `place`. Without `steps` it has no messages between members. */
export async function renderRunPage(record: RunRecord, place?: CommandPlace, steps?: RecordedSteps): Promise<string> {
  const data = pageDataOf(record, place, steps);
  return fillTemplate(await template('run'), {title: data.head.title, data, text: runText(record, place).join('\n')});
}

const NO_EXPLANATION = '<meta name="explanation" content="';

/** The page of a run with a link to the explanation of its failure, which is written later. `href` is relative to the page. */
export const linkExplanation = (page: string, href: string): string =>
  page.replace(`${NO_EXPLANATION}"`, () => `${NO_EXPLANATION}${href}"`);

/** The page of a campaign. Its links are relative to its folder. */
export async function renderCampaignPage(report: CampaignReport): Promise<string> {
  const text = finalLines(report).join('\n');
  const data = {...report, causes: report.causes.map(({lines: _, ...cause}) => cause)};
  return fillTemplate(await template('campaign'), {title: `etcdsim: ${firstLine(report)}`, data, text});
}

/** The page of an upgrade. `text`: the same for readers without JavaScript. */
export const renderUpgradePage = async (page: UpgradePage, text: string): Promise<string> =>
  fillTemplate(await template('upgrade'), {title: `etcd ${page.path}: ${page.verdict}`, data: page, text});

/** The page of a recovery. Its text also begins with the verdict, which a terminal gets only after the state. */
export const renderRecoveryPage = async (answer: RecoveryAnswer, download?: Script): Promise<string> =>
  fillTemplate(await template('recover'), {
    title: `etcdsim recover: ${verdictText(answer)}`,
    data: {...answer, download},
    text: answerLines(answer).join('\n'),
  });

/** The page of one run on the tested build and on the baseline. It links to the campaign's page, one folder up. */
export const renderBaselinePage = async (page: BaselinePage): Promise<string> =>
  fillTemplate(await template('baseline'), {
    title: `etcdsim: ${headline(page)}`,
    data: page,
    text: baselinePageText(page),
  });

/** The built page of this name, without its data. */
export async function template(name: TemplateName): Promise<string> {
  const sources = new URL('./build-template.ts', import.meta.url);
  if (existsSync(sources) && existsSync(new URL('./page/index.html', import.meta.url))) {
    // Imported by URL, not by name: a bundler of the published package must not follow it into vite.
    const {cachedTemplate} = (await import(sources.href)) as typeof import('./build-template.ts');
    return cachedTemplate(name);
  }
  for (const place of [`./${SHIPPED[name]}`, `../${SHIPPED[name]}`, `../dist/${SHIPPED[name]}`]) {
    const path = fileURLToPath(new URL(place, import.meta.url));
    if (existsSync(path)) return readFileSync(path, 'utf8');
  }
  throw new Error(`this package lacks ${SHIPPED[name]}: the build did not include its pages`);
}
