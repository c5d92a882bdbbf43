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
  'disk-full': 'a full disk',
  'fsync-error': 'a failing fsync',
  'disk-error': 'an I/O error',
  'bad-sectors': 'a damaged disk',
  'ignored-directory-fsync': 'a disk that ignores the fsync of a directory',
  clock: 'a wrong clock',
};

/** More would be a list of the run's faults, which the story has. */
const SHOWN_MAX = 3;

function conditionIn(event: TimelineEvent): string | undefined {
  if (event.kind === 'fault')
    return event.failpoint?.how === 'delay' ? `a stall at ${event.failpoint.name}` : BY_FAULT[event.fault];
  const about = event.kind === 'note' ? event.about : undefined;
  if (about?.kind === 'function-hit' && about.how === 'stall')
    return `a stall of ${durationText(about.delayUs)} in ${about.name}`;
  if (about?.kind !== 'stalls') return undefined;
  const longestUs = about.stalls.reduce((max, [, delayUs]) => Math.max(max, delayUs), 0);
  const [only, other] = about.places;
  return `stalls of up to ${durationText(longestUs)}${only !== undefined && other === undefined ? ` at ${only.name}` : ''}`;
}

/** `isMinimal`: the shrinker has tried the run without each of its faults. Undefined: it has nothing unusual. */
export function conditionsOf(
  timeline: readonly TimelineEvent[],
  untilUs: number,
  {flags}: Pick<Needed, 'flags'>,
  isMinimal: boolean,
): string | undefined {
  const faults = [...new Set(timeline.filter(({atUs}) => atUs <= untilUs).flatMap((one) => conditionIn(one) ?? []))];
  const shown = faults.length > SHOWN_MAX ? [...faults.slice(0, SHOWN_MAX), 'more'] : faults;
  if (isMinimal) {
    const all = [...shown, ...flagWords(flags)];
    return all.length === 0 ? undefined : `Needs ${listed(all)}`;
  }
  return shown.length === 0 ? undefined : `May need ${listed(shown, 'or')}`;
}
