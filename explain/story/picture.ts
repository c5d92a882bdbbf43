// explain/story/picture.ts: the part of a run that its story is about, as data for a drawing.

import {INSTANT_FAULTS} from '../../cluster/control/faults/fault-scope.ts';
import {STARTING} from '../../cluster/evidence/activities.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {operatorSteps} from '../../reports/run/operator-steps.ts';
import {memberLane, orderedTimeline} from '../../reports/run/timeline-view.ts';
import type {DrawnFault, DrawnOperation, Lane, Picture, RoleSpan, StoryEvent} from '../../reports/story/story.ts';
import {entryOfStory} from './events.ts';
import {statesIn} from './picture/member-states.ts';
import {messagesIn, withDelays} from './picture/messages.ts';
import {lastRequestOfOperator, requestsIn} from './picture/requests.ts';
import {overlaps, type Window} from './picture/window.ts';
import type {Seen} from './seen.ts';
import {faultWords} from './words.ts';

/** Time before the first event and after the last one. */
const MARGIN_US = 5_000;
const STEPS_MAX = 60;

/** The picture of these events. */
export function pictureOf(seen: Seen, events: readonly StoryEvent[]): Picture {
  const {record, finding} = seen;
  const eventTimes = events.map(({atUs}) => atUs);
  const failing = record.operations.find(({id}) => id === finding.operations?.[0]);
  const {requests, arrows} = requestsIn(
    seen,
    events,
    around([...eventTimes, failing?.returnUs ?? failing?.callUs ?? []].flat()),
  );
  // An event is at one end of its request; the picture has both.
  const window = around([
    ...eventTimes,
    ...arrows.flatMap(({from, sentUs, receivedUs = sentUs}) =>
      from.startsWith('client') ? [sentUs] : [sentUs, receivedUs],
    ),
  ]);
  const steps = stepsIn(seen, events, window);
  const ofSteps = steps.flatMap((step) =>
    step.outcome === 'ok' || step.event === undefined ? [] : lastRequestOfOperator(step, step.event, seen),
  );
  const messages = withDelays([...messagesIn(seen, events, requests, window), ...arrows, ...ofSteps], seen);
  const named = [...events, ...requests, ...steps].map(({lane}) => lane);
  const clients = [...new Set(named.filter((lane) => lane.startsWith('client')))].toSorted();
  const kindOf = (name: string): Lane['kind'] =>
    requests.some(({lane, isWatch, event}) => lane === name && isWatch && event !== undefined) ? 'watcher' : 'client';
  // A member that is off from the first event on explains nothing.
  const isRunning = ({role, toUs}: RoleSpan) => role !== 'down' && toUs > Math.min(...eventTimes);
  const ordered = orderedTimeline(record.timeline);
  const lanes: Lane[] = [
    ...(named.includes('operator') ? [{name: 'operator', kind: 'operator' as const, spans: [], releases: []}] : []),
    ...clients.map((name) => ({name, kind: kindOf(name), spans: [], releases: []})),
    ...(record.through === undefined
      ? []
      : [{name: record.through, kind: 'intermediary' as const, spans: [], releases: []}]),
    ...record.members
      .map((name) => untilServing(laneOf(name, ordered, {record, ...window}), seen))
      .filter(
        ({name, spans}) =>
          spans.some(isRunning) ||
          named.includes(name) ||
          messages.some(({from, to, event}) => event !== undefined && [from, to].includes(name)),
      ),
  ];
  const bars = requests.map(({lane, fromUs, toUs, text, outcome, event, isWatch}) => ({
    lane,
    fromUs,
    toUs,
    text,
    outcome,
    event,
    isWatch,
  }));
  return {
    ...window,
    lanes,
    operations: [...bars, ...steps],
    messages: messages.toSorted((a, b) => a.sentUs - b.sentUs),
    faults: faultsIn(record, window),
    ...statesIn(seen, events, window),
    entry: entryOfStory(seen),
  };
}

/** Raft has a role long before the member serves clients. Only a part in an election says more than that it is starting. */
function untilServing(lane: Lane, {steps}: Seen): Lane {
  const starts = steps.activities.all.filter(({member, what}) => member === lane.name && what === STARTING);
  const spans: RoleSpan[] = [];
  for (const span of lane.spans) {
    const start = starts.findLast(({fromUs}) => fromUs <= span.fromUs);
    const isPassive = ['starting', 'follower', 'pre-candidate', 'learner'].includes(span.role);
    const servesUs = start === undefined || !isPassive ? span.fromUs : Math.min(span.toUs, start.untilUs ?? span.toUs);
    if (servesUs > span.fromUs) {
      const before = spans.at(-1)?.role === 'starting' ? spans.pop() : undefined;
      spans.push({fromUs: (before ?? span).fromUs, toUs: servesUs, role: 'starting', term: 0});
      if (servesUs < span.toUs) spans.push({...span, fromUs: servesUs});
    } else spans.push(span);
  }
  return {...lane, spans};
}

export const around = (times: readonly number[]): Window => ({
  fromUs: Math.max(0, Math.min(...times) - MARGIN_US),
  toUs: Math.max(...times) + MARGIN_US,
});

/** Each step of the operator, from its start to that of the next one. A wait is shown only if it is the step that failed. */
function stepsIn({record, finding}: Seen, events: readonly StoryEvent[], window: Window): DrawnOperation[] {
  const steps = operatorSteps(record);
  const {atUs: failedUs = record.statistics.simulatedUs} = finding;
  const failed = finding.check === 'cluster-life' ? steps.findLast(({atUs}) => atUs <= failedUs) : undefined;
  const indexOf = (isOwn: (event: StoryEvent) => boolean): number | undefined =>
    events.some(isOwn) ? events.findLastIndex(isOwn) : undefined;
  const drawn = steps.flatMap((step, at): DrawnOperation[] => {
    const {atUs: fromUs, text, isWait} = step;
    if (step === failed) {
      const event = indexOf(({isBad}) => isBad);
      return [{lane: 'operator', fromUs, toUs: failedUs, text: `${text} → fails`, outcome: 'rejected', event}];
    }
    // A case does other things between two steps.
    const toUs = isCasePlan(record.plan) ? fromUs : (steps[at + 1]?.atUs ?? fromUs);
    const event = indexOf(({atUs, lane}) => atUs === fromUs && !lane.startsWith('client'));
    const isBefore = event === undefined && fromUs < toUs && toUs <= (events[0]?.atUs ?? 0);
    return isWait || isBefore || !overlaps(window, fromUs, toUs)
      ? []
      : [{lane: 'operator', fromUs, toUs, text, outcome: 'ok', event}];
  });
  return drawn.slice(-STEPS_MAX);
}

export const faultsIn = ({timeline, statistics}: RunRecord, window: Window): DrawnFault[] =>
  timeline.flatMap((event) => {
    if (event.kind !== 'fault') return [];
    const {atUs, fault, members} = event;
    const untilUs = INSTANT_FAULTS.includes(fault) ? atUs : (event.untilUs ?? statistics.simulatedUs);
    return overlaps(window, atUs, untilUs) ? [{fromUs: atUs, toUs: untilUs, members, text: faultWords(fault)}] : [];
  });

export function laneOf(
  name: string,
  timeline: RunRecord['timeline'],
  {record, fromUs, toUs}: Window & {readonly record: RunRecord},
): Lane {
  // A run ends when a member exits; the picture must show what it is then.
  const endUs = Math.max(toUs, record.statistics.simulatedUs);
  const {spans} = memberLane(name, timeline, endUs);
  const exits = timeline.flatMap((event) =>
    event.kind === 'stop' && event.member === name && event.how === 'panic' ? [event.atUs] : [],
  );
  const starts = timeline.flatMap((event) => (event.kind === 'start' && event.member === name ? [event] : []));
  const firstUs = starts[0]?.atUs ?? Number.POSITIVE_INFINITY;
  const cut = <T extends Window>(span: T): T[] =>
    span.toUs < fromUs || span.fromUs > toUs
      ? []
      : [{...span, fromUs: Math.max(span.fromUs, fromUs), toUs: Math.min(span.toUs, toUs)}];
  return {
    name,
    kind: 'member',
    spans: spans
      .filter((span) => span.toUs > firstUs)
      .flatMap((span) => {
        const isExit = span.role === 'down' && exits.includes(span.fromUs);
        const role: RoleSpan['role'] = isExit ? 'exited' : span.role;
        return cut({fromUs: span.fromUs, toUs: span.toUs, role, term: span.term ?? 0});
      }),
    releases: starts.flatMap(({atUs, release}, index) =>
      cut({fromUs: atUs, toUs: starts[index + 1]?.atUs ?? endUs, release}),
    ),
  };
}
