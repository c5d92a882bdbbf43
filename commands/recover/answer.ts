// commands/recover/answer.ts: from the state of an outage to its whole answer.

import {assert, must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {Inputs} from '../../deployment/examination/inputs/inputs.ts';
import {stateText} from '../../deployment/examination/states/state.ts';
import {hasUnusedWal} from '../../deployment/examination/stored/members.ts';
import {listed} from '../../reports/format.ts';
import type {OutageState, RecoveryAnswer, TriedRecovery} from '../../reports/recover/recovery-answer.ts';
import {
  behindAdvice,
  binaryAdvice,
  deletionAdvice,
  deletionsOf,
  learnerAdvice,
  missingAdvice,
  statesLeft,
  unreplayedAdvice,
  whyNone,
} from './advice.ts';
import {divergenceOf, otherChoices} from './choices.ts';
import {type Outage, readablePartsOf, sideNamed} from './outage.ts';
import {emptiedLearnerOf, inputStateOf} from './outage-state.ts';
import {type Instructions, stepsOf} from './plan/instructions.ts';
import {type RecoveriesOptions, type Recovery, recoveriesOf} from './recoveries.ts';
import {Reference} from './reference.ts';
import {cleaningIn} from './steps.ts';

const NONE = 'No steps: no recovery was found. Look for more directories and backups, and keep all that you have.';

const OPEN =
  "No steps until you choose a side with --recovery. Ask the application's owner which members its clients have used. If a member's directory is missing, give it too: it can make a majority.";

const NOT_NEEDED = 'The cluster needs no repair: each member works as it is. Without --recovery, no member is stopped.';

function verdictOf(chosen: TriedRecovery | undefined): RecoveryAnswer['verdict'] {
  if (chosen === undefined) return 'none-found';
  if (chosen.loss !== undefined) return 'loses';
  return chosen.possibleLoss === undefined && chosen.doubts.length === 0 ? 'loses-nothing' : 'may-lose';
}

const damageNotes = ({stored}: Outage): string[] =>
  stored.sides
    .filter(({isDamaged}) => isDamaged)
    .map(
      ({title}) =>
        `Not used: the database of ${title}, because it has values that the WAL contradicts, and only the WAL has checksums.`,
    );

function chosenOf(
  recoveries: readonly Recovery[],
  choices: readonly TriedRecovery[],
  wanted: string | undefined,
): Recovery | undefined {
  const working = recoveries.filter(({shown}) => shown.result === 'works');
  const chosen = wanted === undefined ? working[0] : working.find(({shown}) => shown.name === wanted);
  if (chosen !== undefined || wanted === undefined) return chosen;
  const failure = recoveries.find(({shown}) => shown.name === wanted)?.shown.failure;
  const names = [...recoveries.map(({shown}) => shown), ...choices]
    .filter(({result}) => result !== 'fails')
    .map(({name}) => name);
  const problem = failure === undefined ? 'there is no such recovery' : `it fails: ${failure}`;
  throw new InputError(
    `--recovery ${wanted}: ${problem}; ${names.length > 0 ? `use ${listed(names, 'or')}` : 'no other works'}`,
  );
}

/** Every member works as it is, and the steps only start those that are down. */
const isHealthy = ({wrongBinary, states, machines, decision}: Outage, {steps, shown}: Recovery): boolean =>
  decision.rule === 'every-write' &&
  steps.every(({kind}) => kind === 'start' || kind === 'check') &&
  (shown.loss ?? shown.possibleLoss ?? wrongBinary) === undefined &&
  !states.some(({kind}) => kind === 'forced' || kind === 'wrong-release') &&
  !machines.some(hasUnusedWal);

type ChosenParts = Pick<RecoveryAnswer, 'isHealthy' | 'brokenLearners' | 'advice'> & Instructions;

function partsFor(outage: Outage, reference: Reference, chosen: Recovery, best: Recovery): ChosenParts {
  const deletions = deletionsOf(outage, reference, chosen);
  const endsHistory = chosen.shown.revisions === 'raised' || cleaningIn(chosen.steps)?.freesSpace === true;
  const readable = deletions.filter(({isReadable}) => isReadable && !endsHistory);
  // A cluster that is restored or forced has no learners.
  const keepsMembers = !chosen.steps.some(({kind}) => kind === 'restore' || kind === 'force-in-place');
  const broken = keepsMembers ? outage.inputs.flatMap((input) => emptiedLearnerOf(outage, input) ?? []) : [];
  return {
    isHealthy: isHealthy(outage, chosen) && broken.length === 0,
    ...(broken.length > 0 && {brokenLearners: broken.map(({name}) => printable(name))}),
    advice: [
      ...broken.map(learnerAdvice),
      ...(best !== chosen && isHealthy(outage, best) ? [NOT_NEEDED] : []),
      ...binaryAdvice(outage),
      ...statesLeft(outage).map(stateText),
      ...deletions.map((one) => deletionAdvice(one, endsHistory)),
      ...(best === chosen ? unreplayedAdvice(outage, chosen) : []),
      ...behindAdvice(outage),
      ...missingAdvice(outage),
    ],
    ...stepsOf(outage, chosen, readable),
  };
}

const withoutRecovery = (advice: readonly string[], steps: string = NONE): ChosenParts => ({
  isHealthy: false,
  advice,
  steps,
  overview: [],
});

/** Throws InputError if `wanted` does not work. */
export async function answerOf(
  outage: Outage,
  state: OutageState,
  options: RecoveriesOptions,
): Promise<{readonly answer: RecoveryAnswer; readonly chosen: Recovery | undefined} & Pick<Instructions, 'runbook'>> {
  const reference = new Reference(outage);
  const {stored, decision} = outage;
  const namesOnlySide = options.wanted?.startsWith('keep-') === true && sideNamed(stored, options.wanted) !== undefined;
  const wanted = namesOnlySide ? undefined : options.wanted;
  const isOpen = decision.rule === 'open';
  const recoveries = isOpen ? [] : await recoveriesOf(outage, reference, {...options, wanted});
  const choices = otherChoices(outage);
  const chosen = chosenOf(recoveries, choices, wanted);
  const verdict = verdictOf(chosen?.shown);
  assert(
    verdict !== 'loses-nothing' ||
      decision.counted.every((other) => stored.comparison.hasEveryWrite(outage.side, other)),
    'nothing is lost only on a side that has every write',
  );
  const shown = recoveries.map((one) => one.shown);
  const failing = shown.filter(({result}) => result === 'fails');
  const {runbook, ...parts} =
    chosen === undefined
      ? withoutRecovery(
          [...(isOpen ? [] : whyNone(outage, recoveries.length)), ...missingAdvice(outage)],
          isOpen ? OPEN : NONE,
        )
      : partsFor(outage, reference, chosen, recoveries[0] ?? chosen);
  const answer = {
    verdict,
    ...state,
    inputs: state.inputs.map((one, at) => ({
      ...one,
      agrees: isOpen ? undefined : reference.agrees(must(outage.inputs[at], 'each input has a state')),
    })),
    notes: [...state.notes, ...damageNotes(outage)],
    divergence: divergenceOf(outage),
    recoveries: [...shown.filter((one) => !failing.includes(one)), ...choices, ...failing],
    chosen: chosen?.shown.name,
    ...parts,
    advice: parts.advice.map(printable),
  };
  return {answer, chosen, runbook};
}

/** If none of the inputs can be read. */
export function emptyAnswerOf({inputs, skipped}: Inputs): RecoveryAnswer {
  const readable = readablePartsOf(inputs);
  return {
    verdict: 'none-found',
    ...{release: '', isReleaseAssumed: true, engine: 'model', committedIndex: 0, lastIndex: 0, acknowledgedIndex: 0},
    inputs: inputs.map((input) => inputStateOf(input, {readable})),
    ...{skipped, members: [], alarms: [], notes: [], recoveries: []},
    ...withoutRecovery(whyNone({inputs, readable, release: ''}, 0).map(printable)),
  };
}
