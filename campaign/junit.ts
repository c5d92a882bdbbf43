// campaign/junit.ts: a campaign as JUnit XML for CI systems: a suite for each scenario, a case for each run that is not ok.
import {counted} from '../reports/format.ts';
import type {CampaignSummary, CauseOf, FailedSeed, LinesOf, ScenarioSummary} from './summary.ts';

/** What is known about causes. */
export interface Causes {
  readonly causeOf?: CauseOf | undefined;
  readonly linesOf?: LinesOf | undefined;
}

/** The XML text. `reproduce` returns the command that repeats a failure. Violations with the same cause are one case, with a name that stays. */
export function junitXml(
  summary: CampaignSummary,
  reproduce: (failure: FailedSeed) => string,
  {causeOf = () => undefined, linesOf = () => undefined}: Causes = {},
): string {
  const suites = summary.scenarios.map((row) => {
    const failures = summary.failures.filter(({scenario}) => scenario === row.scenario);
    const cases = [
      ...failures.filter((one) => causeOf(one) === undefined).map((failure) => testCase(failure, reproduce(failure))),
      ...causeCases(failures, {causeOf, linesOf}, reproduce),
      ...unlistedCases(row, failures),
      ...acceptedCases(row),
      ...restCases(row, failures),
    ];
    const count = (element: string) => cases.filter((xml) => xml.includes(`<${element} `)).length;
    const counts = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"`;
    return [
      `  <testsuite name="${xmlText(row.scenario)}" ${counts} time="${time(row.seconds)}">`,
      ...cases,
      '  </testsuite>',
    ].join('\n');
  });
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="etcdsim">\n${suites.join('\n')}\n</testsuites>\n`;
}

/** An error is a failure of etcdsim, which JUnit keeps apart from a failed check. */
const ELEMENTS = {violation: 'failure', error: 'error', unknown: 'skipped'} as const;
const PLURALS = {violation: 'violations', error: 'errors', unknown: 'unknown verdicts'} as const;

function testCase({scenario, seed, verdict, check, message, seconds}: FailedSeed, reproduce: string): string {
  const name = `seed ${seed}: ${check}`;
  return caseXml({scenario, name, seconds}, ELEMENTS[verdict], {type: check, message, text: reproduce});
}

/** One case for each cause. */
function causeCases(
  failures: readonly FailedSeed[],
  {causeOf, linesOf}: {readonly causeOf: CauseOf; readonly linesOf: LinesOf},
  reproduce: (failure: FailedSeed) => string,
): string[] {
  const causes = new Set(failures.flatMap((failure) => causeOf(failure) ?? []));
  return [...causes].map((name) => {
    const own = failures.filter((failure) => causeOf(failure) === name);
    const [{scenario, check, message}] = own as [FailedSeed];
    const seconds = own.reduce((sum, one) => sum + one.seconds, 0);
    const lines = linesOf(name) ?? [];
    const text = [...lines, ...own.map(reproduce)].join('\n');
    // CI systems show the message first. The first finding of a run can be of another cause.
    const title = lines[0]?.replace(/^FAILED +/, '') ?? message;
    return caseXml({scenario, name, seconds}, 'failure', {type: check, message: title, text});
  });
}

/** The summary keeps a limited number of failures; the others are one case for each verdict. */
function unlistedCases({scenario, ...row}: ScenarioSummary, failures: readonly FailedSeed[]): string[] {
  return (['violation', 'error', 'unknown'] as const).flatMap((verdict) => {
    const count = row[`${verdict}Count`] - failures.filter((failure) => failure.verdict === verdict).length;
    if (count <= 0) return [];
    const name = `${count} more seeds with ${PLURALS[verdict]}`;
    return [caseXml({scenario, name}, ELEMENTS[verdict], {type: verdict, message: 'see results.jsonl', text: ''})];
  });
}

/** Failures that the user accepts are not reported as such, but they are no success either. */
function acceptedCases({scenario, acceptedCount}: ScenarioSummary): string[] {
  if (acceptedCount === 0) return [];
  const name = `${counted(acceptedCount, 'seed')} with an accepted failure`;
  return [caseXml({scenario, name}, 'skipped', {type: 'accepted', message: 'listed as known', text: ''})];
}

/** All runs that are ok as one case. Without any run, that is no success. */
function restCases({scenario, runCount, okCount, seconds}: ScenarioSummary, failures: readonly FailedSeed[]): string[] {
  if (runCount === 0) {
    const message = 'the campaign ended before the first run of this scenario';
    return [caseXml({scenario, name: 'no seed was run'}, 'skipped', {type: 'not run', message, text: ''})];
  }
  if (okCount === 0) return [];
  const rest = failures.reduce((sum, failure) => sum - failure.seconds, seconds);
  const name = `${counted(okCount, 'seed')} without a finding`;
  return [`    <testcase classname="${xmlText(scenario)}" name="${name}" time="${time(Math.max(0, rest))}"/>`];
}

function caseXml(
  {scenario, name, seconds = 0}: {readonly scenario: string; readonly name: string; readonly seconds?: number},
  element: string,
  {type, message, text}: {readonly type: string; readonly message: string; readonly text: string},
): string {
  return [
    `    <testcase classname="${xmlText(scenario)}" name="${xmlText(name)}" time="${time(seconds)}">`,
    `      <${element} type="${xmlText(type)}" message="${xmlText(message)}">${xmlText(text)}</${element}>`,
    '    </testcase>',
  ].join('\n');
}

const time = (seconds: number): string => seconds.toFixed(3);

function xmlText(text: string): string {
  // XML 1.0 has no place for most control characters, U+FFFE, U+FFFF and single surrogates, not even escaped.
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are replaced here
  const clean = text.replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff\p{Cs}]/gu, '\ufffd');
  return clean.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}
