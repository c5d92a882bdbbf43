// checkers/tolerated-bugs.ts: rules that known bugs break without any fault, so that many runs of their releases would end with them.
// With exemptions, such a finding only adds its name to what the run has left out.
import type {Finding} from '../history/findings/finding.ts';
import type {RuleName} from '../history/findings/rules.ts';
import type {ExemptionName} from '../history/left-out.ts';
import type {RunEvidence} from './run-evidence.ts';

interface ToleratedBug {
  readonly name: ExemptionName;
  /** For all releases of a run. */
  readonly isIn: (releases: readonly string[]) => boolean;
}

export const numbersOf = (release: string): number[] => release.split('.').map((part) => Number.parseInt(part, 10));

/** `patches`: the first one with the fix, by minor of 3. Earlier minors have the bug, and later ones do not. */
const lacksFix =
  (patches: Readonly<Record<number, number>>) =>
  (release: string): boolean => {
    const [major, minor = 0, patch = 0] = numbersOf(release);
    const fixed = patches[minor];
    return major !== 3 || (fixed === undefined ? minor < Number(Object.keys(patches)[0]) : patch < fixed);
  };

const fixedIn = (name: ExemptionName, patches: Readonly<Record<number, number>>): ToleratedBug => ({
  name,
  isIn: (releases) => releases.some(lacksFix(patches)),
});

const forgetsTokens = lacksFix({4: 19, 5: 5});
const namesIndexOfLogin = lacksFix({5: 3});

const TOLERATED_BUGS: Partial<Record<RuleName, ToleratedBug>> = {
  'no-space-without-put': fixedIn('full-database', {4: 20, 5: 7}),
  'login-rejected-for-token': fixedIn('token-of-login', {4: 28}),
  'token-rejected-without-auth': fixedIn('token-without-auth', {4: 28, 5: 10}),
  'valid-token-rejected': {
    name: 'lost-token',
    isIn: (releases) => releases.some(forgetsTokens) || new Set(releases.map(namesIndexOfLogin)).size > 1,
  },
  'unstarted-learner-is-voter': fixedIn('unstarted-voter', {5: 31, 6: 12}),
};

/** @forTests For the table of the manual. */
export const isToleratedIn = (name: ExemptionName, releases: readonly string[]): boolean =>
  Object.values(TOLERATED_BUGS).some((bug) => bug.name === name && bug.isIn(releases));

/** Undefined: the finding counts. A release that is not known may have any of the bugs. */
export function exemptionFor(
  {rule}: Pick<Finding, 'rule'>,
  {timeline = [], withoutExcuses = []}: Pick<RunEvidence, 'timeline' | 'withoutExcuses'>,
): ExemptionName | undefined {
  const bug = TOLERATED_BUGS[rule];
  if (bug === undefined || withoutExcuses.includes(bug.name)) return undefined;
  const releases = timeline.flatMap((event) => (event.kind === 'start' ? [event.release] : []));
  return releases.length === 0 || bug.isIn(releases) ? bug.name : undefined;
}
