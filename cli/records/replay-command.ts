// cli/records/replay-command.ts: `etcdsim replay <run.json>`: the same run again, from its plan and seed, with its full trace if wanted.

import {isCasePath, listedName} from '../../base/case-path.ts';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {type StoryObservers, storyObservers} from '../../explain/first-story.ts';
import type {Replacement} from '../../explain/fix/replace-programs.ts';
import {isOfThisCode} from '../../explain/repeat/code-commit.ts';
import type {Played} from '../../explain/repeat/repeat-record.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import {leadOf} from '../../explain/story/lead.ts';
import {conclude} from '../../history/conclusion.ts';
import {componentOf, withBlame} from '../../history/findings/component.ts';
import {isIndependentViolation, isSeenThrough} from '../../history/findings/independent.ts';
import {severityOf} from '../../history/findings/severity.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import {replayCase} from '../../library/journal/replay.ts';
import {verdictWords} from '../../reports/run/program-view.ts';
import {requestText, stackLines, whereText} from '../../reports/story/lead-text.ts';
import {titleOf} from '../../runs/causes/titles.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {firstDifference} from '../../sim/trace.ts';
import {exitCodeOf, tellExitCode} from '../exit-code.ts';
import {parseCount} from '../options/values.ts';
import {repeatAndTell} from './repeat.ts';
import type {TraceArguments} from './trace-filter.ts';
import {printTraceLines, traceFilter} from './trace-filter.ts';

export interface ReplayArguments extends TraceArguments {
  readonly untilEvent?: string;
  readonly json?: boolean;
  readonly bisect?: boolean;
  /** Present if --binary names programs with which the record was not made. */
  readonly replacement?: Replacement | undefined;
}

/** Replays a record and compares the digest with the recorded one. Returns the exit code. `runsCode`: the file of a case may be loaded. */
export async function replayCommand(path: string, given: ReplayArguments, {runsCode = false} = {}): Promise<number> {
  const {trace: traced = false, json = false} = given;
  if (traced && json) throw new InputError('--trace and --json cannot be combined: the trace is text, not JSON');
  const recorded = decodeRunRecord(readText(path), path);
  const select = traceFilter(given, recorded.members);
  const {replacement} = given;
  if (replacement !== undefined) {
    if (traced || given.untilEvent !== undefined)
      throw new InputError(
        `${traced ? '--trace' : '--until-event'}: another binary gets many runs; use it with the record of one that fails`,
      );
    return (await import('./replay-fix.ts')).replayOnOther({
      recorded,
      path,
      replacement,
      json,
      isBisecting: given.bisect === true,
    });
  }
  const lastEvent = isCasePlan(recorded.plan) ? readCasePlan(recorded.plan, path).eventCount : undefined;
  const untilEvent =
    given.untilEvent === undefined || lastEvent === 0
      ? lastEvent
      : parseCount(given.untilEvent, '--until-event', 1, lastEvent ?? Number.MAX_SAFE_INTEGER);
  if (untilEvent !== lastEvent) {
    // Only a whole run has a digest to compare.
    const whole = isOfThisCode(recorded) ? undefined : await repeatAndTell(recorded, path, {searches: false});
    const part = playRecord(whole?.record ?? recorded, path, {traced, untilEvent});
    printTraceLines(part.trace, select);
    return printPart(part, {json, untilEvent, repeated: whole?.repeated});
  }
  const observers = recorded.verdict === 'violation' && !json ? storyObservers() : undefined;
  const played = playRecord(recorded, path, {traced, ...observers});
  const {record, repeated} = await repeatAndTell(recorded, path, {played, runsCode});
  if (json) console.log(JSON.stringify(record));
  else {
    printTraceLines(traced && repeated !== undefined ? playRecord(record, path, {traced}).trace : played.trace, select);
    print(record);
    // The observers have seen only the recorded run.
    if (observers !== undefined && repeated === undefined) printLead(record, recorded.blamed, observers);
    const isSame = record.digest === recorded.digest;
    console.log(`digest ${record.digest}${isSame ? ', as recorded' : `, recorded was ${recorded.digest}`}`);
  }
  const ofEvents = {count: record.statistics.eventCount, lack: 'the record has no event', advice: 'run its case again'};
  return tellExitCode(conclude(record.verdict, ofEvents));
}

interface PartOutput extends Pick<RunRecord, 'repeated'> {
  readonly json: boolean;
  readonly untilEvent: number | undefined;
}

/** Prints a run that was stopped early. Without a finding its verdict is unknown: histories are checked at the end of a run. */
function printPart({record, digest = record.digest}: Played, {json, untilEvent, repeated}: PartOutput): number {
  const isCase = isCasePlan(record.plan);
  const verdict = isCase || record.verdict === 'ok' ? 'unknown' : record.verdict;
  if (json) console.log(JSON.stringify({...record, verdict, digest, repeated}));
  else {
    // The findings of a case are those of its whole run.
    print({...record, verdict, findings: isCase ? [] : record.findings});
    console.log(`stopped after event ${isCase ? untilEvent : record.statistics.eventCount}`);
  }
  return exitCodeOf(verdict);
}

/** Runs a job again with full tracing and prints the trace. */
export function printTrace({scenario, seed, plant, overrides}: RunJob, record: string | undefined): void {
  if (isCasePath(scenario)) {
    if (record === undefined) return;
    const {sim} = replayCase(decodeRunRecord(record, scenario), scenario, {traced: true});
    printTraceLines(sim.trace.lines);
    return;
  }
  printTraceLines(runPlan(planOf(scenario, {seed, overrides}), {seed, plant, overrides, traced: true}).trace);
}

/** The first event in which two runs of one seed differ; for a digest that was not the same twice. */
export function differenceLines({scenario, seed, plant, overrides}: RunJob): string[] {
  const run = () => runPlan(planOf(scenario, {seed, overrides}), {seed, plant, overrides, traced: true}).trace;
  const difference = firstDifference(run(), run());
  if (difference === undefined) return ['two traced runs were equal: run it again to catch the difference'];
  const {first = 'nothing', second = 'nothing'} = difference;
  return ['the first event that differs:', `  first run:  ${first}`, `  second run: ${second}`];
}

function print({scenario, seed, verdict, findings, differences = [], releases}: RunRecord): void {
  const etcd = releases.length === 0 ? '' : `, etcd ${releases.join(', ')}`;
  console.log(`${listedName(scenario)} seed ${seed}: ${verdictWords({verdict, findings})}${etcd}`);
  // A campaign offers the replay of a run that passes, and only differs from the model.
  const shown = findings.every(isIndependentViolation) ? [...findings, ...differences] : findings;
  for (const {check, message} of shown) console.log(`${check}: ${message}`);
}

/** What the entry of a campaign has about the main failure. */
function printLead(record: RunRecord, blamed: RunRecord['blamed'], {steps, transcript}: StoryObservers): void {
  const main = mainFinding(record);
  if (main === undefined || main.check === 'program' || isTestPlan(record.plan)) return;
  const finding = withBlame(main, blamed);
  const doubt = isSeenThrough(main) && blamed === undefined ? '; a member may be at fault, which `explain` tries' : '';
  const lead = leadOf({record, steps, finding}, transcript);
  const lines = [
    `${severityOf(finding)}: ${titleOf(finding, record.scenario)}`,
    `  In ${whereText({...lead, component: componentOf(finding)})}${doubt}`,
    ...(lead.request === undefined ? [] : [`  ${requestText(lead)}`]),
    ...stackLines(lead).map((line) => `    ${line}`),
  ];
  for (const line of lines) console.log(printable(line));
}
