// cli/check-command.ts: `etcdsim check <file…>`: checks recorded histories: Jepsen logs, Porcupine key-value logs, etcdsim's run records, and
// reports of etcd's robustness tests, which are folders.
import {readdirSync, statSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {InputError} from '../base/input-error.ts';
import type {CheckedHistory, HistoryFormat, HistoryModel} from '../checkers/check-history.ts';
import {createHistoryChecker} from '../checkers/check-history.ts';
import {verdictOfAll} from '../history/verdict.ts';
import {exitCodeOf} from './exit-code.ts';
import {readTextChunks} from './files.ts';
import {checkRobustnessReport, isRobustnessReport} from './robustness-check.ts';
import {parseCount} from './values.ts';

const FORMATS: readonly (HistoryFormat | 'auto')[] = ['auto', 'jepsen', 'porcupine-kv', 'etcdsim'];
const MODELS: readonly HistoryModel[] = ['register', 'kv', 'kv-whole', 'etcd'];

export interface CheckArguments {
  readonly format: string;
  readonly model?: string;
  readonly budget?: string;
  readonly json?: boolean;
}

/** Checks each file; returns the exit code for the verdict of all. */
export function checkCommand(paths: readonly string[], given: CheckArguments): number {
  const format = oneOf(given.format, FORMATS, '--format');
  const model = given.model === undefined ? undefined : oneOf(given.model, MODELS, '--model');
  const budget =
    given.budget === undefined ? undefined : parseCount(given.budget, '--budget', 1, Number.MAX_SAFE_INTEGER);
  const judgeFile = (path: string) => ({path, ...judge(path, format, model, budget)});
  const results = paths.flatMap((path) => {
    const names = namesIn(path);
    if (basename(path) === 'results.jsonl')
      throw new InputError(`${path}: is the list of a campaign's runs; check the run.json of one of them`);
    if (names === undefined) return [judgeFile(path)];
    if (names.includes('operations.json') || names.includes('watch.json'))
      throw new InputError(`${path}: is one client of a robustness report; check the whole report, ${dirname(path)}`);
    if (!isRobustnessReport(names)) return historiesIn(path, names).map(judgeFile);
    if (format !== 'auto' || (model ?? 'etcd') !== 'etcd')
      throw new InputError(`${path}: is a report of etcd's robustness tests: --format and --model do not fit`);
    return [{path, ...checkRobustnessReport(path, budget)}];
  });
  if (given.json === true) console.log(JSON.stringify(results));
  else for (const result of results) printResult(result);
  return exitCodeOf(verdictOfAll(results.map(({verdict}) => verdict)));
}

function judge(
  path: string,
  format: HistoryFormat | 'auto',
  model: HistoryModel | undefined,
  budget: number | undefined,
): CheckedHistory {
  const check = createHistoryChecker({place: path, format, model, budget});
  for (const chunk of readTextChunks(path)) check.push(chunk);
  return check.finish();
}

function printResult({path, ...result}: {readonly path: string} & CheckedHistory): void {
  const {verdict, model, operationCount, findings, recorded = [], accepted = [], coverage} = result;
  console.log(`${path}: ${verdict} (${model}, ${operationCount} operations)`);
  for (const {check, message} of findings) console.log(`  ${check}: ${message}`);
  for (const {check, message} of recorded) console.log(`  recorded: ${check}: ${message}`);
  for (const line of accepted) console.log(`  ${line}`);
  if (coverage === undefined) return;
  console.log(`  checked: ${coverage.checked.join(', ')}`);
  console.log(`  not checked: ${coverage.notChecked.join(', ')}`);
}

/** The names in a folder; undefined: it is a file. */
function namesIn(path: string): string[] | undefined {
  const stat = statSync(path, {throwIfNoEntry: false});
  if (stat === undefined) throw new InputError(`${path}: there is no such file or folder`);
  return stat.isDirectory() ? readdirSync(path) : undefined;
}

/** The files of a folder whose names are those of histories, sorted. */
function historiesIn(folder: string, names: readonly string[]): string[] {
  const histories = names.filter((name) => /\.(log|txt|json)$/.test(name) && name !== 'expected.json').sort();
  if (histories.length === 0)
    throw new InputError(
      `${folder}: no history in it: neither a .log, .txt or .json file nor client-N of a robustness report`,
    );
  return histories.map((name) => join(folder, name));
}

function oneOf<T extends string>(text: string, choices: readonly T[], option: string): T {
  const found = choices.find((choice) => choice === text);
  if (found === undefined) throw new InputError(`${option} ${text}: takes one of ${choices.join(', ')}`);
  return found;
}
