// commands/diagnose/rank.ts: the causes that fit the evidence, the most likely one first. A phrase counts for less if several
// causes have it, unless the rest of the input points to one of them, and a cause comes before what follows from it.
import {type SeenLine, secondsBetween} from '../../deployment/examination/logs/entry.ts';
import {type Evidence, isExit} from '../../deployment/examination/logs/evidence.ts';
import {isPlayable, modelOf} from '../../server-core/release/released.ts';
import {cluesOfBug} from './bugs.ts';
import {type Clue, cluesOf, WEIGHTS, withConditions} from './clues.ts';
import {BUG_TRAITS, NO_SIGNATURE, type Signatures} from './signatures.ts';
import {releaseAt, type Situation} from './situation.ts';
import type {Advice} from './trouble.ts';
import {TROUBLES} from './troubles.ts';

export interface FittingCause extends Advice {
  readonly kind: 'ordinary' | 'bug';
  readonly id: string;
  /** `likely`: a process has exited at a line with words that no other cause has. */
  readonly certainty: 'likely' | 'possible';
  readonly lines: readonly (SeenLine & {readonly count: number})[];
  /** The id of an earlier cause in the list that can explain it. */
  readonly follows?: string;
  /** Of an ordinary cause: the ids of the known bugs that end in the same exit, and that the logs do not rule out. */
  readonly alike?: readonly string[];
}

const FACTORS = {
  /** Further phrases of a cause add this part of their weight, up to the weight of its best one. */
  further: 0.25,
  symptom: 0.5,
  /** Of two that fit equally well, the ordinary cause is far more common. */
  bug: 0.9,
  /** The log does not show the release. */
  unknownRelease: 0.8,
  /** Just above what follows from it. */
  cause: 1.01,
};

const LINES_MAX = 3;
const CAUSES_MAX = 5;
/** What fits this much worse than the first cause is left out. Without an exit, the first is less certain, so more is shown. */
const SCORE_PART_MIN = 0.1;

interface Candidate extends Pick<FittingCause, 'kind' | 'id'> {
  readonly clues: readonly Clue[];
}

interface Scored extends Candidate {
  readonly best: Clue;
  /** The clues that no other ordinary cause has. */
  readonly own: readonly Clue[];
  /** The clues by which it can explain other causes. None: it is too weak for that. */
  readonly leading: readonly Clue[];
  score: number;
}

function candidatesOf(situation: Situation, {troubles, bugs}: Signatures): Candidate[] {
  const ordinary = [...TROUBLES].map(([id, {reported = {}, shownBy = []}]): Candidate => {
    const clues = cluesOf(situation, troubles[id] ?? NO_SIGNATURE, reported, false);
    return {kind: 'ordinary', id, clues: withConditions(clues, shownBy, situation)};
  });
  const ofBugs = Object.keys({...bugs, ...BUG_TRAITS}).map(
    (id): Candidate => ({kind: 'bug', id, clues: cluesOfBug(id, bugs[id] ?? NO_SIGNATURE, situation)}),
  );
  return [...ordinary, ...ofBugs];
}

const ownersOf = ({phrase}: Clue, all: readonly Candidate[]): Candidate[] =>
  all.filter(({clues}) => clues.some((one) => one.phrase === phrase));

function scored(candidate: Candidate, all: readonly Candidate[], {releases, stories}: Evidence): Scored[] {
  const {kind, id} = candidate;
  // Many bugs give the same error to clients, which must not make its ordinary cause less likely.
  const rivalCount = (clue: Clue): number =>
    clue.isNarrowed || clue.isCorroborated
      ? 1
      : ownersOf(clue, all).filter((one) => kind === 'bug' || one.kind === kind).length;
  const clues = candidate.clues
    .map((clue) => ({...clue, weight: clue.weight / rivalCount(clue)}))
    .sort((a, b) => b.weight - a.weight);
  const best = clues.find(({isCommon}) => !isCommon);
  if (best === undefined) return [];
  const trouble = kind === 'ordinary' ? TROUBLES.get(id) : undefined;
  const ofBug = FACTORS.bug * (releases.length === 0 ? FACTORS.unknownRelease : 1);
  const weighed = trouble?.weigh?.(stories);
  const factor = trouble === undefined ? ofBug : (weighed ?? (trouble.isSymptom === true ? FACTORS.symptom : 1));
  const further = clues.reduce((sum, {weight}) => sum + weight, -best.weight) * FACTORS.further;
  const score = (best.weight + Math.min(best.weight, further)) * factor;
  const own = clues.filter((clue) => !clue.isCommon && rivalCount(clue) === 1);
  const isStrong =
    (weighed ?? 1) >= 1 && own.some(({weight, isCorroborated}) => weight >= WEIGHTS.other || isCorroborated);
  return score === 0 ? [] : [{kind, id, clues, best, own, leading: isStrong ? own : [], score}];
}

const isSameLine = (a: Clue, b: Clue): boolean =>
  a.sample.source === b.sample.source && a.sample.number === b.sample.number;

/** It has nothing but what a better cause accounts for, as "failed to open database" before the error that tells why. */
function isRuledOut(one: Scored, all: readonly Scored[]): boolean {
  const accountsFor = ({own, clues}: Scored, clue: Clue): boolean =>
    own.some(({weight}) => weight >= WEIGHTS.other) &&
    (own.some((other) => isSameLine(clue, other)) || clues.some(({phrase}) => phrase === clue.phrase));
  const better = all.filter(({kind, score}) => kind === 'ordinary' && score > one.score);
  return (
    one.kind === 'ordinary' &&
    one.own.length === 0 &&
    one.clues.every((clue) => clue.isCommon || better.some((other) => accountsFor(other, clue)))
  );
}

/** Slow requests are logged when they end, so a cause can appear a little after what it has caused. */
const LATE_SECONDS_MAX = 60;

/** What the others and the clients say while a member is down, whatever has ended it. */
const AFTER_EXIT = [
  'no-quorum',
  'no-answer',
  'slow-disk',
  'leader-change',
  'full-buffer',
  'change-rejected',
  'dead-member',
  'expired-lease',
  'stopped-from-outside',
];

const isAmong = ({id}: Candidate, ids: readonly string[] = []): boolean =>
  ids.some((one) => one === id || one === TROUBLES.get(id)?.refines);

const canFollow = (effect: Candidate, {id}: Candidate): boolean =>
  isAmong(effect, (TROUBLES.get(id) ?? BUG_TRAITS[id])?.leadsTo);

/** The ordinary cause then only describes what the bug has done. */
const explainsLine = (bug: Scored, {kind, best}: Scored): boolean =>
  kind === 'ordinary' && !best.isState && bug.leading.some((clue) => clue.isCorroborated && isSameLine(clue, best));

function leadsTo(cause: Scored, effect: Scored): boolean {
  if (explainsLine(cause, effect)) return true;
  const isLastingExit = ({sample, weight}: Clue): boolean => isExit(sample) && weight >= WEIGHTS.decisive;
  const hasEndedMember =
    isAmong(effect, AFTER_EXIT) && !isAmong(cause, AFTER_EXIT) && cause.leading.some(isLastingExit);
  if (!hasEndedMember && !canFollow(effect, cause)) return false;
  const to = effect.best.sample;
  return cause.leading.some(({sample: from, isState}) => {
    if (isState) return true;
    const seconds = secondsBetween(to.time, from.time);
    return seconds === undefined ? from.source !== to.source || from.number <= to.number : seconds <= LATE_SECONDS_MAX;
  });
}

const isUndecided = ({id}: Candidate): boolean => TROUBLES.get(id)?.isUndecided === true;
const isRefined = ({id}: Scored, all: readonly Scored[]): boolean =>
  all.some((other) => TROUBLES.get(other.id)?.refines === id);

/** What to say first, if the best cause has nothing that tells it from its rivals. */
function inPlaceOfGuess(best: Scored | undefined, undecided: readonly Scored[]): Scored[] {
  const covers = (one: Scored): boolean =>
    best === undefined ||
    canFollow(best, one) ||
    best.clues.every(({phrase, isCommon}) => isCommon || one.clues.some((clue) => clue.phrase === phrase));
  return undecided.filter(covers).slice(0, 1);
}

function bugsAlike({kind, best}: Scored, all: readonly Scored[]): string[] {
  if (kind === 'bug' || !isExit(best.sample)) return [];
  return all.filter((one) => one.kind === 'bug' && isSameLine(one.best, best)).map(({id}) => id);
}

export function fittingCauses(situation: Situation, signatures: Signatures): FittingCause[] {
  const seen = candidatesOf(situation, signatures).filter(({clues}) => clues.length > 0);
  const candidates = seen.filter((one) => !isUndecided(one));
  const undecided = seen.filter(isUndecided).flatMap((one) => scored(one, [one], situation));
  const all = candidates.flatMap((one) => scored(one, candidates, situation));
  const ranked = all.filter((one) => !isRuledOut(one, all) && !isRefined(one, all));
  const links = ranked.flatMap((cause) =>
    ranked.filter((one) => leadsTo(cause, one)).map((effect) => ({cause, effect})),
  );
  // Each round carries the scores one link further up a chain.
  for (const _ of ranked)
    for (const {cause, effect} of links) cause.score = Math.max(cause.score, effect.score * FACTORS.cause);
  ranked.sort((a, b) => b.score - a.score);
  const [first] = ranked;
  const scoreMin =
    SCORE_PART_MIN * (first !== undefined && isExit(first.best.sample) ? first.score : Math.min(1, first?.score ?? 0));
  const shown = [...inPlaceOfGuess(first, undecided), ...ranked.filter(({score}) => score >= scoreMin)].slice(
    0,
    CAUSES_MAX,
  );
  return shown.map((one, i) => {
    const {kind, id, clues, own, best} = one;
    const isTelling = (clue: Clue): boolean =>
      isExit(clue.sample) &&
      !clue.isState &&
      clue.weight >= WEIGHTS.decisive &&
      (clue.isNarrowed || ownersOf(clue, candidates).length === 1);
    const isLikely = i === 0 && own.some(isTelling) && (kind === 'ordinary' || situation.releases.length > 0);
    const lines = clues
      .filter((clue, at) => clues.findIndex((other) => isSameLine(clue, other)) === at)
      .sort((a, b) => Number(isExit(b.sample)) - Number(isExit(a.sample)))
      .slice(0, LINES_MAX)
      .map(({sample: {source, number, text}, count}) => ({source, number, text, count}));
    const cause = shown.slice(0, i).find((earlier) => leadsTo(earlier, one));
    const alike = bugsAlike(one, all);
    const certainty = isLikely ? 'likely' : 'possible';
    const release = releaseAt(situation, best.sample) ?? '';
    const advice = TROUBLES.get(id)?.advise?.({
      text: best.sample.text,
      release: isPlayable(modelOf(release)) ? release : undefined,
      situation,
    });
    return {kind, id, certainty, lines, ...advice, ...(cause && {follows: cause.id}), ...(alike.length > 0 && {alike})};
  });
}
