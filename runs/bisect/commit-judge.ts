// runs/bisect/commit-judge.ts: whether a commit has the failure of a record. It builds the commit, and logs each answer.
import {must} from '../../base/assert.ts';
import {printable} from '../../base/printable.ts';
import type {Presence} from '../../explain/fix/presence.ts';
import {releasesRunIn} from '../../explain/fix/record-programs.ts';
import {buildsIn} from '../../history/overrides.ts';
import {shortHash} from '../../reports/campaign/guilty-commit.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {CommitBuilds} from './commit-builds.ts';
import type {CommitQuestion} from './find-commit.ts';
import type {Judgement, RecordJudge} from './record-judge.ts';

const WORDS: Readonly<Record<Presence, string>> = {present: 'fails', absent: 'passes', unknown: 'is skipped'};

export function commitJudge(
  judge: RecordJudge,
  builds: CommitBuilds,
  say: (line: string) => void,
): Required<Pick<CommitQuestion, 'judge' | 'whyOver'>> {
  const known = new Map<string, Presence>();
  const whyOver = (): string | undefined => {
    const by = builds.worktree.interruptedBy;
    return by && `${by} has ended the bisection`;
  };
  const judgementOf = async (commit: string, isConfirmation: boolean): Promise<Judgement> => {
    const built = await builds.of(commit);
    if (typeof built === 'string') return {presence: 'unknown', reason: built};
    const other = {...built, release: placeOf(built.release, judge)};
    return judge.judge(other, {isConfirmation, isOver: () => whyOver() !== undefined});
  };
  return {
    whyOver,
    judge: async (commit, purpose) => {
      const isConfirmation = purpose === 'confirmation';
      const earlier = isConfirmation ? undefined : known.get(commit);
      if (earlier !== undefined) return earlier;
      const {presence, reason} = await judgementOf(commit, isConfirmation);
      const why = presence === 'unknown' ? `: ${reason}` : '';
      say(printable(`${shortHash(commit)} ${WORDS[presence]}${isConfirmation ? ' with further seeds' : ''}${why}`));
      if (presence !== 'unknown') known.set(commit, presence);
      return presence;
    },
  };
}

/**
 * A commit takes the place of the newest build of the record. An old commit of main can have the version of the release
 * from which an upgrade starts, and must not replace that one.
 */
function placeOf(release: string, {record}: RecordJudge): string {
  const releases = releasesRunIn(record);
  const names = Object.keys(buildsIn(record.overrides ?? []) ?? {}).filter((name) => releases.includes(name));
  const newest = must(names.at(-1), 'the record is of binaries');
  return names.length === 1 || minorOf(newest) === minorOf(release) ? release : newest;
}
