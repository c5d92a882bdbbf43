// explain/story/program-story.ts: the story of a run in which the user's program has failed. The record does not show
// why it failed, so the story names no cause: it has what happened to the program just before.

import {printable} from '../../base/printable.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {PROGRAM} from '../../history/program-log.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {aboutEtcdText, withPauses} from '../../reports/run/program-view.ts';
import {orderedTimeline} from '../../reports/run/timeline-view.ts';
import {type Lane, type Picture, plain, type Story} from '../../reports/story/story.ts';
import {around, faultsIn, laneOf} from './picture.ts';
import {LEASES_LANE, type ProgramEvent, programEvents} from './program-events.ts';

/** Events of this time before the failure are shown. */
const RECENT_US = 10 * SECOND_US;
/** What a fault has held arrives within this time after its end. */
const AFTER_FAULT_US = SECOND_US / 10;
/** A program may notice their damage much later, so the last one of each kind is shown however old it is. */
const LASTING: readonly ProgramEvent['kind'][] = ['lease', 'watch', 'unknown', 'late'];
/** A run with more was not shrunk to the end. */
const ALL_FAULTS_MAX = 12;
const SHOWN: Readonly<Record<ProgramEvent['kind'], number>> = {
  fault: 4,
  mark: 1,
  lease: 3,
  watch: 2,
  unknown: 2,
  late: 1,
  stale: 1,
  rejected: 2,
};

export interface ProgramTold extends Pick<Story, 'original' | 'small'> {
  readonly originalRun: RunRecord;
  /** The command that makes the original run again. */
  readonly command: string;
}

/** `finding`: the one of the check `program`. */
export function programStory(
  record: RunRecord,
  finding: Finding,
  {originalRun, command, original, small}: ProgramTold,
): Story {
  const {atUs = record.statistics.simulatedUs, message, check} = finding;
  const before = chosen(programEvents(record, atUs), atUs, !isCasePlan(record.plan) && small.faults <= ALL_FAULTS_MAX);
  const events: ProgramEvent[] = [...before, {kind: 'mark', atUs, lane: PROGRAM, text: [message], isBad: true}];
  const {scenario, seed, releases, codeVersion, digest} = originalRun;
  const {guarantee, source} = checkNamed(check);
  const shown =
    before.length === 0
      ? 'Nothing unusual happened to your program before.'
      : 'This happened to your program before it failed.';
  return {
    title: 'Your program failed',
    emphasis: 'failed',
    why: [`${aboutEtcdText(record)} ${shown}`],
    cause: {kind: 'program', certainty: 'unknown'},
    run: {scenario, seed, releases, command, codeVersion, digest},
    events: events.map(({atUs, lane, otherLanes, text, isBad}) => ({atUs, lane, otherLanes, text, isBad})),
    guarantee: {text: guarantee, source, check},
    variants: [],
    harmsClients: true,
    original,
    small,
    picture: pictureOf(record, events),
    warnings: (record.warnings ?? originalRun.warnings)
      ?.filter(({check}) => check === 'program')
      .map(({rule, message}) => ({
        rule,
        message: printable(message),
      })),
    output: record.program?.output.trimEnd().split(/\r?\n/).filter(Boolean).map(lineText),
  };
}

/** Tests indent with tabs. */
const lineText = (line: string): string => printable(line.replaceAll('\t', '    '));

/** `hasAllFaults`: the shrinker has left only faults that the failure needs, however long ago they were. */
function chosen(all: readonly ProgramEvent[], failedUs: number, hasAllFaults: boolean): ProgramEvent[] {
  const ordered = all.toSorted((a, b) => a.atUs - b.atUs);
  const isRecent = ({atUs, untilUs = atUs}: ProgramEvent): boolean => untilUs >= failedUs - RECENT_US;
  const shown = Object.entries(SHOWN).flatMap(([kind, count]) =>
    ordered
      .filter((event) => event.kind === kind)
      .slice(-count)
      .filter((event, index, last) => isRecent(event) || (LASTING.includes(event.kind) && index === last.length - 1)),
  );
  // An old event comes with the last fault that was active then.
  const faults = shown.flatMap((event) =>
    isRecent(event) ? [] : (ordered.findLast((fault) => isFaultAt(fault, event.atUs)) ?? []),
  );
  const needed = hasAllFaults ? ordered.filter(({kind}) => kind === 'fault') : [];
  const inFull = [...new Set([...needed, ...faults, ...shown])].flatMap((event) => event.inFull?.() ?? [event]);
  // Several attempts of one write lead to the same retry.
  const once = new Map(inFull.map((event) => [`${event.atUs} ${plain(event.text)}`, event]));
  return [...once.values()].filter(({atUs}) => atUs <= failedUs).toSorted((a, b) => a.atUs - b.atUs);
}

const isFaultAt = ({kind, atUs, untilUs = atUs}: ProgramEvent, us: number): boolean =>
  kind === 'fault' && atUs <= us && us <= untilUs + AFTER_FAULT_US;

function pictureOf(record: RunRecord, events: readonly ProgramEvent[]): Picture {
  const operations = events.flatMap(({bar}, event) => (bar === undefined ? [] : [{...bar, event}]));
  const window = around([...events.map(({atUs}) => atUs), ...operations.map(({fromUs}) => fromUs)]);
  const timeline = orderedTimeline(withPauses(record));
  const own = [PROGRAM, ...(events.some(({lane}) => lane === LEASES_LANE) ? [LEASES_LANE] : [])];
  return {
    ...window,
    lanes: [
      ...own.map((name): Lane => ({name, kind: 'client', spans: [], releases: []})),
      ...record.members.map((name) => laneOf(name, timeline, {record, ...window})),
    ],
    operations,
    messages: [],
    // Only those of the story: a long run has many more.
    faults: faultsIn({...record, timeline}, window)
      .filter(({fromUs}) => events.some(({kind, atUs}) => kind === 'fault' && atUs === fromUs))
      .map((fault) =>
        !fault.members.some((name) => record.members.includes(name)) ? {...fault, members: [PROGRAM]} : fault,
      ),
    states: [],
    showsLogs: false,
  };
}
