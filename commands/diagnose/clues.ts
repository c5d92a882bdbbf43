// commands/diagnose/clues.ts: the phrases of one cause that the logs have, and how much each of them says.

import type {Sample} from '../../deployment/examination/logs/entry.ts';
import {READY} from '../../deployment/examination/logs/events.ts';
import {type Evidence, isExit, type Sighting} from '../../deployment/examination/logs/evidence.ts';
import type {MemberStory} from '../../deployment/examination/logs/story.ts';
import type {Signature} from './signatures.ts';
import type {Condition, Situation} from './situation.ts';
import type {Reported, ReportedPhrase, Words} from './trouble.ts';

export interface Clue {
  readonly phrase: string;
  /** An exit, if there is one. */
  readonly sample: Sample;
  readonly count: number;
  readonly weight: number;
  /** With the other words of its entry, no other cause has it. */
  readonly isNarrowed: boolean;
  /** It only supports other evidence. */
  readonly isCommon: boolean;
  /** It is a state of the cluster, which can be much older than its line. */
  readonly isState?: true;
  /** Of a bug: the versions or other lines point to that bug too. */
  readonly isCorroborated?: true;
}

export const WEIGHTS = {
  decisive: 3,
  other: 1,
  weak: 0.4,
  /** The errors that clients get from a bug mostly have ordinary reasons. */
  bugWithoutExit: 0.3,
  /** A factor: the member has become ready for clients since, or now exits with other words. */
  over: 0.5,
};

/** Go, Linux and etcd say this for all kinds of reasons. */
const COMMON_WORDS =
  /^(?:no such file or directory|not a directory|context (?:deadline exceeded|canceled)|i\/o timeout|permission denied|server is stopping|failed to heartbeat|error reading from server|is not supported|not implemented|assertion failed|interface conversion|invalid argument|invalid value|invalid syntax|parse error|unexpected eof|invalid memory address.*|index out of range.*|slice bounds out of range)$/;

/** Of etcdctl, and of programs with etcd's client. */
const CLIENT_LINE = /(?:^|\s)Error: |rpc error|retrying of unary invoker|level=(?:error|fatal)|^(?:ERRO|FATA)\[/;

/** Quotes count here: they tell etcdctl's "Error: …" from a field of a log. */
const unspaced = (text: string): string => text.replaceAll(' ', '').toLowerCase();
const has = ({text}: Sample, words: readonly Words[]): boolean =>
  words.some((word) => (typeof word === 'string' ? unspaced(text).includes(unspaced(word)) : word.test(text)));

/** A leader probes a follower a few times after each restart. */
const STUCK_COUNT_MIN = 4;

function isStuck(samples: readonly Sample[], pattern: RegExp): boolean {
  const values = samples.flatMap(({text}) => pattern.exec(text)?.[0] ?? []);
  return values.some((value) => values.filter((other) => other === value).length >= STUCK_COUNT_MIN);
}

/** In each log with the phrase, every member has started again since, and has then exited without it. */
function isBeforeLastExit({lastLines}: Sighting, stories: Evidence['stories']): boolean {
  const exitsAfter = (line: number, {processes}: MemberStory): boolean => {
    const {start, end} = processes.at(-1) ?? {};
    return (start?.number ?? 0) > line && (end?.how === 'fatal' || end?.how === 'panic');
  };
  return [...lastLines].every(([source, line]) => {
    const own = stories.filter((story) => story.source === source);
    return own.length > 0 && own.every((story) => exitsAfter(line, story));
  });
}

export function cluesOf(
  {phrases, isMessage, stories}: Evidence,
  {fatal, other, received}: Signature,
  reported: Reported,
  isBug: boolean,
): Clue[] {
  const {decisive = [], other: usual = [], weak = [], stuck = [], until = [], except = [], exceptLog} = reported;
  const {decisiveInContext = [], context = []} = reported;
  const isFollowedBy = ({lastLines}: Sighting, later: readonly string[]): boolean =>
    [...lastLines].every(([source, last]) =>
      later.some((phrase) => (phrases.get(phrase)?.lastLines.get(source) ?? 0) > last),
    );
  const isInExceptedLog = ({source}: Sample): boolean => {
    const [isMarked, ...unless] = exceptLog?.map((phrase) => phrases.get(phrase)?.lastLines.has(source)) ?? [];
    return isMarked === true && !unless.includes(true);
  };
  const clues = new Map<string, Clue>();
  const add = (given: ReportedPhrase, weigh: (sample: Sample) => number): void => {
    const [phrase, ...words] = typeof given === 'string' ? [given] : given;
    const seen = phrases.get(phrase);
    if (seen === undefined) return;
    const isNarrowed = words.length > 0;
    const fitting = seen.samples.filter(
      (one) => (!isNarrowed || has(one, words)) && !has(one, except) && !isInExceptedLog(one) && weigh(one) > 0,
    );
    const sample = fitting.find(isExit) ?? fitting[0];
    if (sample === undefined) return;
    const isCommon = !isNarrowed && COMMON_WORDS.test(phrase);
    const own = isCommon ? Math.min(weigh(sample), WEIGHTS.other) : weigh(sample);
    const isOver = isFollowedBy(seen, [READY]) || (own >= WEIGHTS.decisive && isBeforeLastExit(seen, stories));
    const weight = own * (isOver ? WEIGHTS.over : 1);
    // Only the samples are known to have the other words.
    const count = fitting.length === seen.samples.length ? seen.count : fitting.length;
    if (weight >= (clues.get(phrase)?.weight ?? 0))
      clues.set(phrase, {phrase, sample, count, weight, isNarrowed, isCommon});
  };
  const lesser = isBug ? WEIGHTS.bugWithoutExit : WEIGHTS.other;
  for (const phrase of fatal) add(phrase, ({level}) => (level === 'running' ? lesser : WEIGHTS.decisive));
  for (const phrase of other) add(phrase, () => lesser);
  for (const phrase of received) add(phrase, ({text}) => (isMessage === true || CLIENT_LINE.test(text) ? lesser : 0));
  for (const [list, weight] of [
    [decisive, WEIGHTS.decisive],
    [usual, WEIGHTS.other],
    [weak, WEIGHTS.weak],
  ] as const)
    for (const given of list) {
      const seen = phrases.get(typeof given === 'string' ? given : given[0]);
      if (seen !== undefined && !isFollowedBy(seen, until)) add(given, () => weight);
    }
  const hasContext = ({source}: Sample): boolean => context.some((one) => phrases.get(one)?.lastLines.has(source));
  for (const given of decisiveInContext) add(given, (sample) => (hasContext(sample) ? WEIGHTS.decisive : 0));
  for (const [phrase, pattern] of stuck)
    if (isStuck(phrases.get(phrase)?.samples ?? [], pattern)) add(phrase, () => WEIGHTS.other);
  return [...clues.values()];
}

/** A state that shows the cause counts like the words of an exit, unless a line does that already. */
export function withConditions(clues: Clue[], shownBy: readonly Condition[], {conditions}: Situation): Clue[] {
  const [shown] = shownBy.flatMap((condition) => conditions.get(condition) ?? []);
  if (shown === undefined || clues.some(({weight}) => weight >= WEIGHTS.decisive)) return clues;
  const {state, line: sample} = shown;
  return [
    ...clues,
    {phrase: state.what, sample, count: 1, weight: WEIGHTS.decisive, isNarrowed: true, isCommon: false, isState: true},
  ];
}
