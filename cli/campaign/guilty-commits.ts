// cli/campaign/guilty-commits.ts: adds the guilty commits to the report of a night: those that the state knows, and with
// --build those that a bisection finds. Guarantee: a withheld cause gets none, and the state does not name it.
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {usesDriver} from '../../history/uses-driver.ts';
import type {CampaignReport, ReportedCause} from '../../reports/campaign/campaign-report.ts';
import {isRegression} from '../../reports/campaign/failing.ts';
import type {Bisected} from '../../reports/campaign/guilty-commit.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {sortedCauses} from '../../reports/campaign/words.ts';
import {bisectRegressions, type Regression} from '../../runs/bisect/bisect-regressions.ts';
import {checkoutAt} from '../../runs/bisect/history.ts';
import {keyOfRegression, readKnownCommits, writeKnownCommits} from '../../runs/bisect/known-commits.ts';
import {printedNameOf} from '../../runs/causes/names.ts';
import {writeReports} from '../../runs/output/write-reports.ts';
import {WITHHELD} from '../../runs/secrecy/withhold.ts';
import {type BuildGiven, buildCommandOf, openCommitBuilds} from '../options/build-option.ts';

interface Night extends BuildGiven {
  readonly out: string;
  readonly state: string;
}

/** It begins after --time. Ten builds of etcd take about ten minutes on two cores. */
const LIMIT_MS = 30 * 60_000;

const say = (line: string): void => console.error(logLine(line));

/** The night has ended, and its report is in the folder. Returns the one that is there now. */
export async function withGuiltyCommits(report: CampaignReport, night: Night): Promise<CampaignReport> {
  // The merge does this for its shards.
  if (report.past === undefined || report.shard !== undefined || report.trust.isInterrupted === true) return report;
  const regressions = sortedCauses(report).filter(
    ({regression, withheld, check}) => regression !== undefined && withheld === undefined && check !== WITHHELD,
  );
  const stored = (await orWarn(() => readKnownCommits(night.state))) ?? new Map<string, Bisected>();
  const known = new Map([...stored].filter(([key]) => regressions.map(keyOfRegression).includes(key)));
  const open = regressions.filter((one) => isRegression(one) && known.get(keyOfRegression(one))?.commit === undefined);
  if (night.build !== undefined) await orWarn(() => bisectInto(known, open, night));
  await orWarn(() => writeKnownCommits(night.state, known));
  if (known.size === 0) return report;
  const causes = report.causes.map((cause) =>
    cause.regression === undefined
      ? cause
      : {...cause, regression: {...cause.regression, ...known.get(keyOfRegression(cause))}},
  );
  await writeReports(night.out, {...report, causes}, say);
  return {...report, causes};
}

/** The verdict of the night stands, whatever happens here. */
async function orWarn<T>(work: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    say(`warning: ${error.message}`);
    return undefined;
  }
}

/** Throws InputError. */
async function bisectInto(known: Map<string, Bisected>, causes: readonly ReportedCause[], night: Night): Promise<void> {
  const questions: (Regression & {readonly key: string})[] = [];
  for (const cause of causes) {
    const key = keyOfRegression(cause);
    const {without, first} = cause.regression ?? {};
    // A night goes on from the range that the last one has left.
    const {from = without?.commit, to = first?.commit} = known.get(key)?.range ?? {};
    if (from === undefined || to === undefined) known.set(key, {whyNoCommit: 'one of its builds names no commit'});
    else if (cause.record !== undefined)
      questions.push({key, name: printedNameOf(cause.name), from, to, record: join(night.out, cause.record)});
    else if (!known.has(key)) known.set(key, {whyNoCommit: 'this night has no record of it'});
  }
  const checkout = checkoutAt(process.cwd());
  const needsDriver = (records: readonly RunRecord[]): boolean => records.some(({plan}) => usesDriver(plan));
  const answers = await bisectRegressions(questions, {
    repository: checkout.root,
    openBuilds: (records) => openCommitBuilds(checkout, buildCommandOf(night, needsDriver(records))),
    limitMs: LIMIT_MS,
    say,
  });
  for (const [{key}, answer] of answers) {
    // A range within a pull request no longer has its merge.
    const hasPlace = (answer.commit ?? answer.range) !== undefined;
    const pullRequest = hasPlace ? (known.get(key)?.pullRequest ?? answer.pullRequest) : undefined;
    known.set(key, {...answer, pullRequest});
  }
}
