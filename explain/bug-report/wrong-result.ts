// explain/bug-report/wrong-result.ts: the first action of a script at which a run does not get what every correct run gets.

import {isDeepStrictEqual} from 'node:util';
import {onlyReads} from '../../base/rpcs.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, type ActionOf, rpcOf} from '../script/script.ts';
import type {Fact} from './facts.ts';
import type {Result} from './play-script.ts';
import {type Tie, tieOf} from './ties.ts';
import {isAboutSilence} from './watch-complaints.ts';

/** More would bury what is wrong. */
const FACTS_MAX = 12;

export interface WrongResult {
  /** Of the action. */
  readonly index: number;
  /** If it is `ok`, it has only the facts to assert: the wrong ones, and the lists and messages that contain them. */
  readonly expected: Result;
  readonly got: Result;
}

/** What all these results agree on; undefined: not even whether the action succeeds. */
export function commonResult([first, ...others]: readonly (Result | undefined)[]): Result | undefined {
  if (first?.kind !== 'ok') return others.every((other) => isDeepStrictEqual(other, first)) ? first : undefined;
  if (others.some((other) => other?.kind !== 'ok')) return undefined;
  const varying = first.facts.filter((fact) => others.some((other) => !hasFact(other, fact)));
  return {kind: 'ok', facts: first.facts.filter((fact) => !varying.some((one) => isWithin(fact, one)))};
}

const hasFact = (result: Result | undefined, fact: Fact): boolean =>
  result?.kind === 'ok' && result.facts.some((one) => isDeepStrictEqual(one, fact));

const isWithin = (fact: Fact, outer: Fact): boolean => outer.path.every((part, at) => fact.path[at] === part);

/** For a finding without a tie, where the stages differ only by a defect or by fixes. */
const ANY_DIFFERENCE: Tie = ({got}) => got.kind !== 'broken';

const isWrite = (action: Action): boolean => !onlyReads(rpcOf(action) ?? 'KV/Range');

export interface Trial {
  readonly actions: readonly Action[];
  readonly correct: readonly (Result | undefined)[];
  readonly results: readonly Result[];
}

/**
 * A timeout can be bad luck, and so can all that follows from it. After one, only an exit is wrong, unless the failure
 * is an outage, or is that error.
 */
export function firstWrongResult({actions, correct, results}: Trial, finding: Finding): WrongResult | undefined {
  const isOwn = tieOf(finding) ?? ANY_DIFFERENCE;
  let [isInStep, isIsolated] = [true, false];
  for (const [index, got] of results.entries()) {
    const [action, right] = [actions[index], correct[index]];
    if (action?.do === 'isolate') isIsolated = action.isOn;
    if (action?.do === 'events' && !isAboutSilence(finding.rule) && isResumed(actions, index)) continue;
    // An isolated proxy owes nothing.
    if (isIsolated && got.kind !== 'exited') {
      isInStep &&= got.kind !== 'unavailable';
      continue;
    }
    if (action === undefined || (right?.kind !== 'ok' && right?.kind !== 'rejected')) continue;
    const isDown = got.kind === 'exited' || got.kind === 'broken' || isOutageOf(finding, got);
    isInStep &&= got.kind !== 'unavailable';
    const expected = (isDown || isInStep) && got.kind !== 'skipped' ? missedIn(got, right) : undefined;
    if (expected === undefined) continue;
    if (isOwn({action, right, expected, got})) return {index, got, expected};
    // Only one side has executed this write, which is another failure, and explains any later difference.
    if ([got.kind, right.kind].toSorted().join() === 'ok,rejected' && isWrite(action)) isInStep = false;
  }
  return undefined;
}

/** After an isolation, a compaction may rightly have ended its watches, or have taken their previous pairs. */
function isResumed(actions: readonly Action[], index: number): boolean {
  const {stream} = actions[index] as ActionOf<'events'>;
  const opened = actions.findIndex((action) => action.do === 'watch' && action.stream === stream);
  return actions.slice(opened, index).some((action) => action.do === 'isolate' && action.isOn);
}

/** A member gives up later than a script does, so its timeout is no response there. */
function isOutageOf({check, message, ...finding}: Finding, got: Result): boolean {
  if (got.kind !== 'unavailable') return false;
  // A case that a call has ended has its error as the message.
  const error = finding.error ?? (check === 'expectation' ? message : undefined);
  const isSame = error !== undefined && (got.error.includes(error) || error.includes('timed out'));
  return isSame || checkNamed(check).harm === 'outage';
}

/** What the result lacks of the right one; undefined: nothing. */
function missedIn(got: Result, right: Result): Result | undefined {
  if (right.kind !== 'ok') return isDeepStrictEqual(got, right) ? undefined : right;
  if (got.kind !== 'ok') return {kind: 'ok', facts: []};
  const wrong = right.facts.filter((fact) => !hasFact(got, fact)).slice(0, FACTS_MAX);
  const facts = right.facts.filter((fact) => wrong.some((one) => isWithin(one, fact)));
  return facts.length === 0 ? undefined : {kind: 'ok', facts};
}
