// checkers/auth/auth-timeline.ts: which users and permissions a member can have used for a call. Every member has the changes in log order;
// times and revisions of the store limit which of them it had.
// The log comes from what members applied. Without that, it is the order of the clients' calls, up to the first of which the effect or the
// place is not certain.

import {canChange} from '../../base/rpcs.ts';
import type {AuthEntry} from '../../history/auth-log.ts';
import {type LoggedCall, TOKEN_OWNER} from '../../history/call-log.ts';
import type {RunEvidence} from '../run-evidence.ts';
import {type AuthState, afterEntry, ROOT, WITHOUT_AUTH} from './auth-state.ts';

/** One change, with the state after it. */
interface Step {
  readonly state: AuthState;
  /** Undefined: not known. */
  readonly revision: number | undefined;
  /** No member had it before. */
  readonly firstUs: number;
  /** It was committed. */
  readonly committedUs: number;
  /** Every member has it from then on. */
  readonly everywhereUs: number;
}

/** What limits the state that a member used. */
export interface Moment {
  readonly callUs: number;
  readonly returnUs: number;
  /** The store's revision when permissions were checked. */
  readonly revision?: number | undefined;
  /** The check was at the end of that revision: every change of users at this revision came after it. */
  readonly isBefore?: boolean;
  /** The member may have lagged behind: it used what it had applied itself. */
  readonly isLocal: boolean;
}

export class AuthTimeline {
  private readonly steps: readonly Step[];
  /** Later changes are not certain. */
  private readonly knownUntilUs: number;

  private constructor(steps: readonly Step[], knownUntilUs: number) {
    this.steps = steps;
    this.knownUntilUs = knownUntilUs;
  }

  /** From what members applied, or from the calls of clients if that is not known. */
  static of({authEntries, calls = []}: Pick<RunEvidence, 'authEntries' | 'calls'>): AuthTimeline {
    return authEntries === undefined ? AuthTimeline.ofCalls(calls) : AuthTimeline.ofEntries(authEntries);
  }

  static ofEntries(entries: readonly AuthEntry[]): AuthTimeline {
    let state = WITHOUT_AUTH;
    const steps = entries.map((entry): Step => {
      const {revision, atUs, everywhereUs} = entry;
      state = afterEntry(state, entry);
      return {state, revision, firstUs: atUs, committedUs: atUs, everywhereUs};
    });
    return new AuthTimeline(steps, Number.POSITIVE_INFINITY);
  }

  static ofCalls(calls: readonly LoggedCall[]): AuthTimeline {
    let state = WITHOUT_AUTH;
    const steps: Step[] = [];
    for (const call of calls.filter(mayChange).sort((a, b) => a.callUs - b.callUs)) {
      const {callUs, returnUs, outcome, user, method, request} = call;
      const isAfterLast = callUs > (steps.at(-1)?.committedUs ?? -1);
      if (outcome.kind !== 'ok' || returnUs === undefined || !isAfterLast) {
        return new AuthTimeline(steps, Math.min(callUs, steps.at(-1)?.firstUs ?? callUs));
      }
      const revision = revisionOf(outcome.response);
      // Whose token it was is not recorded. The call succeeded, and only root can make it.
      const caller = user === TOKEN_OWNER ? ROOT : user;
      state = afterEntry(state, {user: caller, method, request, revision: revision ?? 0});
      steps.push({state, revision, firstUs: callUs, committedUs: returnUs, everywhereUs: Number.POSITIVE_INFINITY});
    }
    return new AuthTimeline(steps, Number.POSITIVE_INFINITY);
  }

  /** Was authentication ever enabled? */
  get isUsed(): boolean {
    return this.steps.some(({state}) => state.isEnabled);
  }

  /** All states that a member may have used; none: not known. */
  statesAt({callUs, returnUs, revision, isBefore = false, isLocal}: Moment): readonly AuthState[] {
    if (returnUs >= this.knownUntilUs) return [];
    const {steps} = this;
    const isSurelyIn = (step: Step): boolean => {
      if (revision !== undefined && step.revision !== undefined && step.revision < revision) return true;
      return (isLocal ? step.everywhereUs : step.committedUs) < callUs;
    };
    const isSurelyOut = (step: Step): boolean => {
      if (revision !== undefined && step.revision !== undefined) {
        if (step.revision > revision || (isBefore && step.revision === revision)) return true;
      }
      return step.firstUs > returnUs;
    };
    const first = steps.findLastIndex(isSurelyIn) + 1;
    const out = steps.findIndex(isSurelyOut);
    const end = out < 0 ? steps.length : out;
    // Between `first` and `end`, each number of changes is possible.
    const states: AuthState[] = [];
    for (let count = first; count <= end; count++)
      states.push(count === 0 ? WITHOUT_AUTH : (steps[count - 1] as Step).state);
    return states;
  }
}

/** Changes users, roles or permissions, unless it was rejected. */
const mayChange = ({method, outcome}: LoggedCall): boolean =>
  canChange(method, 'permissions') && !(outcome.kind === 'error' && outcome.effect === 'none');

/** The store's revision in the header of a response; up to 3.1.5, there is none. */
export function revisionOf(response: Readonly<Record<string, unknown>>): number | undefined {
  const header = response.header as {readonly revision?: number} | undefined;
  return header?.revision;
}
