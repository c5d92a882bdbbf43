// library/file/bisect.ts: the table of `etcdsim bisect`: which releases pass, and which fail in the same way.
import type {Finding} from '../../history/findings/finding.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {type LeftOut, leftOutOf} from '../../history/left-out.ts';
import type {Case} from '../api/case.ts';
import type {CaseOutcome} from '../run/outcome.ts';
import type {CaseRun} from '../run/simulate.ts';
import {sweepOutcomes} from '../run/sweep-outcomes.ts';

type ShownOutcome = Omit<CaseOutcome, 'findings'>;

/** Releases with the same outcome. */
export interface BisectRow {
  readonly releases: readonly string[];
  readonly outcome: ShownOutcome;
  /** Equal for releases that fail in the same way; absent if they pass. */
  readonly signature?: string;
  readonly isAnnounced: boolean;
  /** The code of the case has crashed, for example with a TypeError. */
  readonly isMistake?: boolean;
  /** Why the simulation is known to behave differently in these releases. */
  readonly notSimulated?: string;
  /** Of the known bugs that `known-bugs verify` looks for, those whose act has led to the failure in one of these releases. */
  readonly acted?: readonly string[];
  /** Only if they pass: what the verdict does not cover in one of these releases. */
  readonly leftOut?: readonly LeftOut[];
}

/** Does the outcome agree with the case? Where the simulation is known to be wrong, it must differ from `brokenIn`. */
export const isAsExpected = ({isAnnounced: isRight, notSimulated}: Pick<BisectRow, 'isAnnounced' | 'notSimulated'>) =>
  isRight === (notSimulated === undefined);

/** The table of `etcdsim bisect`: one row for all releases that pass, and one for those that fail in the same way. */
export async function bisect(
  what: Case,
  releases: string | readonly string[] | undefined,
  actedIn?: (finding: Finding, run: CaseRun) => string[],
): Promise<BisectRow[]> {
  const rows: BisectRow[] = [];
  for await (const swept of sweepOutcomes(what, {releases})) {
    const {release, verdict, findings, reason, accepted, isAnnounced, notSimulated} = swept;
    const known = notSimulated === undefined ? {} : {notSimulated};
    const first = findings.find(({kind}) => kind === verdict);
    const failure = first === undefined ? {} : {signature: signatureOf(first)};
    const acts = first === undefined || actedIn === undefined ? {} : {acted: actedIn(first, swept.run)};
    const gaps = verdict === 'ok' ? {leftOut: swept.run.leftOut} : {};
    const mistake = first?.rule === 'case-mistake' ? {isMistake: true} : {};
    const outcome = {verdict, reason, accepted};
    rows.push({releases: [release], outcome, isAnnounced, ...failure, ...known, ...acts, ...gaps, ...mistake});
  }
  return joinRows(rows);
}

/** The row of releases on which the case could not run, for example because it needs another binary. */
export const rowWithoutRun = (releases: readonly string[], reason: string): BisectRow => ({
  releases,
  outcome: {verdict: 'unknown', reason, accepted: []},
  signature: reason,
  isAnnounced: false,
});

/** Rows with the same outcome become one, in the place of the first. */
export function joinRows(rows: readonly BisectRow[]): BisectRow[] {
  const joined = new Map<string, BisectRow>();
  for (const row of rows) {
    const key = JSON.stringify([row.outcome.verdict, row.signature, row.isAnnounced, row.notSimulated]);
    const same = joined.get(key);
    const acts = row.acted === undefined ? {} : {acted: [...new Set([...(same?.acted ?? []), ...row.acted])]};
    const names = [...(same?.leftOut ?? []), ...(row.leftOut ?? [])].map(({name}) => name);
    const gaps = row.leftOut === undefined ? {} : {leftOut: leftOutOf(names)};
    joined.set(
      key,
      same === undefined ? row : {...same, releases: [...same.releases, ...row.releases], ...acts, ...gaps},
    );
  }
  return [...joined.values()];
}
