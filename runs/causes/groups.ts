// runs/causes/groups.ts: failed runs under one name. All are counted, and only the shortest are kept, so a group does not grow with a campaign.
import {isDifference, isIndependent} from '../../history/findings/independent.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import type {Alike, Group, KeptRun} from './found.ts';
import {keyOfRun} from './run-key.ts';

/** Seeds that are kept for each cause. */
export const KEPT_MAX = 10;

/** A run counts under each of its independent findings, and under its other failure. */
export const keyOfFailure = (run: KeptRun): string =>
  isIndependent(run.finding) ? `${keyOfRun(run)} ${run.findingName}` : keyOfRun(run);

/** Its runs have passed, and only differ from the model. */
export const isOfDifference = ({counts}: Group): boolean => counts.some(({like}) => onlyDiffers(like));

/** The run has passed, and is kept for a difference from the model. */
export const onlyDiffers = ({finding, failsOnDifference}: KeptRun): boolean =>
  isDifference(finding) && failsOnDifference !== true;

export const findingNamesOf = ({counts}: Group): string[] => [...new Set(counts.map(({like}) => like.findingName))];

export const symptomsOf = ({counts}: Group): string[] => [...new Set(counts.map(({like}) => symptomOf(like.finding)))];

const VERDICT_ORDER: readonly KeptRun['twinVerdict'][] = ['new', undefined, 'old'];

/** Old ones last, so that they push no other out. Then experiments, and those with a record; the rest depends on no timing. */
export const shortestFirst = (a: KeptRun, b: KeptRun): number =>
  VERDICT_ORDER.indexOf(a.twinVerdict) - VERDICT_ORDER.indexOf(b.twinVerdict) ||
  Number(a.experiment === undefined) - Number(b.experiment === undefined) ||
  Number(a.record === undefined) - Number(b.record === undefined) ||
  a.eventCount - b.eventCount ||
  a.seed - b.seed ||
  (keyOfRun(a) < keyOfRun(b) ? -1 : 1);

const ALIKE = [
  'scenario',
  'release',
  'findingName',
  'isAccepted',
  'hasOther',
  'replayOf',
  'twinVerdict',
  'isFurther',
  'severity',
] as const;

/** `count` can be negative. */
export function countIn(group: Group, {like, count}: Alike): void {
  const same = group.counts.find((one) => ALIKE.every((field) => one.like[field] === like[field]));
  if (same === undefined) group.counts.push({like, count});
  else same.count += count;
  if (count < 0) group.counts = group.counts.filter((one) => one.count > 0);
}

export function keepIn(group: Group, runs: readonly KeptRun[], keptMax = KEPT_MAX): void {
  group.runs = [...group.runs, ...runs].sort(shortestFirst).slice(0, keptMax);
}

export function removeFrom(group: Group, run: KeptRun): void {
  countIn(group, {like: run, count: -1});
  group.runs = group.runs.filter((one) => one !== run);
}

export function groupIn(groups: Map<string, Group>, name: string): Group {
  return groups.getOrInsertComputed(name, () => ({name, counts: [], runs: []}));
}

/** Of the shards that have found one cause, the one with the most evidence. */
export const evidenceOf = ({explanation, diagnosis, small}: Group): number =>
  (explanation === undefined ? 0 : 8) +
  (diagnosis === undefined || diagnosis.isUndecided === true ? 0 : 4) +
  (diagnosis?.certainty === 'proven' ? 2 : 0) +
  (small === undefined ? 0 : 1);
