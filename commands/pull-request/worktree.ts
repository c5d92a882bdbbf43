// commands/pull-request/worktree.ts: runs the user's build command at both commits, in a temporary worktree of git.
// Both builds have the same path, because Go writes it into a binary. Guarantee: the worktree and the processes of the
// command do not outlast close(), a signal or a failure of etcdsim.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdirSync, mkdtempSync, realpathSync, rmSync, statSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {onEndSignals} from '../../base/host/end-signals.ts';
import {reasonOf} from '../../base/host/file-failure.ts';
import {askGit, git, withoutRepository} from '../../base/host/git.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {type BuildFiles, copyBuild} from '../../runs/baseline/build-copies.ts';
import type {Change} from './change.ts';

export interface BuildCommand {
  /** A line of the shell. */
  readonly command: string;
  /** The program that it makes, from the folder in which it runs. */
  readonly built: string;
  /** Is called while the worktree is at the program's commit. */
  readonly addDriver: (program: string, signal: AbortSignal) => Promise<BuildFiles>;
}

export class BuildInterrupted extends Error {}

/** For the command, between SIGTERM and SIGKILL. CI systems kill a job a few seconds after their signal. */
const GRACE_MS = 2_000;

/** Call close() at the end. */
export class Worktree {
  private readonly change: Change;
  private readonly stopSignals = onEndSignals((signal) => this.interrupt(signal));
  private readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-build-')));
  private readonly tree = join(this.folder, 'etcd');
  private readonly interruption = new AbortController();
  private isAdded = false;
  /** Of the running command. */
  private group: number | undefined;
  private signal: NodeJS.Signals | undefined;

  constructor(change: Change) {
    this.change = change;
    process.on('exit', this.close);
  }

  /** Returns a copy of the build, which lasts until close(). Throws InputError and BuildInterrupted. */
  async build(side: 'change' | 'base', {command, built, addDriver}: BuildCommand): Promise<BuildFiles> {
    const {head, base, uncommitted, prefix} = this.change;
    const commit = side === 'base' ? base : head;
    this.checkOut(commit);
    if (side === 'change' && uncommitted.length > 0)
      git(this.tree, ['apply', '--whitespace=nowarn'], {input: uncommitted});
    const cwd = join(this.tree, prefix);
    mkdirSync(cwd, {recursive: true});
    const place = `--build '${printable(command)}'`;
    const what = `the ${side} (${commit.slice(0, 7)})`;
    const failure = await this.run(command, cwd);
    if (this.signal !== undefined) throw new BuildInterrupted(`${this.signal} has ended the build of ${what}`);
    if (failure !== undefined)
      throw new InputError(
        `${place}: ${failure} for ${what}; its output is above. It runs in a new checkout, without the files that git ignores`,
      );
    const program = [join(cwd, built), join(cwd, built, 'etcd')].find((path) => isFile(path));
    if (program === undefined)
      throw new InputError(`${place}: has not made ${built} for ${what}; name the program that it makes with --built`);
    const build = await addDriver(program, this.interruption.signal);
    if (this.signal !== undefined) throw new BuildInterrupted(`${this.signal} has ended the build of ${what}`);
    return copyBuild(build, join(this.folder, side));
  }

  readonly close = (): void => {
    process.off('exit', this.close);
    this.kill('SIGKILL');
    try {
      rmSync(this.folder, {recursive: true, force: true, maxRetries: 3});
    } catch (error) {
      console.error(`warning: ${this.folder} cannot be removed: ${reasonOf(error)}`);
    }
    // Not `prune`, which would also forget those of the user's worktrees that are on a disk that is not mounted.
    if (this.isAdded) askGit(this.change.root, ['worktree', 'remove', '--force', this.tree]);
    this.stopSignals();
  };

  private checkOut(commit: string): void {
    if (this.isAdded) {
      git(this.tree, ['checkout', '--quiet', '--force', '--detach', commit]);
      // Otherwise the second build could take the results of the first one.
      git(this.tree, ['clean', '--quiet', '-ffdx']);
      return;
    }
    this.isAdded = true;
    git(this.change.root, ['worktree', 'add', '--quiet', '--detach', this.tree, commit]);
  }

  /** Returns how it has failed. Standard output may be a JSON document, so the command writes to standard error. */
  private async run(command: string, cwd: string): Promise<string | undefined> {
    const env = {...withoutRepository(), PWD: cwd};
    const child = spawn('sh', ['-ec', command], {cwd, env, stdio: ['ignore', 2, 2], detached: true});
    this.group = child.pid;
    const [code, signal] = await once(child, 'exit');
    this.kill('SIGKILL');
    this.group = undefined;
    if (code === 0) return undefined;
    return signal === null ? `failed with exit code ${code}` : `was ended by ${signal}`;
  }

  private interrupt(signal: NodeJS.Signals): void {
    this.signal ??= signal;
    this.interruption.abort();
    this.kill('SIGTERM');
    setTimeout(() => this.kill('SIGKILL'), GRACE_MS).unref();
  }

  private kill(signal: NodeJS.Signals): void {
    try {
      if (this.group !== undefined) process.kill(-this.group, signal);
    } catch {
      // All its processes have ended.
    }
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
