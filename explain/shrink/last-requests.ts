// explain/shrink/last-requests.ts: the last requests of a run, as they were really sent. The plan does not tell that: requests
// wait for a member that restarts, and then all go at once.

import type {PlannedCall, RequestGroup} from '../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {named} from '../../scenarios/search/space/targets.ts';
import type {Witness} from './best-plan.ts';
import {type Change, readyUsOf} from './plan-changes.ts';
import {planInSequence, type WrittenCall} from './plan-in-sequence.ts';
import {durationOfCalls} from './plan-moves.ts';
import {PAUSE_US} from './without-beginning.ts';
import {type Crash, endsInCrash, eventOf} from './without-chance.ts';

/** After a crash, so many requests stay to show what it has done. */
const LATER_REQUESTS_MAX = 10;
/** A shorter time between two requests is that of the client's own scheduling. */
const GAP_US_MIN = 50;
const DOWN_US = 10_000;
const ARMED_US = 100_000;

export interface SentCall extends WrittenCall {
  readonly span: NonNullable<WrittenCall['span']>;
}

/** In the order in which they were sent. */
export const sentOf = (written: readonly WrittenCall[]): SentCall[] =>
  written.filter((one): one is SentCall => one.span !== undefined).toSorted((a, b) => a.span.beginUs - b.span.beginUs);

/**
 * A plan in sequence for a lone member, except for the last requests before the crash, or else before the failure. Those
 * overlap as they did in the run. They, the crash and what follows it are the first repetition. `countMax`: how many overlap.
 */
export const lastRequestsAlone =
  (
    run: Witness,
    written: readonly WrittenCall[],
    untilUs: number,
    crash: Crash | undefined,
    countMax: number,
  ): Change =>
  (plan) => {
    const sent = sentOf(written);
    const raceUs = crash?.atUs ?? untilUs;
    const last = sinceLastPause(sent.filter(({span}) => span.beginUs <= raceUs)).slice(-countMax);
    const firstUs = last[0]?.span.beginUs ?? raceUs;
    const past = written.slice(0, written.findLastIndex(({span}) => span !== undefined && span.beginUs < firstUs) + 1);
    const earlier = past.flatMap(({span, call}) => (span === undefined || span.beginUs < firstUs ? [call] : []));
    const sequence = planInSequence(plan, earlier);
    if (sequence === undefined || last.length === 0) return undefined;
    const {requests = [], safetyUs: fromUs} = sequence;
    const target = named('m1');
    const endUs = fromUs + raceUs - firstUs;
    const faults = crash === undefined ? [] : [faultFor(crash, run, fromUs, endUs)];
    const backUs = Math.max(endUs, ...faults.map(({atUs, durationUs}) => atUs + durationUs + readyUsOf(plan)));
    const later = sent.flatMap(({span, call}) => (span.beginUs > raceUs ? [call] : [])).slice(-LATER_REQUESTS_MAX);
    const groups: RequestGroup[] = [
      ...requests,
      {atUs: fromUs, target, calls: [...closingOf(last, earlier), ...overlapping(last)]},
      {atUs: backUs, target, calls: later},
    ];
    const safetyUs = backUs + durationOfCalls(plan, [...later, ...last.slice(-1).map(({call}) => call)]);
    const repeat = {fromUs, everyUs: safetyUs - fromUs};
    return {...sequence, faults, requests: groups.filter(({calls}) => calls.length > 0), repeat, safetyUs};
  };

/** A crash at a place in the code is armed for as long as the requests last. Any other one comes at `atUs`. */
function faultFor(crash: Crash, {plan, record}: Witness, fromUs: number, atUs: number): Fault {
  const target = named('m1');
  for (const fault of plan.faults) {
    const event = eventOf(fault, record);
    if ((fault.kind !== 'failpoint' && fault.kind !== 'function') || !endsInCrash(fault) || event === undefined)
      continue;
    if (!event.members.includes(crash.member) || crash.atUs < event.atUs || crash.atUs > event.atUs + fault.durationUs)
      continue;
    const {when: _when, ...timed} = fault;
    return {...timed, atUs: fromUs, durationUs: atUs - fromUs + ARMED_US, target};
  }
  return {kind: crash.how, atUs, durationUs: DOWN_US, target};
}

function sinceLastPause(sent: readonly SentCall[]): SentCall[] {
  let from = 0;
  let busyUs = 0;
  for (const [at, {span}] of sent.entries()) {
    if (span.beginUs - busyUs >= PAUSE_US) from = at;
    busyUs = Math.max(busyUs, span.endUs);
  }
  return sent.slice(from);
}

/** A call waits for its response only if the run has sent the next one after that response. */
function overlapping(sent: readonly SentCall[]): PlannedCall[] {
  return sent.flatMap(({span: {beginUs, endUs}, call}, at): PlannedCall[] => {
    const nextUs = sent[at + 1]?.span.beginUs ?? endUs;
    const waits = call.op !== 'call' || (endUs > beginUs && nextUs >= endUs);
    const gapUs = nextUs - (waits ? endUs : beginUs);
    const pause: PlannedCall[] = gapUs < GAP_US_MIN ? [] : [{op: 'sleep', us: gapUs}];
    return [waits ? call : {...call, detached: true}, ...pause];
  });
}

/** Each repetition gets new streams in place of those that the last requests have opened. */
function closingOf(sent: readonly SentCall[], earlier: readonly PlannedCall[]): PlannedCall[] {
  const watchesOf = (calls: readonly PlannedCall[]): number[] =>
    calls.flatMap((call) => (call.op === 'send' && call.rpc === 'Watch/Watch' ? [call.stream] : []));
  const open = new Set(watchesOf(earlier));
  const opened = new Set(watchesOf(sent.map(({call}) => call)).filter((stream) => !open.has(stream)));
  return [...opened].map((stream) => ({op: 'close', rpc: 'Watch/Watch', stream, how: 'cancel'}));
}
