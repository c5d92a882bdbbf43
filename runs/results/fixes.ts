// runs/results/fixes.ts: what a change fixes: the known bugs and open causes whose reproductions fail only on the base, and each
// promise that a run of the review has broken there and kept here.

import {showsPublicBug} from '../../explain/cause/public-bug.ts';
import {RULES} from '../../history/findings/rules.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import {rankOfSeverity} from '../../history/findings/severities.ts';
import {severityOf} from '../../history/findings/severity.ts';
import type {Fix} from '../../reports/baseline/fixes.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {type Entry, groupsOf} from '../causes/entries.ts';
import {nameOfFinding, printedNameOf} from '../causes/names.ts';
import {titleOf} from '../causes/titles.ts';
import {isReview} from '../spec.ts';
import {presenceAmong} from '../trials/presence.ts';
import type {ReportInput} from './report-input.ts';

interface Candidate extends Omit<Fix, 'remainsAs'> {
  /** Is this failure of the build the same harm? */
  readonly isLike: (finding: Identity, findingName: string) => boolean;
}

function ofKnownBug(id: string): Candidate[] {
  const {title = '', onBinaries} = KNOWN_BUGS.get(id) ?? {};
  if (onBinaries === undefined) return [];
  const {rule} = onBinaries;
  const severity = severityOf({rule, check: RULES[rule].check, message: ''});
  return [{name: `#${id}`, title, severity, isLike: (finding) => showsPublicBug(id, finding)}];
}

function ofCause(name: string, {state}: ReportInput): Candidate[] {
  const cause = state.causes.find((one) => one.name === name);
  if (cause === undefined) return [];
  const {title = printedNameOf(name), severity, findingNames} = cause;
  return [{name: printedNameOf(name), title, severity, isLike: (_, other) => [name, ...findingNames].includes(other)}];
}

function ofRun({finding, scenario}: {readonly finding: Identity; readonly scenario: string}): Candidate {
  const name = nameOfFinding(finding, scenario);
  const title = titleOf(finding, scenario);
  return {name: printedNameOf(name), title, severity: severityOf(finding), isLike: (_, other) => other === name};
}

/** The worst first. Undefined: the campaign is no review. */
export function fixesIn(input: ReportInput, entries: readonly Entry[]): Fix[] | undefined {
  const {file, found, tally} = input;
  if (!isReview(file.spec)) return undefined;
  const stored = (found.fixes ?? [])
    .filter(([, trials]) => presenceAmong(trials) === 'absent')
    .flatMap(([name]) => (KNOWN_BUGS.has(name) ? ofKnownBug(name) : ofCause(name, input)));
  const ofRuns = tally.change.fixed.filter(
    ({finding, scenario}) => !stored.some(({isLike}) => isLike(finding, nameOfFinding(finding, scenario))),
  );
  const remainsAs = ({isLike}: Candidate): string | undefined => {
    const hasIt = (entry: Entry): boolean =>
      groupsOf(entry).some(({counts}) => counts.some(({like}) => isLike(like.finding, like.findingName)));
    const entry = entries.find(hasIt);
    return entry && printedNameOf(entry.name);
  };
  const all: Fix[] = [...stored, ...ofRuns.map(ofRun)].map((one) => {
    const {name, title, severity} = one;
    return {name, title, severity, remainsAs: remainsAs(one)};
  });
  return [...all, ...tally.change.endedFailures].sort(
    (a, b) => rankOfSeverity(a.severity) - rankOfSeverity(b.severity),
  );
}
