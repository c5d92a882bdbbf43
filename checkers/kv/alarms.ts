// checkers/kv/alarms.ts: while the alarm NOSPACE is active, no member accepts a request that needs space.
// Alarms are changed and listed through the log, so what one client has seen holds for every request after that, on every member.
// Source: etcd documentation, Maintenance, space quota; etcd: apply.go, applierV3Capped.
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {isNoteAbout} from '../../history/notes.ts';
import type {KvStep} from '../../history/operation.ts';
import {MINOR_3_6, parseMinor} from '../cluster/versions.ts';
import type {RunEvidence} from '../run-evidence.ts';

const ALARM = 'Maintenance/Alarm';

interface Span {
  readonly fromUs: number;
  readonly untilUs: number;
}

type AlarmEvidence = Pick<RunEvidence, 'operations' | 'calls' | 'alarmChanges' | 'timeline'>;

/** Accepted requests that an active alarm should have prevented. */
export function* checkAlarms(evidence: AlarmEvidence): Generator<Finding> {
  const {operations, calls = []} = evidence;
  const spans = spansWithoutSpace(evidence);
  if (spans.length === 0) return;
  const isWithin = ({callUs, returnUs}: {readonly callUs: number; readonly returnUs?: number | undefined}) =>
    returnUs !== undefined && spans.some(({fromUs, untilUs}) => callUs >= fromUs && returnUs <= untilUs);
  for (const operation of operations) {
    const {id, outcome, request, returnUs} = operation;
    if (outcome.kind !== 'ok' || !needsSpace(request) || !isWithin(operation)) continue;
    yield finding('write-during-alarm', {operation, atUs: returnUs, operations: [id]});
  }
  for (const call of calls) {
    if (call.method !== 'Lease/LeaseGrant' || call.outcome.kind !== 'ok' || !isWithin(call)) continue;
    yield finding('lease-during-alarm', {client: call.client, atUs: call.returnUs});
  }
}

/** A transaction counts if one of its branches writes, whichever is executed. etcd: costTxn. */
function needsSpace(step: KvStep): boolean {
  if (step.kind === 'txn') return [...step.success, ...step.failure].some(needsSpace);
  return step.kind === 'put';
}

/** When the alarm was certainly active: from a response that lists it until the next request that may disarm one. */
function spansWithoutSpace(evidence: AlarmEvidence): Span[] {
  const {calls = [], alarmChanges} = evidence;
  const alarmCalls = calls.filter(({method}) => method === ALARM);
  // A request without a response can take effect at any time, unless the log shows when it did.
  const disarming = alarmCalls.filter(({request, outcome}) => {
    if (request['action'] !== 'deactivate' || (outcome.kind === 'error' && outcome.effect === 'none')) return false;
    return outcome.kind === 'ok' || alarmChanges === undefined;
  });
  const disarmedUs = (alarmChanges ?? []).flatMap(({isRaised, atUs}) => (isRaised ? [] : [atUs]));
  const replacedUs = replacedFromUs(alarmCalls, evidence);
  const unseen = alarmChanges === undefined ? unrecordedDisarming(evidence) : [];
  return alarmCalls.flatMap((call) => {
    const {callUs, returnUs} = call;
    if (returnUs === undefined || call.request['action'] === 'deactivate' || !alarmsIn(call).includes('nospace'))
      return [];
    const later = disarming.filter((one) => one.outcome.kind !== 'ok' || (one.returnUs ?? callUs) >= callUs);
    const untilUs = Math.min(
      replacedUs,
      ...later.map((one) => one.callUs),
      ...disarmedUs.filter((us) => us >= callUs),
      ...unseen.flatMap((span) => (span.untilUs >= callUs ? [span.fromUs] : [])),
    );
    return untilUs <= returnUs ? [] : [{fromUs: returnUs, untilUs}];
  });
}

/** When the operator or a fault may have disarmed an alarm. Their requests are in no history, only in the log. */
function unrecordedDisarming({timeline = []}: AlarmEvidence): Span[] {
  // Calls run beside the steps.
  const steps = timeline.flatMap((event) =>
    isNoteAbout(event, 'step') && event.about.step.kind !== 'call'
      ? [{atUs: event.atUs, kind: event.about.step.kind}]
      : [],
  );
  const FOR_EVER = Number.POSITIVE_INFINITY;
  return [
    ...steps.flatMap(({atUs, kind}, i) =>
      kind === 'disarm-alarms' ? [{fromUs: atUs, untilUs: steps[i + 1]?.atUs ?? FOR_EVER}] : [],
    ),
    ...timeline.flatMap((event) =>
      event.kind === 'fault' && event.fault === 'fill-quota' ? [{fromUs: event.atUs, untilUs: FOR_EVER}] : [],
    ),
  ];
}

/** Up to 3.5, a CORRUPT alarm that is disarmed ends the effect of all others (0da0cf479). Infinite: that cannot have happened. */
function replacedFromUs(alarmCalls: readonly LoggedCall[], {timeline = []}: AlarmEvidence): number {
  const minors = timeline.flatMap((event) => (event.kind === 'start' ? [parseMinor(event.release) ?? 0] : []));
  if (minors.length > 0 && minors.every((minor) => minor >= MINOR_3_6)) return Number.POSITIVE_INFINITY;
  const corrupt = alarmCalls.filter(
    (call) => call.request['alarm'] === 'corrupt' || alarmsIn(call).includes('corrupt'),
  );
  return Math.min(...corrupt.map(({callUs}) => callUs));
}

/** The types of the alarms in a response. */
function alarmsIn({outcome}: LoggedCall): readonly unknown[] {
  const alarms = outcome.kind === 'ok' ? outcome.response['alarms'] : undefined;
  return Array.isArray(alarms) ? alarms.map((one: {readonly alarm?: unknown}) => one.alarm) : [];
}
