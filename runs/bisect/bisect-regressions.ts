// runs/bisect/bisect-regressions.ts: the last step of a night with --build: the commit that has brought each regression.
// Guarantee: it changes no verdict, and ends after its limit as soon as the run or the rate that it is at is finished.
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type Bisected, shortHash} from '../../reports/campaign/guilty-commit.ts';
import type {CommitBuilds} from './commit-builds.ts';
import {commitJudge} from './commit-judge.ts';
import {type Bisection, findCommit} from './find-commit.ts';
import {type CommitRange, isAncestor, requireRange} from './history.ts';
import {RecordJudge} from './record-judge.ts';

export interface Regression extends CommitRange {
  /** For the log. */
  readonly name: string;
  /** The path of its reproduction. */
  readonly record: string;
}

export interface NightOptions {
  readonly repository: string;
  readonly openBuilds: (records: readonly RunRecord[]) => Promise<CommitBuilds>;
  readonly limitMs: number;
  readonly say: (line: string) => void;
}

const TIME_LIMIT = 'the time limit';

/** Each regression gets an answer, if only the reason why it has no commit. */
export async function bisectRegressions<One extends Regression>(
  regressions: readonly One[],
  options: NightOptions,
): Promise<Map<One, Bisected>> {
  const untilMs = performance.now() + options.limitMs;
  const answers = new Map<One, Bisected>();
  const judges: [One, RecordJudge][] = [];
  for (const one of regressions) {
    const judge =
      performance.now() < untilMs
        ? await orReason(judgeOf(one, options))
        : {whyNoCommit: `${TIME_LIMIT} has ended the bisection`};
    if (judge instanceof RecordJudge) judges.push([one, judge]);
    else answers.set(one, judge);
  }
  if (judges.length === 0) return answers;
  const builds = await options.openBuilds(judges.map(([, {record}]) => record));
  const timer = setTimeout(() => builds.worktree.interrupt(TIME_LIMIT), untilMs - performance.now());
  try {
    // A race can use all the time, so the failures that always show come first.
    for (const [one, judge] of judges.sort(([, a], [, b]) => a.passesNeeded - b.passesNeeded))
      answers.set(one, await orReason(bisect(one, judge, builds, options)));
  } finally {
    clearTimeout(timer);
    builds.worktree.close();
  }
  return answers;
}

async function orReason<T>(work: Promise<T>): Promise<T | Bisected> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof InputError) return {whyNoCommit: error.message};
    throw error;
  }
}

/** Nothing is built for a regression that cannot get an answer. Throws InputError. */
async function judgeOf(regression: Regression, {repository}: NightOptions): Promise<RecordJudge> {
  const {to} = requireRange(repository, regression);
  // Anyone could have written the state, and what it names is built and executed.
  if (!isAncestor(repository, to, 'HEAD')) throw new InputError(`${shortHash(to)} is not in the history of HEAD`);
  const record = decodeRunRecord(readText(regression.record), regression.record);
  if (record.verdict !== 'violation') throw new InputError('it has no record of a failed run');
  const judge = await RecordJudge.open(record, regression.record);
  if (judge.hasRate && judge.whyNoAbsence !== undefined) throw new InputError(judge.whyNoAbsence);
  return judge;
}

/** Throws InputError. */
async function bisect(
  regression: Regression,
  judge: RecordJudge,
  builds: CommitBuilds,
  {repository, say}: NightOptions,
): Promise<Bisected> {
  const {from, to} = requireRange(repository, regression);
  say(`bisecting ${regression.name} in ${shortHash(from)}..${shortHash(to)}`);
  const question = commitJudge(judge, builds, say);
  // The build that has the failure shows how often it occurs.
  if (!judge.hasRate) await question.judge(to, 'step');
  if (judge.whyNoAbsence !== undefined) return {whyNoCommit: question.whyOver() ?? judge.whyNoAbsence};
  return reported(await findCommit({repository, from, to, ...question}));
}

function reported(found: Bisection): Bisected {
  if (found.kind === 'contradicted') return {whyNoCommit: found.reason};
  if (found.kind === 'commit') {
    const {kind: _, ...commit} = found;
    return commit;
  }
  const {from, to, pullRequest, reason} = found;
  return {range: {from, to}, pullRequest, whyNoCommit: reason};
}
