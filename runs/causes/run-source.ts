// runs/causes/run-source.ts: how a thread gets the record of a failed run.
import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {isCasePath} from '../../base/case-path.ts';
import {readText} from '../../base/host/files.ts';
import {failedBy, selectionOf} from '../../history/counted-findings.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import type {Selection} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {isPartJob, type Job} from '../jobs/job.ts';
import {runJob} from '../jobs/run-job.ts';
import {jobOf, type LocalFiles} from '../local-files.ts';
import {decryptedText, type EncryptedRecord} from '../secrecy/encrypted-record.ts';
import {type CampaignSpec, type RunKey, realKeyOf} from '../spec.ts';
import type {KeptRun} from './found.ts';

/** Where a thread gets a failed run: from its record, or by making it again. */
export interface RunSource {
  /** Its name in the campaign. */
  readonly scenario: string;
  readonly record: string | undefined;
  readonly job: Job | undefined;
  /** In place of both: the replay of a withheld cause. */
  readonly encrypted?: EncryptedRecord | undefined;
  /** Of its independent findings, this one is what counts, even if the run has passed. */
  readonly only?: Selection | undefined;
  /** The signature of the violation that counts, if the run has several. */
  readonly about?: string | undefined;
  /** No file and no answer may tell a vulnerability. */
  readonly isPublic?: boolean | undefined;
}

export interface Sources {
  readonly out: string;
  readonly spec: CampaignSpec;
  /** Absent, as in a merge: no case and no binary runs here, and no earlier failure is replayed. */
  readonly local?: LocalFiles | undefined;
  /** Makes a run again, if that is not the job that `spec` gives it. */
  readonly jobOf?: ((run: RunKey) => Job) | undefined;
}

/** Undefined: this machine cannot make the run again. */
export function sourceOf(run: KeptRun, sources: Sources): RunSource | undefined {
  const {spec, local, out} = sources;
  const secret = spec.secrecy?.secret;
  if (run.replayOf !== undefined && run.encrypted !== undefined && secret !== undefined) {
    const encrypted = {path: join(out, run.encrypted), secret};
    return {scenario: run.scenario, record: undefined, job: undefined, encrypted, isPublic: true};
  }
  const key = realKeyOf(spec, run);
  const isCase = isCasePath(key.scenario);
  if (spec.binaries.length > 0 || (isCase && local === undefined)) return undefined;
  // The seed of a small plan draws another plan.
  const job =
    run.replayOf !== undefined && !isCase ? undefined : (sources.jobOf?.(key) ?? jobOf(spec, key, local ?? {}));
  const about = spec.baseline === undefined && spec.past === undefined ? undefined : signatureOf(run.finding);
  const again = job && {...job, baseline: undefined};
  const only = selectionOf(run.finding);
  return {
    scenario: run.scenario,
    record: run.record && join(out, run.record),
    job: again,
    only,
    about,
    isPublic: spec.secrecy !== undefined,
  };
}

export const placeOf = ({record, scenario}: RunSource): string => record ?? `a run of ${scenario}`;

export async function recordOf(run: RunSource): Promise<RunRecord | undefined> {
  const {record: path, encrypted, job} = run;
  const stored =
    path !== undefined && existsSync(path) ? readText(path) : encrypted && (await decryptedText(encrypted));
  const text = stored ?? (job && (await runJob(job)).record);
  if (text === undefined) return undefined;
  const record = failedBy(decodeRunRecord(text, placeOf(run)), run.only);
  // The record of another machine names the file of its case as it was there.
  if (job === undefined || isPartJob(job) || !isCasePlan(record.plan)) return record;
  return {...record, scenario: job.caseFile ?? job.scenario};
}
