// commands/campaign/causes/show-builds.ts: the task that writes the page of one run on both builds.
import {join} from 'node:path';
import {writeText} from '../../../base/host/files.ts';
import {type BothBuildsOptions, bothBuildsOf} from '../../../explain/baseline/both-builds.ts';
import {mainFinding} from '../../../explain/cause/failure.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {bothBuildsPath} from '../../../reports/both-builds/both-builds.ts';
import {renderBothBuildsPage} from '../../../reports/bundle.ts';

export interface ShowOptions extends BothBuildsOptions {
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
  const page = {...(await bothBuildsOf(record, finding, task)), scenario: run.scenario, command};
  writeText(join(out, bothBuildsPath(name)), await renderBothBuildsPage(page));
}
