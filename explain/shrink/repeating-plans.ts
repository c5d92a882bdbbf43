// explain/shrink/repeating-plans.ts: plans that repeat the end of a failed run. They are guesses at what has raced: the last
// requests with each other, those requests with what a member was doing after a fault, or the faults themselves.

import {type PlannedCall, requestCountOf} from '../../cluster/clients/requests/request-schema.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {isRepeated} from '../../scenarios/plan/repetitions.ts';
import {named} from '../../scenarios/search/space/targets.ts';
import {mainFinding} from '../cause/failure.ts';
import {hasCrashedIn} from '../story/go-stack.ts';
import type {Witness} from './best-plan.ts';
import {lastRequestsAlone, type SentCall, sentOf} from './last-requests.ts';
import {guessesFor} from './likely-requests.ts';
import {untilFailure, withSlowDisk} from './make-reliable.ts';
import {allOf, type Change, readyUsOf} from './plan-changes.ts';
import {type WrittenCall, writtenCalls} from './plan-in-sequence.ts';
import {movesOf, withRepetitionCount} from './plan-moves.ts';
import {onlyCalls} from './request-changes.ts';
import {unlikelySubjects, withBareSituation, withPlainPuts} from './subjects.ts';
import {fromTime, quietTimes} from './without-beginning.ts';
import {type Crash, crashesIn, endsInCrash, withSameLeader} from './without-chance.ts';

/** In all repetitions of the last requests together, at first. */
const REPEATED_REQUESTS = 300;
/** How many of the last requests overlap as in the run. The fewer they are, the more often they can be repeated. */
const FEW_LAST_REQUESTS = 8;
const LAST_REQUESTS_MAX = 100;
/** A crash and its restart cost as much as this many requests. */
const REQUESTS_PER_CRASH = 15;
const REPETITIONS_MIN = 6;
const REPETITIONS_MAX = 100;
const REPETITIONS_OF_FAULTS = 8;
/** So many different requests are sent again and again during a situation. */
const RACING_REQUESTS_MAX = 3;
/** With another seed, what follows a fault comes up to one heartbeat earlier. */
const EARLIER_US = 150_000;
/** A member is done with what follows a fault after this time. */
const AFTERMATH_US = 400_000;

/** The likeliest first. `untilUs`: when the failure has shown. */
export function repeatingPlans(run: Witness, transcript: Transcript, untilUs: number): Plan[] {
  const {plan, record} = run;
  const written = writtenCalls(record, transcript, untilUs);
  const likely = allOf([...unlikelySubjects(record), onlyCalls(guessesFor(record).isOfKey)]);
  const alone = (crash: Crash | undefined, less: Change, countMax = LAST_REQUESTS_MAX): Change =>
    allOf([lastRequestsAlone(run, written, untilUs, crash, countMax), less, filled]);
  const crash = crashesIn(record).findLast(({atUs}) => atUs <= untilUs);
  const nothing = allOf([]);
  const plain = allOf([likely, withPlainPuts]);
  const ofCrash =
    crash === undefined ? [] : [allOf([plain, withSlowDisk]), plain, nothing].map((less) => alone(crash, less));
  const ofRequests = [alone(undefined, likely, FEW_LAST_REQUESTS), alone(undefined, likely), alone(undefined, nothing)];
  const ofFaults = plan.steps.length > 0 ? [] : repeatingWithFaults(run, written, untilUs);
  const followsFault = record.timeline.some(
    (event) =>
      event.kind === 'fault' && event.atUs <= untilUs && untilUs <= (event.untilUs ?? event.atUs) + AFTERMATH_US,
  );
  const [ofLone, ofSeveral] = plan.cluster.memberCount === 1 ? [ofCrash, []] : [[], ofCrash];
  const changes = followsFault
    ? [...ofLone, ...ofFaults, ...ofRequests, ...ofSeveral]
    : [...ofRequests, ...ofLone, ...ofFaults, ...ofSeveral];
  return changes.flatMap((change) => change(plan) ?? []).filter(({repeat}) => repeat !== undefined);
}

function repeatingWithFaults(run: Witness, written: readonly WrittenCall[], untilUs: number): Change[] {
  const {plan, record} = run;
  const lastFaultUs = Math.max(...plan.faults.flatMap(({atUs}) => (atUs <= untilUs ? [atUs] : [])));
  const times = quietTimes(run).filter((us) => us <= untilUs && (us <= lastFaultUs || plan.faults.length === 0));
  const firstUs = Math.min(...movesOf(plan).map(({atUs}) => atUs));
  const beginOf = (quietCount: number): number => times[quietCount - 1] ?? times.at(-1) ?? firstUs;
  const cut: Change = (one) => untilFailure(one, untilUs);
  const racing = racingCalls(written, record, untilUs);
  const during = (quietCount: number): Change =>
    allOf([cut, withRacingRequests(racing, untilUs, beginOf(quietCount)), fromTime(run, beginOf(quietCount))]);
  const whole = (quietCount: number): Change => {
    const fromUs = beginOf(quietCount);
    return allOf([cut, withSameLeader(record, fromUs, fromUs), repeatedFrom(fromUs), fromTime(run, fromUs)]);
  };
  const likely = (change: Change): Change => allOf([change, ...unlikelySubjects(record), withPlainPuts]);
  const ofRequests = [likely(allOf([during(2), withBareSituation(record)])), during(2)];
  const ofFaults = [likely(whole(1)), likely(whole(2)), whole(2), likely(whole(4))];
  // A crash leaves a state behind that fails later, whatever is sent then.
  const last = plan.faults.findLast(({atUs}) => atUs === lastFaultUs);
  return last !== undefined && endsInCrash(last) ? [...ofFaults, ...ofRequests] : [...ofRequests, ...ofFaults];
}

/** Few requests can be repeated more often at the same cost. */
const countFor = (requestCount: number): number =>
  Math.max(REPETITIONS_MIN, Math.min(REPETITIONS_MAX, Math.ceil(REPEATED_REQUESTS / requestCount)));

const filled: Change = (plan) => {
  const requestCount = requestCountOf(plan.requests?.filter((group) => isRepeated(group, plan)));
  return withRepetitionCount(plan, countFor(requestCount + REQUESTS_PER_CRASH * plan.faults.length));
};

/** The next repetition begins when the faults of this one have ended, and crashed members are back. */
const repeatedFrom =
  (fromUs: number): Change =>
  (plan) => {
    const endUs = plan.safetyUs;
    const faults = plan.faults.map((fault) =>
      fault.atUs < fromUs ? fault : {...fault, durationUs: Math.min(fault.durationUs, Math.max(0, endUs - fault.atUs))},
    );
    const backUs = faults.filter(endsInCrash).map(({atUs, durationUs}) => atUs + durationUs + readyUsOf(plan));
    const everyUs = Math.max(endUs, ...backUs) - fromUs;
    return withRepetitionCount({...plan, faults, repeat: {fromUs, everyUs}}, REPETITIONS_OF_FAULTS);
  };

/** The last requests to the member that has failed, one of each RPC. The stack of a crash can tell which one it was. */
function racingCalls(written: readonly WrittenCall[], record: RunRecord, untilUs: number): SentCall[] {
  const member = mainFinding(record)?.member;
  const recent = sentOf(written).filter(({span}) => span.endUs >= untilUs - EARLIER_US);
  const target = recent.findLast((one) => one.member === member)?.member ?? recent.at(-1)?.member;
  const byRpc = new Map<string, SentCall>();
  for (const one of recent.toReversed())
    if (one.member === target && 'rpc' in one.call && !byRpc.has(one.call.rpc)) byRpc.set(one.call.rpc, one);
  const crashing = [...byRpc].flatMap(([rpc, one]) => (hasCrashedIn(rpc, record.findings) ? [one] : []));
  return crashing.length > 0 ? crashing : [...byRpc.values()].slice(0, RACING_REQUESTS_MAX).toReversed();
}

/** The moves stay as they are, and these requests are sent again and again around the time of the failure. */
const withRacingRequests =
  (racing: readonly SentCall[], untilUs: number, notBeforeUs: number): Change =>
  (plan) => {
    const member = racing[0]?.member;
    if (member === undefined) return undefined;
    const {requests = [], safetyUs} = plan;
    const calls = racing.map(({call}): PlannedCall => (call.op === 'call' ? {...call, detached: true} : call));
    // Everything from this time on is repeated, so it must come after the last move.
    const fromUs = Math.max(notBeforeUs, untilUs - EARLIER_US, ...movesOf(plan).map(({atUs}) => atUs + 1));
    const everyUs = Math.ceil((safetyUs - fromUs) / countFor(calls.length));
    return {...plan, requests: [...requests, {atUs: fromUs, target: named(member), calls}], repeat: {fromUs, everyUs}};
  };
