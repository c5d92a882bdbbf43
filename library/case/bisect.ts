// library/case/bisect.ts: the table of `etcdsim bisect`: which releases pass, and which fail in the same way.
import {signatureOf} from '../../history/findings/same-failure.ts';
import type {Case, SweepOptions} from '../api/case.ts';
import type {CaseOutcome} from './outcome.ts';
import {sweepOutcomes} from './sweep-outcomes.ts';

type ShownOutcome = Omit<CaseOutcome, 'findings'>;

/** Releases with the same outcome. */
export interface BisectRow {
  readonly releases: readonly string[];
  readonly outcome: ShownOutcome;
  /** Equal for releases that fail in the same way; absent if they pass. */
  readonly signature?: string;
  readonly isAnnounced: boolean;
  /** Why the simulation is known to behave differently in these releases. */
  readonly notSimulated?: string;
}

/** Does the outcome agree with the case? Where the simulation is known to be wrong, it must differ from `brokenIn`. */
export const isAsExpected = ({isAnnounced: isRight, notSimulated}: Pick<BisectRow, 'isAnnounced' | 'notSimulated'>) =>
  isRight === (notSimulated === undefined);

/** The table of `etcdsim bisect`: one row for all releases that pass, and one for those that fail in the same way. */
export async function bisect(what: Case, releases: string | undefined): Promise<BisectRow[]> {
  const rows: BisectRow[] = [];
  for await (const swept of sweepOutcomes(what, pick(releases))) {
    const {release, verdict, findings, reason, accepted, isAnnounced, notSimulated} = swept;
    const known = notSimulated === undefined ? {} : {notSimulated};
    const first = findings.find(({kind}) => kind === verdict);
    const failure = first === undefined ? {} : {signature: signatureOf(first)};
    rows.push({releases: [release], outcome: {verdict, reason, accepted}, isAnnounced, ...failure, ...known});
  }
  return joinRows(rows);
}

/** Rows with the same outcome become one, in the place of the first. */
export function joinRows(rows: readonly BisectRow[]): BisectRow[] {
  const joined = new Map<string, BisectRow>();
  for (const row of rows) {
    const key = JSON.stringify([row.outcome.verdict, row.signature, row.isAnnounced, row.notSimulated]);
    const same = joined.get(key);
    joined.set(key, same === undefined ? row : {...same, releases: [...same.releases, ...row.releases]});
  }
  return [...joined.values()];
}

const pick = (releases: string | undefined): SweepOptions => (releases === undefined ? {} : {releases});
