// commands/recover/answer.ts: from the state of an outage to its whole answer.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {Input, Inputs} from '../../deployment/examination/inputs/inputs.ts';
import {changesBetween, droppedFrom, unlessEmpty} from '../../deployment/examination/stored/changes.ts';
import type {Contents} from '../../deployment/examination/stored/contents.ts';
import {hasUnusedWal, isForced} from '../../deployment/examination/stored/members.ts';
import {counted, listed} from '../../reports/format.ts';
import type {OutageState, RecoveryAnswer, TriedRecovery} from '../../reports/recover/recovery-answer.ts';
import {
  behindAdvice,
  binaryAdvice,
  deletionAdvice,
  deletionsOf,
  forcedAdvice,
  missingAdvice,
  unreplayedAdvice,
  whyNone,
} from './advice.ts';
import {type Side, withDeletions} from './disagreement.ts';
import {droppedBy, othersOf} from './other-histories.ts';
import {type Outage, readablePartsOf} from './outage.ts';
import {inputStateOf} from './outage-state.ts';
import {stepsOf} from './plan/instructions.ts';
import {putBackParts} from './plan/put-back.ts';
import {type RecoveriesOptions, type Recovery, recoveriesOf} from './recoveries.ts';
import {Reference} from './reference.ts';
import {cleaningIn} from './steps.ts';

const NONE = 'No steps: no recovery was found. Look for more directories and backups, and keep all that you have.';

const NOT_NEEDED = 'The cluster needs no repair: each member works as it is. Without --recovery, no member is stopped.';

function verdictOf(chosen: TriedRecovery | undefined): RecoveryAnswer['verdict'] {
  if (chosen === undefined) return 'none-found';
  if (chosen.loss !== undefined) return 'loses';
  return chosen.possibleLoss === undefined && chosen.doubts.length === 0 ? 'loses-nothing' : 'may-lose';
}

function agreementNotes({decision}: Reference, {log}: Outage): string[] {
  if (decision === undefined) return [];
  const {chosen, rivals, refuted} = decision;
  const nameOf = ({bases}: Side): string => {
    const paths = bases.flatMap(({input}) => input?.path ?? []);
    return paths.length === 0 ? 'a replay of the whole WAL' : `the database of ${listed(paths)}`;
  };
  const onlyIn = (side: Side, other: Side): string[] => {
    const count = [...droppedFrom(withDeletions(side, side.contents, log), other.contents)].length;
    return count === 0 ? [] : [`${nameOf(side)} has ${counted(count, 'key')} that ${nameOf(other)} lacks`];
  };
  const proofs = {
    checksum: 'it has values that the WAL contradicts, and only the WAL has checksums',
    majority: 'a majority of the members has other data',
  };
  return [
    ...[...refuted].map(([side, proof]) => `Not used: ${nameOf(side)}, because ${proofs[proof]}.`),
    ...rivals
      .map(
        (side) =>
          [...onlyIn(chosen, side), ...onlyIn(side, chosen)].join(', and ') || `${nameOf(side)} has other revisions`,
      )
      .map((text) => `The data differs: ${text}.`),
  ].map(printable);
}

/** What going on with each other history would lose, at the least. Asking for one by its name gives its recoveries. */
function ofOtherHistories({others, histories}: Outage, reference: Contents): TriedRecovery[] {
  return histories
    .filter(({name}) => others.some((other) => other.name === name && droppedBy(reference, other).length > 0))
    .map((one) => {
      const {name, contents, state} = one;
      const dropped = othersOf(one, histories).flatMap((other) => droppedBy(contents, other));
      const changes = unlessEmpty(changesBetween(contents, contents, dropped));
      return {
        ...{
          name,
          method: 'restore',
          result: 'not-tried',
          keptIndex: 0,
          revision: contents.revision,
          keepsServing: false,
        },
        title: printable(`go on with the history of ${listed(state.history.map(({path}) => path))}`),
        loss: changes && {...changes, unappliedCount: 0, v2KeyCount: 0, members: []},
        doubts: ['Its own recoveries may lose more.'],
        notes: [],
      };
    });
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

/** Every member works as it is, and the steps only start those that are down. */
const isHealthy = ({wrongBinary, configs, machines}: Outage, {steps, shown}: Recovery): boolean =>
  steps.every(({kind}) => kind === 'start' || kind === 'check') &&
  (shown.loss ?? shown.possibleLoss ?? wrongBinary) === undefined &&
  !configs.some(isForced) &&
  !machines.some(hasUnusedWal);

type ChosenParts = Pick<RecoveryAnswer, 'isHealthy' | 'advice' | 'steps' | 'overview'>;

function partsFor(outage: Outage, reference: Reference, chosen: Recovery, best: Recovery): ChosenParts {
  const deletions = deletionsOf(outage, reference, chosen);
  const endsHistory = chosen.shown.revisions === 'raised' || cleaningIn(chosen.steps)?.freesSpace === true;
  const {steps, overview} = stepsOf(outage, chosen);
  const readable = deletions.filter(({isReadable}) => isReadable && !endsHistory);
  return {
    isHealthy: isHealthy(outage, chosen),
    advice: [
      ...(best !== chosen && isHealthy(outage, best) ? [NOT_NEEDED] : []),
      ...binaryAdvice(outage),
      ...forcedAdvice(outage),
      ...deletions.map((one) => deletionAdvice(one, endsHistory)),
      ...(best === chosen ? unreplayedAdvice(outage, chosen) : []),
      ...behindAdvice(outage),
      ...missingAdvice(outage),
    ],
    steps: typeof steps === 'string' ? steps : [...steps, ...putBackParts(readable)],
    overview,
  };
}

const withoutRecovery = (advice: readonly string[]): ChosenParts => ({
  isHealthy: false,
  advice,
  steps: NONE,
  overview: [],
});

/** Throws InputError if `wanted` does not work. */
export async function answerOf(
  outage: Outage,
  state: OutageState,
  options: RecoveriesOptions,
): Promise<{readonly answer: RecoveryAnswer; readonly chosen: Recovery | undefined}> {
  const reference = new Reference(outage);
  const isHistory = outage.histories.some(({name}) => name === options.wanted);
  const wanted = isHistory ? undefined : options.wanted;
  const recoveries = await recoveriesOf(outage, reference, {...options, wanted});
  const chosen = chosenOf(recoveries, wanted);
  const shown = recoveries.map((one) => one.shown);
  const failing = shown.filter(({result}) => result === 'fails');
  const others = ofOtherHistories(outage, reference.at(outage.log.lastIndex));
  const parts =
    chosen === undefined
      ? withoutRecovery([...whyNone(outage, recoveries.length), ...missingAdvice(outage)])
      : partsFor(outage, reference, chosen, recoveries[0] ?? chosen);
  const answer = {
    verdict: verdictOf(chosen?.shown),
    ...state,
    inputs: state.inputs.map((one, at) => ({...one, agrees: reference.agrees(outage.inputs[at] as Input)})),
    notes: [...state.notes, ...agreementNotes(reference, outage)],
    recoveries: [...shown.filter((one) => !failing.includes(one)), ...others, ...failing],
    chosen: chosen?.shown.name,
    ...parts,
    advice: [
      ...(isHistory ? [`As you chose with ${options.wanted}, only the recoveries of that history are tried.`] : []),
      ...parts.advice,
    ].map(printable),
  };
  return {answer, chosen};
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
