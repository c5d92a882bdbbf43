// runs/bisect/worktree.ts: runs the user's build command at commits of the user's checkout, in a temporary worktree of git.
// Guarantee: the files, the index and the branches of the checkout stay as they are. The worktree and the processes of
// the command do not outlast close(), a signal or a failure of etcdsim.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {closeSync, mkdirSync, openSync, readFileSync, rmSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {onEndSignals} from '../../base/host/end-signals.ts';
import {reasonOf} from '../../base/host/file-failure.ts';
import {askGit, git, withoutRepository} from '../../base/host/git.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {type BuildFiles, copyBuild} from '../baseline/build-copies.ts';
import {type BuildFolder, takeBuildFolder, treeIn} from './build-folder.ts';
import type {Checkout} from './history.ts';

export interface BuildCommand {
  /** A line of the shell. */
  readonly command: string;
  /** The program that it makes, from the folder in which it runs. */
  readonly built: string;
  /** Is called while the worktree is at the program's commit. */
  readonly addDriver: (program: string, signal: AbortSignal) => Promise<BuildFiles>;
}

export interface Source {
  readonly commit: string;
  /** For messages, as in `the base`. */
  readonly name: string;
  readonly patch?: Buffer;
}

export interface Executed {
  /** How it has failed, as in `failed with exit code 1`. */
  readonly failure: string | undefined;
  readonly output: string;
}

interface Place {
  readonly cwd: string;
  /** It is killed after that. */
  readonly timeoutMs?: number;
}

export class BuildInterrupted extends Error {}

/** For the command, between SIGTERM and SIGKILL. CI systems kill a job a few seconds after their signal. */
const GRACE_MS = 2_000;
const STDERR = 2;

const nameOf = ({name, commit}: Source): string => `${name} (${commit.slice(0, 7)})`;
const buildOf = (source: Source): string => `the build of ${nameOf(source)}`;

/** Call close() at the end. */
export class Worktree {
  /** The root of the checkout. */
  readonly tree: string;
  private readonly checkout: Checkout;
  private readonly folder: BuildFolder;
  private readonly stopSignals = onEndSignals((signal) => this.interrupt(signal));
  private readonly interruption = new AbortController();
  private isAdded = false;
  private copyCount = 0;
  /** Of the running command. */
  private group: number | undefined;

  private constructor(checkout: Checkout, folder: BuildFolder) {
    this.checkout = checkout;
    this.folder = folder;
    this.tree = treeIn(folder.path);
    process.on('exit', this.close);
  }

  /** Throws InputError. */
  static async open(checkout: Checkout): Promise<Worktree> {
    return new Worktree(checkout, await takeBuildFolder());
  }

  /** What has ended the builds, such as SIGINT. */
  get interruptedBy(): string | undefined {
    return this.interruption.signal.reason;
  }

  /** Says that the builds were interrupted. */
  get signal(): AbortSignal {
    return this.interruption.signal;
  }

  /** A folder for other files, which last until close(). */
  get scratch(): string {
    return this.folder.path;
  }

  /** Returns the folder in which the build command runs. Throws InputError and BuildInterrupted. */
  enter(source: Source): string {
    const {commit, patch} = source;
    this.requireGoingOn(buildOf(source));
    this.checkOut(commit);
    if (patch !== undefined && patch.length > 0) git(this.tree, ['apply', '--whitespace=nowarn'], {input: patch});
    const cwd = join(this.tree, this.checkout.prefix);
    mkdirSync(cwd, {recursive: true});
    return cwd;
  }

  /** Returns a copy of the build, which lasts until close(). Throws InputError and BuildInterrupted. */
  async build(source: Source, {command, built, addDriver}: BuildCommand): Promise<BuildFiles> {
    const what = nameOf(source);
    const cwd = this.enter(source);
    const place = `--build '${printable(command)}'`;
    // Standard output may be a JSON document, so the command writes to standard error.
    const failure = await this.run('sh', ['-ec', command], {cwd}, STDERR);
    this.requireGoingOn(buildOf(source));
    if (failure !== undefined)
      throw new InputError(
        `${place}: ${failure} for ${what}; its output is above. It runs in a new checkout, without the files that git ignores`,
      );
    const program = [join(cwd, built), join(cwd, built, 'etcd')].find((path) => isFile(path));
    if (program === undefined)
      throw new InputError(`${place}: has not made ${built} for ${what}; name the program that it makes with --built`);
    const build = await addDriver(program, this.interruption.signal);
    this.requireGoingOn(buildOf(source));
    return copyBuild(build, join(this.folder.path, `copy-${++this.copyCount}`));
  }

  /** Runs another program, such as a test. Throws BuildInterrupted. */
  async execute(program: string, args: readonly string[], place: Place): Promise<Executed> {
    const what = 'the tests of the change';
    this.requireGoingOn(what);
    // A pipe would stay open for as long as a server lives that the program has left behind.
    const path = join(this.scratch, 'output');
    const file = openSync(path, 'w');
    const failure = await this.run(program, args, place, file)
      .catch((error: unknown) => `cannot be run: ${reasonOf(error)}`)
      .finally(() => closeSync(file));
    this.requireGoingOn(what);
    return {failure, output: readFileSync(path, 'utf8')};
  }

  /** Ends the running command, and allows no further one. */
  interrupt(by: string): void {
    this.interruption.abort(by);
    this.kill('SIGTERM');
    setTimeout(() => this.kill('SIGKILL'), GRACE_MS).unref();
  }

  readonly close = (): void => {
    process.off('exit', this.close);
    this.kill('SIGKILL');
    // Not `prune`, which would also forget those of the user's worktrees that are on a disk that is not mounted.
    if (this.isAdded) {
      removeQuietly(this.tree);
      askGit(this.checkout.root, ['worktree', 'remove', '--force', this.tree]);
    }
    this.folder.remove();
    this.stopSignals();
  };

  /** Throws BuildInterrupted. */
  requireGoingOn(what: string): void {
    if (this.interruptedBy !== undefined) throw new BuildInterrupted(`${this.interruptedBy} has ended ${what}`);
  }

  private checkOut(commit: string): void {
    if (this.isAdded) {
      git(this.tree, ['checkout', '--quiet', '--force', '--detach', commit]);
      // Otherwise a build could take the results of the one before.
      git(this.tree, ['clean', '--quiet', '-ffdx']);
      return;
    }
    // With --force, because git still lists the path if an earlier command was killed.
    git(this.checkout.root, ['worktree', 'add', '--quiet', '--force', '--detach', this.tree, commit]);
    this.isAdded = true;
  }

  /** Returns how it has failed. */
  private async run(
    program: string,
    args: readonly string[],
    {cwd, timeoutMs}: Place,
    output: number,
  ): Promise<string | undefined> {
    const env = {...withoutRepository(), PWD: cwd};
    const limit = timeoutMs !== undefined && ({timeout: Math.ceil(timeoutMs), killSignal: 'SIGKILL'} as const);
    const child = spawn(program, args, {cwd, env, stdio: ['ignore', output, output], detached: true, ...limit});
    this.group = child.pid;
    const [code, signal] = await once(child, 'exit');
    this.kill('SIGKILL');
    this.group = undefined;
    if (code === 0) return undefined;
    return signal === null ? `failed with exit code ${code}` : `was ended by ${signal}`;
  }

  private kill(signal: NodeJS.Signals): void {
    try {
      if (this.group !== undefined) process.kill(-this.group, signal);
    } catch {
      // All its processes have ended.
    }
  }
}

/** git refuses to forget a worktree that the command has damaged, but not one that is gone. */
function removeQuietly(tree: string): void {
  try {
    rmSync(tree, {recursive: true, force: true, maxRetries: 3});
  } catch {
    // The removal of its folder warns.
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
