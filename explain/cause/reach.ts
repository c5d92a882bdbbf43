// explain/cause/reach.ts: how a repeated run ends, and whether it got to the place of the failure at all. A
// release that lacks the service or the failpoint passes, but has fixed nothing.

import {checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {isAlike} from '../../history/findings/same-failure.ts';
import {notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type Situation, situationIn} from '../../history/situation.ts';
import {isBroken} from '../repeat/broken-runs.ts';
import type {Ending} from './repeatable.ts';

/** What is kept of an experiment. `reached`: the services that have served a request, and the failpoints that have had their effect. */
export interface Result extends Pick<RunRecord, 'findings'> {
  readonly reached: readonly string[];
  /** See history/situation.ts. */
  readonly situation: Situation;
}

const FAILPOINT = 'a failpoint';

export function resultOf({findings, calls = [], watches = [], timeline}: RunRecord): Result {
  const reached = new Set<string>();
  for (const {method, outcome} of calls) {
    // The v2 API answers with a status of HTTP also where it is off, but then without its index.
    const isServed = outcome.kind === 'ok' && (!method.startsWith('V2/') || Number(outcome.response['index']) > 0);
    if (isServed) reached.add(method.slice(0, method.indexOf('/')));
  }
  if (watches.some(({entries}) => entries.some(({kind}) => kind === 'created'))) reached.add('Watch');
  const idle = notesAbout(timeline, 'idle-fault');
  for (const event of timeline) {
    if (event.kind !== 'fault' || event.fault !== 'failpoint') continue;
    const isHit = (name: string) => !idle.some(({member, atUs}) => member === name && atUs === event.untilUs);
    if (event.members.some(isHit)) reached.add(FAILPOINT);
  }
  return {findings, reached: [...reached], situation: situationIn({timeline})};
}

/** What the failed run has reached, as far as its failure depends on it. */
export function needsOf({check}: Finding, record: RunRecord): string[] {
  const needed = [FAILPOINT, checkNamed(check).service];
  return resultOf(record).reached.filter((one) => needed.includes(one));
}

/** Which findings of other runs count as the same failure. */
export type Likeness = (like: Finding, other: Finding) => boolean;

/** How a run ends that may have the failure of `like`. `needs`: see needsOf(). */
export function endingIn(like: Finding, found: Result, needs: readonly string[], isLike: Likeness = isAlike): Ending {
  const all = found.findings.filter(({kind}) => kind === 'violation');
  if (all.some((other) => isLike(like, other))) return 'fails';
  const violations = all.filter((one) => !isIndependent(one));
  if (isBroken(found)) return 'broken';
  // What is found in the history afterwards has not cut the run short.
  if (violations.some(({check, atEvent}) => atEvent !== undefined || checkNamed(check).endsRun === true))
    return 'cut-short';
  // Without its own verdict, the check that has failed before shows nothing, and neither does a case that could not go on.
  if (found.findings.some(({kind, check}) => kind === 'unknown' && [like.check, 'expectation'].includes(check)))
    return 'cut-short';
  if (!needs.every((one) => found.reached.includes(one))) return 'misses';
  return violations.length === 0 ? 'passes' : 'fails-otherwise';
}
