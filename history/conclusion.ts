// history/conclusion.ts: the rule for green. Finding nothing is a pass only with evidence that what was asked for was tested.
// Every command that gives a verdict gets it here, and cli/exit-code.ts takes no `ok` from anywhere else.
import type {VerdictKind} from './verdict.ts';

/** How often one thing that the user has asked for was tested. */
export interface Evidence {
  readonly count: number;
  /** If it never was: what is missing, and what to do about it. Both have no full stop. */
  readonly lack: string;
  readonly advice: string;
}

declare const CONCLUDED: unique symbol;

export interface Conclusion {
  readonly [CONCLUDED]: true;
  readonly verdict: VerdictKind;
  /** Present if the verdict is `unknown` for lack of evidence. */
  readonly untested?: string;
}

/** `found`: what the checks say. A failure stands without evidence, because more testing could not take it back. */
export function conclude(found: VerdictKind, ...evidence: readonly [Evidence, ...Evidence[]]): Conclusion {
  const missing = found === 'ok' ? evidence.find(({count}) => !(count > 0)) : undefined;
  if (missing === undefined) return {verdict: found} as Conclusion;
  return {verdict: 'unknown', untested: `${missing.lack}; ${missing.advice}`} as Conclusion;
}
