// cli/records/check-command.ts: `etcdsim check <file…>`: checks recorded histories: Jepsen's histories, Porcupine key-value logs, etcdsim's run records, and
// reports of etcd's robustness tests, which are folders.

import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {CheckedHistory} from '../../checkers/check-history.ts';
import {checkHistoryFile, checkReport, inputsAt} from '../../deployment/files/history-files.ts';
import {conclude, type Evidence} from '../../history/conclusion.ts';
import {leftOutLines} from '../../history/left-out.ts';
import {verdictOfAll} from '../../history/verdict.ts';
import {verdictWords} from '../../reports/run/program-view.ts';
import {EXIT_INPUT, tellExitCode} from '../exit-code.ts';
import {FORMATS, MODELS} from '../options/check-names.ts';
import {parseCount} from '../options/values.ts';
import {withProgramName} from '../program-name.ts';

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
      const checked = ifUsable(() => (isReport ? checkReport : checkHistoryFile)(path, format, model, budget));
      if (checked === undefined) continue;
      const {verdict, untested} = conclude(checked.verdict, evidenceIn(checked));
      const notes = untested === undefined ? {} : {notes: [...(checked.notes ?? []), untested]};
      const result = {path, ...checked, verdict, ...notes};
      results.push(result);
      if (given.json !== true) printResult(result);
    }
  }
  if (given.json === true && results.length > 0) console.log(JSON.stringify(results));
  const verdict = verdictOfAll(results.map((result) => result.verdict));
  const ofFiles = {count: results.length, lack: 'no history was found', advice: 'name its file'};
  // Unusable input must not hide a violation or a failure of etcdsim.
  return hasUnusable && (verdict === 'ok' || verdict === 'unknown')
    ? EXIT_INPUT
    : tellExitCode(conclude(verdict, ofFiles));
}

/** A record is more than a history: a case that only starts members has no operation. */
const evidenceIn = ({format, operationCount}: CheckedHistory): Evidence => ({
  count: format === 'etcdsim' ? 1 : operationCount,
  lack: 'the history has no operation',
  advice: 'check that it is the whole file',
});

function printResult({path, ...result}: {readonly path: string} & CheckedHistory): void {
  const {verdict, model, operationCount, findings, recorded = [], accepted = [], warnings = [], coverage} = result;
  console.log(
    `${printable(path)}: ${verdictWords({verdict, findings: [...findings, ...recorded]})} (${model}, ${operationCount} operations)`,
  );
  for (const {check, message} of findings) console.log(`  ${check}: ${printable(message)}`);
  for (const {check, message} of recorded) console.log(`  recorded: ${printable(`${check}: ${message}`)}`);
  for (const line of accepted) console.log(`  ${printable(line)}`);
  for (const line of warnings) console.log(`  warning: ${line}`);
  for (const line of result.notes ?? []) console.log(`  note: ${line}`);
  if (coverage === undefined) return;
  console.log(`  checked: ${coverage.checked.join(', ') || 'nothing'}`);
  console.log(`  not checked: ${coverage.notChecked.join(', ')}`);
  for (const line of leftOutLines(result.leftOut)) console.log(`  in the run, ${line}`);
}

function oneOf<T extends string>(text: string, choices: readonly T[], option: string): T {
  const found = choices.find((choice) => choice === text);
  if (found === undefined) throw new InputError(`${option} ${text}: takes one of ${choices.join(', ')}`);
  return found;
}
