// cli/known-bugs/known-bugs-report.ts: what `known-bugs` says about a public report that has a case, but no entry among the known bugs.
import type {ReportWithCase} from '../../runs/shipped-cases.ts';
import {EXIT_OK} from '../exit-code.ts';
import {programName} from '../program-name.ts';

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
