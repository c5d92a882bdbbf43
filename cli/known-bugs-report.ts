// cli/known-bugs-report.ts: what `known-bugs` says about a public report that has a case, but no entry among the known bugs.
import {loadCases} from '../library/case/load-case.ts';
import {releasesIn} from '../library/case/release-range.ts';
import {EXIT_OK} from './exit-code.ts';
import {casesWithoutEntry} from './known-bugs-cases.ts';
import {programName} from './program-name.ts';

/** With the names of the fields of a known bug. */
export interface ReportWithCase {
  readonly id: string;
  readonly title: string;
  /** Where the case fails; '' if nowhere. */
  readonly releases: string;
  readonly path: string;
}

/** Undefined if the text names a known bug, or nothing. */
export async function reportWithCase(text: string): Promise<ReportWithCase | undefined> {
  const [path] = casesWithoutEntry(text);
  const [one] = path === undefined ? [] : await loadCases(path);
  if (path === undefined || one === undefined) return undefined;
  return {id: text.replace('#', ''), title: one.title, releases: one.options.brokenIn ?? '', path};
}

/** The newest release in which the case fails, as an option of `run`. */
export function newestFailing({id, releases}: ReportWithCase): {readonly release?: string} {
  const release = releases === '' ? undefined : releasesIn(releases, id).at(-1);
  return release === undefined ? {} : {release};
}

/** Prints it for `known-bugs show`. */
export function showReport(report: ReportWithCase, isJson: boolean): number {
  const {id, title, releases, path} = report;
  const lines = [
    title,
    '',
    `releases    ${releases === '' ? 'none: the case passes in every release' : releases}`,
    `case        ${path}`,
    '',
    'This report has a case, but no entry in the list of known bugs.',
    `Run it on every release: ${programName()} bisect ${id}`,
  ];
  console.log(isJson ? JSON.stringify(report) : lines.join('\n'));
  return EXIT_OK;
}
