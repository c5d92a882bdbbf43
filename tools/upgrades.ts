// tools/upgrades.ts: `npm run tool -- upgrades`: explores the upgrades and downgrades that many clusters make or were warned about, and writes
// docs/upgrade-table.md. Finished rows are kept in etcdsim-out/upgrades.json: after an interruption, the same command continues.
// Options: --jobs N (1), --only TEXT (rows that contain it), '--also=--members 1' (options for every row). With the last two, no table is written
// and nothing is kept.
// Exit codes: 1 if a known problem was not found, 3 if it was interrupted, 4 if etcdsim failed.
import {execFile} from 'node:child_process';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs, promisify} from 'node:util';
import {EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {parseCount} from '../cli/options/values.ts';
import type {UpgradeAnswer} from '../commands/upgrade/answer.ts';
import {newestOf} from '../server-core/release/released.ts';
import {runTool} from './run-tool.ts';
import {SavedAnswers} from './saved-answers.ts';
import {ROOT} from './source-files.ts';

/** One row: options of `etcdsim upgrade`, and known bugs that the answer must contain. */
interface Row {
  readonly given: string;
  readonly knows?: readonly string[];
}

/** A minor stands for its newest patch, so the table follows new releases. */
const withNewestPatches = (row: Row): Row => ({
  ...row,
  given: row.given.replaceAll(/(?<= )\d+\.\d+(?= |$)/g, (minor) => newestOf(minor)),
});

/** The newest patches, up and down; then the pairs that upstream's reports name. */
const ROWS: readonly Row[] = [
  {given: '--from 3.4 --to 3.5', knows: ['11943', 'tokens-of-two-releases']},
  {given: '--from 3.5 --to 3.6'},
  {given: '--from 3.6 --to 3.7'},
  {given: '--from 3.4 --to 3.6', knows: ['11943']},
  {given: '--from 3.5 --to 3.7'},
  {given: '--from 3.7 --to 3.6'},
  {given: '--from 3.6 --to 3.5'},
  {given: '--from 3.5 --to 3.4'},
  {given: '--from 3.5.19 --to 3.6', knows: ['19557']},
  {given: '--from 3.5.25 --to 3.6 --was 3.4.23', knows: ['20967']},
  {given: '--from 3.5.16 --via 3.5 --to 3.6 --by replacing', knows: ['19557']},
  {given: '--from 3.5 --to 3.6.3', knows: ['20340']},
  {given: '--from 3.6 --to 3.7.3', knows: ['v2-entries-in-3.7']},
  {given: '--from 3.4.23 --to 3.5', knows: ['auth-status-in-3.4']},
  {given: '--from 3.4.23 --to 3.6', knows: ['17009']},
  {given: '--from 3.4 --to 3.5.0', knows: ['13196']},
  {given: '--from 3.4 --to 3.5.2', knows: ['13766']},
  {given: '--from 3.3 --to 3.4'},
  {given: '--from 3.2 --to 3.3'},
].map(withNewestPatches);

const TABLE = join(ROOT, 'docs/upgrade-table.md');
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

const HEAD = `# Upgrades

<!-- Made by \`npm run tool -- upgrades\`; do not edit. -->
Each row is the answer of \`etcdsim upgrade\` with these options, after it has tried everything that
[upgrades.md](upgrades.md#what-is-tried) lists. "No problem found" is not a guarantee. \`etcdsim known-bugs show ID\` explains each bug.

| upgrade | not safe if | what happens | what helps (tried) |
|---|---|---|---|
`;

interface State {
  readonly answers: Readonly<Record<string, UpgradeAnswer>>;
  readonly add: (given: string, answer: UpgradeAnswer) => void;
}

/** Answers with other options than those of the table are not kept. */
function unsavedState(): State {
  const answers: Record<string, UpgradeAnswer> = {};
  return {
    answers,
    add: (given, answer) => {
      answers[given] = answer;
    },
  };
}

/** Runs the command in a process of its own, so that several can run at the same time. `signal` ends it. */
async function answerTo(given: string, signal: AbortSignal): Promise<UpgradeAnswer> {
  const args = ['upgrade', ...given.split(' '), '--json'];
  const run = promisify(execFile)(join(ROOT, 'bin/etcdsim'), args, {maxBuffer: ANSWER_BYTES_MAX, signal});
  const {stdout} = await run.catch((error: {code?: unknown; stdout?: string}) => {
    if (error.code === EXIT_VIOLATION && error.stdout !== undefined) return {stdout: error.stdout};
    throw error;
  });
  return JSON.parse(stdout) as UpgradeAnswer;
}

const idsIn = ({problems}: UpgradeAnswer): string[] => problems.flatMap(({cause}) => cause.ids);

/** `described` has the problems of earlier rows, whose symptoms are not repeated. It gets those of this row. */
function linesOf({given}: Row, {answers}: State, described: Set<string>): string {
  const answer = answers[given];
  if (answer === undefined) return '';
  const {upgrade, outdatedLists: lists} = answer;
  const what = 'members can list each other without names or client URLs';
  const ofLists = lists === undefined ? [] : [{...lists, what, cause: {ids: ['19557'], isProven: true}}];
  const problems = [...answer.problems, ...ofLists];
  const path = upgrade.route.map(({release}) => release).join(' → ');
  const name = `${path}${upgrade.by === 'replacing' ? ', new machines' : ''}<br>\`${given}\``;
  if (problems.length === 0) return `| ${name} | no problem found | | |\n`;
  return problems
    .map(({condition = 'always', what, cause, workaround}, i) => {
      const bugs = cause.ids.map((id) => (/^\d+$/.test(id) ? `#${id}` : `\`${id}\``)).join(', ');
      const known = bugs === '' ? '' : ` (${cause.isProven ? '' : 'possibly '}${bugs})`;
      const problem = `${condition}: ${bugs}`;
      const symptom =
        bugs !== '' && described.has(problem) ? 'as above' : what.replace(/: operation \d+ of client.*/, '');
      described.add(problem);
      return `| ${i === 0 ? name : ''} | ${condition} | ${symptom}${known} | ${workaround?.advice ?? 'nothing that was tried'} |\n`;
    })
    .join('');
}

async function main(): Promise<number> {
  const text = {type: 'string', default: ''} as const;
  const {values} = parseArgs({options: {jobs: {type: 'string', default: '1'}, only: text, also: text}});
  const jobCount = parseCount(values.jobs, '--jobs', 1, 64);
  const isWhole = values.only === '' && values.also === '';
  const state: State = isWhole ? new SavedAnswers<UpgradeAnswer>('upgrades') : unsavedState();
  const rows = ROWS.filter(({given}) => given.includes(values.only));
  const stopper = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stopper.abort(name));
  await exploreRows(rows, {state, jobCount, also: values.also, stopper});
  const done = rows.filter(({given}) => state.answers[given] !== undefined);
  if (stopper.signal.aborted) {
    const next = isWhole ? ' The same command continues.' : '';
    console.log(`Stopped by ${stopper.signal.reason}. ${done.length} of ${rows.length} upgrades are finished.${next}`);
    return EXIT_UNKNOWN;
  }
  const missed = values.also === '' ? missedIn(rows, state) : [];
  for (const line of missed) console.error(line);
  const described = new Set<string>();
  if (isWhole) writeFileSync(TABLE, `${HEAD}${rows.map((row) => linesOf(row, state, described)).join('')}`);
  return missed.length > 0 ? EXIT_VIOLATION : EXIT_OK;
}

interface Work {
  readonly state: State;
  readonly jobCount: number;
  readonly also: string;
  readonly stopper: AbortController;
}

/** Adds the answers that the state does not have yet, until it is stopped. Each is saved immediately. */
async function exploreRows(rows: readonly Row[], {state, jobCount, also, stopper}: Work): Promise<void> {
  const waiting = rows.filter(({given}) => state.answers[given] === undefined);
  const work = async (): Promise<void> => {
    for (let row = waiting.shift(); row !== undefined && !stopper.signal.aborted; row = waiting.shift()) {
      const {given} = row;
      const answer = await answerTo(`${given} ${also}`.trim(), stopper.signal).catch((error: unknown) => {
        if (stopper.signal.aborted) return undefined;
        throw error;
      });
      if (answer === undefined) return;
      state.add(given, answer);
      console.log(
        `${given}: ${answer.safety}${idsIn(answer)
          .map((id) => ` ${id}`)
          .join('')}`,
      );
    }
  };
  await Promise.all(Array.from({length: jobCount}, work));
}

/** Known problems that an answer does not contain. */
const missedIn = (rows: readonly Row[], {answers}: State): string[] =>
  rows.flatMap(({given, knows = []}) => {
    const answer = answers[given];
    const found = answer === undefined ? [] : idsIn(answer);
    return knows.filter((id) => !found.includes(id)).map((id) => `${given}: the known problem ${id} was not found`);
  });

await runTool('upgrades', main);
