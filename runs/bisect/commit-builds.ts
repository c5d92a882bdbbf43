// runs/bisect/commit-builds.ts: the builds of a bisection. Failures of one range ask for the same commits, so the builds
// that were used last are kept.
import {rmSync} from 'node:fs';
import {dirname} from 'node:path';
import {HostLimit, InputError} from '../../base/input-error.ts';
import type {OtherRelease} from '../../explain/fix/other-build.ts';
import type {BuildFiles} from '../baseline/build-copies.ts';
import {type BuildCommand, BuildInterrupted, type Worktree} from './worktree.ts';

type Built = Required<OtherRelease>;

/** A bisection of a thousand merges needs about so many. Each has some 100 MB. */
const KEPT_MAX = 16;

export class CommitBuilds {
  readonly worktree: Worktree;
  private readonly command: BuildCommand;
  private readonly use: (files: BuildFiles) => Promise<Built>;
  /** The one that was used last comes last. */
  private readonly kept = new Map<string, Built>();
  private readonly failures = new Map<string, string>();

  constructor(worktree: Worktree, command: BuildCommand, use: (files: BuildFiles) => Promise<Built>) {
    this.worktree = worktree;
    this.command = command;
    this.use = use;
  }

  /** A string says why there is none. */
  async of(commit: string): Promise<Built | string> {
    const built = this.kept.get(commit) ?? this.failures.get(commit) ?? (await this.build(commit));
    if (typeof built === 'string') {
      this.failures.set(commit, built);
      return built;
    }
    this.kept.delete(commit);
    this.kept.set(commit, built);
    for (const [oldest, {build}] of [...this.kept].slice(0, -KEPT_MAX)) {
      this.kept.delete(oldest);
      rmSync(dirname(build.file), {recursive: true, force: true});
    }
    return built;
  }

  private async build(commit: string): Promise<Built | string> {
    try {
      return await this.use(await this.worktree.build({name: 'the commit', commit}, this.command));
    } catch (error) {
      const isOfCommit = error instanceof InputError && !(error instanceof HostLimit);
      if (isOfCommit || error instanceof BuildInterrupted) return error.message;
      throw error;
    }
  }
}
