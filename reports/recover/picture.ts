// reports/recover/picture.ts: the picture of a recovery as data: a bar for each input and recovery, along raft's log.
// Guarantee: a bar shows a loss only if the text names one, and a recovery that loses something never looks whole.
import type {InputState, RecoveryAnswer, TriedRecovery} from './recovery-answer.ts';

/**
 * `wrong`: a database that does not agree with the log. `altered`: the entries are kept, but not all of their data.
 * `dropped`: committed entries that change no data. `revived`: uncommitted entries that are kept.
 */
export type PartKind =
  'applied' | 'wrong' | 'committed' | 'written' | 'kept' | 'altered' | 'revived' | 'dropped' | 'lost' | 'at-risk';

/** The entries after `from`, and up to `to`. */
interface BarPart {
  readonly kind: PartKind;
  readonly from: number;
  readonly to: number;
}

/** Why a bar has no parts. */
export type Blank = 'other-history' | 'unreadable' | 'empty' | 'fails';

export interface Bar {
  readonly parts: readonly BarPart[];
  readonly blank?: Blank;
  readonly isUntried?: boolean;
  /** It may lose what no input shows, and what therefore has no place on the axis. */
  readonly hasDoubts?: boolean;
}

/** An index at which a part begins or ends, and its place from 0 to 1. */
export interface Stop {
  readonly index: number;
  readonly share: number;
}

export interface RecoveryPicture {
  /** In the order of the answer. */
  readonly inputs: readonly Bar[];
  readonly recoveries: readonly Bar[];
  readonly stops: readonly Stop[];
}

const part = (kind: PartKind, from: number, to: number): BarPart[] => (to > from ? [{kind, from, to}] : []);

function inputBar({use, database, log, committedIndex, agrees}: InputState): Bar {
  if (use !== 'used') return {parts: [], blank: use};
  const applied = database?.index ?? 0;
  // A log that begins after the database leaves a gap: this input does not have those entries.
  const from = Math.max(applied, (log?.firstIndex ?? 0) - 1);
  const last = log?.lastIndex ?? 0;
  const parts = [
    ...part(agrees === false ? 'wrong' : 'applied', 0, applied),
    ...part('committed', from, Math.min(committedIndex, last)),
    ...part('written', Math.max(from, committedIndex), last),
  ];
  return parts.length > 0 ? {parts} : {parts, blank: 'empty'};
}

function recoveryBar(recovery: TriedRecovery, {committedIndex, acknowledgedIndex}: RecoveryAnswer): Bar {
  const {result, keptIndex, loss, possibleLoss, doubts} = recovery;
  if (result === 'fails') return {parts: [], blank: 'fails'};
  const isAltered = loss !== undefined && keptIndex >= committedIndex;
  const parts = [
    ...part(isAltered ? 'altered' : 'kept', 0, Math.min(keptIndex, committedIndex)),
    ...part('revived', committedIndex, keptIndex),
    ...part(loss === undefined ? 'dropped' : 'lost', keptIndex, committedIndex),
    ...(possibleLoss === undefined ? [] : part('at-risk', Math.max(keptIndex, committedIndex), acknowledgedIndex)),
  ];
  return {parts, isUntried: result === 'not-tried', hasDoubts: doubts.length > 0};
}

/** The room between two stops grows with the digits of their distance, so that 3 entries show next to 5 million. */
function stopsOf(indexes: readonly number[]): Stop[] {
  const sorted = [...new Set(indexes)].sort((a, b) => a - b);
  let length = 0;
  const places = sorted.map((index, at) => {
    if (at > 0) length += 1 + Math.log10(index - (sorted[at - 1] ?? 0));
    return {index, place: length};
  });
  return places.map(({index, place}) => ({index, share: place / Math.max(1, length)}));
}

export function pictureOf(answer: RecoveryAnswer): RecoveryPicture {
  const inputs = answer.inputs.map(inputBar);
  const recoveries = answer.recoveries.map((one) => recoveryBar(one, answer));
  const ends = [...inputs, ...recoveries].flatMap(({parts}) => parts.flatMap(({from, to}) => [from, to]));
  return {inputs, recoveries, stops: stopsOf([0, answer.committedIndex, ...ends])};
}
