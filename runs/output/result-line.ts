// runs/output/result-line.ts: the line of a run in results.jsonl, and how that file is read.

import {createReadStream, existsSync} from 'node:fs';
import {exactSignatureOf, type Identity, identityOf} from '../../history/findings/same-failure.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import type {DifferentialPart} from '../../reports/baseline/differential-summary.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {Recipe} from '../../scenarios/search/recipe.ts';
import type {CostPart} from '../baseline/cost/part.ts';
import type {PartSummary} from '../baseline/experiments/part-summary.ts';
import type {SameSeedResult} from '../baseline/runs/same-seed.ts';
import {decidingIdentity, type JobResult} from '../jobs/job-result.ts';
import type {RunKey} from '../spec.ts';

export const RESULTS_FILE = 'results.jsonl';

export interface ResultLine {
  /** `scenario/seed` */
  readonly run: string;
  /** The release that the campaign chose; absent: that of the scenario or case. */
  readonly release?: string | undefined;
  readonly verdict: VerdictKind;
  /** These three are of the finding that decides a verdict other than ok. */
  readonly check?: string;
  readonly message?: string;
  readonly rule?: string;
  readonly reproduce?: string;
  /** Of all members during the run. */
  readonly releases?: readonly string[] | undefined;
  readonly digest?: string | undefined;
  readonly seconds: number;
  /**
   * Of a run that is not ok: one finding of each signature and detail that has the kind of the verdict, the deciding one first.
   */
  readonly findings?: readonly Identity[];
  /** Of such a run, and of each run of a campaign: what it costs to repeat it. */
  readonly eventCount?: number;
  /** Of a run of a campaign: what the scheduler charges for it; see base/work.ts. */
  readonly work?: number | undefined;
  /**
   * Marks that the run reached. Those that an earlier line has can be omitted, so only all lines together say
   * something.
   */
  readonly reached?: readonly string[];
  /** Of a run of a campaign: how often it has reached the situations that the report counts. */
  readonly counts?: Readonly<Record<string, number>>;
  /** Go functions that binaries executed, omitted in the same way; those that differ from the baseline never are. */
  readonly functions?: readonly string[];
  /** The ids of the branches and calls that it has executed. Each is omitted after ten runs of one source have had it. */
  readonly decisions?: readonly number[];
  /** How often those that differ from the baseline were called, and changed lines (`file:line`) ran, up to a limit. */
  readonly calls?: Readonly<Record<string, number>>;
  /** Of a campaign on binaries: the functions at which a fault has acted. */
  readonly faulted?: readonly string[];
  /** The seed does not tell its plan: it is an experiment, or a variation of a plan that has reached the change. */
  readonly isVaried?: boolean;
  /** Of a run that was the first to execute a function or a branch: its plan, and the functions that have those branches. */
  readonly plan?: Plan;
  readonly deepened?: readonly string[];
  /** Of a run of the search that has a plan here, executes changed code or is varied: how its plan was drawn. */
  readonly recipe?: Recipe;
  /** Of a run of a campaign: one difference from the model for each signature. */
  readonly differences?: readonly Identity[];
  /** About the requests of the user's program: the first of each rule. */
  readonly warnings?: readonly Pick<Identity, 'rule' | 'detail' | 'message'>[];
  /** Of a campaign with a baseline: it has executed changed code, or nobody knows which code has changed. */
  readonly executesChange?: boolean;
  /** If the baseline has made the same run. */
  readonly twin?: SameSeedResult;
  /** Of a part of the experiments. */
  readonly experiments?: PartSummary;
  /** Of a batch of the differential test. */
  readonly differential?: DifferentialPart;
  /** Of a part of the comparison of costs. */
  readonly cost?: CostPart;
  /** By `run --accept`; or by the accept file of a campaign, if the finding is withheld. */
  readonly accepted?: boolean;
  /** Has run.json, or error.txt; relative to the file. */
  readonly folder?: string;
}

/** The fields that every command writes. */
export function lineOf(result: JobResult, reproduce?: string): ResultLine {
  const {scenario, seed, verdict, releases, digest, eventCount} = result;
  const head = {run: `${scenario}/${seed}`, verdict};
  const warnings = (result.warnings ?? [])
    .filter((one, at, all) => all.findIndex(({rule, detail}) => rule === one.rule && detail === one.detail) === at)
    .map(({rule, detail, message}) => ({rule, ...(detail !== undefined && {detail}), message}));
  const tail = {
    releases,
    digest,
    seconds: Math.round(result.seconds * 1000) / 1000,
    ...(warnings.length > 0 && {warnings}),
  };
  if (verdict === 'ok') return {...head, ...tail};
  const {check, message, rule} = decidingIdentity(result);
  const command = reproduce === undefined ? {} : {reproduce};
  return {...head, check, message, rule, ...command, ...tail, findings: identitiesOf(result), eventCount};
}

/** It has passed, and differs neither from the model nor from the baseline, so nobody will want to look at it. */
export const isPlainPass = ({
  verdict,
  differences,
  twin,
}: Pick<ResultLine, 'verdict' | 'differences' | 'twin'>): boolean =>
  verdict === 'ok' && differences === undefined && twin?.effect !== 'behaviour';

/** What `findings` of a line has. */
export function identitiesOf({verdict, findings}: Pick<JobResult, 'verdict' | 'findings'>): Identity[] {
  const bySignature = new Map<string, Identity>();
  for (const finding of findings.filter(({kind}) => kind === verdict)) {
    const identity = decidingIdentity({verdict, findings: [finding]});
    // One reason can be accepted, and must not hide another.
    const signature = `${exactSignatureOf(identity)} ${identity.reason}`;
    if (!bySignature.has(signature)) bySignature.set(signature, identityOf(identity));
  }
  return bySignature.size === 0 ? [decidingIdentity({verdict, findings})] : [...bySignature.values()];
}

export function keyOfLine({run, release}: Pick<ResultLine, 'run' | 'release'>): RunKey {
  const at = run.lastIndexOf('/');
  return {scenario: run.slice(0, at), ...(release === undefined ? {} : {release}), seed: Number(run.slice(at + 1))};
}

/** The fields of a line from which keyOfLine() reads this key. */
export const fieldsOfKey = ({scenario, release, seed}: RunKey): Pick<ResultLine, 'run' | 'release'> => ({
  run: `${scenario}/${seed}`,
  ...(release !== undefined && {release}),
});

const NEWLINE = 10;
const VERDICTS: readonly unknown[] = ['ok', 'violation', 'error', 'unknown'] satisfies VerdictKind[];

/**
 * The lines from the byte `start` on, each with the place after it. A last line without an end is one that a crash has
 * cut off, or that is just being written, and is skipped. `line` is undefined for a damaged one.
 */
export async function* readLines(
  path: string,
  start = 0,
): AsyncGenerator<{readonly line: ResultLine | undefined; readonly end: number}> {
  if (!existsSync(path)) return;
  let rest = Buffer.alloc(0);
  let place = start;
  for await (const chunk of createReadStream(path, {start})) {
    const bytes = Buffer.concat([rest, chunk as Buffer]);
    let from = 0;
    for (let to = bytes.indexOf(NEWLINE); to >= 0; to = bytes.indexOf(NEWLINE, from)) {
      const line = parsed(bytes.toString('utf8', from, to));
      from = to + 1;
      yield {line, end: place + from};
    }
    rest = bytes.subarray(from);
    place += from;
  }
}

function parsed(text: string): ResultLine | undefined {
  try {
    const line = JSON.parse(text) as ResultLine;
    return typeof line.run === 'string' && VERDICTS.includes(line.verdict) ? line : undefined;
  } catch {
    return undefined;
  }
}
