// commands/recover/answer.ts: from the state of an outage to its whole answer.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {listed} from '../../reports/format.ts';
import type {OutageState, RecoveryAnswer, TriedRecovery} from '../../reports/recover/recovery-answer.ts';
import type {Input} from './inputs.ts';
import type {Outage} from './outage.ts';
import {inputStateOf} from './outage-state.ts';
import {partsOf} from './plan/instructions.ts';
import {type RecoveriesOptions, type Recovery, recoveriesOf} from './recoveries.ts';
import {type Basis, Reference} from './reference.ts';

const NONE = 'No steps: no recovery was found. Look for more directories and backups, and keep all that you have.';

const BASES: Readonly<Record<Basis, string>> = {
  log: 'A replay of the whole log shows which is right.',
  values: 'The values that the log has written last show which is right.',
  majority: 'The log does not show which is right, so the majority counts.',
  undecided: 'Neither the log nor a majority shows which is right.',
};

function verdictOf(chosen: TriedRecovery | undefined): RecoveryAnswer['verdict'] {
  if (chosen === undefined) return 'none-found';
  if (chosen.loss !== undefined) return 'loses';
  return chosen.possibleLoss === undefined && chosen.doubts.length === 0 ? 'loses-nothing' : 'may-lose';
}

function agreementNotes({history}: Outage, reference: Reference): string[] {
  const pathsOf = (agrees: boolean): string =>
    listed(history.filter((input) => reference.agrees(input) === agrees).map(({path}) => path)) || 'none';
  if (reference.basis === undefined) return [];
  return [printable(`The data differs. ${BASES[reference.basis]} Right: ${pathsOf(true)}. Wrong: ${pathsOf(false)}.`)];
}

function chosenOf(recoveries: readonly Recovery[], wanted: string | undefined): Recovery | undefined {
  const working = recoveries.filter(({shown}) => shown.result === 'works');
  const chosen = wanted === undefined ? working[0] : working.find(({shown}) => shown.name === wanted);
  if (chosen !== undefined || wanted === undefined) return chosen;
  const failure = recoveries.find(({shown}) => shown.name === wanted)?.shown.failure;
  const names = recoveries.filter(({shown}) => shown.result !== 'fails').map(({shown}) => shown.name);
  const problem = failure === undefined ? 'there is no such recovery' : `it fails: ${failure}`;
  throw new InputError(
    `--recovery ${wanted}: ${problem}; ${names.length > 0 ? `use ${listed(names, 'or')}` : 'no other works'}`,
  );
}

/** Throws InputError if `wanted` does not work. */
export async function answerOf(
  outage: Outage,
  state: OutageState,
  options: RecoveriesOptions,
): Promise<{readonly answer: RecoveryAnswer; readonly chosen: Recovery | undefined}> {
  const reference = new Reference(outage.history, outage.log, outage.release);
  const recoveries = await recoveriesOf(outage, reference, options);
  const chosen = chosenOf(recoveries, options.wanted);
  const answer = {
    verdict: verdictOf(chosen?.shown),
    ...state,
    inputs: state.inputs.map((one, at) => ({...one, agrees: reference.agrees(outage.inputs[at] as Input)})),
    notes: [...state.notes, ...agreementNotes(outage, reference)],
    recoveries: recoveries.map(({shown}) => shown),
    chosen: chosen?.shown.name,
    steps: chosen === undefined ? NONE : partsOf(outage, chosen),
  };
  return {answer, chosen};
}

/** If none of the inputs can be read. */
export const emptyAnswerOf = (inputs: readonly Input[]): RecoveryAnswer => ({
  verdict: 'none-found',
  ...{release: '', isReleaseAssumed: true, engine: 'model', committedIndex: 0, lastIndex: 0, acknowledgedIndex: 0},
  inputs: inputs.map((input) => inputStateOf(input, undefined)),
  ...{members: [], alarms: [], notes: [], recoveries: [], steps: NONE},
});
