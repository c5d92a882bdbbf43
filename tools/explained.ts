// tools/explained.ts: `npm run tool -- explained`: explains failed runs of releases with known bugs, with the commands of a user.
// Each explanation must prove the right bug and no other within 45 CPU s. Its minimal reproduction must have at most 10 faults and
// steps, and fail again. The tool prints each explanation, because only a reader can judge its words, and then a table of all.
// Finished rows are kept in etcdsim-out/explained.json as long as the code is the same.
// Options: --jobs N (1), --only TEXT (rows that contain it), --saved (prints the table with the finished rows alone).
// Exit codes: 1 if an explanation is wrong, 4 if etcdsim failed.

import {execFile} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {parseArgs, promisify} from 'node:util';
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {parseCount} from '../cli/options/values.ts';
import {bugLabel} from '../reports/format.ts';
import type {RunSize, Story} from '../reports/story/story.ts';
import {storyLines} from '../reports/story/story-text.ts';
import {caseOf, newestAffected} from '../runs/shipped-cases.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import {runTool} from './run-tool.ts';
import {SavedAnswers} from './saved-answers.ts';
import {ROOT} from './source-files.ts';

/** A run that fails because of that known bug. Which one it is was decided by what upstream says about the bug, not by an explanation. */
interface Row {
  readonly bug: string;
  /** Options of `etcdsim run`; absent: the case of the bug, on the newest release that has it. */
  readonly run?: string;
  /** It runs with the first seed that fails. */
  readonly isPlan?: boolean;
}

/** Plans that campaigns have drawn, changed so that one bug shows within a few seeds. As files, they stay the same if scenarios change. */
const PLANS = 'tools/explained-plans';
const SEEDS_MAX = 20;

const ROWS: readonly Row[] = [
  ...['14370', '19557', '12385', '12165', '13508'].map((bug) => ({bug, run: `${PLANS}/${bug}.json`, isPlan: true})),
  {bug: '14355'},
  {bug: '14420'},
  {bug: '14296'},
  {bug: '6567'},
  {bug: '8127'},
  {bug: '8411'},
  {bug: '9775'},
  {bug: '11414'},
  {bug: '11613'},
  {bug: '11651'},
  {bug: '13196'},
  {bug: '13766'},
  {bug: '14110'},
  {bug: '14685'},
  {bug: '13883', run: 'scenarios/cases/revoked-permission-after-snapshot-13883.case.ts --release 3.5.4'},
  {bug: '15220'},
  {bug: '15271'},
  {bug: '17780'},
  {bug: '18089'},
  {bug: '20418'},
  {bug: 'CVE-2026-33343'},
  {bug: '9399'},
  {bug: '12535'},
  {bug: '14382'},
  {bug: '14931'},
  {bug: '18667'},
  {bug: '19179'},
  {bug: '20547'},
  {bug: '22376'},
];

/** Faults and steps of a small case. */
const SIZE_MAX = 10;
const CPU_SECONDS_MAX = 45;

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;

const HEAD = `
| command | cause that was found | faults, steps, members, operations | smallest case | CPU time | result |
|---|---|---|---|---|---|
`;

interface Result {
  readonly story: Pick<Story, 'cause' | 'original' | 'small'>;
  readonly cpuSeconds: number;
  /** What is wrong; empty: nothing. */
  readonly problems: readonly string[];
}

/** Runs the command of a user in a process of its own. A violation is no error. */
async function etcdsim(args: readonly string[]): Promise<{readonly code: number; readonly stdout: string}> {
  try {
    const {stdout} = await promisify(execFile)(join(ROOT, 'bin/etcdsim'), args, {maxBuffer: OUTPUT_BYTES_MAX});
    return {code: EXIT_OK, stdout};
  } catch (error) {
    const {code, stdout} = error as {code?: unknown; stdout?: string};
    if (code !== EXIT_VIOLATION || stdout === undefined) throw error;
    return {code, stdout};
  }
}

/** The path of the record of a failed run; undefined: no run fails. */
async function failedRecord({bug, run, isPlan = false}: Row, folder: string): Promise<string | undefined> {
  const args = run === undefined ? [caseOf(bug), '--release', newestAffected(bug)] : run.split(' ');
  for (let seed = 1; seed <= (isPlan ? SEEDS_MAX : 1); seed++) {
    const {code, stdout} = await etcdsim([
      'run',
      ...args,
      ...(isPlan ? ['--seed', `${seed}`] : []),
      '--no-explain',
      '--out',
      folder,
    ]);
    if (!isPlan || code === EXIT_VIOLATION) return /^record (.*)$/m.exec(stdout)?.[1];
  }
  return undefined;
}

/** Runs it, explains it, and runs the small case again. Undefined: it does not fail. */
async function explain(row: Row, folder: string): Promise<Result | undefined> {
  const {bug} = row;
  const record = await failedRecord(row, folder);
  if (record === undefined) return undefined;
  const explained = JSON.parse((await etcdsim(['explain', record, '--json', '--out', folder])).stdout);
  const {cpuSeconds, ...story} = explained as Story & {readonly cpuSeconds: number};
  const again = await etcdsim(['replay', join(folder, 'small.json')]);
  const {cause, small} = story;
  const found = cause.kind === 'known-bug' ? cause.ids.join(', ') : cause.kind;
  const size = small.faults + small.steps;
  const problems = [
    ...(found === bug ? [] : [`the cause is ${bug}, not ${found}`]),
    ...(size <= SIZE_MAX ? [] : [`${size} faults and steps`]),
    ...(cause.certainty === 'possible' ? ['the cause is not proven'] : []),
    ...(small.operations <= story.original.operations ? [] : ['more operations than before']),
    ...(cpuSeconds <= CPU_SECONDS_MAX ? [] : ['too slow']),
    ...(again.code === EXIT_VIOLATION ? [] : ['small.json does not fail']),
  ];
  console.log(storyLines(story, {reproduce: commandOf(row)}).join('\n'));
  return {story: {cause, original: story.original, small}, cpuSeconds, problems};
}

const commandOf = ({bug, run}: Row): string => (run === undefined ? `known-bugs find ${bug}` : `run ${run}`);

const sizeText = ({faults, steps, members, operations}: RunSize): string =>
  [faults, steps, members, operations].map((count) => count.toLocaleString('en')).join(' / ');

function lineOf(row: Row, result: Result | undefined): string {
  const command = `\`${commandOf(row)}\``;
  if (result === undefined) return `| ${command} | | | | | not measured |\n`;
  const {story, cpuSeconds, problems} = result;
  const {cause, original, small} = story;
  const ids = cause.kind === 'known-bug' ? cause.ids : [];
  const names = ids.map((id) => [bugLabel(id), KNOWN_BUGS.get(id)?.title].filter(Boolean).join(': '));
  const found = names.length === 0 ? cause.kind : names.join('; ');
  const verdict = problems.length === 0 ? 'right' : `**wrong**: ${problems.join('; ')}`;
  const cells = [command, found, sizeText(original), sizeText(small), `${Math.round(cpuSeconds)} s`, verdict];
  return `| ${cells.join(' | ')} |\n`;
}

async function main(): Promise<number> {
  const {values} = parseArgs({
    options: {
      jobs: {type: 'string', default: '1'},
      only: {type: 'string', default: ''},
      saved: {type: 'boolean', default: false},
    },
  });
  const jobCount = parseCount(values.jobs, '--jobs', 1, 64);
  const rows = ROWS.filter((row) => `${row.bug} ${commandOf(row)}`.includes(values.only));
  const saved = new SavedAnswers<Result>('explained');
  const resultOf = (row: Row): Result | undefined => saved.answers[commandOf(row)];
  // A wrong answer is tried again.
  const waiting = values.saved ? [] : rows.filter((row) => resultOf(row)?.problems.length !== 0);
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-explained-'));
  const work = async (): Promise<void> => {
    for (let row = waiting.shift(); row !== undefined; row = waiting.shift()) {
      const result = await explain(row, join(folder, String(rows.indexOf(row))));
      if (result !== undefined) saved.add(commandOf(row), result);
      const problems = result === undefined ? ['it does not fail'] : result.problems;
      console.log(`${row.bug}: ${commandOf(row)}: ${problems.length === 0 ? 'ok' : problems.join('; ')}`);
    }
  };
  try {
    await Promise.all(Array.from({length: jobCount}, work));
  } finally {
    rmSync(folder, {recursive: true, force: true});
  }
  const lines = rows.map((row) => lineOf(row, resultOf(row)));
  console.log(`${HEAD}${lines.join('')}`);
  const isGood = rows.every((row) => resultOf(row)?.problems.length === 0);
  return isGood ? EXIT_OK : EXIT_VIOLATION;
}

await runTool('explained', main);
