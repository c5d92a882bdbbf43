// commands/upgrade/plan/releases.ts: the releases that the members must run when a step begins.

import type {Site} from '../../../deployment/plan/site.ts';
import type {State} from '../../../deployment/plan/states.ts';
import type {Section} from '../../../deployment/steps/steps.ts';
import {minorOf, versionOf} from '../../../server-core/release/release.ts';
import {type Item, isHeading} from './numbered.ts';

/** Before the section `at`. Until the first move, any patch of the minor is allowed, because members can differ in that. */
export function releasesBefore(sections: readonly Section[], at: number, {halfWay}: Site): string[] {
  const last = sections.slice(0, at).findLast(({purpose}) => purpose === 'move');
  if (last !== undefined) return [versionOf(last.release)];
  const [first, move] = [sections[0], sections.find(({purpose}) => purpose === 'move')];
  const moved = halfWay === undefined || move === undefined ? [] : [versionOf(move.release)];
  return [minorOf(first?.release ?? ''), ...moved];
}

/** During a turn, a member is down, and members of both releases run. Every other step needs all members. */
export function withReleases(items: readonly Item[], section: Section, before: readonly string[]): Item[] {
  let present = before;
  return items.map((item) => {
    if (!isHeading(item) || item.due === undefined || item.due.scope === 'later') return item;
    let state: State = ['all_run', ...present];
    if (item.due.scope === 'turn' || item.due.scope === 'replacement') {
      if (section.purpose === 'move') present = [versionOf(section.release)];
      state = ['none_runs_other', ...new Set([...before, ...present])];
    }
    return {...item, states: [state, ...(item.states ?? [])]};
  });
}
