// reports/run/view-model.ts: converts a run record into the data of a page, once. Pure: no clock, no ids but the record's
// own.
// Guarantee: equal records and limits give equal views; a record without operations, members or timeline also gives a
// view.

import {describeBytes} from '../../base/byte-string.ts';
import {listedName} from '../../base/case-path.ts';
import {engineOf} from '../../history/engine.ts';
import {isNoteAbout} from '../../history/notes.ts';
import type {Operation} from '../../history/operation.ts';
import {describeAction} from '../../history/operator-step.ts';
import {namesOfReleases} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {describeOutcome, describeRequest, FULL_TEXT, KINDS, kindOf, type TextLimits} from '../describe.ts';
import {ANYWHERE, type CommandPlace, debugLineFor, repeatLine, replayLine, serveLine} from '../reproduce.ts';
import {findingViews} from './finding-view.ts';
import {KeyIndex} from './key-index.ts';
import {packRows} from './lanes.ts';
import {memberViews} from './member-view.ts';
import {momentsOf} from './moments.ts';
import {operatorSteps} from './operator-steps.ts';
import {summarizePlan} from './plan-summary.ts';
import {aboutEtcdText, hasOnlyProgramFailed, verdictWords, withPauses} from './program-view.ts';
import {faultBands, orderedTimeline, phaseBands} from './timeline-view.ts';
import type {ClientLane, Moment, NotedStep, OperationColumns, RunHead, RunView} from './view-types.ts';
import {OUTCOMES} from './view-types.ts';
import {watchBands} from './watch-view.ts';

const ONLY_AN_EXCERPT = 'a long run: only the operations around its findings and at its end are shown';
/** Maximum number of findings with all their evidence; the page says if the record has more. */
const FINDING_COUNT_MAX = 200;

/** Without the bytes that real clients sent: they are most of a record, and the page has them as operations. */
function shownPlan(plan: RunRecord['plan']): RunRecord['plan'] {
  const {served, journal} = plan;
  if (served === undefined || !Array.isArray(journal)) return plan;
  return {
    ...plan,
    journal: journal.filter((entry) => !['outside', 'follow-process', 'end-program'].includes(entry?.input?.do)),
  };
}

/** The view of a record. Texts are cut at `limits`, those of operations in a finding at FULL_TEXT. */
export function runView(record: RunRecord, limits: TextLimits = FULL_TEXT, place: CommandPlace = ANYWHERE): RunView {
  const operations = [...record.operations].sort((a, b) => a.callUs - b.callUs || a.id - b.id);
  const endUs = endOf(record);
  const steps = operatorSteps(record);
  // The operator has a lane of its own.
  const timeline = orderedTimeline(withPauses(record)).filter((event) => !isNoteAbout(event, 'step'));
  const {faults, rowCount: faultRowCount} = faultBands(timeline, record.members, endUs);
  const keyIndex = new KeyIndex(operations);
  const {clients, rows, rowCount, clientOf} = clientLanes(operations, endUs);
  const {watches, watchRowCount} = watchBands(record.watches ?? [], endUs);
  const moments = momentsOf(record, timeline, watches);
  const findings = findingViews(record.findings.slice(0, FINDING_COUNT_MAX), operations, {
    keys: keyIndex.keys,
    endUs,
    members: record.members,
    eventsUs: eventTimes(moments, steps),
  });
  const head: RunHead = {
    title: `${listedName(record.scenario)} seed ${record.seed}: ${verdictWords(record)}`,
    scenario: listedName(record.scenario),
    seed: record.seed,
    verdict: record.verdict,
    aboutEtcd: hasOnlyProgramFailed(record) ? aboutEtcdText(record) : undefined,
    output: record.program?.output,
    digest: record.digest,
    codeVersion: record.codeVersion,
    plant: record.plant,
    releases: namesOfReleases(record.releases, record.overrides),
    reproduce: repeatLine(record, place),
    replay: replayLine(place),
    atMoment: commandAtMoment(record, place),
    planSummary: [...summarizePlan(record.plan), ...(record.excerpt === undefined ? [] : [ONLY_AN_EXCERPT])],
    plan: shownPlan(record.plan),
    endUs,
    simulatedUs: record.statistics.simulatedUs,
    eventCount: record.statistics.eventCount,
    okCount: record.statistics.operationOkCount,
    unknownCount: record.statistics.operationUnknownCount,
    errorCount:
      record.statistics.operationCount - record.statistics.operationOkCount - record.statistics.operationUnknownCount,
    marks: Object.entries(record.statistics.marks).sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1)),
    findings,
    differences: record.differences?.map(({atUs, message}) => ({atUs, message})),
    warnings: record.warnings?.map(({atUs, message}) => ({atUs, message})),
    hiddenFindingCount: Math.max(0, record.findings.length - FINDING_COUNT_MAX),
    phases: phaseBands(timeline, endUs),
    faults,
    faultRowCount,
    steps: steps.map(({atUs, step, text, isWait}, index) => ({
      fromUs: atUs,
      toUs: steps[index + 1]?.atUs ?? endUs,
      text,
      short: describeAction(step),
      isWait,
    })),
    watches,
    watchRowCount,
    ...memberViews(record, timeline, endUs),
    moments,
    clients,
    rowCount,
    keys: keyIndex.keys.map(describeBytes),
    keySets: keyIndex.sets,
    valueSizeMax: limits === FULL_TEXT ? 0 : limits.valueSizeMax,
  };
  const evidence = new Set(findings.flatMap((finding) => finding.operations));
  const texts = operations.map((operation, index) => textOf(operation, evidence.has(index) ? FULL_TEXT : limits));
  return {head, operations: patchesByMinor(operations, {rows, clientOf, keyIndex, members: record.members}), texts};
}

/** Times of unusual moments and of steps, each once and in order. */
function eventTimes(moments: readonly Moment[], steps: readonly NotedStep[]): number[] {
  const times = [...moments, ...steps.filter(({isWait}) => !isWait)].map(({atUs}) => atUs);
  return [...new Set(times)].toSorted((a, b) => a - b);
}

/** The last time in the record; at least 1, so that a scale has a width. */
function endOf({operations, timeline, statistics}: RunRecord): number {
  let endUs = Math.max(1, statistics.simulatedUs);
  for (const {callUs, returnUs = callUs} of operations) endUs = Math.max(endUs, returnUs);
  for (const event of timeline) {
    endUs = Math.max(endUs, event.kind === 'fault' ? (event.untilUs ?? event.atUs) : event.atUs);
  }
  return endUs;
}

function textOf(operation: Operation, limits: TextLimits): string {
  return `${describeRequest(operation.request, limits)}\t${describeOutcome(operation, limits)}`;
}

/** Lanes by client number. A client with two open operations gets a second row, so that no bar hides another. */
function clientLanes(operations: readonly Operation[], endUs: number) {
  const byClient = new Map<number, number[]>();
  for (const [index, {client}] of operations.entries()) {
    const own = byClient.get(client);
    if (own === undefined) byClient.set(client, [index]);
    else own.push(index);
  }
  const clients: ClientLane[] = [];
  const rows = new Array<number>(operations.length).fill(0);
  const clientOf = new Array<number>(operations.length).fill(0);
  let rowCount = 0;
  for (const client of [...byClient.keys()].sort((a, b) => a - b)) {
    const own = byClient.get(client) ?? [];
    const packing = packRows(
      own.map((index) => {
        const {callUs = 0, returnUs = endUs} = operations[index] ?? {};
        return {fromUs: callUs, toUs: returnUs};
      }),
    );
    for (const [at, index] of own.entries()) {
      rows[index] = rowCount + (packing.rows[at] ?? 0);
      clientOf[index] = clients.length;
    }
    clients.push({client, firstRow: rowCount, rowCount: packing.rowCount, operationCount: own.length});
    rowCount += packing.rowCount;
  }
  return {clients, rows, rowCount, clientOf};
}

interface ColumnSources {
  readonly rows: readonly number[];
  readonly clientOf: readonly number[];
  readonly keyIndex: KeyIndex;
  readonly members: readonly string[];
}

function patchesByMinor(operations: readonly Operation[], sources: ColumnSources): OperationColumns {
  const {rows, clientOf, keyIndex, members} = sources;
  return {
    count: operations.length,
    id: operations.map(({id}) => id),
    callUs: operations.map(({callUs}) => callUs),
    returnUs: operations.map(({returnUs}) => returnUs ?? -1),
    row: rows,
    client: clientOf,
    kind: operations.map(({request}) => KINDS.indexOf(kindOf(request))),
    outcome: operations.map((operation) => OUTCOMES.indexOf(outcomeOf(operation))),
    serializable: operations.map(({request}) => (request.serializable ? 1 : 0)),
    keySet: operations.map(({request}) => keyIndex.setOf(request)),
    revision: operations.map(({outcome}) => (outcome.kind === 'ok' ? outcome.response.revision : 0)),
    member: operations.map(({outcome}) => (outcome.kind === 'ok' ? 1 + members.indexOf(outcome.response.member) : 0)),
  };
}

function outcomeOf({outcome}: Operation): (typeof OUTCOMES)[number] {
  if (outcome.kind !== 'error') return outcome.kind;
  return outcome.effect === 'none' ? 'error' : 'unknown';
}

function commandAtMoment(record: RunRecord, place: CommandPlace): RunHead['atMoment'] {
  if (engineOf(record).view === 'inside')
    return {purpose: 'Read the members at this moment with etcdctl', command: serveLine(place)};
  const debug = debugLineFor(record, place);
  return debug === undefined ? undefined : {purpose: 'Open this moment in Delve', command: `${debug} --at`};
}
