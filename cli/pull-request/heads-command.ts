// cli/pull-request/heads-command.ts: `etcdsim pull-request --heads`: reviews many changes, and prints one table.

import {existsSync} from 'node:fs';
import {dirname, join, resolve} from 'node:path';
import {onEndSignals} from '../../base/host/end-signals.ts';
import {writeText} from '../../base/host/files.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {lockFolder} from '../../base/host/folder-lock.ts';
import {InputError} from '../../base/input-error.ts';
import {cacheFolder} from '../../cluster/engines/binary/binary-cache.ts';
import {
  buildBase,
  HeadReviews,
  LOG_FILE,
  REPORT_FOLDER,
  type ReviewOptions,
} from '../../commands/pull-request/heads/head-reviews.ts';
import {describeHead, type Head, headsIn, objectsOf} from '../../commands/pull-request/heads/heads.ts';
import {folderOfHead, readRow, writeRow} from '../../commands/pull-request/heads/rows.ts';
import {Sandbox} from '../../commands/pull-request/heads/sandbox.ts';
import {PROGRAMS} from '../../deployment/binaries/cache-entry.ts';
import {
  groupedRows,
  type HeadRow,
  ROW_WORDS,
  tableLines,
  tableMarkdown,
  tableSummary,
} from '../../reports/baseline/heads-table.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {text as markdownText} from '../../reports/campaign/markdown.ts';
import {OUTCOME_WORDS} from '../../reports/campaign/words.ts';
import {counted} from '../../reports/format.ts';
import {checkoutAt, commitOf} from '../../runs/bisect/history.ts';
import {limitsOf, parseShard} from '../campaign/campaign-spec.ts';
import {exitCodeOfOutcome} from '../exit-code.ts';
import {buildsAt} from '../options/binary-option.ts';
import type {PullRequestArguments} from './pull-request-arguments.ts';

const USUAL_TIME = '3m';
const TABLE_FILE = 'table.md';
/** Each review gets these as they were given. */
const PASSED_ON = {
  '--build': 'build',
  '--built': 'built',
  '--time': 'time',
  '--seeds': 'seeds',
  '--id': 'id',
  '--stop-after': 'stopAfter',
  '--min-runs': 'minRuns',
  '--jobs': 'jobs',
} as const satisfies Record<string, keyof PullRequestArguments>;
const OTHERS = ['--heads', '--base', '--out', '--json', '--shard', '--state', '--accept', '--binary'] as const;

interface Job {
  readonly out: string;
  readonly say: (line: string) => void;
}

function requireOptions({build, typed = []}: PullRequestArguments): void {
  if (build === undefined) throw new InputError('--heads: give your command that builds etcd with --build COMMAND');
  const other = typed.find((name) => ![...Object.keys(PASSED_ON), ...OTHERS].some((one) => one === name));
  if (other !== undefined) throw new InputError(`${other} and --heads cannot be combined; review that change alone`);
}

/** The arguments of each review, and the files that it reads. */
async function reviewOf(
  names: readonly string[],
  given: PullRequestArguments,
): Promise<{words: string[]; files: string[]}> {
  const {seeds, state, accept} = given;
  const values = {...given, time: given.time ?? (seeds === undefined ? USUAL_TIME : undefined)};
  // A sandbox has no network, so a release is downloaded here.
  const older = (await buildsAt(given.binary ?? [], '--binary')).map(([, {file}]) => resolve(file));
  // A state can describe vulnerabilities, so strangers' code sees only one that the user has named.
  const named = {'--accept': accept, '--state': given.typed?.includes('--state') ? state : undefined};
  const paths = Object.entries(named).flatMap(([option, path]) => (path ? [{option, path: resolve(path)}] : []));
  const words = [
    ...names,
    ...Object.entries(PASSED_ON).flatMap(([option, key]) =>
      values[key] === undefined ? [] : [`${option}=${values[key]}`],
    ),
    ...older.map((file) => `--binary=${file}`),
    ...paths.map(({option, path}) => `${option}=${path}`),
  ];
  const tools = older.flatMap((file) => PROGRAMS.map((name) => join(dirname(file), name)));
  return {words, files: [...older, ...tools, ...paths.map(({path}) => path)]};
}

/** Returns the exit code. Throws InputError. */
export async function reviewHeads(names: readonly string[], given: PullRequestArguments, job: Job): Promise<number> {
  requireOptions(given);
  const {root} = checkoutAt(process.cwd());
  const base = commitOf(root, given.base ?? 'HEAD');
  if (base === undefined) throw new InputError(`--base ${given.base ?? 'HEAD'}: there is no such commit`);
  const {index, count} = parseShard(given.shard ?? '1/1');
  const heads = headsIn(root, given.heads ?? []).filter((_, at) => at % count === index - 1);
  const {words, files} = await reviewOf(names, given);
  // Shards can have other paths, and other numbers of cores.
  const key = fingerprintOf([base, words.filter((word) => !/^--(jobs|binary|accept|state)=/.test(word))]);
  const out = resolve(job.out);
  const release = await lockFolder(out);
  const interruption = new AbortController();
  const endSignals = onEndSignals(() => interruption.abort());
  try {
    const due = heads.filter((head) => readRow(out, head, key) === undefined);
    job.say(`${counted(heads.length, 'change')} on the base ${base.slice(0, 7)}; ${due.length} left to review`);
    const {signal} = interruption;
    const built = join(out, 'base', key.slice(0, 12));
    if (due.length > 0) {
      const readable = [...objectsOf(root), built, ...files];
      const sandbox = new Sandbox({cache: cacheFolder('../sandbox'), readable, signal});
      const searchMs = limitsOf(given).timeMs ?? 0;
      await reviewAll(due, {root, base, sandbox, words, searchMs}, {...job, out, key, built, signal});
    }
    const rows = heads.flatMap((head) => readRow(out, head, key) ?? []);
    return printTable(rows, {base, leftCount: heads.length - rows.length}, job.out, given.json === true);
  } finally {
    endSignals();
    release();
  }
}

interface Table extends Job {
  readonly key: string;
  /** The folder of the base's build. */
  readonly built: string;
  readonly signal: AbortSignal;
}

async function reviewAll(heads: readonly Head[], options: ReviewOptions, table: Table): Promise<void> {
  const {out, say, key, built, signal} = table;
  const baseline = join(built, 'bin', 'etcd');
  if (!existsSync(baseline)) {
    say('building the base');
    if (!(await buildBase(options, built))) return;
  }
  const reviews = new HeadReviews(options, baseline);
  for (const [at, head] of heads.entries()) {
    const {subject, claims} = describeHead(options.root, options.base, head);
    say(`${at + 1} of ${heads.length}: ${head.label}  ${subject}`);
    const folder = folderOfHead(head);
    const result = await reviews.review(head, claims, join(out, folder), signal);
    if (result === undefined) return;
    const page = [`${REPORT_FOLDER}/index.html`, LOG_FILE]
      .map((name) => `${folder}/${name}`)
      .find((one) => existsSync(join(out, one)));
    writeRow(out, {...head, subject, ...result, page}, key);
    say(`  ${ROW_WORDS[result.verdict]}  ${result.lines[0] ?? ''}`);
  }
}

function printTable(
  rows: readonly HeadRow[],
  {base, leftCount}: {readonly base: string; readonly leftCount: number},
  out: string,
  isJson: boolean,
): number {
  const has = (verdict: HeadRow['verdict']): boolean => rows.some((row) => row.verdict === verdict);
  const isOpen = rows.some(({isJudged}) => !isJudged);
  const outcome = has('harmful') ? 'failed' : leftCount > 0 ? 'interrupted' : isOpen ? 'undecided' : 'passed';
  const rest = leftCount === 0 ? '' : `; ${leftCount} more are left: run the same command to continue`;
  const first = `${OUTCOME_WORDS[outcome]}  ${tableSummary(rows)}${rest}`;
  const path = join(out, TABLE_FILE);
  writeText(
    path,
    [`# Changes on ${base.slice(0, 10)}`, '', first, '', ...tableMarkdown(rows, markdownText), ''].join('\n'),
  );
  if (isJson) console.log(JSON.stringify({outcome, base, leftCount, rows: groupedRows(rows).flat()}));
  else
    for (const line of [first, ...tableLines(rows), `Table, with a link to each report: ${path}`])
      console.log(logLine(line));
  return exitCodeOfOutcome(outcome);
}
