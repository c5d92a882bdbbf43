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
import {logFactsOf} from '../../deployment/examination/logs/logged-member.ts';
import {type Runbook, withId} from '../../deployment/plan/runbook.ts';
import {scriptOf} from '../../deployment/plan/script.ts';
import {conclude} from '../../history/conclusion.ts';
import type {Build} from '../../history/overrides.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import type {OutageState, RecoveryAnswer} from '../../reports/recover/recovery-answer.ts';
import {answerLines, stateLines, verdictLines} from '../../reports/recover/text.ts';
import {leavesLearnerBroken} from '../../reports/recover/words.ts';
import {tellExitCode} from '../exit-code.ts';
import {buildsAt} from '../options/binary-option.ts';
import {folderForFiles} from '../output/files-folder.ts';
import {screenLines, type WrittenScript, writeScript} from '../output/steps-output.ts';
import {notesOnLogs, readLogs} from './recover-logs.ts';
import {recoveryPagePath, writeRecoveryPage} from './recover-page.ts';

interface RecoverGiven {
  readonly config: readonly string[];
  readonly release?: string;
  readonly binary?: readonly string[];
  readonly rehearse?: boolean;
  readonly recovery?: string;
  readonly without: readonly string[];
  readonly acceptedConfig?: readonly string[];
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

interface Answered {
  readonly answer: RecoveryAnswer;
  readonly runbook?: Runbook | undefined;
}

async function answered(outage: Outage, state: OutageState, given: RecoverGiven): Promise<Answered> {
  const {answer, chosen, runbook} = await answerOf(outage, state, {wanted: given.recovery, onProgress: console.error});
  if (given.rehearse !== true || chosen === undefined || outage.build === undefined) return {answer, runbook};
  console.error('real servers execute the steps');
  const rehearsal = await rehearse(outage, chosen, outage.build.file);
  if (rehearsal?.works === true) return {answer: {...answer, rehearsal}, runbook};
  const steps = 'No steps. To rehearse another recovery, add --recovery NAME.';
  const recoveries = answer.recoveries.map((one) =>
    one === chosen.shown ? {...one, result: 'fails' as const, failure: rehearsal?.failure} : one,
  );
  const withoutSteps = {chosen: undefined, isHealthy: false, steps, overview: []};
  return {answer: {...answer, verdict: 'none-found', recoveries, rehearsal, ...withoutSteps}};
}

/** The file exists before the operator sees a step that drops its keys. */
function withSavedKeys(
  answer: RecoveryAnswer,
  outage: Outage,
  folderOf: () => string,
  script = 'without-script',
): RecoveryAnswer {
  if (answer.chosen === undefined || answer.divergence === undefined || !dropsKeys(outage)) return answer;
  const savedIn = writePrivateFile(join(folderOf(), withId(SAVED_KEYS_FILE, script)), droppedLines(outage), 0o600);
  return {...answer, divergence: {...answer.divergence, savedIn}};
}

/** A terminal gets a longer state only in the saved answer. */
const EARLY_LINES_MAX = 15;

/** `printed`: the state, if it was shown while the recoveries were tried. */
function linesOf(
  answer: RecoveryAnswer,
  script: WrittenScript | undefined,
  printed: OutageState | undefined,
): string[] {
  if (script === undefined) return answerLines(answer, printed);
  const list = [...script.list, ...script.usage];
  if (process.stdout.isTTY !== true) return answerLines(answer, printed, list);
  const reasons = [...(printed === undefined ? [] : ['']), ...verdictLines(answer)];
  return screenLines(script, reasons, answerLines(answer, undefined, list), printed && stateLines(printed).length);
}

export async function recoverCommand(paths: readonly string[], given: RecoverGiven): Promise<number> {
  const configs = readConfigs(given.config, [], {harmless: given.acceptedConfig ?? []});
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
  const evidence = await readLogs(logs);
  const logged = evidence?.releases.toReversed() ?? [];
  const seenReleases = [...logged, ...configs.flatMap(({release}) => release ?? [])];
  const without = given.without.flatMap((names) => names.split(','));
  const outage = outageOf({
    inputs,
    skipped,
    configs,
    seenReleases,
    logFacts: evidence && logFactsOf(evidence.members),
    without,
    wanted: given.recovery,
    ...program,
  });
  if (outage !== undefined && given.rehearse === true) await requireRehearsal(outage);
  const found = outage === undefined ? emptyAnswerOf(read) : outageStateOf(outage);
  const state = {...found, notes: [...found.notes, ...notesOnLogs(evidence, outage)]};
  const hasRoom = process.stdout.isTTY !== true || stateLines(state).length <= EARLY_LINES_MAX;
  const printed = outage !== undefined && isSlow(outage) && hasRoom ? state : undefined;
  if (printed !== undefined && given.json !== true) console.log(stateLines(printed).join('\n'));
  const {answer: tried, runbook}: Answered =
    outage === undefined ? {answer: {...emptyAnswerOf(read), ...state}} : await answered(outage, state, given);
  let folder: string | undefined;
  const folderOf = (): string => (folder ??= folderForFiles(page, paths));
  // If the keys cannot be saved, no script that drops them may be left behind.
  const saved = outage === undefined ? tried : withSavedKeys(tried, outage, folderOf, runbook?.id);
  const script = runbook && writeScript(runbook, folderOf());
  const answer = {...saved, script: script?.path};
  console.log(given.json === true ? JSON.stringify(answer, undefined, 2) : linesOf(answer, script, printed).join('\n'));
  if (page !== undefined) await writeRecoveryPage(page, answer, given.json === true, runbook && scriptOf(runbook));
  const count = answer.recoveries.filter(({result}) => result === 'works').length;
  const ofRecoveries = {count, lack: 'no recovery has worked on the copies', advice: 'add a backup'};
  return tellExitCode(conclude(leavesLearnerBroken(answer) ? 'violation' : VERDICTS[answer.verdict], ofRecoveries));
}
