// cli/campaign/diff-option.ts: `--diff FILE` and `--git-range A..B`: the source of the change that a campaign is aimed at.

import {readFileSync} from 'node:fs';
import {text as textOf} from 'node:stream/consumers';
import {reasonOf} from '../../base/host/file-failure.ts';
import {tryGit} from '../../base/host/git.ts';
import {InputError} from '../../base/input-error.ts';
import {type FileDiff, GIT_DIFF_FORMAT, readDiff} from '../../runs/baseline/change/source-diff.ts';

export interface DiffGiven {
  readonly baseline?: string | undefined;
  readonly diff?: string | undefined;
  readonly gitRange?: string | undefined;
}

const GIT_DIFF = ['-c', 'diff.relative=false', 'diff', ...GIT_DIFF_FORMAT, '--find-renames', '--submodule=short'];

/** Undefined: neither option was given. Throws InputError. */
export async function givenDiff({baseline, diff, gitRange}: DiffGiven): Promise<FileDiff[] | undefined> {
  if (diff === undefined && gitRange === undefined) return undefined;
  if (diff !== undefined && gitRange !== undefined)
    throw new InputError('--diff and --git-range cannot be combined: both name the change');
  const place = diff === undefined ? `--git-range ${gitRange}` : `--diff ${diff}`;
  if (baseline === undefined)
    throw new InputError(`${place}: it describes a change; add the build before that change with --baseline PATH`);
  return readDiff(diff === undefined ? gitDiff(gitRange ?? '', place) : await fileText(diff, place), place);
}

async function fileText(path: string, place: string): Promise<string> {
  if (path === '-' && process.stdin.isTTY === true)
    throw new InputError(`${place}: it reads standard input; pipe a diff into the command, or name a file`);
  try {
    return path === '-' ? await textOf(process.stdin) : readFileSync(path, 'utf8');
  } catch (error) {
    throw new InputError(`${place}: cannot read it: ${reasonOf(error)}`);
  }
}

function gitDiff(range: string, place: string): string {
  if (range.startsWith('-') || !range.includes('..'))
    throw new InputError(`${place}: write it as A..B or A...B, as in origin/main...HEAD`);
  const git = (args: readonly string[], advice: string): string => {
    const {error, status, stdout, stderr} = tryGit('.', args, {keepsVariables: true});
    if (error !== undefined) throw new InputError(`${place}: cannot run git: ${reasonOf(error)}. Use --diff FILE`);
    if (status !== 0)
      throw new InputError(`${place}: git says "${stderr.toString().trim().split('\n')[0]}". ${advice}`);
    return stdout.toString();
  };
  // Outside a repository, `git diff` would only print its usage.
  git(['rev-parse', '--git-dir'], 'Run the command in the checkout, or use --diff FILE');
  return git([...GIT_DIFF, range, '--'], 'The checkout needs both commits, and for A...B also their history');
}
