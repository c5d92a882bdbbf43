// checkers/program.ts: the user's program must exit with code 0, and report no failure. This says nothing about etcd.
import {distinctRaces, raceFinding} from '../history/findings/data-race.ts';
import {type Finding, finding} from '../history/findings/finding.ts';
import {hasOnlyRaced, raceReportsIn} from '../history/findings/race-report.ts';
import {notesAbout} from '../history/notes.ts';
import {PROGRAM, type ProgramLog} from '../history/program-log.ts';
import type {RunEvidence} from './run-evidence.ts';

const FAILED_GO_TEST = /^--- FAIL: (\w+)/m;

/** For a program that has run outside of the virtual world, of whose output only the end is known. */
function racesBehindExit({exitCode, endedUs, output}: ProgramLog): Finding[] {
  const lines = output.split(/\r?\n/);
  const reports = hasOnlyRaced(exitCode, lines) ? raceReportsIn(lines) : [];
  return distinctRaces(reports.map((report) => raceFinding(report, {member: PROGRAM, atUs: endedUs})));
}

/** A program usually goes on for a while after it has noticed a problem, so the finding of its exit is at its last mark. */
export function checkProgram({program, timeline = []}: Pick<RunEvidence, 'program' | 'timeline'>): Finding[] {
  const marks = notesAbout(timeline, 'mark');
  const reported = marks.find(({about}) => about.isFailure === true);
  if (reported !== undefined)
    return [finding('user-reported-failure', {text: reported.about.text, atUs: reported.atUs})];
  if (program === undefined) return [];
  const {command, exitCode = 0, signal, endedUs, output} = program;
  if ((exitCode === 0 && signal === undefined) || program.hasOnlyRaced === true) return [];
  const races = program.hasOnlyRaced === undefined ? racesBehindExit(program) : [];
  if (races.length > 0) return races;
  const mark = marks.at(-1);
  const facts = {name: command[0] ?? '', exitCode, signal, mark: mark?.about.text};
  // A smaller run must fail in the same way, and not with a panic or a timeout that the change has caused.
  const test = FAILED_GO_TEST.exec(output)?.[1];
  const expectation = `${signal ?? `exit code ${exitCode}`}${test === undefined ? '' : ` in ${test}`}`;
  return [finding('user-program-failed', {...facts, expectation, atUs: mark?.atUs ?? endedUs})];
}
