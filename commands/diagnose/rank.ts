// commands/diagnose/rank.ts: the causes that fit the evidence, the most likely one first. A phrase counts for more if a
// member has exited with it, and for less if several causes have it.
import {must} from '../../base/assert.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {isNewerThanTables, modelOf} from '../../server-core/release/released.ts';
import type {Evidence, SeenLine} from './evidence.ts';
import {phrasesOf, type Signature, type Signatures} from './signatures.ts';
import {TROUBLES} from './troubles.ts';

export interface FittingCause {
  readonly kind: 'ordinary' | 'bug';
  readonly id: string;
  /** `likely`: a member has exited with words that no other cause has. */
  readonly certainty: 'likely' | 'possible';
  readonly lines: readonly (SeenLine & {readonly count: number})[];
}

const WEIGHTS = {
  fatal: 3,
  other: 1,
  /** Further phrases of a cause add this part of their weight, up to the weight of its best one. */
  further: 0.25,
  symptom: 0.5,
  /** Of two that fit equally well, the ordinary cause is far more common. */
  bug: 0.9,
  /** The log does not show the release. */
  unknownRelease: 0.8,
  /** The errors that clients get from a bug mostly have ordinary reasons. */
  bugWithoutExit: 0.3,
};

/** Go, Linux and etcd say this for all kinds of reasons, so it only supports other evidence. */
const COMMON_WORDS =
  /^(?:no such file or directory|not a directory|context (?:deadline exceeded|canceled)|i\/o timeout|permission denied|server is stopping|failed to heartbeat|error reading from server|is not supported|not implemented|assertion failed|interface conversion|invalid argument|invalid value|invalid syntax|parse error|unexpected eof|invalid memory address.*|index out of range.*|slice bounds.*)$/;

const LINES_MAX = 3;
const CAUSES_MAX = 5;
/** What fits this much worse than the first cause is left out. */
const SCORE_PART_MIN = 0.1;

interface Candidate extends Pick<FittingCause, 'kind' | 'id'> {
  readonly signature: Signature;
}

function hasBug(id: string, {exitsOn}: Signature, release: string): boolean {
  const affected = releasesIn(must(KNOWN_BUGS.get(id), 'a signature has its bug', {id}).releases, id);
  return affected.includes(isNewerThanTables(release) ? modelOf(release) : release) || exitsOn === minorOf(release);
}

export function fittingCauses({phrases: seen, releases}: Evidence, {troubles, bugs}: Signatures): FittingCause[] {
  const candidates: Candidate[] = [
    ...Object.entries(troubles).map(([id, signature]) => ({kind: 'ordinary', id, signature}) as const),
    ...Object.entries(bugs)
      .filter(([id, signature]) => releases.length === 0 || releases.some((release) => hasBug(id, signature, release)))
      .map(([id, signature]) => ({kind: 'bug', id, signature}) as const),
  ];
  const ownersOf = (phrase: string): Candidate[] =>
    candidates.filter(({signature}) => phrasesOf(signature).includes(phrase));
  const scored = candidates.flatMap(({kind, id, signature}) => {
    // Many bugs give the same error to clients, which must not make its ordinary cause less likely.
    const rivalCount = (phrase: string): number =>
      ownersOf(phrase).filter((one) => kind === 'bug' || one.kind === kind).length;
    const found = phrasesOf(signature)
      .filter((phrase) => seen.has(phrase))
      .map((phrase) => {
        const isFatal = signature.fatal.includes(phrase) && !COMMON_WORDS.test(phrase);
        const own = isFatal ? WEIGHTS.fatal : kind === 'bug' ? WEIGHTS.bugWithoutExit : WEIGHTS.other;
        return {phrase, isFatal, weight: own / rivalCount(phrase)};
      })
      .sort((a, b) => b.weight - a.weight);
    const best = found.find(({phrase}) => !COMMON_WORDS.test(phrase));
    if (best === undefined) return [];
    const further = found.reduce((sum, {weight}) => sum + weight, -best.weight) * WEIGHTS.further;
    const ofBug = WEIGHTS.bug * (releases.length === 0 ? WEIGHTS.unknownRelease : 1);
    const factor = kind === 'bug' ? ofBug : TROUBLES.get(id)?.isSymptom === true ? WEIGHTS.symptom : 1;
    const hits = found.map(({phrase}) => must(seen.get(phrase), 'it was seen'));
    const byPlace = new Map(hits.map(({first, count}) => [`${first.number} ${first.source}`, {...first, count}]));
    const isOwn = best.isFatal && ownersOf(best.phrase).length === 1 && (kind === 'ordinary' || releases.length > 0);
    const lines = [...byPlace.values()].slice(0, LINES_MAX);
    return [{kind, id, isOwn, lines, score: (best.weight + Math.min(best.weight, further)) * factor}];
  });
  scored.sort((a, b) => b.score - a.score);
  const [first] = scored;
  return scored
    .filter(({score}) => score >= SCORE_PART_MIN * (first?.score ?? 0))
    .slice(0, CAUSES_MAX)
    .map(({kind, id, isOwn, lines}, i) => ({kind, id, certainty: isOwn && i === 0 ? 'likely' : 'possible', lines}));
}
