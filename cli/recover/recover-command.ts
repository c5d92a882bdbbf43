// cli/recover/recover-command.ts: `etcdsim recover`: from what is left of a cluster to the recovery that loses least.

import {join} from 'node:path';
import {writePrivateFile} from '../../base/host/private-file.ts';
import {InputError} from '../../base/input-error.ts';
import {answerOf, emptyAnswerOf} from '../../commands/recover/answer.ts';
import {droppedLines, dropsKeys} from '../../commands/recover/dropped-values.ts';
import {type Outage, outageOf} from '../../commands/recover/outage.ts';
import {outageStateOf} from '../../commands/recover/outage-state.ts';
import {SAVED_KEYS_FILE} from '../../commands/recover/plan/put-back.ts';
import {isSlow} from '../../commands/recover/recoveries.ts';
import {rehearse, requireRehearsal} from '../../commands/recover/rehearse.ts';
import {readConfigs} from '../../deployment/config/read-config.ts';
import {readInputs} from '../../deployment/examination/inputs/inputs.ts';
import {conclude} from '../../history/conclusion.ts';
import type {Build} from '../../history/overrides.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import type {OutageState, RecoveryAnswer} from '../../reports/recover/recovery-answer.ts';
import {answerLines, stateLines} from '../../reports/recover/text.ts';
import {tellExitCode} from '../exit-code.ts';
import {buildsAt} from '../options/binary-option.ts';
import {seenInLogs} from './recover-logs.ts';
import {folderForFiles, recoveryPagePath, writeRecoveryPage} from './recover-page.ts';

interface RecoverGiven {
  readonly config: readonly string[];
  readonly release?: string;
  readonly binary?: readonly string[];
  readonly rehearse?: boolean;
  readonly use?: string;
  readonly without: readonly string[];
  readonly harmless?: readonly string[];
  readonly out?: string;
  readonly json?: boolean;
}

const VERDICTS: Readonly<Record<RecoveryAnswer['verdict'], VerdictKind>> = {
  'loses-nothing': 'ok',
  'may-lose': 'violation',
  loses: 'violation',
  'none-found': 'unknown',
};

async function programOf(
  given: RecoverGiven,
): Promise<{readonly release?: string | undefined; readonly build?: Build}> {
  const {binary = [], release} = given;
  if (binary.length > 1) throw new InputError('--binary: give one, the etcd that the members run');
  if (binary.length === 0) {
    if (given.rehearse === true) throw new InputError('--rehearse starts real servers: add --binary PATH');
    return {release: release === undefined ? undefined : releaseNamed(release, '--release', 'v3')};
  }
  if (release !== undefined) throw new InputError('--release: the binary has its own; leave the option out');
  const [[own, build]] = (await buildsAt(binary, '--binary')) as [[string, Build]];
  return {release: own, build};
}

async function answered(outage: Outage, state: OutageState, given: RecoverGiven): Promise<RecoveryAnswer> {
  const {answer, chosen} = await answerOf(outage, state, {wanted: given.use, onProgress: console.error});
  if (given.rehearse !== true || chosen === undefined || outage.build === undefined) return answer;
  console.error('real servers execute the steps');
  const rehearsal = await rehearse(outage, chosen, outage.build.file);
  if (rehearsal?.works === true) return {...answer, rehearsal};
  const steps = 'No steps. To rehearse another recovery, add --recovery NAME.';
  const recoveries = answer.recoveries.map((one) =>
    one === chosen.shown ? {...one, result: 'fails' as const, failure: rehearsal?.failure} : one,
  );
  return {
    ...answer,
    verdict: 'none-found',
    recoveries,
    chosen: undefined,
    isHealthy: false,
    rehearsal,
    steps,
    overview: [],
  };
}

/** The file exists before the operator sees a step that drops its keys. */
function withSavedKeys(answer: RecoveryAnswer, outage: Outage, folderOf: () => string): RecoveryAnswer {
  if (answer.chosen === undefined || answer.divergence === undefined || !dropsKeys(outage)) return answer;
  const savedIn = writePrivateFile(join(folderOf(), SAVED_KEYS_FILE), droppedLines(outage), 0o600);
  return {...answer, divergence: {...answer.divergence, savedIn}};
}

export async function recoverCommand(paths: readonly string[], given: RecoverGiven): Promise<number> {
  const print = (lines: readonly string[]): void => (given.json === true ? undefined : console.log(lines.join('\n')));
  const configs = readConfigs(given.config, [], {harmless: given.harmless ?? []});
  const page = given.out === undefined ? undefined : recoveryPagePath(given.out, paths);
  const program = await programOf(given);
  const read = await readInputs(paths, configs);
  const {inputs, logs, skipped} = read;
  if (inputs.length === 0)
    throw new InputError(
      `${logs[0]}: a text file; add the data directories or a backup, and give a configuration with --config`,
    );
  if (inputs.every(({kind, files}) => kind === 'directory' && files.size === 0))
    throw new InputError(`${inputs[0]?.path}: no files of etcd; give the folder that contains member/, or a backup`);
  const seen = await seenInLogs(logs);
  const seenReleases = [...seen.releases, ...configs.flatMap(({release}) => release ?? [])];
  const without = given.without.flatMap((names) => names.split(','));
  const outage = outageOf({
    inputs,
    skipped,
    configs,
    seenReleases,
    lastLogged: seen.releases[0],
    without,
    wanted: given.use,
    ...program,
  });
  if (outage !== undefined && given.rehearse === true) await requireRehearsal(outage);
  const found = outage === undefined ? emptyAnswerOf(read) : outageStateOf(outage);
  const state = {...found, notes: [...found.notes, ...seen.notes]};
  const printed = outage !== undefined && isSlow(outage) ? state : undefined;
  if (printed !== undefined) print(stateLines(printed));
  const answer =
    outage === undefined
      ? {...emptyAnswerOf(read), ...state}
      : withSavedKeys(await answered(outage, state, given), outage, () => folderForFiles(page, paths));
  print(answerLines(answer, printed));
  if (given.json === true) console.log(JSON.stringify(answer, undefined, 2));
  if (page !== undefined) await writeRecoveryPage(page, answer, given.json === true);
  const count = answer.recoveries.filter(({result}) => result === 'works').length;
  const ofRecoveries = {count, lack: 'no recovery has worked on the copies', advice: 'add a backup'};
  return tellExitCode(conclude(VERDICTS[answer.verdict], ofRecoveries));
}
