// commands/diagnose/rank.ts: the causes that fit the evidence, the most likely one first. A phrase counts for less if
// several causes have it, and a cause comes before what follows from it.
import {must} from '../../base/assert.ts';
import {secondsBetween} from '../../deployment/examination/logs/entry.ts';
import {type Evidence, isExit, type SeenLine} from '../../deployment/examination/logs/evidence.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {isNewerThanTables, modelOf} from '../../server-core/release/released.ts';
import {type Clue, cluesOf, WEIGHTS} from './clues.ts';
import {NO_SIGNATURE, REPORTED_OF_BUGS, type Signature, type Signatures} from './signatures.ts';
import {TROUBLES} from './troubles.ts';

export interface FittingCause {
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
  /** It is strong enough to explain other causes. */
  readonly canLead: boolean;
  score: number;
}

function hasBug(id: string, {exitsOn}: Signature, release: string): boolean {
  const affected = releasesIn(must(KNOWN_BUGS.get(id), 'a signature has its bug', {id}).releases, id);
  return affected.includes(isNewerThanTables(release) ? modelOf(release) : release) || exitsOn === minorOf(release);
}

function canWrite(id: string, {exitsOn}: Signature, {sample: {firstRelease}}: Clue): boolean {
  if (firstRelease === undefined) return true;
  const affected = releasesIn(must(KNOWN_BUGS.get(id), 'a signature has its bug', {id}).releases, id);
  return [...affected, ...(exitsOn === undefined ? [] : [`${exitsOn}.0`])].some((one) => isSince(one, firstRelease));
}

function candidatesOf(evidence: Evidence, {troubles, bugs}: Signatures): Candidate[] {
  const {releases} = evidence;
  const ordinary = [...TROUBLES].map(([id, {reported = {}}]): Candidate => {
    return {kind: 'ordinary', id, clues: cluesOf(evidence, troubles[id] ?? NO_SIGNATURE, reported, false)};
  });
  const ofBugs = Object.keys({...bugs, ...REPORTED_OF_BUGS}).flatMap((id): Candidate[] => {
    const signature = bugs[id] ?? NO_SIGNATURE;
    if (releases.length > 0 && !releases.some((release) => hasBug(id, signature, release))) return [];
    const clues = cluesOf(evidence, signature, REPORTED_OF_BUGS[id] ?? {}, true);
    return [{kind: 'bug', id, clues: clues.filter((clue) => canWrite(id, signature, clue))}];
  });
  return [...ordinary, ...ofBugs];
}

const ownersOf = ({phrase}: Clue, all: readonly Candidate[]): Candidate[] =>
  all.filter(({clues}) => clues.some((one) => one.phrase === phrase));

function scored(candidate: Candidate, all: readonly Candidate[], {releases, stories}: Evidence): Scored[] {
  const {kind, id} = candidate;
  // Many bugs give the same error to clients, which must not make its ordinary cause less likely.
  const rivalCount = (clue: Clue): number =>
    clue.isNarrowed ? 1 : ownersOf(clue, all).filter((one) => kind === 'bug' || one.kind === kind).length;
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
  const canLead = (weighed ?? 1) >= 1 && own.some(({weight}) => weight >= WEIGHTS.other);
  return score === 0 ? [] : [{kind, id, clues, best, own, canLead, score}];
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

const canFollow = (effect: Candidate, cause: Candidate): boolean =>
  TROUBLES.get(cause.id)?.leadsTo?.some((id) => id === effect.id || id === TROUBLES.get(effect.id)?.refines) === true;

function leadsTo(cause: Scored, effect: Scored): boolean {
  if (!cause.canLead || effect.kind === 'bug' || !canFollow(effect, cause)) return false;
  const to = effect.best.sample;
  return cause.own.some(({sample: from}) => {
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

export function fittingCauses(evidence: Evidence, signatures: Signatures): FittingCause[] {
  const seen = candidatesOf(evidence, signatures).filter(({clues}) => clues.length > 0);
  const candidates = seen.filter((one) => !isUndecided(one));
  const undecided = seen.filter(isUndecided).flatMap((one) => scored(one, [one], evidence));
  const all = candidates.flatMap((one) => scored(one, candidates, evidence));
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
    const {kind, id, clues, own} = one;
    const isTelling = (clue: Clue): boolean =>
      isExit(clue.sample) &&
      clue.weight >= WEIGHTS.decisive &&
      (clue.isNarrowed || ownersOf(clue, candidates).length === 1);
    const isLikely = i === 0 && own.some(isTelling) && (kind === 'ordinary' || evidence.releases.length > 0);
    const lines = clues
      .filter((clue, at) => clues.findIndex((other) => isSameLine(clue, other)) === at)
      .sort((a, b) => Number(isExit(b.sample)) - Number(isExit(a.sample)))
      .slice(0, LINES_MAX)
      .map(({sample: {source, number, text}, count}) => ({source, number, text, count}));
    const cause = shown.slice(0, i).find((earlier) => leadsTo(earlier, one));
    const alike = bugsAlike(one, all);
    const certainty = isLikely ? 'likely' : 'possible';
    return {kind, id, certainty, lines, ...(cause && {follows: cause.id}), ...(alike.length > 0 && {alike})};
  });
}
