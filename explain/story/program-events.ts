// explain/story/program-events.ts: what etcd and the faults did to the user's program: everything that a correct cluster
// may do, and that programs often do not expect. It reads only the record.

import {describeBytes} from '../../base/byte-string.ts';
import {printable} from '../../base/printable.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {GIVEN_UP} from '../../cluster/clients/outside/history-calls.ts';
import {isNoteAbout} from '../../history/notes.ts';
import {isReadOnly, type KvStep, type Operation} from '../../history/operation.ts';
import {FIRST_PROGRAM_CLIENT, PROGRAM} from '../../history/program-log.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {describeKeys} from '../../reports/describe.ts';
import {listed} from '../../reports/format.ts';
import {executedSteps, expiredLeases} from '../../reports/run/expired-leases.ts';
import {withPauses} from '../../reports/run/program-view.ts';
import {code, type DrawnOperation, type StoryEvent, strong, type Text} from '../../reports/story/story.ts';
import {cut, errorText, outcomeText, stepText} from './causality/phrases.ts';
import {faultText} from './words.ts';

export const LEASES_LANE = 'leases';
/** A request that takes this long has waited somewhere. */
const LATE_US = SECOND_US;
const SERIES_GAP_US = 5 * SECOND_US;
const REQUEST_LENGTH_MAX = 90;
const KEYS_SHOWN = 2;

export interface ProgramEvent extends StoryEvent {
  readonly kind: 'fault' | 'mark' | 'lease' | 'watch' | 'unknown' | 'late' | 'stale' | 'rejected';
  /** A fault or a series of errors matters until then. */
  readonly untilUs?: number | undefined;
  /** Its bar in the picture. */
  readonly bar?: Omit<DrawnOperation, 'event'> | undefined;
  /** Finds the details. That takes time, so it is done only for the events that are shown. */
  readonly inFull?: () => readonly ProgramEvent[];
}

/** All such events up to that time, in no order. */
export function programEvents(record: RunRecord, untilUs: number): ProgramEvent[] {
  const own = record.operations.filter(({client, callUs}) => client >= FIRST_PROGRAM_CLIENT && callUs <= untilUs);
  return [
    ...ofTimeline(record, untilUs),
    ...ofLeases(record),
    ...ofWatches(record),
    ...own.flatMap((operation) => ofWrite(operation, record)),
    ...writesAfterPauses(own, record),
    ...staleReads(own),
    ...rejections(own),
  ].filter(({atUs}) => atUs <= untilUs);
}

const seconds = (us: number): string => `${(us / SECOND_US).toFixed(1)} s`;

const ENDS = {kill: 'is killed', 'power-off': 'loses power', panic: 'crashes', stop: 'is stopped'} as const;

function ofTimeline(record: RunRecord, endUs: number): ProgramEvent[] {
  return withPauses(record).flatMap((event): ProgramEvent[] => {
    const base = {kind: 'fault', atUs: event.atUs, isBad: false} as const;
    if (isNoteAbout(event, 'mark') && event.atUs < endUs)
      return [{...base, kind: 'mark', lane: PROGRAM, text: ['your program marks ', code(printable(event.about.text))]}];
    if (event.kind === 'stop') return [{...base, lane: event.member, text: [`${event.member} ${ENDS[event.how]}`]}];
    // The end of the process is an event already.
    if (event.kind !== 'fault') return [];
    const isOfMembers = event.members.some((name) => record.members.includes(name));
    if (isOfMembers && (event.fault === 'kill' || event.fault === 'power-off')) return [];
    const {fault, members, detail, atUs, untilUs = endUs} = event;
    const [lane = PROGRAM, ...otherLanes] = isOfMembers ? members : [];
    const lasting = untilUs - atUs < SECOND_US / 10 ? '' : ` (${fault}, ${seconds(untilUs - atUs)})`;
    const isFromEtcd = fault === 'partition' && !isOfMembers;
    const ofMachines = isFromEtcd ? `${listed(members)} cannot reach etcd` : faultText(fault, members);
    const clients = event.partition?.clientsToo === true && isOfMembers ? ' and clients' : '';
    const what = members.length === 0 ? printable(detail) : `${ofMachines}${clients}`;
    return [{...base, untilUs, lane, otherLanes, text: [`${what}${lasting || ` (${fault})`}`]}];
  });
}

function ofLeases(record: RunRecord): ProgramEvent[] {
  return expiredLeases(record).map(({lease, ttl, renewedUs, atUs, keys}) => {
    const shown = keys.slice(0, KEYS_SHOWN).map(describeBytes);
    const names = listed(keys.length > KEYS_SHOWN ? [...shown, `${keys.length - KEYS_SHOWN} more`] : shown);
    return {
      kind: 'lease',
      atUs,
      lane: LEASES_LANE,
      isBad: true,
      text: [
        'the lease of ',
        code(names),
        ' ',
        strong('expires'),
        `: etcd has had no keep-alive for its TTL of ${ttl} s`,
      ],
      bar: {lane: LEASES_LANE, fromUs: renewedUs, toUs: atUs, text: `lease ${lease} expires`, outcome: 'rejected'},
    };
  });
}

function ofWatches({watches = []}: RunRecord): ProgramEvent[] {
  return watches.flatMap(({client, request, openedUs, entries}): ProgramEvent[] => {
    const last = entries.at(-1);
    if (client < FIRST_PROGRAM_CLIENT || last?.kind !== 'compacted') return [];
    const keys = describeKeys(request.key, request.rangeEnd);
    const from = request.startRevision === undefined ? '' : ` from revision ${request.startRevision}`;
    const rest = `: the history begins at revision ${last.compactRevision}, so it misses the events before that`;
    return [
      {
        kind: 'watch',
        atUs: last.atUs,
        lane: PROGRAM,
        isBad: true,
        text: ['the watch of ', code(keys), `${from} ends as `, strong('compacted'), rest],
        bar: {
          lane: PROGRAM,
          fromUs: openedUs,
          toUs: last.atUs,
          text: `watch ${keys} -> compacted`,
          outcome: 'rejected',
        },
      },
    ];
  });
}

/** An event at the end of an operation. `rest` follows its request. */
function about(kind: ProgramEvent['kind'], operation: Operation, rest: Text, isBad = true): ProgramEvent {
  const {request, callUs, returnUs = callUs, outcome} = operation;
  const text = cut(stepText(request), REQUEST_LENGTH_MAX);
  const isUnknown = outcome.kind === 'open' || (outcome.kind === 'error' && outcome.effect === 'unknown');
  const result = outcome.kind === 'ok' ? 'ok' : isUnknown ? 'unknown' : 'rejected';
  const bar = {lane: PROGRAM, fromUs: callUs, toUs: returnUs, text, outcome: result} as const;
  return {kind, atUs: returnUs, lane: PROGRAM, isBad, text: [code(text), ...rest], bar};
}

function ofWrite(operation: Operation, record: RunRecord): ProgramEvent[] {
  const {request, outcome, callUs, returnUs} = operation;
  if (returnUs === undefined || isReadOnly(request) || request.kind === 'lease-revoke') return [];
  if (outcome.kind === 'error' && outcome.effect === 'unknown') {
    const told = (fate: string) => about('unknown', operation, [' ends with an ', strong('unknown result'), fate]);
    const inFull = (): ProgramEvent[] => {
      const attempts = withSameRequest(operation, record);
      return [told(fateOf(operation, attempts, record)), ...retryOf(operation, attempts)];
    };
    return [{...told(''), inFull}];
  }
  if (outcome.kind !== 'ok' || returnUs - callUs < LATE_US) return [];
  const sent = `, ${seconds(returnUs - callUs)} after it was sent: ${outcomeText(operation)}`;
  const late = about('late', operation, [' is executed ', strong('late'), sent]);
  return [{...late, inFull: () => [...overtaking(operation, record), late]}];
}

/** The first write after each pause in which a lease has expired. The program may still believe in its lock. */
function writesAfterPauses(own: readonly Operation[], record: RunRecord): ProgramEvent[] {
  const expired = expiredLeases(record);
  const isWork = (step: KvStep): boolean => step.kind === 'put' && step.lease === undefined;
  return record.timeline.flatMap((pause) => {
    if (pause.kind !== 'fault' || pause.fault !== 'pause-client') return [];
    const {atUs, untilUs = atUs} = pause;
    const lease = expired.find((one) => one.atUs >= atUs && one.atUs <= untilUs);
    const write = own.find(
      (one) => one.callUs >= untilUs && one.callUs < untilUs + LATE_US && executedSteps(one).some(isWork),
    );
    if (lease === undefined || write === undefined) return [];
    const sent = `, ${seconds(write.callUs - lease.atUs)} after a lease has expired: ${outcomeText(write)}`;
    return [about('late', write, [' is sent ', strong('after the pause'), sent])];
  });
}

function withSameRequest({request}: Operation, {operations}: RunRecord): Operation[] {
  const text = JSON.stringify(request);
  return operations.filter((one) => one.request.kind === request.kind && JSON.stringify(one.request) === text);
}

/** The log has requests, and not who sent them. So it says nothing about a request that was sent twice. */
function fateOf({id}: Operation, attempts: readonly Operation[], {applied}: RunRecord): string {
  if (applied === undefined || attempts.length > 1) return '';
  return applied.includes(id) ? ', but it takes effect' : ', and it changes nothing';
}

/** A retry may write a second time, or fail its comparison because the first attempt has succeeded. */
function retryOf(first: Operation, attempts: readonly Operation[]): ProgramEvent[] {
  const {returnUs = first.callUs} = first;
  const retry = attempts.find(
    ({callUs, outcome}) => outcome.kind === 'ok' && callUs >= returnUs && callUs < returnUs + SERIES_GAP_US,
  );
  if (retry === undefined) return [];
  return [about('unknown', retry, [' is ', strong('sent again'), `: ${outcomeText(retry)}`], false)];
}

const writtenKeys = (steps: readonly KvStep[]): string[] =>
  steps.flatMap((step) => (step.kind === 'put' || step.kind === 'delete-range' ? [step.key] : []));

/** A request for one of its keys that was sent after the late write, and came before it. A write says more than a read. */
function overtaking(late: Operation, {operations}: RunRecord): ProgramEvent[] {
  const keys = writtenKeys(executedSteps(late));
  const between = operations.filter(
    (one) =>
      one.callUs > late.callUs &&
      revisionOf(one) < revisionOf(late) &&
      executedSteps(one).some((step) => 'key' in step && keys.includes(step.key)),
  );
  const shown = between.find(({request}) => !isReadOnly(request)) ?? between.at(-1);
  if (shown === undefined) return [];
  return [about('late', shown, [` overtakes a write that is on its way: ${outcomeText(shown)}`], false)];
}

const revisionOf = ({outcome}: Operation): number => (outcome.kind === 'ok' ? outcome.response.revision : 0);

/** Serializable reads of a store that lacks a write whose response the program had before. */
function staleReads(own: readonly Operation[]): ProgramEvent[] {
  const answered = own.filter(({outcome}) => outcome.kind === 'ok');
  const returned = answered.toSorted((a, b) => (a.returnUs ?? 0) - (b.returnUs ?? 0));
  let [next, known] = [0, 0];
  return answered.flatMap((read) => {
    for (let one = returned[next]; one !== undefined && (one.returnUs ?? 0) < read.callUs; one = returned[++next])
      known = Math.max(known, revisionOf(one));
    const {request, outcome} = read;
    if (request.serializable !== true || outcome.kind !== 'ok' || revisionOf(read) >= known) return [];
    const result = ` from ${outcome.response.member}: ${outcomeText(read)}; your program has seen revision ${known}`;
    return [about('stale', read, [' gets ', strong('old data'), result])];
  });
}

/** The first of each series with the same error. It matters until the end of its series. */
function rejections(own: readonly Operation[]): ProgramEvent[] {
  const all: {readonly first: Operation; readonly error: string; untilUs: number}[] = [];
  const last = new Map<string, (typeof all)[number]>();
  for (const operation of own) {
    const {outcome, request, callUs, returnUs = callUs} = operation;
    if (outcome.kind !== 'error' || outcome.effect !== 'none' || request.kind === 'lease-revoke') continue;
    const {error} = outcome;
    const known = last.get(error);
    const isSame = known !== undefined && callUs - known.untilUs < SERIES_GAP_US;
    const series = isSame ? known : {first: operation, error, untilUs: returnUs};
    series.untilUs = Math.max(series.untilUs, returnUs);
    if (!isSame) all.push(series);
    last.set(error, series);
  }
  return all.map(({first, error, untilUs}) => {
    const what = error.endsWith(GIVEN_UP.message)
      ? [' gets ', strong('no response')]
      : [' is ', strong('rejected'), `: ${errorText(error)}`];
    return {...about('rejected', first, what), untilUs};
  });
}
