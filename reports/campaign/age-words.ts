// reports/campaign/age-words.ts: the words about regressions and old bugs, in a night that has the builds of earlier ones.
import {printable} from '../../base/printable.ts';
import {idOfBuild, nameOfBuild} from '../../history/overrides.ts';
import {comparisonText} from '../baseline/baseline-words.ts';
import {counted, someOf} from '../format.ts';
import type {CampaignReport, ReportedCause, ReportedRegression} from './campaign-report.ts';
import {isActive, isRegression, isViolation} from './failing.ts';
import {commitsText, commitText} from './guilty-commit.ts';

const FUNCTIONS_SHOWN = 4;

/** As git takes it, if both builds name their commits. */
function rangeText({without, first, range, pullRequest}: ReportedRegression): string {
  if (range !== undefined) return `the commits ${commitsText(range.from, range.to, pullRequest)}`;
  const [from, to] = [without, first].map((build) => idOfBuild(nameOfBuild(build)));
  return without.commit !== undefined && first.commit !== undefined
    ? `the commits ${from}..${to}`
    : `the change from build ${from} to build ${to}`;
}

/** Sentences, without the last full stop. Empty: it is no regression. */
export function regressionText({regression}: ReportedCause): string {
  if (regression === undefined) return '';
  const releases = Object.entries(regression.inReleases ?? {}).map(
    ([name, hasIt]) => `${hasIt ? 'Also' : 'Not'} in ${name}`,
  );
  return [originText(regression), ...releases].join('. ');
}

function originText(regression: ReportedRegression): string {
  const {functions, commit, subject = '', whyNoCommit} = regression;
  if (commit !== undefined) return `It came with ${commitText({...regression, commit, subject})}`;
  const executed = functions.length === 0 ? '' : `; it executes the changed ${someOf(functions, FUNCTIONS_SHOWN)}`;
  const why = whyNoCommit === undefined ? '' : `. No commit is named: ${printable(whyNoCommit)}`;
  return `It came with ${rangeText(regression)}${executed}${why}`;
}

/** Sentences, without the last full stop. Empty: no earlier build was tried. */
export function ageText({regression, age}: ReportedCause): string {
  if (regression !== undefined) return regression.comparison === undefined ? '' : comparisonText(regression.comparison);
  if (age === undefined) return '';
  if (age.verdict === 'old') return 'It is an old bug that was found tonight: an earlier build has it too';
  const why = age.comparison === undefined ? 'There was no time to compare it' : comparisonText(age.comparison);
  return `It may be a regression. ${why}. The next campaign tries again`;
}

/** The first line of a night that is judged by its regressions. `runs`: as in '412 runs'. */
export function nightText({causes, past}: CampaignReport, runs: string): string {
  const regressionCount = causes.filter(isRegression).length;
  const others = causes.filter((cause) => isViolation(cause) && !isRegression(cause));
  if (past?.isComparable !== true && regressionCount === 0)
    return `no earlier build to compare with; ${counted(others.length, 'cause')} in ${runs}, kept for the next night`;
  const found = others.filter(({status, age}) => status === 'new' && age?.verdict !== 'undecided');
  const listedCount = others.filter(({status}) => status === 'open').length;
  return [
    `${regressionCount === 0 ? 'no regression' : counted(regressionCount, 'regression')} in ${runs}`,
    ...(found.length === 0 ? [] : [`${counted(found.length, 'old bug')} newly found`]),
    ...(listedCount === 0 ? [] : [`${listedCount} listed before`]),
  ].join('; ');
}

export const undatedIn = ({causes}: CampaignReport): ReportedCause[] =>
  causes.filter((cause) => isActive(cause) && cause.age?.verdict === 'undecided');
