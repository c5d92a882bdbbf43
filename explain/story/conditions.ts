// explain/story/conditions.ts: what a failure needs that production seldom has: a stall, a damaged disk or a setting.
// It tells a maintainer how urgent the failure is, and why a plain test may not show it.

import type {TimelineEvent} from '../../history/timeline.ts';
import {listed} from '../../reports/format.ts';
import {flagWords, type Needed} from '../cause/needs.ts';
import {durationText} from './actions/action.ts';

const BY_FAULT: Readonly<Record<string, string>> = {
  pause: 'a paused process',
  'stall-disk': 'a stalled disk',
  'slow-disk': 'a slow disk',
  'block-log': 'a blocked log output',
  'no-descriptors': 'too many open files',
  'disk-full': 'a full disk',
  'fsync-error': 'a failing fsync',
  'disk-error': 'an I/O error',
  'bad-sectors': 'a damaged disk',
  'ignored-directory-fsync': 'a disk that ignores the fsync of a directory',
  clock: 'a wrong clock',
};

/** More would be a list of the run's faults, which the story has. */
const SHOWN_MAX = 3;

interface Condition {
  /** All stalls are of one kind, because shrinking moves them to other places. */
  readonly kind: string;
  readonly text: string;
}

function stallIn(event: TimelineEvent): string | undefined {
  if (event.kind === 'fault')
    return event.failpoint?.how === 'delay' ? `a stall at ${event.failpoint.name}` : undefined;
  const about = event.kind === 'note' ? event.about : undefined;
  if (about?.kind === 'function-hit' && about.how === 'stall')
    return `a stall of ${durationText(about.delayUs)} in ${about.name}`;
  if (about?.kind !== 'stalls') return undefined;
  const longestUs = about.stalls.reduce((max, [, delayUs]) => Math.max(max, delayUs), 0);
  const [only, other] = about.places;
  return `stalls of up to ${durationText(longestUs)}${only !== undefined && other === undefined ? ` at ${only.name}` : ''}`;
}

function conditionsIn(event: TimelineEvent): Condition[] {
  const stall = stallIn(event);
  if (stall !== undefined) return [{kind: 'stall', text: stall}];
  const text = event.kind === 'fault' ? BY_FAULT[event.fault] : undefined;
  return text === undefined ? [] : [{kind: text, text}];
}

export const conditionKindsIn = (timeline: readonly TimelineEvent[]): string[] =>
  [...new Set(timeline.flatMap(conditionsIn).map(({kind}) => kind))].toSorted();

function textsOf(conditions: readonly Condition[]): string[] {
  const texts = [...new Set(conditions.map(({text}) => text))];
  return texts.length > SHOWN_MAX ? [...texts.slice(0, SHOWN_MAX), 'more'] : texts;
}

/** `isMinimal`: the shrinker has tried the run without each of its faults. Undefined: it has nothing unusual. */
export function conditionsOf(
  timeline: readonly TimelineEvent[],
  untilUs: number,
  {flags, failedUnder = []}: Pick<Needed, 'flags' | 'failedUnder'>,
  isMinimal: boolean,
): string | undefined {
  const all = timeline.filter(({atUs}) => atUs <= untilUs).flatMap(conditionsIn);
  // A run that had another condition in its place does not show that the failure can do without both.
  const [fewest] = failedUnder
    .filter((kinds) => kinds.every((kind) => all.some((one) => one.kind === kind)))
    .toSorted((a, b) => a.length - b.length);
  const isNeeded = ({kind}: Condition): boolean => fewest?.includes(kind) ?? true;
  const needed = textsOf(all.filter(isNeeded));
  if (!isMinimal) return needed.length === 0 ? undefined : `May need ${listed(needed, 'or')}`;
  const needs = [...needed, ...flagWords(flags)];
  const aids = textsOf(all.filter((one) => !isNeeded(one)));
  const sentences = [
    ...(needs.length === 0 ? [] : [`Needs ${listed(needs)}`]),
    ...(aids.length === 0 ? [] : [`Also fails without ${listed(aids, 'or')}, but less often`]),
  ];
  return sentences.length === 0 ? undefined : sentences.join('. ');
}
