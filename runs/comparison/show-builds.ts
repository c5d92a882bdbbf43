// runs/comparison/show-builds.ts: the task that writes the page of one run on both builds.
import {join} from 'node:path';
import {writeText} from '../../base/host/files.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {baselinePagePath} from '../../reports/baseline/baseline-page.ts';
import {renderBaselinePage} from '../../reports/bundle.ts';
import {baselinePageOf, type PageRunsOptions} from '../baseline/runs/page-runs.ts';
import {printedNameOf} from '../causes/names.ts';

export interface ShowOptions extends PageRunsOptions {
  /** `about`: the signature of its failure, if it has one. */
  readonly run: {readonly scenario: string; readonly about?: string | undefined};
  readonly out: string;
  /** Of the cause, or of the kind of changed behaviour. */
  readonly name: string;
  readonly command: string | undefined;
}

/** Throws InputError. */
export async function showBuilds(record: RunRecord, task: ShowOptions): Promise<void> {
  const {run, out, name, command} = task;
  const own = record.findings.filter((one) => signatureOf(one) === run.about);
  const finding = run.about === undefined ? undefined : mainFinding(own.length > 0 ? {findings: own} : record);
  const page = {...(await baselinePageOf(record, finding, task)), scenario: run.scenario, command};
  writeText(join(out, baselinePagePath(printedNameOf(name))), await renderBaselinePage(page));
}
