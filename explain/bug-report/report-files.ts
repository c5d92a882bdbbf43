// explain/bug-report/report-files.ts: the files that somebody without etcdsim gets for a failure, after its script was tried
// on real servers.

import {namedFileWith} from '../../cluster/engines/binary/build-file.ts';
import {type Build, nameOfBuild} from '../../history/overrides.ts';
import type {Confirmation} from '../../reports/confirmation.ts';
import type {BugReport} from './bug-report.ts';
import {confirm, type Server, type TimeLimit} from './confirm.ts';
import {markdownReport} from './markdown.ts';
import {SCRIPT_FILE} from './shell-script.ts';

export const REPORT_FILE = 'bug-report.md';
/** For all runs of one script together. */
export const CONFIRM_SECONDS = 180;

/** Undefined: the user has not named its file, so a record must not make etcdsim execute it. */
function serverOf(build: Build): Server | undefined {
  const file = namedFileWith(build.sha256, build.file);
  return file === undefined ? undefined : {name: nameOfBuild(build), file};
}

/** `baseline`: a build that is known to lack the bug. */
export async function confirmationOf(
  {script}: BugReport,
  baseline: Build | undefined,
  limit: TimeLimit,
): Promise<Confirmation> {
  if (script === undefined) return {untried: 'there is no script'};
  const {etcd, ...older} = script.builds;
  if (etcd === undefined) return {untried: 'the run has used the model and no binary'};
  const builds = [etcd, ...Object.values(older), ...(baseline === undefined ? [] : [baseline])];
  const [failing, missing] = [serverOf(etcd), builds.find((build) => serverOf(build) === undefined)];
  if (failing === undefined || missing !== undefined)
    return {untried: `the file of etcd ${nameOfBuild(missing ?? etcd)} is not at hand`};
  const others = Object.fromEntries(Object.entries(older).map(([name, build]) => [name, serverOf(build)?.file ?? '']));
  return confirm(
    {script: script.text, isHeavy: script.isHeavy, failing, baseline: baseline && serverOf(baseline), others},
    limit,
  );
}

/** By name. `known`: a sentence for each known bug that it may be. */
export const filesOf = (
  {parts, script, test}: BugReport,
  confirmation: Confirmation,
  known: readonly string[] = [],
): Record<string, string> => ({
  [REPORT_FILE]: markdownReport(parts, confirmation, known),
  ...(script && {[SCRIPT_FILE]: script.text}),
  ...(test && {[test.file]: test.text}),
});
