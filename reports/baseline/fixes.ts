// reports/baseline/fixes.ts: the failures of the base that a change has ended, and the words for them.

import type {Severity} from '../../history/findings/severities.ts';
import type {TrustRow} from '../campaign/trust-row.ts';
import {listed} from '../format.ts';

export interface Fix {
  /** `#18055` for a known bug, and otherwise the name of its cause. */
  readonly name: string;
  readonly title: string;
  readonly severity: Severity;
  /** The cause with which the build still fails in the same way. */
  readonly remainsAs?: string | undefined;
}

const FIXES_SHOWN = 3;

function lineOf({name, title, remainsAs}: Fix): string {
  const what = name.startsWith('#') ? name : `"${title}"`;
  return remainsAs === undefined
    ? `Fixes ${what}: it fails on the base, and passes here`
    : `The fix of ${what} is incomplete: one run fails only on the base, but ${remainsAs} fails here in the same way`;
}

/** `fixes`: the worst first. */
export function fixLines(fixes: readonly Fix[]): string[] {
  const rest = fixes.slice(FIXES_SHOWN).map(({name}) => name);
  return [...fixes.slice(0, FIXES_SHOWN).map(lineOf), ...(rest.length === 0 ? [] : [`Also fixes ${listed(rest)}`])];
}

/** The last line can stand for several fixes. */
export const fixRows = (fixes: readonly Fix[]): TrustRow[] =>
  fixLines(fixes).map((text, at) => {
    const own = fixes.slice(at, at < FIXES_SHOWN ? at + 1 : undefined);
    const isComplete = own.every(({remainsAs}) => remainsAs === undefined);
    return {label: 'this change', text, tone: isComplete ? 'good' : 'warn', isAlwaysShown: true};
  });
