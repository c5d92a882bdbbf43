// history/counted-race.ts: the data races among the findings of a run. They come last, because a build can have several that have
// nothing to do with its other failures. To shrink, compare or bisect one, the engine names it (`--fail-on race`).
import type {Finding} from './findings/finding.ts';
import {isRace} from './findings/same-failure.ts';
import {raceIn, raceOverride} from './overrides.ts';
import type {RunRecord} from './run-record.ts';

/** If `about` names a race by its `expectation`, only that one counts, and it comes first. */
export const withRaces = (
  others: readonly Finding[],
  races: readonly Finding[],
  about: string | undefined,
): Finding[] =>
  about === undefined ? [...others, ...races] : [...races.filter(({expectation}) => expectation === about), ...others];

/** The record that the same run gives if only this race of it counts. */
export function failedByRace(record: RunRecord, about: string): RunRecord {
  const {findings, overrides = []} = record;
  if (raceIn(overrides) !== undefined) return record;
  const others = findings.filter((one) => !isRace(one));
  return {
    ...record,
    findings: withRaces(others, findings.filter(isRace), about),
    overrides: [...overrides, raceOverride(about)],
  };
}

/** Is it a race of the user's program, and so no fault of etcd? */
export const isRaceOfProgram = (found: Finding, {program, members}: Pick<RunRecord, 'program' | 'members'>): boolean =>
  isRace(found) && program !== undefined && !members.includes(found.member ?? '');

interface Judged {
  readonly verdict: RunRecord['verdict'];
  readonly findings?: readonly Pick<Finding, 'check'>[] | undefined;
}

/** A race changes nothing in its run, so such a run shows as well as any other what a change does. */
export const passesButForRaces = ({verdict, findings}: Judged): boolean =>
  verdict === 'ok' || (verdict === 'violation' && findings?.every(isRace) === true);
