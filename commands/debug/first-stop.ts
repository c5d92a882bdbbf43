// commands/debug/first-stop.ts: where the debugger begins in a record: at the exit, at the hold or at the request that the
// finding is about, or where the user says.

import {mainFinding} from '../../explain/cause/failure.ts';
import {SYMBOLS} from '../../history/etcd-symbols.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependentViolation, isSeenThrough} from '../../history/findings/independent.ts';
import {isExit} from '../../history/findings/same-failure.ts';
import type {Operation} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isServedPlan} from '../../library/journal/record.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import type {Machines, StopPlace} from '../../sim/linux/debugger/debug-session.ts';

export interface FirstStop {
  readonly place: StopPlace;
  /** It completes "m1 is stopped at 1.2s, …". */
  readonly why: string;
  /** The time at which to stop if the run does not get to the place, or in another member. */
  readonly momentUs: number;
}

export interface WantedStop {
  readonly member?: string | undefined;
  readonly atUs?: number | undefined;
}

/** Go calls the first three for a panic that nothing recovers, and for a fatal error. The stack is still whole there. */
const ENDS = String.raw`^(runtime\.(fatalpanic|throw|fatal)|os\.Exit)$`;
const FAILED_ASSERTION = String.raw`^testing\.\(\*common\)\.Fail$`;
/** Printing the stacks of a panic takes a microsecond for each word. */
const LAST_WORDS_US = 500_000;
/** A request that was sent longer before a finding is hardly its reason. */
const RECENT_US = 200_000;
/** Among more holds, none is special. */
const HOLDS_MAX = 3;

const METHODS: Readonly<Record<Operation['request']['kind'], string>> = {
  range: 'KV/Range',
  put: 'KV/Put',
  'delete-range': 'KV/DeleteRange',
  txn: 'KV/Txn',
  'lease-revoke': 'Lease/LeaseRevoke',
};

export const stopAtTime = (machines: Machines, atUs: number, why = ''): FirstStop => ({
  place: {at: 'time', machines, fromUs: atUs},
  why,
  momentUs: atUs,
});

const stopAtStart = (machines: Machines, why: string): FirstStop => ({
  place: {at: 'start', machines, fromUs: 0},
  why,
  momentUs: 0,
});

export function firstStopOf(record: RunRecord, {member, atUs}: WantedStop): FirstStop {
  const usual = usualStop(record);
  const machines = member === undefined ? usual.place.machines : [member];
  if (atUs !== undefined) return stopAtTime(machines, atUs);
  const isUsual = (name: string): boolean =>
    usual.place.machines === 'programs' ? !record.members.includes(name) : usual.place.machines.includes(name);
  if (member === undefined || isUsual(member)) return {...usual, place: {...usual.place, machines}};
  return usual.place.at === 'start'
    ? stopAtStart(machines, usual.why)
    : stopAtTime(machines, usual.momentUs, 'at the time of the failure');
}

function usualStop(record: RunRecord): FirstStop {
  const found = mainFinding(record) ?? record.findings[0] ?? record.differences?.[0] ?? record.warnings?.[0];
  // A served cluster has the findings of a program too, but that program was no process of the run.
  const isOfProgram =
    record.program !== undefined && (found?.check ?? 'program') === 'program' && !isServedPlan(record.plan);
  const all = found === undefined ? record.members.slice(0, 1) : record.members;
  const failed = found?.program ?? found?.member;
  const members = failed === undefined ? all : [failed];
  const machines = isOfProgram ? 'programs' : members;
  if (found === undefined) return stopAtStart(machines, 'at its first instruction, because the run has no finding');
  const atUs = found.atUs ?? record.statistics.simulatedUs;
  const atFinding = stopAtTime(machines, Math.max(0, atUs - 1), 'just before the finding');
  if (isTestPlan(record.plan)) return atHold(record, atUs) ?? atFailureOfProgram(record, atFinding);
  if (isOfProgram) return found.rule === 'user-program-failed' ? atFailureOfProgram(record, atFinding) : atFinding;
  if (found.rule === 'intermediary-exited') return atCall(atFinding, ENDS, Math.max(0, atUs - LAST_WORDS_US));
  if (isSeenThrough(found)) return atCallerOf(record, found, atFinding);
  if (isIndependentViolation(found)) return atFinding;
  if (isExit(found)) return atExit(record, members, atFinding);
  const [hold, request] = [atHold(record, atUs), atRequest(record, found, members)];
  // The author of a case has placed its holds, and asks why a step has failed.
  return (found.check === 'expectation' ? (request ?? hold) : (hold ?? request)) ?? atLastRequest(record, atFinding);
}

const atCall = ({place: {machines}, momentUs}: FirstStop, functions: string, fromUs: number): FirstStop => ({
  place: {at: 'call', machines, functions, fromUs, untilUs: Number.MAX_SAFE_INTEGER},
  why: 'where it fails',
  momentUs,
});

function atExit({timeline}: RunRecord, members: readonly string[], atFinding: FirstStop): FirstStop {
  const start = timeline.findLast(
    (one) => one.kind === 'start' && members.includes(one.member) && one.atUs <= atFinding.momentUs,
  );
  return atCall(atFinding, ENDS, start?.atUs ?? 0);
}

/** A test that panics is marked as failed on its way out, with the panic still on its stack. */
function atFailureOfProgram({program}: RunRecord, atFinding: FirstStop): FirstStop {
  const {output = '', endedUs = 0} = program ?? {};
  if (/^\s*--- FAIL: /m.test(output)) return atCall(atFinding, FAILED_ASSERTION, 0);
  return atCall(atFinding, ENDS, Math.max(0, endedUs - LAST_WORDS_US));
}

interface Hold {
  readonly member: string;
  readonly atUs: number;
  readonly why: string;
}

function holdsIn({timeline}: RunRecord): Hold[] {
  return timeline.flatMap((one): Hold[] => {
    if (one.kind !== 'note') return [];
    const {member, atUs, about} = one;
    const held = (name: string | undefined): string => `where a goroutine is about to be held (${name})`;
    if (about?.kind === 'stalls')
      return about.stalls.map(([fromUs, , place]) => ({member, atUs: fromUs, why: held(about.places[place]?.name)}));
    if (about?.kind !== 'function-hit') return [];
    return [
      {member, atUs, why: about.how === 'stall' ? held(about.name) : `where it is about to crash (${about.name})`},
    ];
  });
}

function atHold(record: RunRecord, untilUs: number): FirstStop | undefined {
  const holds = holdsIn(record)
    .filter(({atUs}) => atUs <= untilUs)
    .toSorted((a, b) => a.atUs - b.atUs);
  const last = holds.at(-1);
  if (last === undefined || holds.length > HOLDS_MAX) return undefined;
  // The timeline can have a hold a little after it has begun.
  const before = holds.findLast(({member, atUs}) => member === last.member && atUs < last.atUs);
  const fromUs = before === undefined ? 0 : before.atUs + 1;
  return {place: {at: 'fault', machines: [last.member], fromUs}, why: last.why, momentUs: last.atUs};
}

interface Request {
  readonly method: string;
  readonly callUs: number;
  readonly returnUs?: number | undefined;
  /** The one that has answered. */
  readonly member?: string | undefined;
}

const requestOf = ({request, callUs, returnUs, outcome}: Operation): Request => ({
  method: METHODS[request.kind],
  callUs,
  returnUs,
  member: outcome.kind === 'ok' ? outcome.response.member : undefined,
});

/** The one that the finding names, or else the one in flight whose response is nearest to it. */
function failedRequest({operations, calls = []}: RunRecord, found: Finding): Request | undefined {
  const named = operations.find(({id}) => id === found.operations?.[0]);
  if (named !== undefined) return requestOf(named);
  const {atUs = -1, expectation = ''} = found;
  const endOf = ({returnUs}: Request): number => returnUs ?? Number.MAX_SAFE_INTEGER;
  const others = calls.map(
    (one): Request => ({...one, member: one.outcome.kind === 'ok' ? one.outcome.member : undefined}),
  );
  const open = [...operations.map(requestOf), ...others]
    .filter((one) => one.callUs <= atUs && atUs <= endOf(one))
    .filter(({member}) => member === undefined || member === (found.member ?? member))
    .toSorted((a, b) => endOf(a) - endOf(b));
  return open.find(({method}) => expectation.startsWith(method)) ?? open[0];
}

/** A wrong event of a watch, for example, is found when the member has long made it. */
function atLastRequest({operations, calls = [], watches = []}: RunRecord, atFinding: FirstStop): FirstStop {
  const {momentUs} = atFinding;
  // If nothing names a member, it is the one whose watch has just delivered something.
  const {endpoint = ''} = watches.findLast(({entries = []}) => entries.some(({atUs}) => atUs === momentUs + 1)) ?? {};
  const machines = atFinding.place.machines.includes(endpoint) ? [endpoint] : atFinding.place.machines;
  const times = [...[...operations, ...calls].map(({callUs}) => callUs), ...watches.map(({openedUs}) => openedUs)];
  const lastUs = times.reduce((last, us) => (us <= momentUs ? Math.max(last, us) : last), Number.NEGATIVE_INFINITY);
  return momentUs - lastUs > RECENT_US
    ? stopAtTime(machines, momentUs, atFinding.why)
    : stopAtTime(machines, lastUs, 'when the last request before the finding is sent');
}

/** In the client or proxy, before it gets the request or the watch that has the wrong response. */
function atCallerOf(record: RunRecord, found: Finding, atFinding: FirstStop): FirstStop {
  const watch = record.watches?.find(({id}) => id === found.watch);
  const sentUs = watch?.openedUs ?? failedRequest(record, found)?.callUs;
  return sentUs === undefined
    ? atLastRequest(record, atFinding)
    : stopAtTime(
        atFinding.place.machines,
        sentUs,
        `when the ${watch === undefined ? 'request' : 'watch'} of the finding is sent`,
      );
}

function atRequest(record: RunRecord, found: Finding, members: readonly string[]): FirstStop | undefined {
  const request = failedRequest(record, found);
  if (request === undefined) return undefined;
  const {method, callUs, returnUs = Number.MAX_SAFE_INTEGER, member} = request;
  const machines = member !== undefined && record.members.includes(member) ? [member] : members;
  const name = /^\w+\/(\w+)$/.exec(method)?.[1];
  if (name === undefined) return stopAtTime(machines, callUs, 'when the request of the finding is sent');
  return {
    place: {
      at: 'call',
      machines,
      functions: `${SYMBOLS.rpcServer.pattern.source}${name}$`,
      fromUs: callUs,
      untilUs: returnUs,
    },
    why: `in the first ${method} that it handles after the request of the finding was sent`,
    momentUs: callUs,
  };
}
