// cli/options/build-option.ts: `--build COMMAND` and `--built PATH`, for every command that builds commits of etcd.

import {isAbsolute, normalize} from 'node:path';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {requireSupervisor} from '../../cluster/engines/binary/build-file.ts';
import type {OtherRelease} from '../../explain/fix/other-build.ts';
import type {BuildFiles} from '../../runs/baseline/build-copies.ts';
import {CommitBuilds} from '../../runs/bisect/commit-builds.ts';
import type {Checkout} from '../../runs/bisect/history.ts';
import {type BuildCommand, BuildInterrupted, Worktree} from '../../runs/bisect/worktree.ts';
import {EXIT_UNKNOWN} from '../exit-code.ts';
import {announce, buildsAt} from './binary-option.ts';
import {useDriver} from './driver-option.ts';

/** The options as commander returns them. */
export interface BuildGiven {
  readonly build?: string | undefined;
  readonly built?: string | undefined;
}

/** Throws InputError. */
export function requireBuildOptions({build, built}: BuildGiven): void {
  if (build?.trim() === '')
    throw new InputError('--build: the command is empty; give the one with which you build etcd');
  if (built === undefined) return;
  if (build === undefined) throw new InputError('--built is for --build; a finished build is given with --binary');
  if (isAbsolute(built) || normalize(built).startsWith('..'))
    throw new InputError(`--built ${built}: give a path below the folder in which the command runs, as in bin/etcd`);
}

/** Throws InputError. */
export function buildCommandOf({build, built = 'bin/etcd'}: BuildGiven, needsDriver: boolean): BuildCommand {
  requireSupervisor('--build');
  return {
    command: must(build, 'the option is given'),
    built,
    addDriver: async (file, signal) => (needsDriver ? useDriver({file}, {signal}) : {file}),
  };
}

/** Reads the release of a copy, and lets records execute it. Throws InputError. */
export async function useBuilt({file, driver}: BuildFiles): Promise<Required<OtherRelease>> {
  const [release, build] = must((await buildsAt([file], '--build'))[0], 'a path has a build');
  announce([file]);
  return {release, build: driver === undefined ? build : await useDriver(build)};
}

/** Call close() at the end. Throws InputError. */
export async function openCommitBuilds(checkout: Checkout, command: BuildCommand): Promise<CommitBuilds> {
  return new CommitBuilds(await Worktree.open(checkout), command, useBuilt);
}

/** Returns the exit code of a command that a signal can end while it builds. */
export async function unlessInterrupted(command: Promise<number>): Promise<number> {
  try {
    return await command;
  } catch (error) {
    if (!(error instanceof BuildInterrupted)) throw error;
    console.error(`INTERRUPTED  ${error.message}`);
    return EXIT_UNKNOWN;
  }
}
