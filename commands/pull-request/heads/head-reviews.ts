// commands/pull-request/heads/head-reviews.ts: reviews one head after the other, each by `pull-request` in a sandbox of its own.
// Guarantee: only the base's code runs with the network or can add to the shared cache. Nothing that a sandbox has written is
// executed outside of it, and git does not look at it.

import {closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, posix} from 'node:path';
import {fileURLToPath} from 'node:url';
import {git} from '../../../base/host/git.ts';
import {ROOT} from '../../../base/host/package-root.ts';
import {InputError} from '../../../base/input-error.ts';
import {type Judged, judged} from '../../../reports/baseline/heads-table.ts';
import {BUILDS_FOLDER} from '../../../runs/baseline/build-copies.ts';
import {firstBuildFolder, treeIn} from '../../../runs/bisect/build-folder.ts';
import {isTestFile} from '../own-tests/changed-tests.ts';
import {COMPILE_TESTS} from '../own-tests/go-tests.ts';
import {cloneWith, type Head} from './heads.ts';
import {judgedSchema} from './rows.ts';
import {type Confined, INSIDE, type Sandbox} from './sandbox.ts';

export const LOG_FILE = 'log.txt';
export const REPORT_FOLDER = 'report';
const CLONE = 'etcd';
/** Beyond the time of its search: for the builds and the Go tests. */
const SPARE_MS = 30 * 60_000;
/** Go's cache has the compiled packages under the path at which a review builds them. */
const BUILD_TREE = treeIn(firstBuildFolder('/tmp'));
/** Lists the packages of each module of the programs and their tests. Go then downloads what they import, and executes none of it. */
const DOWNLOAD = `git reset --quiet --hard
for file in $(git ls-files '*go.mod' ':!tools' ':!contrib'); do
  go -C "$(dirname "$file")" list -e -buildvcs=false -deps -test -tags=integration ./... >/dev/null
done`;

export interface ReviewOptions {
  readonly root: string;
  readonly base: string;
  readonly sandbox: Sandbox;
  /** The arguments of each review, without those about its folders and its base. */
  readonly words: readonly string[];
  readonly searchMs: number;
}

const notTested = (why: string): Judged => ({verdict: 'not-tested', isJudged: false, lines: [why], bugs: []});

/** Its files are removed at the end. */
class Workplace implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-head-'));
  private readonly sandbox: Sandbox;
  private readonly log: number;

  constructor(sandbox: Sandbox, log: string) {
    this.sandbox = sandbox;
    this.log = openSync(log, 'a');
  }

  run(command: readonly string[], more: Partial<Confined> = {}, out = this.log): Promise<number | undefined> {
    return this.sandbox.run({command, folder: this.folder, cwd: CLONE, output: [out, this.log], ...more});
  }

  [Symbol.dispose](): void {
    closeSync(this.log);
    rmSync(this.folder, {recursive: true, force: true, maxRetries: 3});
  }
}

const etcdsim = (words: readonly string[]): string[] => [
  process.execPath,
  fileURLToPath(new URL('bin/etcdsim.js', ROOT)),
  ...words,
];

/** Does work of the base that all heads share, with the network and the cache. */
async function onBase(
  {root, base, sandbox}: ReviewOptions,
  log: string,
  command: readonly string[],
  writable: readonly string[] = [],
): Promise<number | undefined> {
  using place = new Workplace(sandbox, log);
  cloneWith(root, join(place.folder, CLONE), base);
  return await place.run(command, {isOnline: true, writable});
}

/** Into `folder`, whose path the sandbox sees too. False: it was interrupted. Throws InputError. */
export async function buildBase(options: ReviewOptions, folder: string): Promise<boolean> {
  mkdirSync(folder, {recursive: true});
  const log = `${folder}.log`;
  rmSync(log, {force: true});
  const command = etcdsim(['pull-request', ...options.words, '--only-base', '--out', folder]);
  const code = await onBase(options, log, command, [folder]);
  if (code === undefined || code === 0) return code === 0;
  throw new InputError(
    `the base cannot be built in the sandbox, which has only the checkout and the programs on the PATH: ${lastLineOf(log)} (see ${log})`,
  );
}

const lastLineOf = (log: string): string => readFileSync(log, 'utf8').trim().split('\n').at(-1) ?? '';

export class HeadReviews {
  private readonly options: ReviewOptions;
  private readonly baseline: string;
  /** The packages whose tests the cache has. */
  private readonly compiled = new Set<string>();

  /** `baseline`: the path of the base's etcd. */
  constructor(options: ReviewOptions, baseline: string) {
    this.options = options;
    this.baseline = baseline;
  }

  /** Undefined: it was interrupted. `folder`: absolute; it gets the log and the report. */
  async review(
    head: Head,
    claims: readonly string[],
    folder: string,
    signal: AbortSignal,
  ): Promise<Judged | undefined> {
    const {root, base, sandbox, words, searchMs} = this.options;
    const [log, report] = [join(folder, LOG_FILE), join(folder, REPORT_FOLDER)];
    rmSync(folder, {recursive: true, force: true});
    mkdirSync(report, {recursive: true});
    using place = new Workplace(sandbox, log);
    const obstacle = cloneWith(root, join(place.folder, CLONE), base, head);
    if (obstacle !== undefined) return notTested(`It cannot be applied: ${obstacle}`);
    await this.compileTests(
      git(join(place.folder, CLONE), ['diff', '--name-only', '-z', base, 'HEAD']).split('\0'),
      log,
    );
    await place.run(['sh', '-c', DOWNLOAD], {isOnline: true, timeoutMs: SPARE_MS});
    const answer = join(folder, 'review.json');
    const out = openSync(answer, 'w');
    const own = ['--base', base, '--baseline', this.baseline, '--out', report, '--json'];
    const limits = {writable: [report], timeoutMs: searchMs + SPARE_MS};
    const code = await place
      .run(etcdsim(['pull-request', ...words, ...own]), limits, out)
      .finally(() => closeSync(out));
    if (signal.aborted) return undefined;
    const result =
      judgedIn(answer, claims) ?? notTested(code === undefined ? 'Its review has not ended in time' : lastLineOf(log));
    // They have some hundred megabytes, which nobody needs without a failure to replay.
    if (result.verdict !== 'harmful') rmSync(join(report, BUILDS_FOLDER), {recursive: true, force: true});
    return result;
  }

  /** Those of the base, so that each head compiles only what it has changed. A new package fails here, which does no harm. */
  private async compileTests(files: readonly string[], log: string): Promise<void> {
    const folders = new Set(files.filter(isTestFile).map((file) => posix.dirname(file))).difference(this.compiled);
    if (folders.size === 0) return;
    const script = `mkdir -p ${posix.dirname(BUILD_TREE)} && git worktree add --quiet --detach ${BUILD_TREE} &&
for folder; do go -C "${BUILD_TREE}/$folder" ${COMPILE_TESTS.join(' ')} -o ${INSIDE.own}/test .; done`;
    await onBase(this.options, log, ['sh', '-c', script, 'sh', ...folders]);
    for (const folder of folders) this.compiled.add(folder);
  }
}

/** Undefined: the review has printed no result. A stranger's code has run beside it, so the text can be anything. */
function judgedIn(path: string, claims: readonly string[]): Judged | undefined {
  try {
    return judgedSchema.parse(judged(JSON.parse(readFileSync(path, 'utf8')), claims));
  } catch {
    return undefined;
  }
}
