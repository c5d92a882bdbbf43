// deployment/files/history-files.ts: finds the recorded histories at a path, in files, Jepsen's store or a robustness report, and checks each.
import {basename, dirname, join} from 'node:path';
import {foldersIn, isFolder, namesIn, readTextChunks} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import type {CheckedHistory, HistoryFormat, HistoryModel} from '../../checkers/check-history.ts';
import {createHistoryChecker} from '../../checkers/check-history.ts';
import {checkRobustnessReport, isRobustnessReport} from './robustness-check.ts';

/** The files, or the report, that an argument stands for. Throws InputError. */
export function inputsAt(path: string): {readonly path: string; readonly isReport: boolean}[] {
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

export function checkReport(
  path: string,
  format: HistoryFormat | 'auto',
  model: HistoryModel | undefined,
  budget: number | undefined,
): CheckedHistory {
  if (format !== 'auto' || (model ?? 'etcd') !== 'etcd')
    throw new InputError(`${path}: is a report of etcd's robustness tests: --format and --model do not fit`);
  return checkRobustnessReport(path, budget);
}

export function checkHistoryFile(
  path: string,
  format: HistoryFormat | 'auto',
  model: HistoryModel | undefined,
  budget: number | undefined,
): CheckedHistory {
  const check = createHistoryChecker({place: path, format, model, budget});
  for (const chunk of readTextChunks(path)) check.push(chunk);
  return check.finish();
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
