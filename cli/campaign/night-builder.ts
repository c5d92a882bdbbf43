// cli/campaign/night-builder.ts: `campaign --build`: makes tonight's build, and the earlier ones that the state lacks.
// Guarantee: only ancestors of HEAD are built, whatever commit a state names.
import {dirname, resolve} from 'node:path';
import {requireFolder} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {type Change, readChange} from '../../commands/pull-request/change.ts';
import {shortHash} from '../../reports/campaign/guilty-commit.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {keepBuild} from '../../runs/baseline/build-copies.ts';
import {checkoutAt, commitOf, isAncestor, UNSHALLOW} from '../../runs/bisect/history.ts';
import {type BuildCommand, type Source, Worktree} from '../../runs/bisect/worktree.ts';
import {type BuildGiven, buildCommandOf, requireBuildOptions} from '../options/build-option.ts';

export interface NightGiven extends BuildGiven {
  readonly out: string;
  readonly baseline?: string | undefined;
  readonly realTime: readonly string[];
}

/** Each path that it returns is that of etcd, in the output folder. */
export class NightBuilder {
  readonly checkout: Change;
  private readonly command: BuildCommand;
  private readonly out: string;

  private constructor(given: NightGiven, needsDriver: boolean) {
    this.checkout = readChange(process.cwd(), 'HEAD', {isCi: false});
    this.command = buildCommandOf(given, needsDriver);
    this.out = given.out;
  }

  /** Undefined: there is no --build. Throws InputError. */
  static of(given: NightGiven, needsDriver: () => boolean): NightBuilder | undefined {
    requireBuildOptions(given);
    if (given.build === undefined) return undefined;
    if (given.baseline !== undefined)
      throw new InputError('--build and --baseline cannot be combined; `pull-request` builds a change and its base');
    if (given.realTime.length > 0)
      throw new InputError('--build and --real-time cannot be combined: builds are compared on the virtual clock');
    checkoutAt(process.cwd());
    requireFolder(given.out, '--out');
    return new NightBuilder(given, needsDriver());
  }

  /** Adds the build of the checkout to those of --binary, unless the user has made it. Throws InputError. */
  async withTonight(binaries: readonly string[]): Promise<string[]> {
    const built = resolve(this.command.built);
    const names = [built, dirname(built), resolve(built, 'etcd'), process.cwd()];
    if (binaries.some((one) => names.includes(resolve(one)))) return [...binaries];
    const {head: commit, uncommitted: patch} = this.checkout;
    return [...binaries, await this.build({name: 'the checkout', commit, patch})];
  }

  /** Throws InputError. */
  async earlier(named: string): Promise<string> {
    const {root, head, isShallow} = this.checkout;
    const commit = commitOf(root, named);
    if (commit === undefined || !isAncestor(root, commit, head))
      throw new InputError(`${shortHash(named)} is not in the history of HEAD${isShallow ? `, and ${UNSHALLOW}` : ''}`);
    return this.build({name: 'an earlier commit', commit});
  }

  private async build(source: Source): Promise<string> {
    console.error(logLine(`building ${source.name} (${shortHash(source.commit)})`));
    const worktree = await Worktree.open(this.checkout);
    try {
      return keepBuild(await worktree.build(source, this.command), this.out);
    } finally {
      worktree.close();
    }
  }
}
