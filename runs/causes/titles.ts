// runs/causes/titles.ts: the title of a cause. It fits into a line beside its status and its rate, and tells the cause from the others.

import {listedName} from '../../base/case-path.ts';
import {isDifference, isSeenThrough, ruleNamed} from '../../history/findings/independent.ts';
import {assertionOf, type Identity} from '../../history/findings/same-failure.ts';
import type {ReportedCause} from '../../reports/campaign/campaign-report.ts';
import {TITLE_LENGTH_MAX} from '../../reports/campaign/cause-words.ts';
import {nameText} from '../../reports/campaign/named.ts';
import {guaranteeOf, withProgram} from '../../reports/guarantees.ts';
import {clipped} from '../../reports/wrap.ts';

/** What Go and gRPC put before every message. */
const PREAMBLE = /^(?:panic: |fatal error: |runtime error: |invalid memory address or |rpc error: code = \w+ desc = )+/;

export const withoutPreamble = (error: string): string => error.replace(PREAMBLE, '');

/** `told`: the title from a story or from an earlier night. It gets the facts of the finding, unless it has some. */
export function titleOf(finding: Identity, scenario: string, told?: string): string {
  // Its detail is only an alias.
  if (finding.rule === 'withheld') return guaranteeOf(finding).title;
  const {system, ...usual} = finding;
  if (system !== undefined) {
    const prefix = `Only with ${system}: `;
    return `${prefix}${titleOf(usual, scenario, told?.startsWith(prefix) ? told.slice(prefix.length) : told)}`;
  }
  if (isSeenThrough(finding)) {
    const {program, ...plain} = finding;
    const prefix = `${program}: `;
    return withProgram(titleOf(plain, scenario, told?.startsWith(prefix) ? told.slice(prefix.length) : told), program);
  }
  if (told?.includes(': ') === true) return told;
  const {rule, program, detail, reason, expectation} = finding;
  const error = withoutPreamble(finding.error ?? '');
  const general = guaranteeOf(finding).title;
  const withFact = (title: string, fact: string | undefined): string =>
    fact ? `${title}: ${clipped(fact.replaceAll(/\s+/g, ' '), TITLE_LENGTH_MAX)}` : title;
  const assertion = assertionOf(finding);
  if (assertion !== undefined) return withFact(told ?? `The case ${listedName(scenario)} failed`, assertion);
  const ofRule = ruleNamed(rule)?.title?.({...finding, error});
  if (ofRule !== undefined) return withFact(...ofRule);
  if (reason !== undefined) return withFact('A response differs from the model', reason);
  if (isDifference(finding)) return withFact('The binary differs from the model', expectation);
  if (rule === 'member-exited' && error && (told ?? general).startsWith(general))
    return withFact(detail === undefined ? 'A member exited' : `Panic in ${detail}`, error);
  if (rule === 'member-exited') return withFact(told ?? general, error);
  // The story of a run with several findings can be about its exit.
  const isOfExit = told === guaranteeOf({...finding, check: 'panic', rule: 'member-exited'}).title;
  const title = told === undefined || isOfExit ? general : told;
  // A title that names the request can have the detail already, and an audit has only the name of its expectation.
  if (finding.rpc !== undefined && detail !== undefined && title.includes(` ${detail}`)) return title;
  const fact = detail ?? (error || (finding.rpc === undefined ? expectation : undefined));
  return withFact(withProgram(title, program), fact);
}

/** A reader must see that causes with the same title are not one, so each of these titles ends with its name. */
export function withDistinctTitles(causes: readonly ReportedCause[]): ReportedCause[] {
  const byTitle = Map.groupBy(causes, ({title}) => title);
  return causes.map((cause) =>
    byTitle.get(cause.title)?.length === 1 ? cause : {...cause, title: `${cause.title} (${nameText(cause)})`},
  );
}
