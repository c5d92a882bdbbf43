// cli/records/bisect-commits.ts: `etcdsim bisect RECORD --build COMMAND`: the commit that has brought or fixed a failure.

import {git} from '../../base/host/git.ts';
import {InputError} from '../../base/input-error.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {commitsText, commitText, shortHash} from '../../reports/campaign/guilty-commit.ts';
import type {CommitBuilds} from '../../runs/bisect/commit-builds.ts';
import {commitJudge} from '../../runs/bisect/commit-judge.ts';
import {type Bisection, findCommit} from '../../runs/bisect/find-commit.ts';
import {
  branchPointOf,
  type Checkout,
  type CommitRange,
  checkoutAt,
  commitOf,
  isAncestor,
  requireRange,
} from '../../runs/bisect/history.ts';
import type {RecordJudge} from '../../runs/bisect/record-judge.ts';

export interface CommitChoice extends Checkout {
  readonly range: CommitRange | undefined;
}

/** `none`: the ends of the range give no direction. */
export type SoughtCommit =
  (Bisection & {readonly sought: 'brought' | 'fixed'}) | {readonly kind: 'none'; readonly reason: string};

/** Throws InputError. */
export function commitChoiceOf(gitRange: string | undefined): CommitChoice {
  const {root, prefix} = checkoutAt(process.cwd());
  if (gitRange === undefined) return {root, prefix, range: undefined};
  const [from = '', to, more] = gitRange.split('..');
  if (from === '' || to === undefined || to.startsWith('.') || more !== undefined)
    throw new InputError(`--git-range ${gitRange}: write two commits, the older one first, as in v3.7.0..main`);
  return {root, prefix, range: requireRange(root, {from, to: to || 'HEAD'})};
}

/** Throws InputError. */
export async function seekCommit(
  judge: RecordJudge,
  builds: CommitBuilds,
  choice: CommitChoice,
): Promise<SoughtCommit> {
  const none = (reason: string): SoughtCommit => ({kind: 'none', reason});
  if (judge.hasRate && judge.whyNoAbsence !== undefined) return none(judge.whyNoAbsence);
  const {root: repository, range} = choice;
  const question = commitJudge(judge, builds, (line) => console.error(line));
  const to = range?.to ?? git(repository, ['rev-parse', '--verify', 'HEAD']);
  let atEnd = await question.judge(to, 'step');
  const from = range?.from ?? defaultStart(judge.record, repository, to, atEnd === 'present');
  const hadRate = judge.hasRate;
  const atStart = await question.judge(from, 'step');
  // The build that fails has shown how many runs the other one needs.
  if (!hadRate && judge.hasRate) atEnd = await question.judge(to, 'step');
  if (atStart === 'unknown' && atEnd === 'unknown' && question.whyOver() === undefined) {
    const [ofEnd, ofStart] = [await builds.of(to), await builds.of(from)];
    if (typeof ofEnd === 'string' && typeof ofStart === 'string') throw new InputError(ofEnd);
  }
  if (atStart === 'unknown' || atEnd === 'unknown')
    return none(
      question.whyOver() ??
        `${shortHash(atEnd === 'unknown' ? to : from)} gives no answer; choose other ends with --git-range`,
    );
  if (atStart === atEnd) {
    const [verb, advice] =
      atEnd === 'present'
        ? ['have', 'an older commit']
        : ['lack', 'a commit that has it, such as that of the recorded binary'];
    return none(`both ${shortHash(from)} and ${shortHash(to)} ${verb} the failure; begin --git-range with ${advice}`);
  }
  const sought = atEnd === 'present' ? 'brought' : 'fixed';
  return {sought, ...(await findCommit({repository, from, to, sought, ...question}))};
}

/** Throws InputError. */
function defaultStart({overrides = []}: RunRecord, repository: string, head: string, hasFailure: boolean): string {
  const {commit} = Object.values(buildsIn(overrides) ?? {}).at(-1) ?? {};
  const recorded = hasFailure || commit === undefined ? undefined : commitOf(repository, commit);
  const start =
    recorded !== undefined && recorded !== head && isAncestor(repository, recorded, head)
      ? recorded
      : branchPointOf(repository, head);
  if (start !== undefined) return start;
  throw new InputError(
    `${repository} has no tag of an earlier release; fetch the tags, or name the commits with --git-range`,
  );
}

export function commitLine(found: SoughtCommit): string {
  if (found.kind === 'commit') return `${found.sought} by ${commitText(found)}`;
  if (found.kind !== 'range') return `no commit is named: ${found.reason}`;
  return `${found.sought} by one of ${commitsText(found.from, found.to, found.pullRequest)}: ${found.reason}`;
}
