// cli/check-command.ts: `etcdsim check <file…>`: checks recorded histories: Jepsen's histories, Porcupine key-value logs, etcdsim's run records, and
// reports of etcd's robustness tests, which are folders.

import {basename, dirname, join} from 'node:path';
import {InputError} from '../base/input-error.ts';
import {printable} from '../base/printable.ts';
import type {CheckedHistory, HistoryFormat, HistoryModel} from '../checkers/check-history.ts';
import {createHistoryChecker} from '../checkers/check-history.ts';
import {foldersIn, isFolder, namesIn, readTextChunks} from '../cluster/files/files.ts';
import {checkRobustnessReport, isRobustnessReport} from '../etcd-files/robustness-check.ts';
import {verdictOfAll} from '../history/verdict.ts';
import {FORMATS, MODELS} from './check-names.ts';
import {EXIT_INPUT, exitCodeOf} from './exit-code.ts';
import {withProgramName} from './program-name.ts';
import {parseCount} from './values.ts';

export interface CheckArguments {
  readonly format: string;
  readonly model?: string;
  readonly budget?: string;
  readonly json?: boolean;
}

/** Checks each file, also if another one cannot be used. Returns the exit code for all of them. */
export function checkCommand(paths: readonly string[], given: CheckArguments): number {
  const format = oneOf(given.format, FORMATS, '--format');
  const model = given.model === undefined ? undefined : oneOf(given.model, MODELS, '--model');
  const budget =
    given.budget === undefined ? undefined : parseCount(given.budget, '--budget', 1, Number.MAX_SAFE_INTEGER);
  const results: ({readonly path: string} & CheckedHistory)[] = [];
  let hasUnusable = false;
  const ifUsable = <T>(act: () => T): T | undefined => {
    try {
      return act();
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      console.error(`etcdsim: ${withProgramName(error.message)}`);
      hasUnusable = true;
      return undefined;
    }
  };
  for (const argument of paths) {
    for (const {path, isReport} of ifUsable(() => inputsAt(argument)) ?? []) {
      const checked = ifUsable(() => (isReport ? judgeReport : judge)(path, format, model, budget));
      if (checked === undefined) continue;
      results.push({path, ...checked});
      if (given.json !== true) printResult({path, ...checked});
    }
  }
  if (given.json === true && results.length > 0) console.log(JSON.stringify(results));
  const verdict = verdictOfAll(results.map((result) => result.verdict));
  // Unusable input must not hide a violation or a failure of etcdsim.
  return hasUnusable && (verdict === 'ok' || verdict === 'unknown') ? EXIT_INPUT : exitCodeOf(verdict);
}

/** The files, or the report, that an argument stands for. Throws InputError. */
function inputsAt(path: string): {readonly path: string; readonly isReport: boolean}[] {
  const hasFiles = isFolder(path);
  if (hasFiles === undefined) throw new InputError(`${path}: there is no such file or folder`);
  if (basename(path) === 'results.jsonl')
    throw new InputError(`${path}: is the list of a campaign's runs; check the run.json of one of them`);
  if (!hasFiles) return [{path, isReport: false}];
  const names = namesIn(path);
  if (names.includes('operations.json') || names.includes('watch.json'))
    throw new InputError(`${path}: is one client of a robustness report; check the whole report, ${dirname(path)}`);
  if (isRobustnessReport(path)) return [{path, isReport: true}];
  return historiesIn(path, names).map((file) => ({path: file, isReport: false}));
}

function judgeReport(
  path: string,
  format: HistoryFormat | 'auto',
  model: HistoryModel | undefined,
  budget: number | undefined,
): CheckedHistory {
  if (format !== 'auto' || (model ?? 'etcd') !== 'etcd')
    throw new InputError(`${path}: is a report of etcd's robustness tests: --format and --model do not fit`);
  return checkRobustnessReport(path, budget);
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
  const {verdict, model, operationCount, findings, recorded = [], accepted = [], warnings = [], coverage} = result;
  console.log(`${printable(path)}: ${verdict} (${model}, ${operationCount} operations)`);
  for (const {check, message} of findings) console.log(`  ${check}: ${printable(message)}`);
  for (const {check, message} of recorded) console.log(`  recorded: ${printable(`${check}: ${message}`)}`);
  for (const line of accepted) console.log(`  ${printable(line)}`);
  for (const line of warnings) console.log(`  warning: ${line}`);
  for (const line of result.notes ?? []) console.log(`  note: ${line}`);
  if (coverage === undefined) return;
  console.log(`  checked: ${coverage.checked.join(', ')}`);
  console.log(`  not checked: ${coverage.notChecked.join(', ')}`);
}

/** The files in which Jepsen stores the history of one test, the most exact first. */
const JEPSEN_FILES = ['history.edn', 'history.txt', 'jepsen.log'];
/** Links in Jepsen's store, to tests that are also there under their own names. */
const NO_LINK = /^(?!(?:latest|current)$)/;

/** The files of a folder whose names are those of histories, sorted; of a test of Jepsen, one. */
function historiesIn(folder: string, names: readonly string[]): string[] {
  const best = JEPSEN_FILES.find((name) => names.includes(name));
  const isHistory = (name: string): boolean =>
    JEPSEN_FILES.includes(name)
      ? name === best
      : /\.(log|txt|json|edn)$/i.test(name) && !/^(expected\.json|(results|test)\.edn)$/.test(name);
  const own = names.filter(isHistory).map((name) => join(folder, name));
  const histories = own.length > 0 ? own : jepsenTestsIn(folder, 2);
  if (histories.length === 0)
    throw new InputError(
      `${folder}: no history in it: neither a .log, .txt, .edn or .json file nor client-N of a robustness report`,
    );
  return histories;
}

/** The histories in store/NAME/TIME, from store or from store/NAME. */
function jepsenTestsIn(folder: string, depth: number): string[] {
  return foldersIn(folder, NO_LINK).flatMap((name) => {
    const path = join(folder, name);
    const names = namesIn(path);
    const best = JEPSEN_FILES.find((file) => names.includes(file));
    if (best !== undefined) return [join(path, best)];
    return depth > 1 ? jepsenTestsIn(path, depth - 1) : [];
  });
}

function oneOf<T extends string>(text: string, choices: readonly T[], option: string): T {
  const found = choices.find((choice) => choice === text);
  if (found === undefined) throw new InputError(`${option} ${text}: takes one of ${choices.join(', ')}`);
  return found;
}
