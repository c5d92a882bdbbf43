// base/host/git.ts: runs git in a folder, without the user's hooks.
import {type SpawnSyncReturns, spawnSync} from 'node:child_process';
import {InputError} from '../input-error.ts';

export interface GitOptions {
  readonly input?: Buffer;
  /** Another index than that of the checkout. */
  readonly index?: string;
  /** GIT_DIR and its like choose the repository, as they do in the user's shell. */
  readonly keepsVariables?: boolean;
}

/** In a hook of git, these variables would send each command in the temporary worktree to the user's own checkout. */
export function withoutRepository(): NodeJS.ProcessEnv {
  const {GIT_DIR: _dir, GIT_WORK_TREE: _tree, GIT_INDEX_FILE: _index, ...rest} = process.env;
  return rest;
}

/** Throws nothing: the result has the error. */
export function tryGit(
  folder: string,
  args: readonly string[],
  {input, index, keepsVariables}: GitOptions = {},
): SpawnSyncReturns<Buffer> {
  const env = {
    ...(keepsVariables === true ? process.env : withoutRepository()),
    ...(index === undefined ? {} : {GIT_INDEX_FILE: index}),
  };
  // Without the first option, a question can write the index, and leaves a lock behind if the disk is full.
  const own = ['--no-optional-locks', '-c', 'core.hooksPath=/dev/null', '-c', 'core.quotePath=false', '-C', folder];
  return spawnSync('git', [...own, ...args], {
    env,
    maxBuffer: 2 ** 30,
    ...(input === undefined ? {} : {input}),
  });
}

function spawnGit(folder: string, args: readonly string[], options: GitOptions): SpawnSyncReturns<Buffer> {
  const result = tryGit(folder, args, options);
  if (result.error !== undefined)
    throw new InputError(`git cannot be run (${result.error.message}); install it, or give --binary and --baseline`);
  return result;
}

/** Throws InputError with git's own message. */
export function gitBytes(folder: string, args: readonly string[], options: GitOptions = {}): Buffer {
  const {status, stdout, stderr} = spawnGit(folder, args, options);
  if (status !== 0) throw new InputError(`git ${args[0]} failed in ${folder}: ${stderr.toString().trim()}`);
  return stdout;
}

export const git = (folder: string, args: readonly string[], options: GitOptions = {}): string =>
  gitBytes(folder, args, options).toString().trimEnd();

/** For a question that can have no answer. */
export function askGit(folder: string, args: readonly string[]): string | undefined {
  const {status, stdout} = spawnGit(folder, args, {});
  return status === 0 ? stdout.toString().trimEnd() : undefined;
}
